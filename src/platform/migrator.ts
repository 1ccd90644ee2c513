import { setTimeout as sleep } from 'node:timers/promises';
import { DatabaseError, type Client, type ClientConfig } from 'pg';
import { DatabaseClient } from './database-client';
import { buildIndexes, type Indexes } from './concurrent-indexes';
import { doubling } from './doubling';
import type { Logger } from './logger';
import { pollUntil, repeat } from './repeat';

export interface MigrationPlan {
  readonly connectionString: string;
  readonly applicationName: string;
  /** The folder with the SQL files. */
  readonly directory: string;
  /** The table that records the applied migrations, by file name without extension. */
  readonly table: string;
  /** Default: `public`. */
  readonly schema?: string;
  /** The advisory lock that makes concurrent runs of this plan wait for each other. */
  readonly lock: bigint;
  /** Runs first, under that lock and on the connection of the migrations. */
  readonly prepare: (client: Client) => Promise<void>;
  /** Runs once the migrations have committed, still under that lock. */
  readonly finish?: ((client: Client) => Promise<unknown>) | undefined;
  /** Built last, without blocking their tables. */
  readonly indexes?: Indexes;
  /** Time limit for all attempts together. Default: ten minutes. */
  readonly giveUpAfterMs?: number;
}

const CONNECT_TIMEOUT_MS = 10_000;
const GIVE_UP_AFTER_MS = 600_000;
/**
 * Time that one attempt may wait for all its locks together. Orders queue behind the lock that it awaits and those that it holds.
 * Longer than the default `deadlock_timeout` of 1 s, after which PostgreSQL cancels an autovacuum that is in the way.
 */
const LOCK_BUDGET_MS = 1_200;
const WATCH_INTERVAL_MS = 50;
/** The pause between two attempts doubles. Queued statements catch up in it. */
const PAUSE = { firstMs: 1_000, longestMs: 10_000 };
/** The server's own limits release the locks if this process is frozen or cut off. */
const SERVER_LIMITS = `
  set lock_timeout = '1500ms';
  set idle_in_transaction_session_timeout = '10s';
  set idle_session_timeout = '60s'`;

const QUERY_CANCELED = '57014';
/** lock_not_available and deadlock_detected. */
const LOCK_FAILURES: readonly unknown[] = ['55P03', '40P01'];

interface Sessions {
  readonly client: Client;
  /** The server process of `client`. */
  readonly pid: number;
  /** A second connection, which watches the first. */
  readonly watcher: Client;
}

/**
 * Applies all pending migrations in one transaction. If it can't get its locks, it rolls back and tries again. Then it builds
 * the missing indexes.
 * @returns the names of the migrations that this call applied.
 */
export async function applyMigrations(plan: MigrationPlan, logger: Logger): Promise<readonly string[]> {
  const client = createClient(plan, logger);
  const watcher = createClient(plan, logger, { query_timeout: CONNECT_TIMEOUT_MS });
  try {
    await client.connect();
    await client.query(`set lock_timeout = ${GIVE_UP_AFTER_MS}`);
    const pid = await awaitTurn(client, plan);
    await plan.prepare(client);
    await client.query(SERVER_LIMITS);
    await watcher.connect();
    const applied = await keepTrying({ client, watcher, pid }, plan, logger);
    await plan.finish?.(client);
    if (plan.indexes !== undefined) await buildIndexes(client, plan.indexes, GIVE_UP_AFTER_MS, logger);
    return applied;
  } finally {
    await Promise.all([client.end(), watcher.end()]);
  }
}

/**
 * Takes the plan's lock until the connection ends, and returns its server process. It polls, because a statement that waits has a
 * snapshot, for which the holder's build of an index would wait in turn.
 */
async function awaitTurn(client: Client, { lock }: MigrationPlan): Promise<number> {
  const text = 'select pg_backend_pid() as "pid" where pg_try_advisory_lock($1::bigint)';
  const tryLock = async () => (await client.query<{ pid: number }>(text, [lock])).rows[0]?.pid;
  const pid = await pollUntil(tryLock, { timeoutMs: GIVE_UP_AFTER_MS, intervalMs: WATCH_INTERVAL_MS });
  if (pid !== undefined) return pid;
  throw new Error(
    `Another migration was still running after ${GIVE_UP_AFTER_MS / 1_000} s. Try again when it has ended.`,
  );
}

function createClient(plan: MigrationPlan, logger: Logger, options: ClientConfig = {}): Client {
  const client = new DatabaseClient({
    connectionString: plan.connectionString,
    application_name: plan.applicationName,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    // A migration may take any time, so only the network can tell that its server is gone.
    keepAlive: true,
    keepAliveInitialDelayMillis: CONNECT_TIMEOUT_MS,
    ...options,
  });
  // The next statement fails, too. Without a listener, the process would end before that.
  client.on('error', (error) => {
    logger.warn({ err: error }, 'a connection of the migration failed');
  });
  return client;
}

async function keepTrying(sessions: Sessions, plan: MigrationPlan, logger: Logger): Promise<string[]> {
  const { giveUpAfterMs = GIVE_UP_AFTER_MS } = plan;
  const giveUpAt = performance.now() + giveUpAfterMs;
  for (let tries = 0; ; tries += 1) {
    const pauseMs = doubling(tries, PAUSE.firstMs, PAUSE.longestMs);
    const watch = watchLockWaits(sessions, logger);
    try {
      return await runPending(sessions.client, plan, logger);
    } catch (error) {
      if (!watch.hasGivenWay(error)) throw error;
      const blockedBy = [...watch.blockers].join(', ') || 'another session';
      if (performance.now() + pauseMs > giveUpAt) {
        throw new Error(
          `Nothing was migrated: the tables were still in use after ${giveUpAfterMs / 1_000} s, by ${blockedBy}. Try again when that has ended.`,
          { cause: error },
        );
      }
      logger.warn({ blockedBy, pauseMs }, 'the migration could not get its locks; it will try again');
    } finally {
      await watch.stop();
    }
    // A late cancel may have hit the runner's own rollback.
    await sessions.client.query('rollback');
    await sleep(pauseMs);
  }
}

async function runPending(client: Client, plan: MigrationPlan, logger: Logger): Promise<string[]> {
  // node-pg-migrate is an ES module, which a CommonJS build can only import dynamically.
  const { runner } = await import('node-pg-migrate');
  const applied = await runner({
    dbClient: client,
    dir: plan.directory,
    direction: 'up',
    ...(plan.schema === undefined ? {} : { schema: plan.schema }),
    migrationsTable: plan.table,
    singleTransaction: true,
    noLock: true,
    log: (message) => {
      logger.debug({ part: 'migrations' }, message);
    },
  });
  return applied.map(({ name }) => name);
}

interface LockWatch {
  readonly stop: () => Promise<void>;
  /** The sessions that the attempt has waited for. */
  readonly blockers: ReadonlySet<string>;
  /** True if the attempt has failed only because of its locks. */
  readonly hasGivenWay: (error: unknown) => boolean;
}

/**
 * Cancels an attempt that has used up its budget; `lock_timeout` can't, because it starts anew for each lock. In a deadlock the
 * attempt is cancelled at once, because PostgreSQL would abort the other transaction.
 */
function watchLockWaits({ watcher, pid }: Sessions, logger: Logger): LockWatch {
  const blockers = new Set<string>();
  let waitedMs = 0;
  let lookedAt = performance.now();
  let isCancelled = false;
  const look = async (): Promise<void> => {
    const { rows } = await watcher.query<{ name: string; isDeadlock: boolean }>(
      `select concat('process ', b.pid, ' (' || nullif(a.application_name, '') || ')') as "name",
              $1::integer = any (pg_blocking_pids(b.pid)) as "isDeadlock"
       from unnest(pg_blocking_pids($1::integer)) as b (pid) left join pg_stat_activity a on a.pid = b.pid`,
      [pid],
    );
    const sinceMs = performance.now() - lookedAt;
    lookedAt += sinceMs;
    if (rows.length === 0) return;
    waitedMs += sinceMs;
    for (const { name } of rows) blockers.add(name);
    if (waitedMs < LOCK_BUDGET_MS && !rows.some(({ isDeadlock }) => isDeadlock)) return;
    isCancelled = true;
    await watcher.query('select pg_cancel_backend($1::integer)', [pid]);
  };
  const tryToLook = (): Promise<void> =>
    look().catch((error: unknown) => {
      logger.debug({ err: error }, 'the locks of the migration could not be watched');
    });
  return {
    ...repeat(tryToLook, WATCH_INTERVAL_MS),
    blockers,
    hasGivenWay: (error) =>
      error instanceof DatabaseError &&
      (error.code === QUERY_CANCELED ? isCancelled : LOCK_FAILURES.includes(error.code)),
  };
}

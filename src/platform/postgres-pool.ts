import { escapeIdentifier, type ClientBase, type Pool, type PoolClient } from 'pg';
import type { Logger } from './logger';
import { LoginPool } from './login-pool';

export interface PoolOptions {
  readonly connectionString: string;
  readonly size: number;
  readonly statementTimeoutMs: number;
  /** The longest wait of a caller for a connection. A login may go on for longer, see `LoginPool`. */
  readonly connectTimeoutMs: number;
  readonly applicationName: string;
  /** Runs on each new connection, which is closed unused if it rejects. */
  readonly admit?: (connection: ClientBase) => Promise<void> | undefined;
  /** The schema of all tables; `public` by default. */
  readonly schema?: string;
  /** True if all statements find their rows by key, see `planByKey`. */
  readonly readsByKey?: boolean;
  /** Keeps some connections open while nothing happens, and runs `CHECK_CONNECTION` on each connection at this interval. */
  readonly checkIntervalMs?: number;
  /** The number of those connections; `KEPT_CONNECTIONS` by default. */
  readonly kept?: number;
  /** The others are closed when they were unused for this long; `IDLE_MS` by default. */
  readonly idleMs?: number;
}

/** A new connection costs an order more time than all its statements, because PostgreSQL has to parse and plan them again. */
const KEPT_CONNECTIONS = 4;
const IDLE_MS = 10_000;
export const CONNECTION_CHECK_INTERVAL_MS = 4_000;
/** The client waits longer than the server's own timeout, which has the better error message. Needed if the server stops answering. */
const ANSWER_MARGIN_MS = 1_000;

/**
 * SQL that lets PostgreSQL plan each named statement once, with indexes. By default, it plans one with an array parameter at every
 * call, which takes longer than running it. Not for lists and reports, whose best plan depends on their parameters.
 */
export function planByKey(scope: 'session' | 'local'): string {
  return `set ${scope} plan_cache_mode = force_generic_plan; set ${scope} enable_seqscan = off; set ${scope} jit = off`;
}

/** Any plan is fast enough for a table of this size. */
const FEW_ROWS = 500;

/**
 * SQL that discards a connection's plans if the number of rows that were inserted into a table has doubled since it last did so. A plan
 * for a small table may read all of it, and would stay until the table is analyzed. Tables that grow together cause one discard.
 */
export const REFRESH_PLANS = `
  do $$ declare
    planned jsonb := nullif(current_setting('tekil.planned_for', true), '');
    sizes jsonb := (
      select coalesce(jsonb_object_agg(oid, ${FEW_ROWS} + pg_stat_get_tuples_inserted(oid)), '{}') from pg_class
      where relkind = 'r' and relnamespace = (select to_regnamespace(quote_ident(current_schema()))));
  begin
    -- The quotient is 0 after a reset of the statistics.
    if planned is null or exists (
      select from jsonb_each(sizes) where value::bigint / coalesce((planned -> key)::bigint, ${FEW_ROWS}) <> 1)
    then
      discard plans;
      perform set_config('tekil.planned_for', sizes::text, false);
    end if;
  end $$`;

/** `REFRESH_PLANS` reads the size of each table, so it waits until the whole database has got the rows that would double an empty one. */
const ROWS_BETWEEN_REFRESHES = FEW_ROWS;

const CHECK_CONNECTION = {
  name: 'check-connection',
  text: `
    select current_setting('transaction_read_only')::boolean as "isReadOnly", pg_stat_get_db_tuples_inserted(oid)::float8 as "inserted"
    from pg_database where datname = current_database()`,
};

/** Creates a pool that limits every wait: for a connection, a lock and a statement. */
export function createPool(options: PoolOptions, logger: Logger): Pool {
  const pool = new LoginPool({
    connectionString: options.connectionString,
    max: options.size,
    min: options.checkIntervalMs === undefined ? 0 : (options.kept ?? KEPT_CONNECTIONS),
    idleTimeoutMillis: options.idleMs ?? IDLE_MS,
    connectionTimeoutMillis: options.connectTimeoutMs,
    query_timeout: options.statementTimeoutMs + ANSWER_MARGIN_MS,
    application_name: options.applicationName,
    keepAlive: true,
    // A statement is sent without waiting for the answers to earlier ones, so several can share a round trip.
    pipeline: true,
    // eslint-disable-next-line typescript/no-misused-promises -- the pool waits for it, although its type says otherwise
    onConnect: async (connection) => {
      await connection.query(sessionSettings(options));
      await options.admit?.(connection);
      // Without the present sizes, the first check would discard new plans. A standby may refuse this before the isolation is set.
      if (options.checkIntervalMs !== undefined) await connection.query(REFRESH_PLANS);
    },
  });
  // The pool replaces a broken idle connection. Without a listener, the error would end the process.
  pool.on('error', (error) => {
    logger.warn({ err: error }, 'an idle database connection failed');
  });
  // A connection can also fail between two statements of a transaction. The next statement then reports it; without a
  // listener, the process would end before that.
  pool.on('connect', (connection) => {
    connection.on('error', (error) => {
      logger.debug({ err: error }, 'a database connection failed');
    });
  });
  if (options.checkIntervalMs !== undefined) {
    preferOldest(pool);
    checkConnections(pool, options.checkIntervalMs, logger);
  }
  return pool;
}

export function statementTimeoutOf(pool: Pool): number {
  return (pool.options.query_timeout ?? Infinity) - ANSWER_MARGIN_MS;
}

/** Changes a pool's `idleMs`, for each connection from its next use on. */
export function keepIdleFor(pool: Pool, idleMs: number): void {
  pool.options.idleTimeoutMillis = idleMs;
}

/** Members of pg's pool that aren't public. */
interface PoolInternals {
  /** The oldest comes first. */
  readonly _clients: readonly PoolClient[];
  /** The last is used next. */
  readonly _idle: { readonly client: PoolClient; readonly timeoutId?: NodeJS.Timeout }[];
}

/**
 * Makes a pool use and keep its oldest connections, which have the plans. pg prefers the one that was released last, so a new one that
 * has run a single statement of a task would replace them.
 */
function preferOldest(pool: Pool): void {
  const arrange = (): void => {
    const { _clients: clients, _idle: idle } = pool as unknown as PoolInternals;
    idle.sort((a, b) => clients.indexOf(b.client) - clients.indexOf(a.client));
    const kept = clients.slice(0, pool.options.min);
    for (const { client, timeoutId } of idle) if (kept.includes(client)) clearTimeout(timeoutId);
  };
  // The connection is only listed after this event.
  pool.on('release', () => {
    queueMicrotask(arrange);
  });
}

/**
 * Checks each connection between two uses, and closes it if that fails, so that no order finds it dead long after a failover.
 * The connection stays in the pool meanwhile: taking it out would restart its idle timeout, and make an order open another one.
 */
function checkConnections(pool: Pool, intervalMs: number, logger: Logger): void {
  const idle = new WeakSet<PoolClient>();
  const due = new WeakMap<PoolClient, () => Promise<void>>();
  const whenIdle = (connection: PoolClient, step: () => Promise<void>): void => {
    if (!idle.has(connection)) {
      due.set(connection, step);
      return;
    }
    due.delete(connection);
    step().catch((error: unknown) => {
      logger.debug({ err: error }, 'the check of a database connection failed');
      // The pool then removes it, like any idle connection that breaks.
      if (idle.has(connection)) connection.connection.stream.destroy();
      else due.set(connection, step);
    });
  };
  pool.on('connect', (connection) => {
    let insertedAtRefresh = -Infinity;
    const schedule = (): void => {
      setTimeout(whenIdle, intervalMs, connection, check).unref();
    };
    const refresh = async (): Promise<void> => {
      await connection.query(REFRESH_PLANS);
      schedule();
    };
    const check = async (): Promise<void> => {
      const [row] = (await connection.query<{ isReadOnly: boolean; inserted: number }>(CHECK_CONNECTION))
        .rows;
      if (row?.isReadOnly !== false) throw new Error('the database is read-only');
      // The number falls with a reset of the statistics.
      if (Math.abs(row.inserted - insertedAtRefresh) >= ROWS_BETWEEN_REFRESHES) {
        insertedAtRefresh = row.inserted;
        whenIdle(connection, refresh);
      } else schedule();
    };
    schedule();
  });
  pool.on('acquire', (connection) => idle.delete(connection));
  pool.on('remove', (connection) => idle.delete(connection));
  pool.on('release', (isBroken: unknown, connection) => {
    if (isBroken) return;
    idle.add(connection);
    const step = due.get(connection);
    if (step !== undefined) whenIdle(connection, step);
  });
}

/** A lock's share of a statement's time. If both limits were equal, the error would never name the lock. */
const LOCK_SHARE = 0.95;

/** The settings of a connection. PgBouncer refuses connections that send them as startup parameters, so they are a statement. */
function sessionSettings({ statementTimeoutMs, schema, readsByKey }: PoolOptions): string {
  return `
    set statement_timeout = ${statementTimeoutMs};
    set lock_timeout = ${Math.ceil(statementTimeoutMs * LOCK_SHARE)};
    set idle_in_transaction_session_timeout = ${statementTimeoutMs * 2};
    ${schema === undefined ? '' : `set search_path = ${escapeIdentifier(schema)};`}
    ${readsByKey === true ? `${planByKey('session')};` : ''}
    -- The rules about parked executions and partitions depend on it, and the server's default can differ.
    set default_transaction_isolation = 'read committed'`;
}

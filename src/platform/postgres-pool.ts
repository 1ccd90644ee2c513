import {
  escapeIdentifier,
  type ClientBase,
  type Pool,
  type PoolClient,
  type QueryConfig,
  type QueryResult,
  type QueryResultRow,
} from 'pg';
import type { Logger } from './logger';
import { LoginPool } from './login-pool';
import { PlanWatch, TableSizes } from './plan-watch';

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
  /** Keeps some connections open while nothing happens, and checks each connection and its plans at this interval. */
  readonly checkIntervalMs?: number;
  /** Lets pools of the same schema share what those checks read. */
  readonly tableSizes?: TableSizes;
  /** The number of those connections; `KEPT_CONNECTIONS` by default. */
  readonly kept?: number;
  /** The others are closed when they were unused for this long; by default `WARM_IDLE_MS` in a pool that keeps some, and else `IDLE_MS`. */
  readonly idleMs?: number;
}

/** A new connection costs an order more time than all its statements, because PostgreSQL has to parse and plan them again. */
const KEPT_CONNECTIONS = 4;
const IDLE_MS = 10_000;
/** Longer than the gaps between the peaks of a busy hour, each of which would otherwise open its connections again. */
const WARM_IDLE_MS = 300_000;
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

/** Creates a pool that limits every wait: for a connection, a lock and a statement. */
export function createPool(options: PoolOptions, logger: Logger): Pool {
  const { checkIntervalMs } = options;
  const kept = checkIntervalMs === undefined ? 0 : (options.kept ?? KEPT_CONNECTIONS);
  const tableSizes = options.tableSizes ?? new TableSizes(checkIntervalMs ?? Infinity);
  const watches = new WeakMap<ClientBase, PlanWatch>();
  const pool = new LoginPool({
    connectionString: options.connectionString,
    max: options.size,
    min: kept,
    idleTimeoutMillis: options.idleMs ?? (kept > 0 ? WARM_IDLE_MS : IDLE_MS),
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
      if (checkIntervalMs === undefined) return;
      const plans = new PlanWatch(tableSizes);
      watches.set(connection, plans);
      // A standby may refuse this before the isolation is set.
      await plans.begin((statement) => connection.query(statement));
    },
  });
  // The pool replaces a broken idle connection. Without a listener, the error would end the process.
  pool.on('error', (error) => {
    // The driver attaches the connection, with the text of all its prepared statements.
    Reflect.deleteProperty(error, 'client');
    logger.warn({ err: error }, 'an idle database connection failed');
  });
  // A connection can also fail between two statements of a transaction. The next statement then reports it; without a
  // listener, the process would end before that.
  pool.on('connect', (connection) => {
    connection.on('error', (error) => {
      logger.debug({ err: error }, 'a database connection failed');
    });
  });
  if (checkIntervalMs !== undefined) {
    preferOldest(pool);
    checkConnections(pool, watches, checkIntervalMs, logger);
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
function checkConnections(
  pool: Pool,
  watches: WeakMap<ClientBase, PlanWatch>,
  intervalMs: number,
  logger: Logger,
): void {
  const idle = new WeakSet<PoolClient>();
  const due = new WeakMap<PoolClient, () => void>();
  pool.on('connect', (connection) => {
    const runWhenIdle = <Row extends QueryResultRow>(statement: QueryConfig): Promise<QueryResult<Row>> =>
      new Promise((resolve) => {
        const send = (): void => {
          due.delete(connection);
          resolve(connection.query<Row>(statement));
        };
        if (idle.has(connection)) send();
        else due.set(connection, send);
      });
    const check = async (): Promise<void> => {
      try {
        if ((await watches.get(connection)?.check(runWhenIdle)) === false)
          throw new Error('the database is read-only');
        schedule();
      } catch (error) {
        logger.debug({ err: error }, 'the check of a database connection failed');
        // The pool then removes it, like any idle connection that breaks. One that is in use is checked again after that use.
        if (idle.has(connection)) connection.connection.stream.destroy();
        else void check();
      }
    };
    const schedule = (): void => {
      setTimeout(() => void check(), intervalMs).unref();
    };
    schedule();
  });
  pool.on('acquire', (connection) => idle.delete(connection));
  pool.on('remove', (connection) => idle.delete(connection));
  pool.on('release', (isBroken: unknown, connection) => {
    if (isBroken) return;
    idle.add(connection);
    due.get(connection)?.();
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

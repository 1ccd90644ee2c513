import { TURNS } from '../locks';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { commit } from '../transaction';

/** If the machine of a purge disappears, the server ends its session after this time and releases the lock. */
const IDLE_SESSION_TIMEOUT_MS = 30_000;

export interface PurgeSessionOptions {
  /** Short, because queries that wait behind the purge's lock request wait just as long. */
  readonly lockTimeoutMs: number;
  readonly statementTimeoutMs: number;
  /** Called in each transaction before it commits. Fault tests kill the process here. */
  readonly beforeCommit?: () => void;
}

/**
 * The database session of a running purge. It holds the purge lock and also runs the deletes: a purge that has lost its
 * lock has lost its connection too, and cannot delete anything more.
 */
export interface PurgeSession extends Queryable {
  /** Runs `work` in a transaction with the session's timeouts. An error rolls it back and is thrown again. */
  readonly transaction: <T>(work: (connection: Queryable) => Promise<T>) => Promise<T>;
  /** Closes the connection, which releases the lock. */
  readonly close: () => void;
}

/** The session that currently holds the purge lock. */
export interface LockHolder {
  readonly name: string;
  readonly pid: number;
  /** RFC 3339. */
  readonly since: string;
}

/**
 * Opens a session with the purge lock, or returns who holds the lock; `heldBy` is undefined if that session has just
 * ended. The lock belongs to the PostgreSQL session, so a connection pooler that shares sessions breaks it.
 * @param name identifies this session in `pg_stat_activity`; up to 63 bytes.
 */
export async function openPurgeSession(
  pool: Pool,
  name: string,
  options: PurgeSessionOptions,
): Promise<{ readonly session: PurgeSession } | { readonly heldBy: LockHolder | undefined }> {
  const connection = await pool.connect();
  // A connection that breaks between two batches emits an error, which would end the process without a listener.
  connection.on('error', () => undefined);
  try {
    await connection.query(`set idle_session_timeout = ${IDLE_SESSION_TIMEOUT_MS}`);
    const row = await firstRow<{ locked: boolean }>(connection, {
      text: `
        select pg_try_advisory_lock($1::bigint) as "locked"
        from (select set_config('application_name', $2::text, false)) named`,
      values: [TURNS.purge, name],
    });
    if (row?.locked === true) return { session: createSession(connection, options) };
    const heldBy = await findLockHolder(connection);
    connection.release(true);
    return { heldBy };
  } catch (error) {
    connection.release(true);
    throw error;
  }
}

function createSession(connection: PoolClient, options: PurgeSessionOptions): PurgeSession {
  const { lockTimeoutMs, statementTimeoutMs } = options;
  const begin = `begin; set local lock_timeout = ${lockTimeoutMs}; set local statement_timeout = ${statementTimeoutMs}`;
  const queryable: Queryable = connection;
  return {
    query: (statement) => queryable.query(statement),
    transaction: async (work) => {
      try {
        await connection.query(begin);
        const result = await work(connection);
        options.beforeCommit?.();
        await commit(connection);
        return result;
      } catch (error) {
        // If the rollback fails, the connection is broken and the next statement reports it.
        await connection.query('rollback').catch(() => undefined);
        throw error;
      }
    },
    close: () => {
      connection.release(true);
    },
  };
}

async function findLockHolder(queryable: Queryable): Promise<LockHolder | undefined> {
  return firstRow<{ name: string; pid: number; since: string }>(queryable, {
    text: `
      select a.application_name as "name", a.pid as "pid",
             to_char(a.backend_start at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') as "since"
      from pg_locks l join pg_stat_activity a using (pid)
      where l.locktype = 'advisory' and l.granted and l.objsubid = 1
        and l.database = (select oid from pg_database where datname = current_database())
        and (l.classid::bigint << 32 | l.objid::bigint) = $1::bigint`,
    values: [TURNS.purge],
  });
}

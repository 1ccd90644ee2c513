import { databaseFault } from './errors';
import type { Pool, PoolClient } from './pool';

/** Called around the commit. Fault tests use them to kill the process at that point. */
export interface TransactionHooks {
  readonly beforeCommit?: () => void | Promise<void>;
  readonly afterCommit?: () => void | Promise<void>;
}

/** A pool, or a connection whose transaction is open. */
export type Database = Pool | PoolClient;

/** Runs `work` in a new transaction of a pool, or as a part of the open one of a connection. An error undoes it. */
export async function atomically<T>(
  database: Database,
  work: (connection: PoolClient) => Promise<T>,
): Promise<T> {
  if (!('release' in database)) return inTransaction(database, work);
  await database.query('savepoint atomically');
  try {
    const result = await work(database);
    await database.query('release savepoint atomically');
    return result;
  } catch (error) {
    await database.query('rollback to savepoint atomically; release savepoint atomically');
    throw error;
  }
}

/**
 * Runs `work` in one transaction. An error rolls the transaction back and is rethrown. If the rollback also fails, the
 * connection is closed instead of being returned to the pool.
 */
export async function inTransaction<T>(
  pool: Pool,
  work: (connection: PoolClient) => Promise<T>,
  hooks: TransactionHooks = {},
): Promise<T> {
  const connection = await pool.connect();
  let broken: Error | undefined;
  try {
    await connection.query('begin');
    const result = await work(connection);
    await hooks.beforeCommit?.();
    await connection.query('commit');
    await hooks.afterCommit?.();
    return result;
  } catch (error) {
    // A connection to a standby leads to the wrong server, and on a silent one the rollback would wait as well.
    broken = databaseFault(error) === 'unreachable' ? (error as Error) : await rollback(connection);
    throw error;
  } finally {
    connection.release(broken);
  }
}

async function rollback(connection: PoolClient): Promise<Error | undefined> {
  try {
    await connection.query('rollback');
    return undefined;
  } catch (error) {
    return error instanceof Error ? error : new Error('rollback failed', { cause: error });
  }
}

import { assert } from '../domain/assert';
import { planByKey } from '../platform/postgres-pool';
import { databaseFault, followsFailure } from './errors';
import type { Pool, PoolClient, Queryable } from './pool';

/** Called around the commit. Fault tests use them to kill the process at that point. */
export interface TransactionHooks {
  readonly beforeCommit?: () => void | Promise<void>;
  readonly afterCommit?: () => void | Promise<void>;
}

export interface TransactionOptions extends TransactionHooks {
  /** True if all statements find their rows by key, see `planByKey`. */
  readonly readsByKey?: boolean;
  /** Replaces the connection's time limit for each lock. */
  readonly lockTimeoutMs?: number;
}

/** A pool, or a connection whose transaction is open. */
export type Database = Pool | PoolClient;

type LastStep<T> = (connection: PoolClient, items: readonly T[]) => Promise<void>;

/** What each open transaction has left for its end. */
const deferred = new WeakMap<PoolClient, { readonly step: LastStep<never>; readonly item: unknown }[]>();

/** Runs `step` once, right before the commit, with all items that were deferred to it. Its locks are then the last ones. */
export function deferToCommit<T>(connection: PoolClient, step: LastStep<T>, item: T): void {
  const waiting = deferred.get(connection);
  assert(waiting !== undefined, 'the transaction was begun by inTransaction');
  waiting.push({ step, item });
}

/** What each open transaction does after its commit. */
const announcements = new WeakMap<Queryable, (() => void)[]>();

/** Calls `announce` once the last statement is committed, and never if it is rolled back. Outside a transaction, that is now. */
export function whenCommitted(queryable: Queryable, announce: () => void): void {
  const waiting = announcements.get(queryable);
  if (waiting === undefined) announce();
  else waiting.push(announce);
}

/** Runs `work`, and then at once what it has deferred, so that the transaction can read its whole effect. */
export async function withoutDeferring<T>(connection: PoolClient, work: () => Promise<T>): Promise<T> {
  const { length } = deferred.get(connection) ?? [];
  const result = await work();
  await runDeferred(connection, length);
  return result;
}

/** Runs what was deferred, apart from the first `kept` items. */
export async function runDeferred(connection: PoolClient, kept = 0): Promise<void> {
  const waiting = deferred.get(connection)?.splice(kept) ?? [];
  for (const step of new Set(waiting.map((each) => each.step))) {
    await step(
      connection,
      waiting.filter((each) => each.step === step).map(({ item }) => item as never),
    );
  }
}

/**
 * Awaits statements that were begun on one connection, and so share a round trip. PostgreSQL runs them in the sequence in which
 * they were sent. Unlike `Promise.all`, this leaves none running behind a rollback, and throws the error that caused the others.
 */
export async function together<T extends readonly unknown[] | []>(
  statements: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  const results: PromiseSettledResult<unknown>[] = await Promise.allSettled([...statements]);
  for (const result of results) {
    if (result.status === 'rejected' && !followsFailure(result.reason)) throw result.reason;
  }
  return Promise.all(statements);
}

/** Sets a savepoint. The result undoes what was done or deferred since. */
export async function setSavepoint(connection: PoolClient, name: string): Promise<() => Promise<void>> {
  const lists = [deferred.get(connection), announcements.get(connection)];
  const marks = lists.map((list = []) => ({ list, length: list.length }));
  await connection.query(`savepoint ${name}`);
  return async () => {
    for (const { list, length } of marks) list.length = length;
    await connection.query(`rollback to savepoint ${name}; release savepoint ${name}`);
  };
}

/** Runs `work` in a new transaction of a pool, or as a part of the open one of a connection. An error undoes it. */
export async function atomically<T>(
  database: Database,
  work: (connection: PoolClient) => Promise<T>,
): Promise<T> {
  if (!('release' in database)) return inTransaction(database, work);
  const undo = await setSavepoint(database, 'atomically');
  try {
    const result = await work(database);
    await database.query('release savepoint atomically');
    return result;
  } catch (error) {
    // On a silent connection, that would wait as well. The whole transaction fails.
    if (databaseFault(error) !== 'unreachable') await undo();
    throw error;
  }
}

/**
 * Runs `work` in one transaction. An error rolls the transaction back and is rethrown. If the rollback also fails, the
 * connection is closed instead of being returned to the pool.
 */
export function inTransaction<T>(
  pool: Pool,
  work: (connection: PoolClient) => Promise<T>,
  options: TransactionOptions = {},
): Promise<T> {
  return inTransactionAfter(
    pool,
    () => Promise.resolve(),
    (connection) => work(connection),
    options,
  );
}

/**
 * Like `inTransaction`, but `read` shares the round trip of `begin`, and `work` gets its result.
 * @param read may lock rows, but must not write: it also runs if `begin` fails
 */
export async function inTransactionAfter<R, T>(
  pool: Pool,
  read: (connection: PoolClient) => Promise<R>,
  work: (connection: PoolClient, found: R) => Promise<T>,
  options: TransactionOptions = {},
): Promise<T> {
  const connection = await pool.connect();
  let broken: Error | undefined;
  deferred.set(connection, []);
  announcements.set(connection, []);
  try {
    const [, found] = await together([connection.query(beginWith(options)), read(connection)]);
    const result = await work(connection, found);
    await runDeferred(connection);
    await options.beforeCommit?.();
    await commit(connection);
    await options.afterCommit?.();
    return result;
  } catch (error) {
    // A connection to a standby leads to the wrong server, and on a silent one the rollback would wait as well.
    broken = databaseFault(error) === 'unreachable' ? (error as Error) : await rollback(connection);
    throw error;
  } finally {
    deferred.delete(connection);
    announcements.delete(connection);
    connection.release(broken);
  }
}

/** After a failed statement, PostgreSQL answers `commit` with a rollback, and without an error. */
export async function commit(connection: PoolClient): Promise<void> {
  const { command } = await connection.query('commit');
  if (command === 'ROLLBACK')
    throw new Error('the transaction was rolled back, because one of its statements had failed');
  for (const announce of announcements.get(connection)?.splice(0) ?? []) announce();
}

function beginWith({ readsByKey = false, lockTimeoutMs }: TransactionOptions): string {
  const statements = ['begin'];
  if (readsByKey) statements.push(planByKey('local'));
  if (lockTimeoutMs !== undefined) statements.push(`set local lock_timeout = ${lockTimeoutMs}`);
  return statements.join('; ');
}

async function rollback(connection: PoolClient): Promise<Error | undefined> {
  try {
    await connection.query('rollback');
    return undefined;
  } catch (error) {
    return error instanceof Error ? error : new Error('rollback failed', { cause: error });
  }
}

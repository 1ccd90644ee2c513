import type { Logger } from '../platform/logger';
import { databaseFault, isDatabaseOutage } from './errors';
import type { Pool, Queryable } from './pool';
import { clearFailures, recordFailure, type Failure, type FailureKey } from './task-failures';

/**
 * What fails for one account is recorded for that account, and the others go on. An outage of a server is recorded for nobody, and
 * fails the whole task. The work must be safe to repeat.
 */

/** An account's id, an order, a group, or something else that belongs to an account. */
export type Item =
  | string
  | FailureKey
  | Readonly<Record<'accountId' | 'clientOrderId', string>>
  | Readonly<Record<'accountId' | 'groupId', string>>;

/** If this many items in a row meet a lock or a time limit for the first time, the cause is in the database. */
const MAX_NEW_TIMEOUTS = 3;
/** Names, because this folder can't import the classes. */
const TEMPORAL_OUTAGES = new Set(['TemporalUnavailableError', 'TemporalNotReadyError']);

const loggers = new WeakMap<Queryable, Logger>();

/** Logs each failure that is recorded through this pool or one of its connections, with its stack. */
export function logFailures(pool: Pool, logger: Logger): void {
  loggers.set(pool, logger);
  pool.on('connect', (connection) => loggers.set(connection, logger));
}

/**
 * Works on all items in one call. Only if that fails, it works on them one by one.
 * @param work returns `'stop'` if it has left its items for a reason that applies to all others, too
 */
export async function isolateBatch<T extends Item>(
  queryable: Queryable,
  task: string,
  items: readonly T[],
  work: (items: readonly T[]) => unknown,
): Promise<Failure[]> {
  const singly = (): Promise<Failure[]> => isolateInTurn(queryable, task, items, (item) => work([item]));
  if (items.length <= 1) return singly();
  try {
    if ((await work(items)) === 'stop') return [];
  } catch (error) {
    if (isOutage(error)) throw error;
    return singly();
  }
  await clear(queryable, task, items, []);
  return [];
}

/** Works on one item after the other. `work` can return `'stop'`, as in `isolateBatch`. */
export async function isolateInTurn<T extends Item>(
  queryable: Queryable,
  task: string,
  items: readonly T[],
  work: (item: T) => unknown,
): Promise<Failure[]> {
  const done: T[] = [];
  const failures: Failure[] = [];
  let newTimeouts = 0;
  for (const item of items) {
    try {
      if ((await work(item)) === 'stop') break;
      done.push(item);
      newTimeouts = 0;
    } catch (error) {
      const failure = await record(queryable, task, item, error);
      failures.push(failure);
      if (failure.tries === 1 && databaseFault(error) === 'retryable') newTimeouts += 1;
      if (newTimeouts === MAX_NEW_TIMEOUTS) throw error;
    }
  }
  await clear(queryable, task, done, failures);
  return failures;
}

/**
 * Works on all items at the same time. It rejects only after all of the work has ended.
 * @param onEnded is called before the outcomes are stored, so that nothing urgent waits for that
 */
export async function isolateAtOnce<T extends Item>(
  queryable: Queryable,
  task: string,
  items: readonly T[],
  work: (item: T) => Promise<unknown>,
  onEnded: () => unknown = () => undefined,
): Promise<Failure[]> {
  const running = new Map(items.map((item) => [item, work(item)]));
  await Promise.allSettled(running.values());
  await onEnded();
  return isolateInTurn(queryable, task, items, (item) => running.get(item));
}

/** True if a server is the cause of an error. */
function isOutage(error: unknown): boolean {
  return isDatabaseOutage(error) || (Error.isError(error) && TEMPORAL_OUTAGES.has(error.name));
}

async function record(queryable: Queryable, task: string, item: Item, error: unknown): Promise<Failure> {
  if (isOutage(error)) throw error;
  const key = keyOf(item);
  loggers
    .get(queryable)
    ?.warn({ err: error, sample: task, ...key }, 'a task failed for one account; will retry');
  // If not even this can be stored, the first error says more.
  return recordFailure(queryable, task, key, error).catch(() => {
    throw error;
  });
}

/** Several items can share a key. Its record stays while one of them fails. */
function clear(
  queryable: Queryable,
  task: string,
  done: readonly Item[],
  failures: readonly Failure[],
): Promise<void> {
  const isSound = (key: FailureKey): boolean =>
    !failures.some(({ accountId, item }) => accountId === key.accountId && item === key.item);
  return clearFailures(queryable, task, done.map(keyOf).filter(isSound));
}

function keyOf(item: Item): FailureKey {
  if (typeof item === 'string') return { accountId: item, item: '' };
  const { accountId } = item;
  if ('item' in item) return { accountId, item: item.item };
  return { accountId, item: 'clientOrderId' in item ? item.clientOrderId : item.groupId };
}

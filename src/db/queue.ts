import { ARE_BOOKS_COMPLETE } from './books';
import { growingPause } from './pool';

/**
 * A work queue is a condition on a table. A process takes due rows with `skip locked` and moves their time ahead: that is their lease.
 * If the process dies, another one gets the rows when the lease ends. The statements are written by hand, because their plans are tuned.
 */

export interface QueueDefinition {
  readonly table: string;
  /** The column with the time at which a row is due. */
  readonly time: string;
  /** True if that column has the start of the lease instead of its end. */
  readonly isStartOfLease?: true;
  /** True if a row without a time is due. Otherwise it is not in the queue. */
  readonly isDueWithoutTime?: true;
  readonly where?: (row: string) => string;
  /** The pause after the first taking. With `doubling`, it doubles with each further one, which the column `counter` counts. */
  readonly lease: { firstMs: number; doubling?: { counter: string; mostMs: number } };
  /** How much further than its lease a row's time may be put ahead. */
  readonly marginMs?: number;
  /** True for a row that may be planned for any time, so that no time is too far ahead. */
  readonly isScheduled?: (row: string) => string;
  readonly duringRecovery: 'waits' | 'goes on';
  /** The rows that go on although the queue waits. */
  readonly exceptFor?: (row: string) => string;
  /** Replaces the look for any row in `where`. A due row that it misses waits until its task's longest rest is over. */
  readonly hasWork?: string;
}

/** Each function returns SQL. `row` is the table's alias, and `settingMs` a time limit from the settings that the lease depends on. */
export interface Queue extends QueueDefinition {
  readonly isDue: (row: string, settingMs?: string) => string;
  /** The assignments that take a row. @param extraMs lengthens the lease */
  readonly renew: (row: string, extraMs?: string) => string;
  readonly hasWork: string;
}

const interval = (milliseconds: string | number): string => `(${milliseconds}) * interval '1 ms'`;

/** True while a time is ahead, as SQL. One that is further ahead than Tekil ever puts it is from before the clock was put back. */
export function isWaiting(time: string, furthestMs: string | number): string {
  return isAhead(time, interval(furthestMs));
}

const isAhead = (time: string, furthest: string): string =>
  `(${time} > now() and ${time} <= clock_timestamp() + ${furthest})`;

export function defineQueue(definition: QueueDefinition): Queue {
  const { table, time, lease, where = () => 'true', isScheduled, exceptFor = () => 'false' } = definition;
  const [{ firstMs, doubling }, { marginMs = 0 }] = [lease, definition];
  const lengthOf = (row: string): string =>
    doubling === undefined
      ? interval(firstMs)
      : growingPause(`${row}.${doubling.counter}`, firstMs, doubling.mostMs);
  const isDue = (row: string, settingMs = '0'): string => {
    const dueAt = definition.isStartOfLease ? `${row}.${time} + ${lengthOf(row)}` : `${row}.${time}`;
    const furthest = `${interval(`${marginMs} + ${settingMs}`)} + ${lengthOf(row)}`;
    const conditions = [
      where(row),
      // It lets PostgreSQL read the index of the time.
      !definition.isDueWithoutTime && `${row}.${time} >= '-infinity'`,
      `${isAhead(dueAt, furthest)} is not true`,
      isScheduled && `not (${isScheduled(row)} and ${dueAt} > now())`,
      definition.duringRecovery === 'waits' && `(${ARE_BOOKS_COMPLETE} or ${exceptFor(row)})`,
    ];
    return `(${conditions.filter(Boolean).join(' and ')})`;
  };
  const renew = (row: string, extraMs = '0'): string => {
    const length = definition.isStartOfLease ? '' : ` + ${lengthOf(row)} + ${interval(extraMs)}`;
    const counting = doubling === undefined ? '' : `, ${doubling.counter} = ${row}.${doubling.counter} + 1`;
    return `${time} = now()${length}${counting}`;
  };
  return { hasWork: `exists (select from ${table} r where ${where('r')})`, ...definition, isDue, renew };
}

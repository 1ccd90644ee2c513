import type { Queryable } from './pool';

/** Far more than Tekil numbers, so the numbers don't stay ahead of the clock. */
const NUMBERS_PER_MS = 100;

/** SQL for a number that follows the clock, so that a restored database uses none of its lost ones again. */
export const CLOCK_NUMBER = `(extract(epoch from statement_timestamp()) * 1000)::bigint * ${NUMBERS_PER_MS}`;

export interface EventPage {
  /** Only events of this account. */
  readonly accountId?: string;
  readonly afterNumber: number;
  readonly limit: number;
}

/** Numbered events that a stream can send. */
export interface EventFeed {
  /** The number of the latest event, or 0. */
  readonly lastNumber: (queryable: Queryable) => Promise<number>;
  /** The highest number after which a reader may continue. Only for a feed that accepts those of lost events; default: the latest. */
  readonly highestCursor?: (queryable: Queryable) => Promise<number>;
  readonly list: (queryable: Queryable, page: EventPage) => Promise<{ readonly number: number }[]>;
  /** Lists the accounts that have events after a number, with the number of the latest one. It may leave the newest for the next call. */
  readonly listNews: (
    queryable: Queryable,
    afterNumber: number,
  ) => Promise<{ readonly accountId: string; readonly number: number }[]>;
  /** The highest number up to this one, or 0. Only for a feed that repeats lost events under new numbers after a restore. */
  readonly lastNumberUpTo?: (queryable: Queryable, number: number) => Promise<number>;
}

import type { Queryable } from './pool';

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
  readonly list: (queryable: Queryable, page: EventPage) => Promise<{ readonly number: number }[]>;
  /** Lists the accounts that have events after a number, with the number of the latest one. It may leave the newest for the next call. */
  readonly listNews: (
    queryable: Queryable,
    afterNumber: number,
  ) => Promise<{ readonly accountId: string; readonly number: number }[]>;
  /** The highest number up to this one, or 0. Only for a feed that repeats lost events under new numbers after a restore. */
  readonly lastNumberUpTo?: (queryable: Queryable, number: number) => Promise<number>;
}

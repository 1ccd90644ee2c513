/**
 * Results and heartbeats of the scheduled workflows' activities. Temporal stores them as JSON, so they hold plain
 * values only.
 */

export type PurgedTable = 'processed_events' | 'idempotency_keys' | 'quote_minutes' | 'publications';

/** Progress of the cleanup in one table. */
export interface TableProgress {
  readonly table: PurgedTable;
  /** Rows deleted so far in this run. */
  readonly rows: number;
  readonly batches: number;
  /** Size of the next batch. */
  readonly batchRows: number;
  /** All expired rows up to this time are deleted; RFC 3339, database clock. */
  readonly deletedThrough?: string;
  /** Rows older than this have expired; RFC 3339, database clock. */
  readonly windowStart?: string;
  /** Where the next batch continues; only the purge itself reads it. */
  readonly cursor?: string;
  readonly done: boolean;
  /** Anything else an operator should know. */
  readonly remark?: string;
}

/** Heartbeat of the cleanup. Operators see it in the Temporal UI, and a retry continues from it. */
export interface PurgeProgress {
  readonly tables: readonly TableProgress[];
}

export interface PurgeResult extends PurgeProgress {
  /** `done`: no expired rows are left. `bounded`: the next run deletes the rest. `held`: another cleanup is running. */
  readonly stopped: 'done' | 'bounded' | 'held';
  /** Explains `stopped` to an operator. */
  readonly why: string;
  /** The dedup window and the broker's retention times, as text; absent if `held`. */
  readonly window?: string;
}

/** A stored value that doesn't match the fills. */
export interface PositionDifference {
  readonly accountId: string;
  /** For a balance, its currency. */
  readonly symbol: string;
  /** The stored value, such as `position`, `balance`, `latest change`, `checkpoint 256` or `block of fills 256`. */
  readonly where: string;
  readonly stored: string;
  /** The value recomputed from the fills. */
  readonly recomputed: string;
}

/** Statements that were read from files, as `source/file`. */
export interface ImportedFiles {
  readonly imported: readonly string[];
  readonly refused: readonly { readonly file: string; readonly reason: string }[];
  /** Imported files that have more than trades and positions, with the counts. Absent if there are none. */
  readonly notes?: readonly string[];
}

/** Executions that were lost with runs that were ended by force, and delivered again. */
export interface Redelivery {
  readonly runs: number;
  readonly executions: number;
  /** Everything that ended before this time was looked at; RFC 3339. The next run continues there. */
  readonly through: string;
}

/** Progress of a verification of all positions. The next call of the activity continues from it. */
export interface VerifyProgress {
  readonly positions: number;
  /** Positions with at least one difference, and accounts with one in a balance. */
  readonly differing: number;
  /** The first differences found. */
  readonly differences: readonly PositionDifference[];
  /** The last position that was verified; absent before the first page and after the last. */
  readonly after?: { readonly accountId: string; readonly symbol: string };
  /** The last account whose balances were verified. They follow the positions. */
  readonly balancesAfter?: string;
}

export interface VerifyPage extends VerifyProgress {
  readonly done: boolean;
}

export interface OpenedNights {
  /** The trading days whose nights are new. */
  readonly days: readonly string[];
  /** True if accounts have to be booked, for these nights or earlier ones. */
  readonly isDue: boolean;
}

export interface BookedPages {
  readonly accounts: number;
  readonly entries: number;
  readonly hasMore: boolean;
  /** Why it has stopped before the last account. */
  readonly obstacle?: string;
}

export interface NightOutcome {
  readonly lastDay: string | null;
  /** A sentence for each cause of an amount that isn't booked. */
  readonly waits: readonly string[];
}

export type NightResult = Pick<OpenedNights, 'days'> &
  Pick<BookedPages, 'accounts' | 'entries'> &
  NightOutcome;

export interface ClosedPages {
  /** The reports that were stored. */
  readonly statements: number;
  readonly hasMore: boolean;
}

export interface CloseDaysResult extends Pick<ClosedPages, 'statements'> {
  /** A sentence for each cause of a day that stays open. */
  readonly waits: readonly string[];
}

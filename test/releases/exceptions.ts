/** A change that may break a program which follows the latest release's manual. Its step is in the changelog, under _Upgrading_. */
export interface Exception {
  /** As the failed test shows them, e.g. `api Order.averagePrice` and `it may now be null`. */
  readonly place: string;
  readonly what: string;
  /** What users gain by it. */
  readonly reason: string;
}

/** A release empties this list. */
export const EXCEPTIONS: readonly Exception[] = [];

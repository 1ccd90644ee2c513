/** How long a set of bookings took, including its waits for locks. */
export interface CommittedSet {
  readonly endedAtMs: number;
  readonly tookMs: number;
}

/** The number of latest sets that `blockedAfterMs` needs. */
export const RECENT_SETS = 10;
const RECENT_MS = 30_000;
/** One or two slow sets may have waited for a locked position. */
const IGNORED_SLOWEST = 2;
/** The sets of this many other processes may be ahead in the queue for a lock. */
const SETS_AHEAD = 4;
const MIN_WAIT_MS = 1_000;
const MAX_WAIT_MS = 2_300;
/** A statement waits for a locked row twice: behind the other waiters, and for the holder. Its own time limit must not end it first. */
const MAX_SHARE_OF_STATEMENT = 0.46;

/**
 * Returns how long a set may wait for a lock before its position counts as blocked. If this process's sets are slow, so are those of
 * the others. Failing the bookings behind them would add retries to a machine that is already overloaded.
 */
export function blockedAfterMs(
  sets: readonly CommittedSet[],
  nowMs: number,
  statementTimeoutMs: number,
): number {
  const durations = sets.filter(({ endedAtMs }) => nowMs - endedAtMs < RECENT_MS).map(({ tookMs }) => tookMs);
  const slowMs = durations.toSorted((a, b) => b - a)[IGNORED_SLOWEST] ?? 0;
  const waitMs = Math.min(SETS_AHEAD * slowMs, MAX_WAIT_MS, MAX_SHARE_OF_STATEMENT * statementTimeoutMs);
  return Math.max(MIN_WAIT_MS, Math.round(waitMs));
}

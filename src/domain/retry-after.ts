export const MIN_RETRIES_PER_SECOND = 8;
const MAX_RETRY_AFTER_MS = 60_000;
/** A machine that retries keep at its limit fills no order in time, so the usual load keeps half as much again for itself. */
const HEADROOM = 1.5;

/** How many refused orders should come back in a second: all that Tekil can start, less what the usual load needs. */
export function retryPace(capacityPerSecond: number, usualPerSecond: number): number {
  return Math.max(capacityPerSecond - HEADROOM * usualPerSecond, MIN_RETRIES_PER_SECOND);
}

/**
 * Gives a refused request the next free time to come back. All at once, the retries would take the time that the admitted work needs.
 * Once a whole minute is booked, further requests spread over its second half.
 * @param bookedMs the time until the last of the earlier retries
 * @param chance a random number from 0 to 1
 */
export function scheduleRetry(
  bookedMs: number,
  retriesPerSecond: number,
  chance: number,
): { readonly waitMs: number; readonly bookedMs: number } {
  const nextMs = Math.max(bookedMs, 0) + 1_000 / Math.max(retriesPerSecond, MIN_RETRIES_PER_SECOND);
  if (nextMs <= MAX_RETRY_AFTER_MS) return { waitMs: nextMs, bookedMs: nextMs };
  return { waitMs: (MAX_RETRY_AFTER_MS * (1 + chance)) / 2, bookedMs };
}

/** Something that is repeated, with growing pauses, until it has succeeded. */
export interface Reminder {
  /** The time of the next try. */
  readonly atMs: number;
  /** How many tries there were. */
  readonly tries: number;
}

const FIRST_PAUSE_MS = 5_000;
const MAX_PAUSE_MS = 3_600_000;

export function isDue(reminder: Reminder | undefined, nowMs: number): reminder is Reminder {
  return reminder !== undefined && nowMs >= reminder.atMs;
}

/** The next try comes after a pause that doubles each time. */
export function nextTry(
  { tries }: Pick<Reminder, 'tries'>,
  nowMs: number,
  maxPauseMs = MAX_PAUSE_MS,
): Reminder {
  const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** tries, maxPauseMs);
  return { atMs: nowMs + pauseMs, tries: tries + 1 };
}

/**
 * The reminder of something of which only two times are stored: since when it is tried, and the last try. A last try in the future is from
 * before the clock was put back.
 */
export function reminderSince(
  sinceMs: number,
  lastTryMs: number | null,
  nowMs: number,
  maxPauseMs?: number,
): Reminder {
  if (lastTryMs === null || lastTryMs > nowMs) return { atMs: nowMs, tries: 0 };
  const tries = Math.floor(Math.log2(1 + Math.max(0, lastTryMs - sinceMs) / FIRST_PAUSE_MS));
  return nextTry({ tries }, lastTryMs, maxPauseMs);
}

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

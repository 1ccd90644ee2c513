const SECOND_MS = 1_000;
const UNITS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
  [1, 's'],
] as const;

/** A length of time in its largest unit: `38 s`, `4 min`. */
export function durationText(milliseconds: number): string {
  const seconds = Math.max(0, Math.floor(milliseconds / SECOND_MS));
  const [size, unit] = UNITS.find(([length]) => seconds >= length) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** A time in UTC: only the clock if it is of today, otherwise with its date. */
export function clockText(at: string, nowMs: number): string {
  const clock = at.slice(11, 19);
  return at.slice(0, 10) === dayOf(nowMs) ? clock : `${at.slice(0, 10)} ${clock}`;
}

/** A time to the minute: `2026-03-14 09:26`. */
export function minuteText(at: string): string {
  return at.slice(0, 16).replace('T', ' ');
}

/** The date in UTC. */
export function dayOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** True for a date such as `2026-03-14`. */
export function isDay(text: string): boolean {
  return /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text));
}

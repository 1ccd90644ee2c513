const QUARTER_MS = 15 * 60_000;
const HOUR_MS = 60 * 60_000;
const DAY_MS = 24 * 60 * 60_000;
const MAX_CACHED_OFFSETS = 10_000;

/** A clock that runs whole hours ahead of a zone or behind it. `Etc/GMT+7` is a zone of its own. */
const SHIFTED = /^(?!Etc\/)(.+\/.+)([+-](?:1?\d|2[0-3]))$/i;

const formats = new Map<string, Intl.DateTimeFormat>();
const offsets = new Map<string, number>();

/** The difference between the time zone's local time and UTC, for example -18,000,000 for New York in winter. */
export function offsetMs(atMs: number, timeZone: string): number {
  // Clocks change at full quarters of an hour.
  const key = `${Math.floor(atMs / QUARTER_MS)} ${timeZone}`;
  const known = offsets.get(key);
  if (known !== undefined) return known;
  if (offsets.size >= MAX_CACHED_OFFSETS) offsets.clear();
  const [, zone = timeZone, hours = '0'] = SHIFTED.exec(timeZone) ?? [];
  const offset = findOffsetMs(atMs, zone) + Number(hours) * HOUR_MS;
  offsets.set(key, offset);
  return offset;
}

function findOffsetMs(atMs: number, timeZone: string): number {
  const format =
    formats.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  formats.set(timeZone, format);
  const name = format.formatToParts(atMs).find(({ type }) => type === 'timeZoneName')?.value ?? '';
  const [, sign, hours = '0', minutes = '0'] = /GMT([+-])(\d{2}):(\d{2})/.exec(name) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/**
 * Converts a local time to Unix time, both in milliseconds. A time that the clocks show twice in autumn is the first of the
 * two. Returns undefined for a time that they skip in spring.
 */
export function unixMsOf(localMs: number, timeZone: string): number | undefined {
  const [before, after] = [offsetMs(localMs - DAY_MS, timeZone), offsetMs(localMs + DAY_MS, timeZone)];
  return [localMs - Math.max(before, after), localMs - Math.min(before, after)].find(
    (unixMs) => unixMs + offsetMs(unixMs, timeZone) === localMs,
  );
}

/** Like `unixMsOf`, but a skipped time gives the moment at which the clocks skip it. A day begins then if it has no midnight. */
export function firstUnixMsOf(localMs: number, timeZone: string): number {
  const unixMs = unixMsOf(localMs, timeZone);
  if (unixMs !== undefined) return unixMs;
  const latestMs = localMs - offsetMs(localMs - DAY_MS, timeZone);
  let skippedMs = latestMs - (latestMs % QUARTER_MS);
  while (skippedMs - 1 + offsetMs(skippedMs - 1, timeZone) >= localMs) skippedMs -= QUARTER_MS;
  return skippedMs;
}

/** What a change of the clocks does to a local time. */
export interface ClockChange {
  /** True if the clocks show it again an hour later. */
  readonly isRepeated: boolean;
  /** How much longer than 24 hours it is until the same time of the next day. */
  readonly longerMs: number;
}

/** Returns undefined unless the clocks change within a day. */
export function clockChangeAfter(localMs: number, timeZone: string): ClockChange | undefined {
  const firstMs = firstUnixMsOf(localMs, timeZone);
  const longerMs = firstUnixMsOf(localMs + DAY_MS, timeZone) - firstMs - DAY_MS;
  const isRepeated = firstMs + HOUR_MS + offsetMs(firstMs + HOUR_MS, timeZone) === localMs;
  return longerMs === 0 ? undefined : { isRepeated, longerMs };
}

export function isTimeZone(text: string): boolean {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone: text }) instanceof Intl.DateTimeFormat;
  } catch {
    return false;
  }
}

/** True for a time zone, also with a shift as in `America/New_York+7`. Only statements can have one, because PostgreSQL doesn't know it. */
export function isStatementZone(text: string): boolean {
  return isTimeZone(SHIFTED.exec(text)?.[1] ?? text);
}

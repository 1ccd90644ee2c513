// Timestamps stay text because a JavaScript `Date` only has milliseconds. Venues send up to nine fractional digits.

const RFC3339 = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2}):(\d{2})(?:\.(\d{1,9}))?(Z|[+-]\d{2}:\d{2})$/;

/**
 * UTC timestamps up to the 28th of a month. They are valid without further checks, and most timestamps are like this.
 */
const SURELY_VALID_UTC =
  /^(?:19[7-9]|[2-9]\d\d)\d-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?Z$/;

const MINUTE_MS = 60_000;
const FIRST_INSTANT_MS = Date.UTC(1970, 0, 1);
const LAST_INSTANT_MS = Date.UTC(9999, 11, 31, 23, 59, 59, 999);

/**
 * Converts an RFC 3339 timestamp to UTC without trailing zeros, so equal instants give equal texts. Returns undefined
 * if the text isn't a timestamp, the date doesn't exist, or the year isn't between 1970 and 9999.
 */
export function canonicalTimestamp(text: string): string | undefined {
  if (SURELY_VALID_UTC.test(text)) return withoutTrailingZeros(text);
  const match = RFC3339.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, fraction = '', zone = 'Z'] = match;
  const localMs = Date.UTC(
    Number(year),
    Number(month) - 1,
    Number(day),
    Number(hour),
    Number(minute),
    Number(second),
  );
  const local = new Date(localMs).toISOString().slice(0, 19);
  // Date.UTC turns 31 February, hour 24 or a leap second into a later instant.
  if (local !== text.slice(0, 19)) return undefined;
  const offsetMs = zoneOffsetMs(zone);
  if (offsetMs === undefined) return undefined;
  const utcMs = localMs - offsetMs;
  if (utcMs < FIRST_INSTANT_MS || utcMs > LAST_INSTANT_MS) return undefined;
  const whole = new Date(utcMs).toISOString().slice(0, 19);
  return withoutTrailingZeros(fraction === '' ? `${whole}Z` : `${whole}.${fraction}Z`);
}

/** Cuts off what a canonical timestamp has beyond milliseconds. */
export function toMilliseconds(utc: string): string {
  return withoutTrailingZeros(utc.replace(/(\.\d{3})\d+Z$/, '$1Z'));
}

function withoutTrailingZeros(utc: string): string {
  return utc.includes('.') && utc.endsWith('0Z') ? utc.replace(/\.?0+Z$/, 'Z') : utc;
}

function zoneOffsetMs(zone: string): number | undefined {
  if (zone === 'Z') return 0;
  const hours = Number(zone.slice(1, 3));
  const minutes = Number(zone.slice(4, 6));
  if (hours > 23 || minutes > 59) return undefined;
  return (zone.startsWith('-') ? -1 : 1) * (hours * 60 + minutes) * MINUTE_MS;
}

import { canonicalTimestamp } from '../../domain/timestamp';
import { type DateOrder } from '../../contracts/statements';
import { clockChangeAfter, firstUnixMsOf, unixMsOf, type ClockChange } from '../../domain/time-zone';

/** Languages in which the names of months are known. */
const LANGUAGES = ['en', 'de', 'fr', 'es', 'it', 'nl', 'pt'];
/** The time zones that RFC 2822 gives names to, and others whose names are unique. */
const ZONES: Readonly<Record<string, string>> = {
  ...{ z: 'Z', utc: 'Z', gmt: 'Z', ut: 'Z' },
  ...{ est: '-05:00', edt: '-04:00', cst: '-06:00', cdt: '-05:00' },
  ...{ mst: '-07:00', mdt: '-06:00', pst: '-08:00', pdt: '-07:00' },
  ...{ cet: '+01:00', cest: '+02:00', eet: '+02:00', eest: '+03:00' },
  ...{ hkt: '+08:00', sgt: '+08:00', jst: '+09:00', aest: '+10:00', aedt: '+11:00' },
};
/** Names of RFC 2822 that are also used elsewhere. They have the first meaning, unless the file's time zone is one of the others. */
const SHARED_NAMES: Readonly<Record<string, readonly string[]>> = {
  cst: ['America/Chicago', 'Asia/Shanghai', 'Asia/Taipei', 'Asia/Macau', 'America/Havana'],
  pst: ['America/Los_Angeles', 'Asia/Manila'],
};
/** Years with two digits are those of this century. Only from this one on can they begin a date. */
const FIRST_SHORT_YEAR = 20;

const MONTHS = new Map(
  LANGUAGES.flatMap((language) =>
    (['long', 'short'] as const).flatMap((month) => {
      const format = new Intl.DateTimeFormat(language, { month, timeZone: 'UTC' });
      return Array.from({ length: 12 }, (_, index): [string, number] => [
        monthKey(format.format(Date.UTC(2026, index, 1))),
        index + 1,
      ]);
    }),
  ),
);

function monthKey(name: string): string {
  return name
    .normalize('NFD')
    .replaceAll(/[^\p{L}]/gu, '')
    .toLowerCase();
}

/** A date as `YYYY-MM-DD`. The order is missing if the date can be read in one way only. */
interface DateReading {
  readonly date: string;
  readonly order?: DateOrder;
}

/** A written date, a time of day, or both. */
export interface WrittenTime {
  /** Empty if there is only a time of day. */
  readonly dates: readonly DateReading[];
  /** As `HH:MM:SS`, with or without a fraction. */
  readonly time?: string;
  /** `Z` or an offset such as `+01:00`. */
  readonly offset?: string;
  /** True if it names a zone that can be several, such as `IST`. */
  readonly hasUnclearZone?: true;
  /** The time zones that share the name of its zone, such as `CST`. `offset` is that of the first. */
  readonly zones?: readonly string[];
}

const YEAR_FIRST = /^(\d{4})([-/. ]?)(\d{1,2})\2(\d{1,2})(?!\d)/;
const NUMBERS = /^(\d{1,2})([-/. ])(\d{1,2})\2(\d{4}|\d{2})(?!\d)/;
const DAY_AND_NAME = /^(\d{1,2})(?:st|nd|rd|th|\.)?[-\s/]*(\p{L}{3,})\.?,?[-\s/]*(\d{4}|\d{2})(?!\d)/u;
const NAME_AND_DAY = /^(\p{L}{3,})\.?\s*(\d{1,2})(?:st|nd|rd|th)?,?\s+(\d{4})(?!\d)/u;
const WEEKDAY = /^\p{L}{2,}\.?,?\s+(?=\d|\p{L}{3,}\.?\s*\d)/u;
const TIME = /^(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,:](\d{1,9}))?)?\s*([ap]\.?m\.?)?(?!\d)/i;
const COMPACT_TIME = /^(\d{2})(\d{2})(\d{2})(?:\.?(\d{3}))?(?!\d)/;
const OFFSET = /^(?:UTC|GMT)?\s*([+-])(\d{1,2}):?(\d{2})?$/i;
/** Seconds, milliseconds, microseconds or nanoseconds since 1970. */
const UNIX_TIME = /^(1\d{9})(\d{3}|\d{6}|\d{9})?(?:\.(\d{1,9}))?$/;

/** Reads a date, a time or both, however people and programs write it. Returns undefined for anything else. */
export function readTime(text: string): WrittenTime | undefined {
  // In `07/15/2026 as of 07/12/2026`, the first date is that of the booking.
  const written = text.split(' as of ').at(-1)?.trim() ?? '';
  const unix = UNIX_TIME.exec(written);
  if (unix !== null) return unixTime(unix);
  const { dates, rest } = readDate(written);
  const clock = readClock(rest.replace(/^(?:[\s,;-]|at\s|T(?=\d))+/i, ''));
  if (clock === undefined || (dates.length === 0 && clock.time === undefined)) return undefined;
  return { dates, ...clock };
}

/** True for a `WrittenTime.time` of exactly midnight, which databases and spreadsheets add to a date that has no time. */
export function isMidnight(time: string): boolean {
  return /^00:00:00(?:\.0+)?$/.test(time);
}

/** True if there is a time of day other than midnight, in the zone in which it is written. */
export function hasTimeOfDay(written: WrittenTime | undefined): boolean {
  return written?.time !== undefined && !isMidnight(written.time);
}

/** Cuts midnight off a date. One with a zone stays, because the zone would be lost. */
export function withoutMidnight(text: string): string {
  const { dates = [], time = '', offset, hasUnclearZone } = readTime(text) ?? {};
  if (dates.length === 0 || !isMidnight(time) || offset !== undefined || hasUnclearZone === true) return text;
  return text.slice(0, text.length - readDate(text).rest.length);
}

function unixTime([, seconds = '', digits = '', fraction = '']: RegExpExecArray): WrittenTime {
  const [date = '', time = ''] = new Date(Number(seconds) * 1_000).toISOString().slice(0, 19).split('T');
  const places = `${digits}${fraction}`.slice(0, 9);
  return { dates: [{ date }], time: places === '' ? time : `${time}.${places}`, offset: 'Z' };
}

type ReadDate = { readonly dates: readonly DateReading[]; readonly rest: string } | undefined;

function readDate(text: string): NonNullable<ReadDate> {
  const dated = text.replace(WEEKDAY, (word) => (MONTHS.has(monthKey(word)) ? word : ''));
  return readYearFirst(dated) ?? readNumbers(dated) ?? readNamedMonth(dated) ?? { dates: [], rest: dated };
}

function readYearFirst(text: string): ReadDate {
  const [written = '', year = '', separator = '', month = '', day = ''] = YEAR_FIRST.exec(text) ?? [];
  // Without separators, all digits must be there.
  if (written === '' || (separator === '' && month.length + day.length !== 4)) return undefined;
  return { dates: dateOf(year, month, day), rest: text.slice(written.length) };
}

function readNumbers(text: string): ReadDate {
  const [written = '', first = '', , second = '', third = ''] = NUMBERS.exec(text) ?? [];
  return written === ''
    ? undefined
    : { dates: readingsOf(first, second, third), rest: text.slice(written.length) };
}

function readNamedMonth(text: string): ReadDate {
  const [dayFirst, nameFirst] = [DAY_AND_NAME.exec(text), NAME_AND_DAY.exec(text)];
  const [written = '', first = '', second = '', year = ''] = dayFirst ?? nameFirst ?? [];
  const [day, name] = dayFirst === null ? [second, first] : [first, second];
  const month = MONTHS.get(monthKey(name));
  return month === undefined
    ? undefined
    : { dates: dateOf(year, String(month), day), rest: text.slice(written.length) };
}

/** All dates that three numbers can mean. Orders that give the same date say nothing. */
function readingsOf(first: string, second: string, third: string): DateReading[] {
  const inOrder = (order: DateOrder, dates: readonly DateReading[]): DateReading[] =>
    dates.map(({ date }) => ({ order, date }));
  const hasShortYear = first.length === 2 && third.length === 2 && Number(first) >= FIRST_SHORT_YEAR;
  const readings = [
    ...inOrder('day-first', dateOf(third, second, first)),
    ...inOrder('month-first', dateOf(third, first, second)),
    ...inOrder('year-first', hasShortYear ? dateOf(first, second, third) : []),
  ];
  const [reading] = readings;
  const isClear = readings.length > 1 && readings.every(({ date }) => date === reading?.date);
  return isClear && reading !== undefined ? [{ date: reading.date }] : readings;
}

/** The date, or nothing if there is no such day. */
function dateOf(year: string, month: string, day: string): DateReading[] {
  const date = [year.padStart(4, '20'), month.padStart(2, '0'), day.padStart(2, '0')].join('-');
  return canonicalTimestamp(`${date}T00:00:00Z`) === undefined ? [] : [{ date }];
}

type Clock = Pick<WrittenTime, 'time' | 'offset' | 'hasUnclearZone' | 'zones'>;

/** Reads the time of day and its zone. Returns undefined if the text has anything else in it. */
function readClock(text: string): Clock | undefined {
  if (text === '') return {};
  const match = TIME.exec(text) ?? COMPACT_TIME.exec(text);
  if (match === null) return undefined;
  const zone = text.slice(match[0].length).trim();
  const [offset, time] = [offsetOf(zone), timeOf(match)];
  if (canonicalTimestamp(`2026-03-14T${time}Z`) === undefined) return undefined;
  if (offset === undefined)
    return /^(?:[A-Z]{1,3}T|MSK)$/.test(zone) ? { time, hasUnclearZone: true } : undefined;
  if (offset === '') return { time };
  const zones = SHARED_NAMES[zone.toLowerCase()];
  return zones === undefined ? { time, offset } : { time, offset, zones };
}

function timeOf([, hours = '', minutes = '', seconds = '00', fraction, half]: RegExpExecArray): string {
  const hour = half === undefined ? hours.padStart(2, '0') : hourOf(Number(hours), half);
  return `${hour}:${minutes}:${seconds}${fraction === undefined ? '' : `.${fraction}`}`;
}

/** Some programs add AM or PM to a time of 24 hours; then it changes nothing. */
function hourOf(hour: number, half: string): string {
  const isAfternoon = half.toLowerCase().startsWith('p');
  if (hour > 12) return isAfternoon ? String(hour) : 'invalid';
  return String((hour % 12) + (isAfternoon ? 12 : 0)).padStart(2, '0');
}

/** Returns an empty text for no zone, and undefined for one that isn't known. */
function offsetOf(text: string): string | undefined {
  const [, sign, hours = '', minutes = '00'] = OFFSET.exec(text) ?? [];
  if (sign !== undefined) return `${sign}${hours.padStart(2, '0')}:${minutes}`;
  return text === '' ? '' : ZONES[text.toLowerCase()];
}

/** The offset in the name of a column, as in `Time (UTC+2)`, `UTC_Time` or `DateUtc`. */
export function offsetInName(name: string): string | undefined {
  if (/[a-z](?:Utc|UTC)$/.test(name)) return 'Z';
  const [zone] = /(?<![a-z])(?:UTC|GMT)(?![a-z])(?:\s*[+\u2212-]\s*\d[\d:.]*)?/i.exec(name) ?? [];
  return zone === undefined ? undefined : offsetOf(zone.replaceAll(' ', '').replace('\u2212', '-'));
}

/**
 * Converts a date and a time of day to RFC 3339 in UTC. Returns undefined if the clocks of the time zone skip this time.
 * Midnight stands for the beginning of its day, so it is never skipped.
 * @param timeZone of a time without an offset
 */
export function instantOf(date: string, clock: Clock, timeZone: string): string | undefined {
  const { time = '00:00:00', hasUnclearZone } = clock;
  const offset = offsetIn(clock, timeZone);
  if (hasUnclearZone === true && timeZone === 'UTC') return undefined;
  if (offset !== undefined || timeZone === 'UTC')
    return canonicalTimestamp(`${date}T${time}${offset ?? 'Z'}`);
  const unixMs = (isMidnight(time) ? firstUnixMsOf : unixMsOf)(localMsOf(date, clock), timeZone);
  if (unixMs === undefined) return undefined;
  return canonicalTimestamp(`${new Date(unixMs).toISOString().slice(0, 19)}${time.slice(8)}Z`);
}

/** A time with an offset knows no change of the clocks. */
export function clockChangeOf(date: string, clock: Clock, timeZone: string): ClockChange | undefined {
  if (timeZone === 'UTC' || offsetIn(clock, timeZone) !== undefined) return undefined;
  return clockChangeAfter(localMsOf(date, clock), timeZone);
}

function localMsOf(date: string, { time = '00:00:00' }: Clock): number {
  return Date.parse(`${date}T${time.slice(0, 8)}Z`);
}

function offsetIn({ offset, zones = [] }: Clock, timeZone: string): string | undefined {
  return zones.slice(1).some((zone) => zone.toLowerCase() === timeZone.toLowerCase()) ? undefined : offset;
}

import type { TradingDayEnd } from './deadlines';
import { applyStep, type Step } from './position-steps';
import type { Position } from './position';
import { firstUnixMsOf, offsetMs } from './time-zone';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const NOON_MINUTE = 12 * 60;

/** A trading day that ends after noon began on the date before. It has the date on which most of it lies. */
export function startMinute({ minuteOfDay }: TradingDayEnd): number {
  return minuteOfDay > NOON_MINUTE ? minuteOfDay - 24 * 60 : minuteOfDay;
}

/** The trading day of a moment, such as `2026-03-14`. */
export function tradingDayOf(atMs: number, end: TradingDayEnd): string {
  const day = dateOf(atMs + offsetMs(atMs, end.timeZone) - startMinute(end) * MINUTE_MS);
  // Clocks that are put back may show the end of a day twice. Only the first time counts.
  return atMs < startOfTradingDay(nextDay(day), end) ? day : nextDay(day);
}

export function nextDay(day: string, days = 1): string {
  return dateOf(Date.parse(day) + days * DAY_MS);
}

/** The last day of a month such as `2026-03`. */
export function lastDayOf(month: string): string {
  return nextDay(`${nextDay(`${month}-01`, 31).slice(0, 7)}-01`, -1);
}

function dateOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

/** When a trading day begins, which is when the one before ends; Unix time in milliseconds. */
export function startOfTradingDay(day: string, end: TradingDayEnd): number {
  return firstUnixMsOf(Date.parse(day) + startMinute(end) * MINUTE_MS, end.timeZone);
}

/** The bounds of an installation's trading days, as Unix time in milliseconds. */
export interface TradingDays {
  /** The setting for days whose end isn't fixed yet. */
  readonly end: TradingDayEnd;
  readonly startOf: (day: string) => number;
  readonly endOf: (day: string) => number;
  readonly dayOf: (atMs: number) => string;
}

/** The days to which a moment can belong under any setting, counted from its UTC date. The last possible one is 2. */
const NEAR_DAYS = [-1, 0, 1];

/** @param fixedEndsMs by day: the ends that no later setting moves */
export function tradingDays(end: TradingDayEnd, fixedEndsMs: Readonly<Record<string, number>>): TradingDays {
  const calculatedMs: Record<string, number> = {};
  const endOf = (day: string): number =>
    fixedEndsMs[day] ?? (calculatedMs[day] ??= startOfTradingDay(nextDay(day), end));
  return {
    end,
    endOf,
    startOf: (day) => fixedEndsMs[nextDay(day, -1)] ?? startOfTradingDay(day, end),
    dayOf(atMs) {
      const dayAt = (offset: number): string => dateOf(atMs + offset * DAY_MS);
      return dayAt(NEAR_DAYS.find((offset) => atMs < endOf(dayAt(offset))) ?? 2);
    },
  };
}

/** A trade or adjustment with its own time, whenever it was booked. */
export interface TimedStep {
  readonly step: Step;
  readonly atMs: number;
}

/**
 * The position at the end of several days, made of what happened before. The steps come in the order of booking, so what arrived
 * late changes the days to which it belongs.
 * @param endsMs in ascending order
 */
export function positionsAtEnds(
  start: readonly Position[],
  steps: Iterable<TimedStep>,
  endsMs: readonly number[],
): Position[] {
  const positions = [...start];
  for (const { step, atMs } of steps) {
    let before: Position | undefined;
    let after: Position | undefined;
    for (let day = positions.length - 1; day >= 0 && atMs < (endsMs[day] ?? 0); day -= 1) {
      const position = positions[day];
      if (position === undefined) break;
      // Until something arrives late, most days have the same position, which is calculated once.
      if (after === undefined || position !== before) after = applyStep(position, step);
      before = position;
      positions[day] = after;
    }
  }
  return positions;
}

/** How far in the future a venue may date an event. It allows for a value date after a weekend and holidays. */
export const MAX_DAYS_AHEAD = 7;

export function isFarAhead(at: string, nowMs: number): boolean {
  return Date.parse(at) > nowMs + MAX_DAYS_AHEAD * 86_400_000;
}

import type { Round } from './cases';
import { table } from './measurements';
import type { Look } from './recovery-probes';
import type { Timed } from './recovery-traffic';

/** The figures of the benchmark `recovery`, from the times that its clients and the database have noted. */

/** An order is in time if it is filled this soon after it was due. */
export const IN_TIME_MS = 3_000;
export const IN_TIME_SHARE = 0.8;
const STEP_MS = 5_000;
/** A trigger that takes only a moment has its effects afterwards. */
const MIN_DURING_MS = 10_000;

export const FIGURES = {
  back: 'until four of five orders fill within 3 s, s',
  inTime: 'orders of others that fill within 3 s, %',
  stop: "the slowest stop's fill, s",
  cancel: 'the slowest answer to a cancel, s',
  cancelled: 'until all cancels are booked, s',
  unknown: 'unknown outcomes, %',
  overloaded: 'answers OVERLOADED',
} as const;

/** What has happened around one trigger. Times are those of `Date.now`. */
export interface Observed {
  readonly startMs: number;
  readonly trigger: { readonly fromMs: number; untilMs: number };
  /** When the load ends. */
  endMs: number;
  readonly orders: Timed[];
  /** The orders that the trigger cancels. */
  readonly cancelled: Timed[];
  /** The two probes. */
  readonly stops: Timed[];
  readonly cancels: Timed[];
  readonly looks: Look[];
}

const tookMs = ({ dueMs, bookedMs = Infinity }: Timed): number => bookedMs - dueMs;
const isInTime = (order: Timed): boolean => order.end === 'FILLED' && tookMs(order) <= IN_TIME_MS;
const isBetween = (atMs: number | undefined, fromMs: number, untilMs: number): boolean =>
  atMs !== undefined && atMs >= fromMs && atMs < untilMs;
const dueBetween = (all: readonly Timed[], fromMs: number, untilMs: number): Timed[] =>
  all.filter(({ dueMs }) => isBetween(dueMs, fromMs, untilMs));
const percent = (all: readonly Timed[], is: (order: Timed) => boolean): number =>
  (100 * all.filter(is).length) / all.length;

/** It is NaN without any order, so that no aim is met for lack of a probe. */
function slowestSeconds(all: readonly Timed[], end: 'bookedMs' | 'answeredMs', notBeforeMs = 0): number {
  const waits = all.map((each) => (each[end] ?? Infinity) - Math.max(each.dueMs, notBeforeMs));
  return all.length === 0 ? NaN : Math.max(0, ...waits) / 1_000;
}

/** The time from the trigger's end to the last late order of the last bad step. It is infinite unless two good steps follow. */
export function backAfterMs({ orders, trigger }: Observed, untilMs: number): number {
  let [lastLateMs, goodSteps] = [trigger.untilMs, 0];
  for (let fromMs = trigger.untilMs; fromMs + STEP_MS <= untilMs; fromMs += STEP_MS) {
    const due = dueBetween(orders, fromMs, fromMs + STEP_MS);
    const late = due.filter((order) => !isInTime(order));
    if (due.length - late.length >= IN_TIME_SHARE * due.length) goodSteps += 1;
    else [lastLateMs, goodSteps] = [Math.max(...late.map(({ dueMs }) => dueMs)), 0];
  }
  return goodSteps >= 2 ? lastLateMs - trigger.untilMs : Infinity;
}

/** @param isStandstill no stop can be booked during the trigger, so its time counts from the end */
export function figuresOf(observed: Observed, isStandstill: boolean): Round {
  const { trigger, orders, stops, cancels, cancelled, looks } = observed;
  const { fromMs, untilMs } = trigger;
  const wasCloseRefused = (atMs = 0): boolean =>
    looks.findLast((look) => look.atMs <= atMs)?.areClosesRefused === true;
  const during = dueBetween(orders, fromMs, Math.max(untilMs, fromMs + MIN_DURING_MS));
  return {
    [FIGURES.stop]: slowestSeconds(
      dueBetween(stops, fromMs, Infinity),
      'bookedMs',
      isStandstill ? untilMs : 0,
    ),
    [FIGURES.cancel]: slowestSeconds(dueBetween(cancels, fromMs, Infinity), 'answeredMs'),
    ...(cancelled.length > 0 && { [FIGURES.cancelled]: slowestSeconds(cancelled, 'bookedMs') }),
    ...(orders.length > 0 && {
      [FIGURES.inTime]: percent(during, isInTime),
      [FIGURES.unknown]: percent(orders, ({ answer = 'unknown' }) => answer === 'unknown'),
      'refused in the end, %': percent(
        orders,
        ({ answer = 'unknown' }) => !['unknown', 'accepted'].includes(answer),
      ),
    }),
    'closes are refused for, s': looks.filter(({ areClosesRefused }) => areClosesRefused).length,
    'orders accepted meanwhile': orders.filter(
      ({ answer, answeredMs }) => answer === 'accepted' && wasCloseRefused(answeredMs),
    ).length,
  };
}

/** Orders a second that were filled in a period. */
export function fillRate(orders: readonly Timed[], fromMs: number, untilMs: number): number {
  const filled = orders.filter(
    ({ end, bookedMs }) => end === 'FILLED' && isBetween(bookedMs, fromMs, untilMs),
  );
  return (filled.length * 1_000) / (untilMs - fromMs);
}

/** Formats a figure. One that wasn't measured is a dash, and a time that has never ended is "never". */
export function textOf(value = NaN): string {
  if (Number.isNaN(value)) return '–';
  if (value === Infinity) return 'never';
  return Number.isInteger(value) ? String(value) : value.toFixed(value < 10 ? 2 : 1);
}

/** A table with a row for each step. A star marks the trigger. */
export function timelineOf({ startMs, endMs, trigger, orders, stops, cancels, looks }: Observed): string {
  const rows: string[][] = [];
  for (let fromMs = startMs; fromMs < endMs; fromMs += STEP_MS) {
    const untilMs = fromMs + STEP_MS;
    const isWithin = (atMs: number | undefined): boolean => isBetween(atMs, fromMs, untilMs);
    const due = dueBetween(orders, fromMs, untilMs);
    const answered = orders.filter(({ answeredMs }) => isWithin(answeredMs));
    const accepted = answered.filter(({ answer }) => answer === 'accepted').length;
    const seen = looks.filter(({ atMs }) => isWithin(atMs));
    const [first, last] = [looks.findLast(({ atMs }) => atMs < fromMs) ?? seen[0], seen.at(-1)];
    const values = [
      due.length,
      accepted,
      answered.length - accepted,
      orders.filter(({ bookedMs }) => isWithin(bookedMs)).length,
      due.filter(isInTime).length,
      slowestSeconds(dueBetween(stops, fromMs, untilMs), 'bookedMs'),
      slowestSeconds(dueBetween(cancels, fromMs, untilMs), 'answeredMs'),
      first && last && (last.busyMs - first.busyMs) / (last.atMs - first.atMs),
      Math.max(0, ...seen.map(({ unaccepted }) => unaccepted)),
    ];
    rows.push([
      `${(fromMs - startMs) / 1_000}${untilMs > trigger.fromMs && fromMs + STEP_MS / 2 < trigger.untilMs ? '*' : ''}`,
      ...values.map((value) => textOf(value)),
      seen.some(({ areClosesRefused }) => areClosesRefused) ? '503' : '',
    ]);
  }
  const ofOrders = ['offered', 'accepted', 'not accepted', 'filled', 'in time'];
  return table(['s', ...ofOrders, "stop's fill, s", 'cancel, s', 'busy cores', 'unaccepted', 'closes'], rows);
}

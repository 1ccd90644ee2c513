import type { Round } from './cases';
import { table } from './measurements';
import type { Timed } from './recovery-traffic';

/** The figures of the benchmark `recovery`, from the times that its clients and the database have noted. */

/** An order is in time if it is filled this soon after it was due. */
export const IN_TIME_MS = 3_000;
const IN_TIME_SHARE = 0.8;
const STEP_MS = 5_000;

export const FIGURES = {
  back: 'until four of five orders fill within 3 s, s',
  stop: "the slowest stop's fill, s",
  cancels: 'until all cancels are booked, s',
  fills: 'fills during the burst, divided by the highest rate',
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
  readonly stops: Timed[];
  readonly cancels: Timed[];
  /** Once a second: if a close that takes a stop away would be refused. */
  readonly looks: { readonly atMs: number; readonly areClosesRefused: boolean }[];
}

const tookMs = ({ dueMs, bookedMs = Infinity }: Timed): number => bookedMs - dueMs;
const isLate = (order: Timed): boolean => tookMs(order) > IN_TIME_MS;
const slowestSeconds = (ms: readonly number[]): number => Math.max(0, ...ms) / 1_000;
const isBetween = (atMs: number | undefined, fromMs: number, untilMs: number): boolean =>
  atMs !== undefined && atMs >= fromMs && atMs < untilMs;

/** The time from the trigger's end to the last late order of the last bad step. It is infinite unless two good steps follow. */
export function backAfterMs({ orders, trigger }: Observed, untilMs: number): number {
  let [lastLateMs, goodSteps] = [trigger.untilMs, 0];
  for (let fromMs = trigger.untilMs; fromMs + STEP_MS <= untilMs; fromMs += STEP_MS) {
    const due = orders.filter(({ dueMs }) => isBetween(dueMs, fromMs, fromMs + STEP_MS));
    const late = due.filter(isLate);
    if (due.length - late.length >= IN_TIME_SHARE * due.length) goodSteps += 1;
    else [lastLateMs, goodSteps] = [Math.max(...late.map(({ dueMs }) => dueMs)), 0];
  }
  return goodSteps >= 2 ? lastLateMs - trigger.untilMs : Infinity;
}

/** @param isStandstill no stop can be booked during the trigger, so its time counts from the end */
export function figuresOf(observed: Observed, isStandstill: boolean): Round {
  const { trigger, endMs, orders, stops, cancels, looks } = observed;
  const percent = (is: (order: Timed) => boolean): number => (100 * orders.filter(is).length) / orders.length;
  const wasCloseRefused = (atMs = 0): boolean =>
    looks.findLast((look) => look.atMs <= atMs)?.areClosesRefused === true;
  const waitsOfStops = stops.map(
    ({ dueMs, bookedMs = Infinity }) => bookedMs - Math.max(dueMs, isStandstill ? trigger.untilMs : 0),
  );
  return {
    [FIGURES.back]: backAfterMs(observed, endMs) / 1_000,
    [FIGURES.stop]: slowestSeconds(waitsOfStops),
    ...(cancels.length > 0 && { [FIGURES.cancels]: slowestSeconds(cancels.map(tookMs)) }),
    [FIGURES.unknown]: percent(({ answer }) => answer === 'unknown'),
    'refused in the end, %': percent(({ answer }) => answer !== 'unknown' && answer !== 'accepted'),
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

/** A table with a row for each step. A star marks the trigger. */
export function timelineOf({ startMs, endMs, trigger, orders, stops, looks }: Observed): string {
  const rows: string[][] = [];
  for (let fromMs = startMs; fromMs < endMs; fromMs += STEP_MS) {
    const isWithin = (atMs: number | undefined): boolean => isBetween(atMs, fromMs, fromMs + STEP_MS);
    const due = orders.filter(({ dueMs }) => isWithin(dueMs));
    const answered = orders.filter(({ answeredMs }) => isWithin(answeredMs));
    const accepted = answered.filter(({ answer }) => answer === 'accepted').length;
    const counts = [
      due.length,
      accepted,
      answered.length - accepted,
      orders.filter(({ bookedMs }) => isWithin(bookedMs)).length,
    ];
    rows.push([
      `${(fromMs - startMs) / 1_000}${isBetween(fromMs + STEP_MS / 2, trigger.fromMs, trigger.untilMs) ? '*' : ''}`,
      ...[...counts, due.filter((order) => !isLate(order)).length].map(String),
      slowestSeconds(stops.filter(({ dueMs }) => isWithin(dueMs)).map(tookMs)).toFixed(1),
      looks.some(({ atMs, areClosesRefused }) => areClosesRefused && isWithin(atMs)) ? '503' : '',
    ]);
  }
  return table(
    ['s', 'offered', 'accepted', 'not accepted', 'filled', 'in time', "stop's fill, s", 'closes'],
    rows,
  );
}

import type { Evidence } from './checker/evidence';
import type { LogLine } from './log';

/** How long fills have waited while no fault was in progress, and where. */

/** A fill is to be booked within this time after the servers answer again. */
export const FILL_AIM_MS = 15_000;

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The longest period without a fault between a trade and its booking. */
export interface FillWait extends Period {
  readonly order: string;
  readonly executionId: string;
  readonly publishedMs: number;
}

export const lengthOf = ({ fromMs, toMs }: Period): number => toMs - fromMs;
export const secondsOf = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const longestFirst = (a: Period, b: Period): number => lengthOf(b) - lengthOf(a);

/** The periods without a fault. The log has a line for the beginning of each fault, and one for its end. */
function calmPeriods(log: readonly LogLine[]): Period[] {
  const periods: Period[] = [];
  let [faults, fromMs] = [0, -Infinity];
  for (const { at, text } of log.filter(({ what }) => what === 'fault')) {
    if (faults === 0) periods.push({ fromMs, toMs: Date.parse(at) });
    faults += /: (over|failed)/.test(text) ? -1 : 1;
    fromMs = Date.parse(at);
  }
  return [...periods, { fromMs, toMs: Infinity }];
}

/**
 * Returns the waits of the booked fills, longest first.
 * @param tradedMsOf undefined if the venue may have withheld the report. The wait then begins in Kafka
 */
export function fillWaits(
  { fills, executions, publishedMs: times }: Pick<Evidence, 'fills' | 'executions' | 'publishedMs'>,
  tradedMsOf: (order: string, executionId: string) => number | undefined,
  log: readonly LogLine[],
): FillWait[] {
  const calm = calmPeriods(log);
  const reports = executions.filter(({ type }) => type === 'FILL').toReversed();
  const firstReports = new Map(reports.map((each) => [`${each['source']} ${each['executionId']}`, each]));
  const waits = fills.flatMap(({ id = '', order = '', bookedMs }) => {
    const report = firstReports.get(id);
    if (report === undefined) return [];
    const [executionId, publishedMs] = [report['executionId'] ?? '', times?.get(report) ?? 0];
    const sinceMs = tradedMsOf(order, executionId) ?? publishedMs;
    return calm
      .map(({ fromMs, toMs }) => ({
        fromMs: Math.max(fromMs, sinceMs),
        toMs: Math.min(toMs, Number(bookedMs)),
      }))
      .filter((period) => lengthOf(period) > 0)
      .toSorted(longestFirst)
      .slice(0, 1)
      .map((period) => ({ ...period, order, executionId, publishedMs }));
  });
  return waits.toSorted(longestFirst);
}

/** Divides a wait among the stations of its fill. @param deliveredMs when a workflow has got it, if a history says so */
export function describeWait(wait: FillWait, deliveredMs: number | undefined): string {
  const { executionId, fromMs, toMs } = wait;
  const within = (ms: number): number => Math.min(toMs, Math.max(fromMs, ms));
  const publishedMs = within(wait.publishedMs);
  const afterwards =
    deliveredMs === undefined
      ? `${secondsOf(toMs - publishedMs)} after it`
      : `${secondsOf(within(deliveredMs) - publishedMs)} for fill-bridge, ${secondsOf(toMs - within(deliveredMs))} in its workflow`;
  const since = new Date(fromMs).toISOString();
  return `${executionId} waited ${secondsOf(lengthOf(wait))} from ${since}: ${secondsOf(publishedMs - fromMs)} for the adapter, ${afterwards}`;
}

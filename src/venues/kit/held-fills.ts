import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField } from '../../contracts/fields';
import { feeHistoryOf } from './fee-history';
import type { OrderRecord } from './journal';
import { fitsTotals, keyOf, repeatedFills, stepsOf } from './trade-sequence';
import { digestOf, storedReport, type HeldFill, type ReportOrigin, type VenueReport } from './venue-report';

/**
 * A fill for which the venue's totals have no room usually repeats a trade under another id. But it may also have overtaken the bust or
 * correction that makes room for it. So it is held, and booked as soon as the order's reports show that it is a trade of its own.
 */

/** Maximum number of held fills that are tried one by one, the latest. Each try searches the order's trades. */
const MAX_SINGLE_TRIES = 5;

/** The first report of each fill that is held. One that is set aside stays among them. */
export function heldFills({ statements, executions }: OrderRecord): (HeldFill & { isSetAside: boolean })[] {
  const lastSetAside = statements.findLastIndex(({ setsHeldAside }) => setsHeldAside);
  const all = statements.flatMap(({ held }, index) =>
    held ? { ...held, isSetAside: index < lastSetAside } : [],
  );
  const known = new Set(all.length === 0 ? [] : executions.map(digestOf));
  return all.filter(({ digest }) => !known.has(digest) && known.add(digest));
}

/** All reports of a fill that were held. They differ in their fees. */
export function heldReportsOf(digest: string | undefined, { statements }: OrderRecord): VenueReport[] {
  return statements.flatMap(({ held }) => (held !== undefined && held.digest === digest ? held.report : []));
}

/** The held fills that can be booked now. */
export function provenFills(order: OrderRecord, origin: ReportOrigin): HeldFill[] {
  const references = referencesOf(order);
  const held = references.length === 0 ? [] : heldFills(order);
  const amended = held.filter(({ report }) => references.includes(report.executionId ?? ''));
  if (amended.length > 0) return amended;
  // Without its time, an old repetition would pass for the fill after any later bust.
  const candidates = held.filter(({ report, isSetAside }) => !isSetAside || report.executedAt !== undefined);
  const singles = candidates.length > 1 ? candidates.slice(-MAX_SINGLE_TRIES).map((each) => [each]) : [];
  return [candidates, ...singles].find((fills) => fills.length > 0 && fitsWith(fills, order, origin)) ?? [];
}

/** The ids of the executions that a bust or correction refers to. */
function referencesOf({ executions }: OrderRecord): string[] {
  return executions.flatMap(({ refExecutionId }) => refExecutionId ?? []);
}

/** True if the trades of an order with a bust or correction explain every filled total that they state. */
export function explainsTotals(order: OrderRecord): boolean {
  if (referencesOf(order).length === 0) return false;
  return fitsTotals(stepsOf(order.executions), feeHistoryOf(order, []).filled, false);
}

/** True if every trade of such an order states a filled total, and no sequence explains them. One is missing, or counts twice. */
export function contradictsTotals(order: OrderRecord): boolean {
  if (referencesOf(order).length === 0) return false;
  const [steps, totals] = [stepsOf(order.executions), feeHistoryOf(order, []).filled];
  return steps.every(({ key }) => totals.has(key)) && !fitsTotals(steps, totals, false);
}

/** True if the venue's times show that a new fill repeats a trade under another id, although an amendment has made room for it. */
export function repeatsTrade(event: ExecutionEvent, report: VenueReport, order: OrderRecord): boolean {
  const total = decimalField.safeParse(report.cumulativeQuantity).data;
  if (event.type !== 'FILL' || total === undefined || report.executedAt === undefined) return false;
  if (order.executions.some((each) => keyOf(each) === keyOf(event))) return false;
  const extended = { ...order, executions: [...order.executions, event] };
  return repetitionsOf(extended, [[keyOf(event), total]]).includes(event.executionId);
}

/** Finds a repetition that was published before the reports that show it. No answer could say that it is a trade of its own. */
export function checkRepetitions(order: OrderRecord): string | undefined {
  return repetitionsOf(order).length === 0
    ? undefined
    : 'two fills that state the same filled total are booked; one may repeat a trade with another id';
}

/** The ids of the fills that repeat another. The time at which a report has arrived proves nothing. */
function repetitionsOf(order: OrderRecord, moreTotals: readonly [string, string][] = []): string[] {
  if (referencesOf(order).length === 0) return [];
  const [steps, { reports, filled }] = [stepsOf(order.executions), feeHistoryOf(order, [])];
  const times = new Map(reports.toReversed().map(({ execution, time }) => [execution, time]));
  // The journal has no such report of a fill from before the first amendment.
  const isTimed = steps.every(
    ({ key, revision }) => times.get(key) !== undefined || (revision === 1 && !times.has(key)),
  );
  return isTimed ? repeatedFills(steps, new Map([...filled, ...moreTotals])).map(({ fillId }) => fillId) : [];
}

function fitsWith(fills: readonly HeldFill[], order: OrderRecord, origin: ReportOrigin): boolean {
  const totals = new Map(feeHistoryOf(order, []).filled);
  const events = fills.flatMap(({ report }): ExecutionEvent[] => {
    const { event } = storedReport(report, order, undefined, origin);
    if (event === undefined) return [];
    totals.set(keyOf(event), decimalField.parse(report.cumulativeQuantity));
    return [event];
  });
  const isTimed = fills.some(({ report }) => report.executedAt !== undefined);
  return fitsTotals(stepsOf([...order.executions, ...events]), totals, isTimed);
}

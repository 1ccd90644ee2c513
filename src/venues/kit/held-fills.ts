import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField, timestampField } from '../../contracts/fields';
import { decimalText, ZERO } from '../../domain/decimal';
import type { Declarations } from './adapter-options';
import { feeHistoryOf } from './fee-history';
import type { OrderRecord } from './journal';
import { statementOf, sumOfFills } from './report-checks';
import { compareMoments, fitsTotals, keyOf, repeatedFills, stepsOf } from './trade-sequence';
import {
  digestOf,
  storedReport,
  type HeldFill,
  type ReportOrigin,
  type Statement,
  type VenueReport,
} from './venue-report';

/**
 * A fill for which the venue's totals have no room usually repeats a trade under another id. But it may also have overtaken the bust or
 * correction that makes room for it. So it is held, and booked as soon as the order's reports show that it is a trade of its own.
 * The same goes for a fill that an answer may have listed under another id.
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
  const candidates = held.filter(
    ({ report, isSetAside, mayBeListed }) =>
      mayBeListed !== true && (!isSetAside || report.executedAt !== undefined),
  );
  return allOrOne(candidates, (fills) => fitsWith(fills, order, origin));
}

function allOrOne(candidates: HeldFill[], fit: (fills: readonly HeldFill[]) => boolean): HeldFill[] {
  const singles = candidates.length > 1 ? candidates.slice(-MAX_SINGLE_TRIES).map((each) => [each]) : [];
  return [candidates, ...singles].find((fills) => fills.length > 0 && fit(fills)) ?? [];
}

/**
 * The held fills that the venue's total decides about: those that an answer may have listed, and those with the time or the terms of an
 * amended one. The venue may have entered that trade again.
 */
function possibleReentries(order: OrderRecord): ReturnType<typeof heldFills> {
  const held = heldFills(order);
  const amended =
    held.length === 0 ? [] : stepsOf(order.executions).flatMap(({ previous }) => previous ?? []);
  return held.filter(({ report, mayBeListed }) => {
    if (mayBeListed === true) return true;
    const time = timestampField.safeParse(report.executedAt).data;
    const [quantity, price] = [report.quantity, report.price].map((text) => decimalField.parse(text));
    return amended.some(
      (step) => step.moment.time === time || (step.quantity === quantity && step.price === price),
    );
  });
}

/** The reason to ask the venue about such fills; undefined if there is none. Those that are set aside get one question. */
export function questionAboutHeld(
  order: OrderRecord,
  { takesStatusRequests }: Declarations,
): string | undefined {
  const last = takesStatusRequests ? possibleReentries(order).at(-1) : undefined;
  if (last === undefined) return undefined;
  return last.isSetAside && isAskedAbout(last, order) ? undefined : questionAbout(last);
}

function questionAbout({ report, mayBeListed }: HeldFill): string {
  return `the fill ${report.executionId} may ${mayBeListed === true ? 'be listed under another id' : 'enter an amended trade again'}`;
}

function isAskedAbout(fill: HeldFill, { statements }: OrderRecord): boolean {
  return statements.some(({ question }) => question === questionAbout(fill));
}

/** The total with which a status decides about such fills. One of unknown age only counts after the kit's own question. */
export function decidingTotal(answer: VenueReport, order: OrderRecord): string | undefined {
  const last = possibleReentries(order).at(-1);
  const isCurrent = last !== undefined && ((answer.askedAtMs ?? 0) > 0 || isAskedAbout(last, order));
  return isCurrent ? statementOf(answer, order)?.total : undefined;
}

/** Names those that came before the question, if the answer agrees with the books. A higher total then announces another fill. */
export function denialOf(answer: VenueReport, order: OrderRecord): Statement['denial'] {
  const [total, { askedAtMs = 0 }] = [decidingTotal(answer, order), answer];
  if (total === undefined || !sumOfFills(order).eq(total)) return undefined;
  const earlier = possibleReentries(order).filter(
    ({ receivedAt }) => askedAtMs === 0 || receivedAt === undefined || Date.parse(receivedAt) < askedAtMs,
  );
  return { digests: earlier.map(({ digest }) => digest), amendments: referencesOf(order).length };
}

/**
 * A denial ends with the next bust or correction, which its answer may have overtaken. None holds for a fill that may be listed: the
 * answer may lag behind the stream.
 */
function isDenied({ digest, mayBeListed }: HeldFill, order: OrderRecord): boolean {
  if (mayBeListed === true) return false;
  const amendments = referencesOf(order).length;
  return order.statements.some(
    ({ denial }) => denial?.amendments === amendments && denial.digests.includes(digest),
  );
}

/**
 * The possible re-entries that the venue's total needs. Call it when no other fill can be on its way.
 * @param total that of a status which the order doesn't have yet. Without it, those of later executions decide
 */
export function neededFills(order: OrderRecord, origin: ReportOrigin, total?: string): HeldFill[] {
  const candidates = possibleReentries(order).filter((fill) => !isDenied(fill, order));
  return allOrOne(candidates, (fills) => {
    const events = fills.flatMap(({ report }) => storedReport(report, order, undefined, origin).event ?? []);
    const extended = { ...order, executions: [...order.executions, ...events] };
    return events.every(({ executionId }) =>
      total === undefined ? isInLaterTotal(executionId, extended) : sumOfFills(extended).eq(total),
    );
  });
}

/** True if a status has stated the sum of all fills up to this one, or up to a later one. */
function isInAnswer(fillId: string, { executions, statements }: OrderRecord): boolean {
  const totals = new Set(statements.map(({ type, total }) => (type === 'STATUS' ? total : undefined)));
  let [sum, isIncluded] = [ZERO, false];
  for (const step of stepsOf(executions).filter(({ revision }) => revision === 1)) {
    sum = sum.plus(step.quantity);
    isIncluded ||= step.fillId === fillId;
    if (isIncluded && totals.has(decimalText(sum))) return true;
  }
  return false;
}

/** True if an execution after a fill states what all trades up to its own time add up to. */
function isInLaterTotal(fillId: string, order: OrderRecord): boolean {
  const steps = stepsOf(order.executions);
  return feeHistoryOf(order, []).reports.some(({ execution, time, filled }) => {
    if (execution === undefined || time === undefined || filled === undefined) return false;
    const earlier = steps.filter(({ moment }) => compareMoments(moment, { time, place: Infinity }) < 0);
    const sum = earlier.reduce(
      (total, step) => total.plus(step.quantity).minus(step.previous?.quantity ?? '0'),
      ZERO,
    );
    return sum.eq(filled) && earlier.some((step) => step.fillId === fillId && step.moment.time !== time);
  });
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

/** True if the venue's times suggest that a new fill repeats a trade under another id, although an amendment has made room for it. */
export function repeatsTrade(event: ExecutionEvent, report: VenueReport, order: OrderRecord): boolean {
  const total = decimalField.safeParse(report.cumulativeQuantity).data;
  if (event.type !== 'FILL' || total === undefined || report.executedAt === undefined) return false;
  if (order.executions.some((each) => keyOf(each) === keyOf(event))) return false;
  const extended = { ...order, executions: [...order.executions, event] };
  return repetitionsOf(extended, [[keyOf(event), total]]).includes(event.executionId);
}

/** Finds a published fill that seems to repeat another, and that no later total of the venue contains. */
export function checkRepetitions(order: OrderRecord): string | undefined {
  return repetitionsOf(order).every((fillId) => isInAnswer(fillId, order) || isInLaterTotal(fillId, order))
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

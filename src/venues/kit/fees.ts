import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField, foreignIdField, timestampField } from '../../contracts/fields';
import { movementEvent } from '../../contracts/movement-event';
import { setAsideReportOf } from '../../contracts/set-aside-report';
import { hasSameAmount, type Movement } from '../../domain/movement';
import { faultsText } from '../../kafka/parse-execution';
import { earlierReports, feeHistoryOf, publishedFees, REMAINDER } from './fee-history';
import type { OrderRecord } from './journal';
import { orderFeesOf, plainName, type FeeReport, type OrderFees, type StatedFee } from './order-fees';
import { isTrade, keyOf, stepsOf } from './trade-sequence';
import {
  textOf,
  withoutAbsent,
  type ReportOrigin,
  type StoredReport,
  type VenueReport,
} from './venue-report';

/** Turns fees and other movements into messages. One that isn't valid is set aside alone, so its trade still counts. */

const MAX_FEES = 50;
const NAME_MESSAGE = 'must be 1 to 64 letters, digits, spaces or . _ -';
const LIST_MESSAGE = `must be a list of at most ${MAX_FEES} fees`;

const feeList = z.array(z.unknown(), { error: LIST_MESSAGE }).max(MAX_FEES, LIST_MESSAGE);
const feeFields = movementEvent
  .pick({ currency: true, amount: true, revision: true })
  .partial({ revision: true })
  .extend({ name: z.string({ error: NAME_MESSAGE }).regex(/^[\w. -]{1,64}$/, NAME_MESSAGE) });

/** Completes a movement that belongs to no report. */
export function storedMovement(value: unknown, { source, receivedAt }: ReportOrigin): StoredReport {
  const given = withoutAbsent(Object(value) as Record<string, unknown>);
  const parsed = movementEvent.safeParse({ revision: 1, occurredAt: receivedAt, ...given, source });
  if (parsed.success) return { movement: parsed.data, isDated: 'occurredAt' in given };
  const fault = faultsText(parsed.error);
  return {
    movement: setAsideReportOf({ source, fault, raw: textOf(value), executionId: given['movementId'] }),
  };
}

/**
 * Adds what a report says about fees to the order, and returns it with the difference between the order's fees and the published ones.
 * @param event the execution of the report, which the order has already
 */
export function applyFees(
  report: VenueReport,
  event: ExecutionEvent | undefined,
  order: OrderRecord,
  { source, receivedAt }: ReportOrigin,
): StoredReport[] {
  if (!concernsFees(report, order)) return [];
  const { orderId, accountId, clientOrderId, symbol } = order;
  const notices: StoredReport[] = [];
  const refuse = (reason: string): void => {
    const { executionId, raw = textOf({ ...report, askedAtMs: undefined }) } = report;
    const fault = `a fee of order ${clientOrderId} is not booked: ${reason}`;
    notices.push({ movement: { ...setAsideReportOf({ source, fault, raw, executionId }), accountId } });
  };
  const before = { ...order, executions: order.executions.filter((each) => each !== event) };
  const earlier = earlierReports(before);
  const known = feeHistoryOf(before, earlier);
  const stated = feeReportOf(report, event, order, refuse);
  const { news, conflicts } = compare(stated, known.reports, refuse);
  const feeReports = [...earlier, ...news];
  const due = orderFeesOf(feeHistoryOf(order, feeReports));
  const oldDoubts = due.doubts.length === 0 ? [] : orderFeesOf(known).doubts;
  for (const doubt of new Set(due.doubts)) if (!oldDoubts.includes(doubt)) refuse(doubt);

  const count = order.fees.length;
  const reportedAt = event?.executedAt ?? stated.time ?? receivedAt;
  const publish = ({ notBefore = [], ...charge }: Charge): number =>
    order.fees.push({
      source,
      accountId,
      kind: 'FEE',
      ...charge,
      symbol,
      occurredAt: latest(reportedAt, notBefore),
    });
  differences(due, order).forEach(publish);
  news.flatMap((each) => overtakenFees(each, order)).forEach(publish);
  conflicts.flatMap((fee) => conflictOf(fee, event, order)).forEach(publish);
  const rows = order.fees.slice(count).map((movement): StoredReport => ({ orderId, movement }));
  if (feeReports.length + rows.length === 0) return notices;
  const feeCount = order.fees.length;
  const statement = { type: undefined, status: undefined, total: undefined, feeReports, feeCount };
  order.statements.push(statement);
  return [{ ...rows[0], orderId, statement }, ...rows.slice(1), ...notices];
}

/** A report without fees can still change them. Once an order is amended, only its fee reports keep the filled totals and times as stated. */
function concernsFees({ fees, orderFees }: VenueReport, order: OrderRecord): boolean {
  return (
    (fees ?? orderFees) !== undefined ||
    order.statements.some(({ feeReports, feeTotal }) => (feeReports ?? feeTotal) !== undefined) ||
    order.fees.length > 0 ||
    order.executions.some(({ refExecutionId }) => refExecutionId !== undefined)
  );
}

function feeReportOf(
  report: VenueReport,
  event: ExecutionEvent | undefined,
  { executions }: OrderRecord,
  refuse: (reason: string) => void,
): FeeReport {
  const fees = readFees(report.fees, 'fees', refuse);
  const isOfTrade = event !== undefined && isTrade(event);
  if (!isOfTrade && fees.some(({ amount }) => amount !== '0'))
    refuse('fees belong on a FILL, CORRECT or BUST');
  return {
    execution: event && keyOf(event),
    filled: decimalField.safeParse(report.cumulativeQuantity).data,
    time: timestampField.safeParse(report.executedAt).data,
    place: executions.length,
    fees: isOfTrade ? fees : [],
    totals: readFees(report.orderFees, 'orderFees', refuse),
  };
}

/** Numbers the fees of one name by their position. */
function readFees(value: unknown, field: string, refuse: (reason: string) => void): StatedFee[] {
  const { success, data: list = [] } = feeList.optional().safeParse(value);
  if (!success) refuse(`${field} ${LIST_MESSAGE}`);
  const counts = new Map<unknown, number>();
  return list.flatMap((entry, index) => {
    const { name = 'commission', fault, ...given } = withoutAbsent(Object(entry) as Record<string, unknown>);
    const count = (counts.get(name) ?? 0) + 1;
    counts.set(name, count);
    const parsed = feeFields.safeParse({ ...given, name });
    if (typeof fault === 'string') refuse(fault);
    else if (parsed.success) return [{ ...parsed.data, name: numbered(parsed.data.name, count) }];
    else refuse(`${field}.${index}: ${faultsText(parsed.error)}`);
    return [];
  });
}

/** Separates what is new in a report from what its earlier copies have stated. If they differ, the first stays. */
function compare(
  report: FeeReport,
  known: readonly FeeReport[],
  refuse: (reason: string) => void,
): { news: FeeReport[]; conflicts: StatedFee[] } {
  const copies = known.filter((each) => isCopy(report, each));
  const earlier = copies.flatMap(({ fees }) => fees);
  const firstOf = ({ name, revision }: StatedFee): StatedFee | undefined =>
    earlier.find((fee) => fee.name === name && fee.revision === revision);
  const named = namedLike(earlier, report.fees);
  const fees = named.filter((fee) => firstOf(fee) === undefined);
  const conflicts = named.filter((fee) => !hasSameAmount(fee, firstOf(fee) ?? fee));
  const totals = newTotals(
    report.totals,
    copies.flatMap((copy) => copy.totals),
    refuse,
  );
  const isNew =
    copies.length === 0 && report.execution !== undefined && (report.filled ?? report.time) !== undefined;
  return { news: isNew || fees.length + totals.length > 0 ? [{ ...report, fees, totals }] : [], conflicts };
}

/** How well a fee in a repetition matches an earlier one of its name, the best first. Its position in the list says nothing. */
const MATCHES: readonly ((a: StatedFee, b: StatedFee) => boolean)[] = [
  hasSameAmount,
  (a, b) => a.currency === b.currency,
  () => true,
];

/** Gives the fees of a repetition the numbers of the earlier ones that they match, and the others free numbers. */
function namedLike(earlier: readonly StatedFee[], fees: readonly StatedFee[]): StatedFee[] {
  const names = new Map<StatedFee, string>();
  const isFree = (name: string): boolean => ![...names.values()].includes(name);
  for (const matches of MATCHES)
    for (const fee of fees.filter((each) => !names.has(each))) {
      const match = earlier.find(
        (each) => plainName(each) === plainName(fee) && isFree(each.name) && matches(each, fee),
      );
      if (match !== undefined) names.set(fee, match.name);
    }
  return fees.map((fee) => {
    let count = 1;
    while (!isFree(numbered(plainName(fee), count))) count += 1;
    const name = names.get(fee) ?? numbered(plainName(fee), count);
    names.set(fee, name);
    return { ...fee, name };
  });
}

function numbered(name: string, count: number): string {
  return count === 1 ? name : `${name}#${count}`;
}

/** The totals of each name of which a repetition states all earlier ones, and more. */
function newTotals(
  totals: readonly StatedFee[],
  earlier: readonly StatedFee[],
  refuse: (reason: string) => void,
): StatedFee[] {
  const missingIn = (others: readonly StatedFee[], all: readonly StatedFee[]): Set<string> =>
    new Set(all.filter((total) => !others.some((each) => isSameTotal(each, total))).map(plainName));
  const [added, dropped] = [missingIn(earlier, totals), missingIn(totals, earlier)];
  if ([...added].some((name) => dropped.has(name)))
    refuse('its execution was reported with another total before');
  return totals.filter((total) => added.has(plainName(total)) && !dropped.has(plainName(total)));
}

/** A report without an execution has no id, so its copy is recognised by the venue's time and its content. */
function isCopy(a: FeeReport, b: FeeReport): boolean {
  if (a.execution !== undefined) return a.execution === b.execution;
  return (
    a.time !== undefined &&
    a.time === b.time &&
    a.filled === b.filled &&
    isDeepStrictEqual(a.totals, b.totals)
  );
}

function isSameTotal(a: StatedFee, b: StatedFee): boolean {
  return plainName(a) === plainName(b) && hasSameAmount(a, b);
}

interface Charge extends Pick<Movement, 'movementId' | 'revision' | 'currency' | 'amount' | 'executionId'> {
  /** The times of its total and of the revision before. A fill that they have overtaken must not move the difference to its own day. */
  readonly notBefore?: readonly (string | undefined)[];
}

function latest(time: string, others: readonly (string | undefined)[]): string {
  return others.reduce<string>((a, b = a) => (Date.parse(b) > Date.parse(a) ? b : a), time);
}

/** The revisions that turn the published fees into those that are due. */
function differences({ ofFills, remainders }: OrderFees, order: OrderRecord): Charge[] {
  const published = publishedFees(order);
  const due = new Map<string, Omit<Charge, 'movementId'>>();
  for (const { name, step, revision, currency, amount } of ofFills)
    due.set(feeId(step.fillId, name), { executionId: step.fillId, revision, currency, amount });
  for (const { name, fillId: executionId, time, ...amount } of remainders)
    due.set(feeId(order.orderId, name + REMAINDER), {
      ...amount,
      executionId,
      revision: 1,
      notBefore: [time],
    });
  for (const [movementId, { executionId, currency }] of published)
    if (!due.has(movementId)) due.set(movementId, { executionId, revision: 1, currency, amount: '0' });
  return [...due].flatMap(([movementId, { notBefore = [], ...charge }]) => {
    const last = published.get(movementId);
    const fee = { ...charge, notBefore: [...notBefore, last?.occurredAt] };
    if (last === undefined || last.revision < fee.revision) return { movementId, ...fee };
    const { amount, currency, executionId = last.executionId } = fee;
    const isBooked = amount === last.amount && currency === last.currency && executionId === last.executionId;
    return isBooked ? [] : { movementId, ...fee, revision: last.revision + 1 };
  });
}

/** The fees of a trade whose later revisions are published already. They change no sum, but Tekil needs them for their day. */
function overtakenFees({ execution, time = '', fees }: FeeReport, order: OrderRecord): Charge[] {
  const later = order.fees.filter(({ occurredAt }) => Date.parse(occurredAt) > Date.parse(time));
  const step =
    later.length === 0 ? undefined : stepsOf(order.executions).find(({ key }) => key === execution);
  if (step === undefined) return [];
  return fees.flatMap(({ name, currency, amount, revision = step.revision }) => {
    const movementId = feeId(step.fillId, name);
    const isOvertaken = later.some((each) => each.movementId === movementId && each.revision > revision);
    const isPublished = order.fees.some(
      (each) => each.movementId === movementId && each.revision === revision,
    );
    return isOvertaken && !isPublished
      ? { movementId, executionId: step.fillId, revision, currency, amount }
      : [];
  });
}

/** Another amount under the published revision. Tekil quarantines it with both versions. Empty if it was published before. */
function conflictOf(fee: StatedFee, event: ExecutionEvent | undefined, order: OrderRecord): Charge[] {
  const executionId = stepsOf(order.executions).find(({ key }) => key === (event && keyOf(event)))?.fillId;
  const movementId = feeId(executionId ?? '', fee.name);
  const { revision } = publishedFees(order).get(movementId) ?? {};
  const isKnown = order.fees.some(
    (each) => each.movementId === movementId && each.revision === revision && hasSameAmount(each, fee),
  );
  if (revision === undefined || isKnown) return [];
  return [{ movementId, executionId, revision, currency: fee.currency, amount: fee.amount }];
}

function feeId(id: string, name: string): string {
  return foreignIdField.safeParse(`${id}:${name}`).data ?? `${hash('sha256', id, 'base64url')}:${name}`;
}

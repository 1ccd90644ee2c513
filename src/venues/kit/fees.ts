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
  const { news, conflicts } = compare(feeReportOf(report, event, order, refuse), known.reports, refuse);
  const feeReports = [...earlier, ...news];
  const due = orderFeesOf(feeHistoryOf(order, feeReports));
  const oldDoubts = due.doubts.length === 0 ? [] : orderFeesOf(known).doubts;
  for (const doubt of new Set(due.doubts)) if (!oldDoubts.includes(doubt)) refuse(doubt);

  const count = order.fees.length;
  const occurredAt = event?.executedAt ?? receivedAt;
  const publish = (charge: Charge): number =>
    order.fees.push({ source, accountId, kind: 'FEE', ...charge, symbol, occurredAt });
  differences(due, order).forEach(publish);
  conflicts.flatMap((fee) => conflictOf(fee, event, order)).forEach(publish);
  const rows = order.fees.slice(count).map((movement): StoredReport => ({ orderId, movement }));
  if (feeReports.length + rows.length === 0) return notices;
  const feeCount = order.fees.length;
  const statement = { type: undefined, status: undefined, total: undefined, feeReports, feeCount };
  order.statements.push(statement);
  return [{ ...rows[0], orderId, statement }, ...rows.slice(1), ...notices];
}

/** A report without fees can still change them. Once an order is amended, only its fee reports keep the filled totals as stated. */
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

/** Fees of one name are told apart by their position. */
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
    else if (parsed.success)
      return [{ ...parsed.data, name: parsed.data.name + (count === 1 ? '' : `#${count}`) }];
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
  const firstOf = ({ name, revision }: StatedFee): StatedFee | undefined =>
    copies.flatMap(({ fees }) => fees).find((fee) => fee.name === name && fee.revision === revision);
  const fees = report.fees.filter((fee) => firstOf(fee) === undefined);
  const conflicts = report.fees.filter((fee) => !hasSameAmount(fee, firstOf(fee) ?? fee));
  const stated = copies.flatMap(({ totals }) => totals);
  const isStated = (total: StatedFee): boolean => stated.some((each) => plainName(each) === plainName(total));
  const totals = report.totals.filter((total) => !isStated(total));
  if (report.totals.some((total) => isStated(total) && !stated.some((each) => isSameTotal(each, total))))
    refuse('its execution was reported with another total before');
  const isNew = copies.length === 0 && report.execution !== undefined && report.filled !== undefined;
  return { news: isNew || fees.length + totals.length > 0 ? [{ ...report, fees, totals }] : [], conflicts };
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

type Charge = Pick<Movement, 'movementId' | 'revision' | 'currency' | 'amount' | 'executionId'>;

/** The revisions that turn the published fees into those that are due. */
function differences({ ofFills, remainders }: OrderFees, order: OrderRecord): Charge[] {
  const published = publishedFees(order);
  const due = new Map<string, Omit<Charge, 'movementId'>>();
  for (const { name, step, revision, currency, amount } of ofFills)
    due.set(feeId(step.fillId, name), { executionId: step.fillId, revision, currency, amount });
  for (const { name, fillId, currency, amount } of remainders)
    due.set(feeId(order.orderId, name + REMAINDER), { executionId: fillId, revision: 1, currency, amount });
  for (const [movementId, { executionId, currency }] of published)
    if (!due.has(movementId)) due.set(movementId, { executionId, revision: 1, currency, amount: '0' });
  return [...due].flatMap(([movementId, fee]) => {
    const last = published.get(movementId);
    if (last === undefined || last.revision < fee.revision) return { movementId, ...fee };
    const { amount, currency, executionId = last.executionId } = fee;
    const isBooked = amount === last.amount && currency === last.currency && executionId === last.executionId;
    return isBooked ? [] : { movementId, ...fee, revision: last.revision + 1 };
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

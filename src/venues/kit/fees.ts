import { hash } from 'node:crypto';
import { z } from 'zod';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField, foreignIdField } from '../../contracts/fields';
import { movementEvent } from '../../contracts/movement-event';
import { setAsideReportOf } from '../../contracts/set-aside-report';
import { decimal, decimalText, ZERO, type Decimal } from '../../domain/decimal';
import { hasSameAmount, type Movement } from '../../domain/movement';
import { faultsText } from '../../kafka/parse-execution';
import type { OrderRecord } from './journal';
import { orderStateOf } from './order-state';
import { comparableTotal, highest, totalsAfterFills } from './report-checks';
import {
  textOf,
  withoutAbsent,
  type FeeTotal,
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

type Fee = z.output<typeof feeFields>;

/** Completes a movement that belongs to no report. */
export function storedMovement(value: unknown, { source, receivedAt }: ReportOrigin): StoredReport {
  const given = withoutAbsent(Object(value) as Record<string, unknown>);
  const parsed = movementEvent.safeParse({ revision: 1, occurredAt: receivedAt, ...given, source });
  if (parsed.success) return { movement: parsed.data };
  const fault = faultsText(parsed.error);
  return {
    movement: setAsideReportOf({ source, fault, raw: textOf(value), executionId: given['movementId'] }),
  };
}

/**
 * Returns the fees in a report that are new and the statements of its fee totals, and adds both to the order.
 * @param event the execution of the report, which the order has already
 */
export function applyFees(
  report: VenueReport,
  event: ExecutionEvent | undefined,
  order: OrderRecord,
  { source, receivedAt }: ReportOrigin,
): StoredReport[] {
  if (report.fees === undefined && report.orderFees === undefined) return [];
  const { orderId, accountId, clientOrderId, symbol } = order;
  const stored: StoredReport[] = [];
  const refuse = (reason: string): void => {
    const { executionId, raw = textOf({ ...report, askedAtMs: undefined }) } = report;
    const fault = `a fee of order ${clientOrderId} is not booked: ${reason}`;
    stored.push({ movement: { ...setAsideReportOf({ source, fault, raw, executionId }), accountId } });
  };
  const add = (charge: Charge): void => {
    const movement = {
      source,
      accountId,
      kind: 'FEE',
      ...charge,
      symbol,
      occurredAt: event?.executedAt ?? receivedAt,
    } as const;
    if (order.fees.some((each) => isCopy(each, movement))) return;
    order.fees.push(movement);
    stored.push({ orderId, movement });
  };
  const trade = tradeOf(event, order);
  for (const { name, revision, ...money } of readFees(report.fees, 'fees', refuse)) {
    if (trade !== undefined) {
      const movementId = feeId(trade.executionId, name);
      const charge = { movementId, ...trade, revision: revision ?? trade.revision, ...money };
      [charge, ...remainderWithout(charge, name, order)].forEach(add);
    } else if (money.amount !== '0') refuse('fees belong on a FILL, CORRECT or BUST');
  }
  for (const total of readFees(report.orderFees, 'orderFees', refuse)) {
    const reach = reachOf(total, report, event, order);
    if (reach === undefined) continue;
    const feeTotal = { name: total.name, currency: total.currency, reach: decimalText(reach) };
    const statement = { type: undefined, status: undefined, total: undefined, feeTotal };
    order.statements.push(statement);
    stored.push({ orderId, statement });
    remainderOf(total.amount, feeTotal, order).forEach(add);
  }
  return stored;
}

type Charge = Pick<Movement, 'movementId' | 'revision' | 'currency' | 'amount' | 'executionId'>;

function isCopy(a: Charge, b: Charge): boolean {
  return a.movementId === b.movementId && a.revision === b.revision && hasSameAmount(a, b);
}

/** Fees of one name are told apart by their position. */
function readFees(value: unknown, field: string, refuse: (reason: string) => void): Fee[] {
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

/** The fill that an execution is about. Each of its amendments is one more revision, so a late copy can't undo a later one. */
function tradeOf(
  event: ExecutionEvent | undefined,
  { executions }: OrderRecord,
): { executionId: string; revision: number } | undefined {
  if (event === undefined) return undefined;
  if (event.type === 'FILL') return { executionId: event.executionId, revision: 1 };
  const corrected = new Map<string, string>();
  const revisions = new Map<string, number>();
  for (const { type, executionId, refExecutionId } of executions) {
    if (refExecutionId === undefined) continue;
    const fillId = corrected.get(refExecutionId) ?? refExecutionId;
    const revision = (revisions.get(fillId) ?? 1) + 1;
    if (type === event.type && executionId === event.executionId) return { executionId: fillId, revision };
    corrected.set(executionId, fillId);
    revisions.set(fillId, revision);
  }
  return undefined;
}

/**
 * The filled total up to which a fee total covers the fills. Undefined if it may be older than the latest total, because its report
 * was overtaken or is a copy.
 */
function reachOf(
  { name }: Fee,
  { cumulativeQuantity }: VenueReport,
  event: ExecutionEvent | undefined,
  order: OrderRecord,
): Decimal | undefined {
  const { data: stated } = decimalField.safeParse(cumulativeQuantity);
  const latest = decimal(latestTotal(name, order)?.reach ?? '0');
  if (mayPrecedeAmendment(stated, order)) return undefined;
  if (event?.type === 'FILL') {
    // A fill's total is the venue's first one at that quantity.
    const reach = totalsAfterFills(order).get(event.executionId) ?? ZERO;
    return reach.gt(latest) ? reach : undefined;
  }
  const isCopied = event !== undefined && !order.executions.includes(event);
  return isCopied ? undefined : reachWithoutFill(stated, latest, order);
}

function reachWithoutFill(
  stated: string | undefined,
  latest: Decimal,
  order: OrderRecord,
): Decimal | undefined {
  const fills = totalsAfterFills(order).values();
  if (stated === undefined) return highest([latest, ...fills]);
  const reach = comparableTotal(stated, order);
  // A quantity may be from before or after an amendment, so the last total to arrive counts and covers all known fills.
  if (isAmended(order)) return highest([reach, ...fills]);
  return reach.gte(latest) ? reach : undefined;
}

function mayPrecedeAmendment(stated: string | undefined, order: OrderRecord): boolean {
  return stated !== undefined && isAmended(order) && orderStateOf(order).filled.gt(stated);
}

function isAmended({ executions }: OrderRecord): boolean {
  return executions.some(({ type }) => type === 'CORRECT' || type === 'BUST');
}

/** The part of an order's total that the fills it covers haven't stated. Empty if that is booked. */
function remainderOf(amount: string, total: FeeTotal, order: OrderRecord): Charge[] {
  const fills = totalsAfterFills(order);
  const rest = [...currentFees(order).values()]
    .filter((fee) => fee.movementId.endsWith(`:${total.name}`) && fee.currency === total.currency)
    .filter(({ executionId = '' }) => fills.get(executionId)?.gt(total.reach) !== true)
    .reduce((left, fee) => left.minus(fee.amount), decimal(amount));
  return reviseRemainder(rest, total, order);
}

/** The remainder less a fee that it includes, because the total covers its fill and arrived before that fee. Empty for any other fee. */
function remainderWithout(charge: Charge, name: string, order: OrderRecord): Charge[] {
  const total = latestTotal(name, order);
  if (total?.currency !== charge.currency) return [];
  const current = currentFees(order);
  const earlier = current.get(charge.movementId) ?? { amount: '0', revision: 0 };
  const isFirst = earlier.amount === '0' && earlier.revision < charge.revision && charge.amount !== '0';
  if (!isFirst || !coveredFills(total, order).some((id) => id === charge.executionId)) return [];
  const booked = current.get(remainderId(order.orderId, name))?.amount ?? '0';
  return reviseRemainder(decimal(booked).minus(charge.amount), total, order);
}

/** The next revision of a remainder, as a further fee of the last fill that its total covers. Empty if the amount is the same. */
function reviseRemainder(rest: Decimal, total: FeeTotal, order: OrderRecord): Charge[] {
  const movementId = remainderId(order.orderId, total.name);
  const money = { currency: total.currency, amount: decimalText(rest) };
  const booked = currentFees(order).get(movementId) ?? { ...money, amount: '0', revision: 0 };
  if (hasSameAmount(booked, money)) return [];
  const executionId = coveredFills(total, order).at(-1);
  return [{ movementId, revision: booked.revision + 1, ...money, executionId }];
}

function coveredFills({ reach }: FeeTotal, order: OrderRecord): string[] {
  return [...totalsAfterFills(order)].filter(([, total]) => total.lte(reach)).map(([id]) => id);
}

function latestTotal(name: string, { statements }: OrderRecord): FeeTotal | undefined {
  return statements.findLast(({ feeTotal }) => feeTotal?.name === name)?.feeTotal;
}

/** The highest revision of each fee, by its id. */
function currentFees({ fees }: OrderRecord): Map<string, Movement> {
  const current = new Map<string, Movement>();
  for (const fee of fees)
    if (fee.revision > (current.get(fee.movementId)?.revision ?? 0)) current.set(fee.movementId, fee);
  return current;
}

function remainderId(orderId: string, name: string): string {
  return feeId(orderId, `${name}+rest`);
}

function feeId(id: string, name: string): string {
  return foreignIdField.safeParse(`${id}:${name}`).data ?? `${hash('sha256', id, 'base64url')}:${name}`;
}

import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField } from '../../contracts/fields';
import { ZERO, type Decimal } from '../../domain/decimal';
import type { OrderRecord } from './journal';
import { orderStateOf } from './order-state';
import type { VenueReport } from './venue-report';

/** Some venues list a fill in an answer under another id than in their stream. It must be booked once, whichever comes first. */

/** A venue's list may have whole seconds where its stream has fractions. */
const MAX_TIME_DIFFERENCE_MS = 1_000;

type Trade = Pick<VenueReport, 'type' | 'executionId' | 'quantity'>;

/**
 * Returns a fault if a new fill of an answer stands for booked ones that the answer leaves out. A fill that states a total is left to
 * `hasRoom`.
 * @param call the reports that the adapter has handed over together with this one
 */
export function checkListedFill(
  fill: VenueReport,
  call: readonly VenueReport[],
  order: OrderRecord,
): string | undefined {
  if (fill.type !== 'FILL' || fill.cumulativeQuantity !== undefined) return undefined;
  const answer = call.filter(
    ({ id }) => id === order.orderId || order.commands.some((each) => each.id === id),
  );
  // A later bust or correction may make room.
  const isAmended = answer.slice(answer.indexOf(fill)).some((each) => each.refExecutionId !== undefined);
  return !isAmended && !isAmong(order.executions, fill) && standsForOmitted(fill, answer, order)
    ? `a fill of ${decimalField.parse(fill.quantity)} in a status answer is like what that answer leaves out; it may repeat a trade with another id`
    : undefined;
}

/** The booked fills that an answer has listed, and that the stream hasn't brought under the same id. */
export function onlyListedFills({ executions, statements }: OrderRecord): ExecutionEvent[] {
  const ids = new Set(statements.flatMap(({ listedFill }) => listedFill ?? []));
  for (const { streamedFill = '' } of statements) ids.delete(streamedFill);
  return executions.filter(({ type, executionId }) => type === 'FILL' && ids.has(executionId));
}

/** True if a new fill of the stream may be such a fill, or a part of one. A fill that states a total is left to `hasRoom`. */
export function mayRepeatListed(fill: VenueReport, order: OrderRecord): boolean {
  if (fill.type !== 'FILL' || decimalField.safeParse(fill.cumulativeQuantity).success) return false;
  const { executedAt } = fill;
  const mayBeSame = (listed: ExecutionEvent): boolean =>
    executedAt === undefined
      ? hasSameTerms(listed, fill)
      : Date.parse(executedAt) < Date.parse(listed.executedAt) + MAX_TIME_DIFFERENCE_MS &&
        sumOf([fill]).lte(sumOf([listed]));
  return onlyListedFills(order).some(mayBeSame) && !isAmong(order.executions, fill);
}

/** The answer's total must have no room for the fill. Without a total, the venue's time of the trade must be the same. */
function standsForOmitted(fill: VenueReport, answer: readonly VenueReport[], order: OrderRecord): boolean {
  const { askedAtMs, cumulativeQuantity } = answer.findLast(({ type }) => type === 'STATUS') ?? {};
  // A trade from after the question may have overtaken the answer, and proves nothing.
  const omitted = order.executions.filter(
    (each) =>
      each.type === 'FILL' &&
      Date.parse(each.executedAt) <= (askedAtMs ?? Infinity) &&
      !isAmong(answer, each),
  );
  const twins = omitted.filter((each) => hasSameTerms(each, fill));
  const total = decimalField.safeParse(cumulativeQuantity).data;
  if (total === undefined) return askedAtMs !== undefined && twins.some((each) => hasSameTime(each, fill));
  const unbooked = answer.slice(answer.indexOf(fill)).filter((each) => !isAmong(order.executions, each));
  const hasRoom = orderStateOf(order).filled.plus(sumOf(unbooked)).lte(total);
  return !hasRoom && (twins.length > 0 || sumOf(omitted).eq(sumOf([fill])));
}

function isAmong(trades: readonly Trade[], { executionId }: Trade): boolean {
  return trades.some((each) => each.type === 'FILL' && each.executionId === executionId);
}

function sumOf(trades: readonly Trade[]): Decimal {
  return trades
    .filter(({ type }) => type === 'FILL')
    .reduce((sum, { quantity }) => sum.plus(decimalField.safeParse(quantity).data ?? '0'), ZERO);
}

function hasSameTerms(booked: ExecutionEvent, { quantity, price }: VenueReport): boolean {
  const [ownQuantity, ownPrice] = [quantity, price].map((text) => decimalField.safeParse(text).data);
  return booked.quantity === ownQuantity && booked.price === ownPrice;
}

function hasSameTime(booked: ExecutionEvent, { executedAt = '' }: VenueReport): boolean {
  return Date.parse(booked.executedAt) === Date.parse(executedAt);
}

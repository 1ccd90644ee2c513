import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField } from '../../contracts/fields';
import type { OrderRecord } from './journal';
import { orderStateOf } from './order-state';
import type { VenueReport } from './venue-report';

/** Some venues list a fill in a status answer under another id than in their stream. Asking about the order must not book it again. */

/**
 * Returns a fault if the answer's own total has no room for a fill, and the answer leaves out a booked one with the same terms. A fill
 * that states a total is left to `hasRoom`.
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
  const status = answer.findLast(({ type }) => type === 'STATUS');
  const total = decimalField.safeParse(status?.cumulativeQuantity).data;
  const isBooked = ({ executionId }: VenueReport): boolean =>
    order.executions.some((each) => each.type === 'FILL' && each.executionId === executionId);
  if (total === undefined || isBooked(fill)) return undefined;
  if (!order.executions.some((each) => isTwin(each, fill, answer, status?.askedAtMs))) return undefined;
  const rest = answer.slice(answer.indexOf(fill));
  // A later bust or correction may make room.
  if (rest.some(({ refExecutionId }) => refExecutionId !== undefined)) return undefined;
  const sum = rest
    .filter((each) => each.type === 'FILL' && !isBooked(each))
    .reduce(
      (filled, each) => filled.plus(decimalField.safeParse(each.quantity).data ?? '0'),
      orderStateOf(order).filled,
    );
  return sum.gt(total)
    ? `a fill of ${decimalField.parse(fill.quantity)} in a status answer does not fit that answer's total; it may repeat a trade with another id`
    : undefined;
}

/** A trade from after the question may have overtaken the answer, and proves nothing. */
function isTwin(
  booked: ExecutionEvent,
  { quantity, price }: VenueReport,
  answer: readonly VenueReport[],
  askedAtMs = Infinity,
): boolean {
  const isSame = (own: string | undefined, text: unknown): boolean =>
    own === decimalField.safeParse(text).data;
  return (
    booked.type === 'FILL' &&
    isSame(booked.quantity, quantity) &&
    isSame(booked.price, price) &&
    Date.parse(booked.executedAt) <= askedAtMs &&
    !answer.some(({ type, executionId }) => type === 'FILL' && executionId === booked.executionId)
  );
}

import { decimalText, ZERO, type Decimal } from '../decimal';
import { nextTry } from '../reminder';
import {
  countedFor,
  hasMissedVenue,
  isFinal,
  isOpen,
  isWorking,
  tradedBy,
  unfilledOf,
  type Child,
} from './children';
import type { ExitRole, GroupRequest } from './group';
import { cancelling, type Placement, type Plan, type Situation } from './situation';
import { planTrailing } from './trailing-stop';

/** The orders of one exit of a bracket, oldest first. */
export interface Exit {
  readonly role: ExitRole;
  readonly orders: readonly Child[];
  /** Why the exit gets no further order: somebody has cancelled it, or the venue has ended it. */
  readonly end: 'cancelled' | 'lost' | undefined;
}

/** The exits that a bracket has asked for, the stop loss first. */
export function exitsOf({ request, children, before }: Situation): Exit[] {
  return (['stopLoss', 'takeProfit'] as const)
    .filter((role) => request[role] !== undefined)
    .map((role) => {
      const orders = children.filter((child) => child.role === role);
      return { role, orders, end: endOf(orders.at(-1), before.state.cancelled) };
    });
}

function endOf(last: Child | undefined, cancelledByGroup: readonly string[]): Exit['end'] {
  if (last === undefined || isOpen(last) || unfilledOf(last).lte(ZERO)) return undefined;
  if (last.isCancelledOnRequest) return 'cancelled';
  // A venue that has filled an order doesn't work a busted quantity again.
  const wasFilled = last.reports.answers?.FILLED !== undefined;
  return wasFilled || cancelledByGroup.includes(last.clientOrderId) || hasMissedVenue(last)
    ? undefined
    : 'lost';
}

export interface ExitPlan extends Pick<Plan, 'steps' | 'wakeAtMs' | 'wakePrice'> {
  /** True if the exit has no order, because its last ones didn't reach the venue. */
  readonly isPaused?: boolean;
}

/**
 * Brings an exit to `wanted` unfilled. An order that has opened again beside its successor is cancelled.
 * @param mayPlace false if a new order has to wait
 */
export function planExit(situation: Situation, exit: Exit, wanted: Decimal, mayPlace: boolean): ExitPlan {
  const last = exit.orders.at(-1);
  if (wanted.lte(ZERO)) return { steps: cancelling(exit.orders) };
  const earlier = exit.orders.slice(0, -1);
  if (last !== undefined && isOpen(last)) {
    const plan = planResting(situation, last, earlier, wanted);
    return { ...plan, steps: [...cancelling(earlier), ...plan.steps] };
  }
  if (!mayPlace || exit.end !== undefined || !exit.orders.every(isFinal))
    return { steps: cancelling(earlier) };
  const dueMs = dueTime(exit.orders);
  if (situation.nowMs < dueMs) return { steps: [], wakeAtMs: dueMs, isPaused: true };
  return { steps: [exitOrder(situation.request, exit.role, decimalText(wanted), last)] };
}

function planResting(
  situation: Situation,
  order: Child,
  earlier: readonly Child[],
  wanted: Decimal,
): ExitPlan {
  const { clientOrderId } = order;
  if (situation.before.state.cancelled.includes(clientOrderId)) return { steps: cancelling([order]) };
  if (!isWorking(order) || order.isCancelPending || order.requestedQuantity !== null) return { steps: [] };
  if (unfilledOf(order).eq(wanted))
    return order.role === 'stopLoss' ? planTrailing(situation, order) : { steps: [] };
  if (hasRejectedQuantity(order)) return { steps: cancelling([order]) };
  const quantity = tradedBy([order]).plus(wanted);
  const isTooLarge =
    quantity.gt(order.quantity) && countedFor(earlier).plus(quantity).gt(situation.request.quantity);
  return {
    steps: isTooLarge ? [] : [{ do: 'replace', clientOrderId, terms: { quantity: decimalText(quantity) } }],
  };
}

function hasRejectedQuantity({ replacement, quantity }: Child): boolean {
  return replacement?.status === 'REJECTED' && replacement.quantity !== quantity;
}

/** After one order that didn't reach the venue, the next follows at once. Then the pauses grow. */
function dueTime(orders: readonly Child[]): number {
  const missed = orders.length - 1 - orders.findLastIndex((order) => !hasMissedVenue(order));
  const placedAtMs = orders.at(-1)?.placedAtMs ?? 0;
  return missed < 2 ? 0 : nextTry({ atMs: placedAtMs, tries: missed - 2 }, placedAtMs).atMs;
}

/** A successor keeps the prices of the order before it, which may have been moved. */
export function exitOrder(
  request: GroupRequest,
  role: ExitRole,
  quantity: string,
  before?: Child,
): Placement {
  const asked: Partial<Record<'limitPrice' | 'stopPrice', string>> = { ...request[role] };
  const { limitPrice = null, stopPrice = null } = before ?? asked;
  return {
    do: 'place',
    role,
    terms: {
      side: request.side === 'buy' ? 'sell' : 'buy',
      quantity,
      ...(limitPrice === null ? { type: 'market' } : { type: 'limit', limitPrice }),
      ...(stopPrice === null ? {} : { stopPrice }),
      timeInForce: 'gtc',
    },
  };
}

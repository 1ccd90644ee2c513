import { decimal } from '../decimal';
import { hasFailedCancels } from '../order-progress';
import { isOpen, isWorking, wasRejected, type Child } from './children';
import {
  childNumber,
  EXIT_ROLES,
  type ExitChange,
  type ExitChanges,
  type ExitChangeStatus,
  type ExitsRequest,
  type GroupRequest,
} from './group';
import { retryTime } from './pauses';
import type { Plan, Situation } from './situation';

/**
 * A change of an exit concerns the orders that the exit has at that time, each of them once. Trailing and a client's replacements can
 * therefore move an order on, and the change never moves it back.
 */

/** A move is given up when the venue has rejected it this often, which takes about 15 seconds. */
export const MAX_REJECTED_MOVES = 3;

/** Adds a request to the latest changes of a bracket with these orders. */
export function withChange(
  earlier: ExitChanges | undefined,
  request: ExitsRequest,
  children: readonly Child[],
): ExitChanges {
  const changes = EXIT_ROLES.flatMap((role) => {
    const terms = request[role];
    const orders = children.filter((child) => child.role === role);
    return terms === undefined ? [] : [[role, changeOf(request.changeId, terms, orders)] as const];
  });
  return { ...earlier, ...Object.fromEntries(changes) };
}

function changeOf(changeId: string, terms: ExitChange['terms'], orders: readonly Child[]): ExitChange {
  const last = orders.at(-1);
  const concerned = orders.filter((order) => isOpen(order) || order === last);
  const staying = orders.filter((order) => isOpen(order) && !order.isCancelPending);
  return {
    ...{ changeId, terms, status: 'PENDING' },
    lastOrder: last === undefined ? 0 : childNumber(last.clientOrderId),
    attempts: Object.fromEntries(
      concerned.map((each) => [each.clientOrderId, each.replacement?.attempt ?? 0]),
    ),
    staying: staying.map(({ clientOrderId }) => clientOrderId),
  };
}

/** The request with the exits of its latest changes. */
export function changedRequest(request: GroupRequest, changes: ExitChanges = {}): GroupRequest {
  const { stopLoss: firstStop, takeProfit: firstProfit, ...rest } = request;
  const stopLoss = changes.stopLoss === undefined ? firstStop : changes.stopLoss.terms;
  const takeProfit = changes.takeProfit === undefined ? firstProfit : changes.takeProfit.terms;
  return {
    ...rest,
    ...(stopLoss == null ? {} : { stopLoss }),
    ...(takeProfit == null ? {} : { takeProfit }),
  };
}

export function isEarlier({ clientOrderId }: Child, change: ExitChange | undefined): change is ExitChange {
  return change !== undefined && childNumber(clientOrderId) <= change.lastOrder;
}

/** True if the end of an order says nothing about the changed exit, which gets a successor. See also is_superseded_exit.sql. */
export function isSuperseded(order: Child, change: ExitChange | undefined): boolean {
  if (isOpen(order) || !isEarlier(order, change)) return false;
  return !change.staying.includes(order.clientOrderId) || wasRejected(order);
}

type Prices = Partial<Record<'limitPrice' | 'stopPrice', string>>;

/** True if an order is from before the change, and hasn't got its prices. */
function isUnmoved(order: Child, change: ExitChange | undefined): boolean {
  if (!isEarlier(order, change) || change.terms === null || order.sinceChange?.isMoved === true) return false;
  const { limitPrice, stopPrice }: Prices = change.terms;
  return !isSamePrice(order.limitPrice, limitPrice) || !isSamePrice(order.stopPrice, stopPrice);
}

function isSamePrice(a: string | null, b: string | undefined): boolean {
  return a === null ? b === undefined : b !== undefined && decimal(a).eq(b);
}

/** True if no replacement can give an order these terms, because one of them is a stop-limit order and the other is not. */
export function isOtherType(order: Child, terms: Prices): boolean {
  return (order.limitPrice === null) !== (terms.limitPrice === undefined);
}

/** True if an order keeps its old prices for good. */
export function isMoveRefused(order: Child, change: ExitChange | undefined): boolean {
  if (!isUnmoved(order, change)) return false;
  const hasStayed = isOpen(order) && !order.isCancelPending && isOtherType(order, change?.terms ?? {});
  return hasStayed || (order.sinceChange?.rejections ?? 0) >= MAX_REJECTED_MOVES;
}

/** True if an order, or else its successor, is still to get the prices of the change. */
export function awaitsMove(order: Child, change: ExitChange | undefined): boolean {
  return isUnmoved(order, change) && !isMoveRefused(order, change);
}

/** Replaces the prices of an order that waits for no answer. It is never cancelled for a move: its successor might be rejected. */
export function planMove(
  { nowMs }: Situation,
  order: Child,
  change: ExitChange | undefined,
): Pick<Plan, 'steps' | 'wakeAtMs'> {
  const dueMs = moveTime(order);
  if (nowMs < dueMs) return { steps: [], wakeAtMs: dueMs };
  const { limitPrice, stopPrice }: Prices = { ...change?.terms };
  const terms = {
    ...(limitPrice === undefined ? {} : { limitPrice }),
    ...(stopPrice === undefined ? {} : { stopPrice }),
  };
  return { steps: [{ do: 'replace', clientOrderId: order.clientOrderId, terms }] };
}

/** Rejections from before the change don't delay it. */
function moveTime({ replacement, sinceChange }: Child): number {
  if (replacement === null) return 0;
  const failures = replacement.status === 'UNSENT' ? replacement.failures : (sinceChange?.rejections ?? 0);
  return retryTime(replacement.changedAtMs, failures);
}

interface ChangedExit {
  readonly orders: readonly Child[];
  /** True if it gets no further order. */
  readonly hasEnded: boolean;
  /** True if its bracket has something to close. */
  readonly isNeeded: boolean;
}

/** The status that a change has reached. Only a pending one changes. */
export function statusOfChange(
  change: ExitChange,
  { orders, hasEnded, isNeeded }: ChangedExit,
): ExitChangeStatus {
  if (change.status !== 'PENDING') return change.status;
  const open = orders.filter(isOpen);
  if (change.terms === null) return statusOfRemoval(open);
  const isTooLate = (order: Child): boolean =>
    order.status === 'FILLED' && change.staying.includes(order.clientOrderId) && isUnmoved(order, change);
  if (orders.some((order) => isMoveRefused(order, change))) return 'REFUSED';
  if (!isNeeded && open.length === 0) return orders.some(isTooLate) ? 'REFUSED' : 'DONE';
  if (open.length > 0 && open.every((order) => hasChanged(order, change))) return 'DONE';
  return hasEnded ? 'REFUSED' : 'PENDING';
}

function statusOfRemoval(open: readonly Child[]): ExitChangeStatus {
  if (open.length === 0) return 'DONE';
  return open.some((order) => !order.isCancelPending && hasFailedCancels(order)) ? 'REFUSED' : 'PENDING';
}

/** A replacement from before the change may still take an order away from its prices. */
function hasChanged(order: Child, change: ExitChange): boolean {
  const isInDoubt = isEarlier(order, change) && order.requestedQuantity !== null;
  return isWorking(order) && !order.isCancelPending && !isUnmoved(order, change) && !isInDoubt;
}

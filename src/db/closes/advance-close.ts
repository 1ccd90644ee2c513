import { withoutReason, withReasons } from '../../domain/attention';
import { closingOrderPrefix, type CloseKey } from '../../domain/closes/close';
import {
  planClose,
  planSettling,
  type ClosePlan,
  type CloseSituation,
  type SeenOrder,
} from '../../domain/closes/round';
import type { GroupParts, Planning } from '../order-groups/advance-group';
import { withQuotes } from '../order-groups/with-quotes';
import { gateRefusal } from '../orders/accept-order';
import { storeAttention } from '../orders/attention';
import { recordCancels } from '../orders/cancels';
import { lockAcceptedOrder } from '../orders/order-updates';
import { requestTotals } from '../orders/totals';
import type { PoolClient } from '../pool';
import { addClosingOrder, lockUnsettledClose, storeRound, type CloseRow } from './closes';
import { storeClosingOrder } from './closing-order';
import { cancelSells, listStopsInTheWay, outdateBrackets, wakeBrackets } from './other-orders';
import { readCloseSituation } from './situation';

/**
 * Runs one round of a close in one transaction, so any number of processes may run rounds at once. Only storing a closing order takes the
 * account's lock, after all locks of groups and orders.
 * @param symbols those whose quotes are fetched in advance
 */
export function advanceClose(
  { pool, askGate, rules }: GroupParts,
  key: CloseKey,
  symbols: readonly string[] = [],
): Promise<void> {
  return withQuotes(
    pool,
    askGate,
    (connection, verdictOf) => runRound({ connection, rules, verdictOf }, key),
    symbols,
  );
}

async function runRound(planning: Planning, key: CloseKey): Promise<void> {
  const { connection } = planning;
  const close = await lockUnsettledClose(connection, key);
  if (close === undefined) return;
  const situation = await readCloseSituation(connection, key);
  const plan = planRound(planning, close, situation);
  const { status, waitsAt } = plan;
  const isSettled = status !== 'OPEN' && plan.overdue.length === 0;
  const hasEnded = status !== close.status || isSettled;
  if (hasEnded && leavesOutdatedPosition(situation, plan)) await outdateBrackets(connection, close);
  const cancelled = await makeWay(connection, close, situation, plan);
  const isOverdue = await watchOrders(connection, close, situation, plan);
  await askVenue(connection, close, plan);
  const reason = (await storeNewOrders(planning, close, situation, plan)) ?? plan.reason;
  if (hasEnded || reason !== close.reason || needsPlans(situation, plan))
    await wakeBrackets(connection, close);
  await storeRound(connection, { ...close, status, reason, cancelled, isOverdue, waitsAt, isSettled });
}

function planRound({ verdictOf }: Planning, close: CloseRow, situation: CloseSituation): ClosePlan {
  if (close.status !== 'OPEN') return planSettling(close, situation);
  return planClose(situation, () => {
    const verdict = verdictOf(close.request.symbol);
    return verdict !== undefined && gateRefusal(verdict) === undefined;
  });
}

function takesStops(situation: CloseSituation, plan: ClosePlan): boolean {
  return plan.waitsAt.length < situation.waitsAt.length;
}

function needsPlans(situation: CloseSituation, plan: ClosePlan): boolean {
  return takesStops(situation, plan) || situation.largeExits.some(({ needsPlan }) => needsPlan);
}

async function askVenue(connection: PoolClient, close: CloseRow, plan: ClosePlan): Promise<void> {
  const { due } = await requestTotals(connection, plan.awaited, 'close');
  // Marking an order as seen settles nothing, so the reason comes back with each status request.
  if (plan.status !== 'OPEN' && due.length > 0)
    await markOrders(connection, close, plan.overdue, withReasons);
}

/**
 * Stores the planned orders. The next round tries again if the gate is silent, or another order has just taken an id or the
 * quantity that can be closed.
 * @returns why one of them is refused, if it is
 */
async function storeNewOrders(
  planning: Planning,
  close: CloseRow,
  { venues, orders, nowMs }: CloseSituation,
  plan: ClosePlan,
): Promise<string | undefined> {
  const { request, side, sentBy } = close;
  const { accountId, closeId, symbol } = request;
  const origin = { prefix: closingOrderPrefix(closeId), last: orders.length, nowMs, sentBy };
  let refusal: string | undefined;
  for (const { venue, quantity } of plan.newOrders) {
    if (planning.verdictOf(symbol) === undefined) break;
    const order = { accountId, symbol, side, quantity, ...(venues.length > 1 && { venue }), close };
    const { clientOrderId, stored, result } = await storeClosingOrder(planning, order, origin);
    if (!stored) continue;
    if (result.outcome === 'accepted') await addClosingOrder(planning.connection, close, clientOrderId);
    else if (result.code !== 'REDUCE_ONLY')
      refusal = `its order was refused with ${result.code}: ${result.reason}`;
  }
  return refusal;
}

/** A closing order keeps its quantity in a split, so even a filled one can leave something. */
function leavesOutdatedPosition({ venues, isOutdated }: CloseSituation, { status }: ClosePlan): boolean {
  if (!isOutdated) return false;
  return status === 'INCOMPLETE' || (status === 'DONE' && venues.some(({ held }) => held !== '0'));
}

/**
 * The first round cancels what is in the way, unless it comes too late to sell. Stops follow when the wait at their venue ends.
 * @returns what the close has cancelled, or is still going to
 */
async function makeWay(
  connection: PoolClient,
  close: CloseRow,
  situation: CloseSituation,
  plan: ClosePlan,
): Promise<readonly string[]> {
  const { hasBegun, cancelled, cancelledGroups } = close;
  if (cancelled.length + cancelledGroups.length === 0) return cancelled;
  if (!hasBegun && (situation.isLate || plan.reason !== null)) return [];
  const kept = await listStopsInTheWay(connection, close, plan.waitsAt);
  const due = cancelled.filter((id) => !kept.includes(id));
  if (!hasBegun || takesStops(situation, plan)) await cancelSells(connection, { ...close, cancelled: due });
  return plan.reason === null ? cancelled : due;
}

/**
 * The check of stops doesn't see what a closing order reserves. So an overdue one is cancelled, and has attention until the close
 * has ended with its total. Returns true once that was done.
 */
async function watchOrders(
  connection: PoolClient,
  close: CloseRow,
  { orders }: CloseSituation,
  { status, overdue }: ClosePlan,
): Promise<boolean> {
  const settled = orders.filter((order) => !overdue.includes(order));
  if (close.isOverdue && status !== 'OPEN') await markOrders(connection, close, settled, withoutReason);
  if (close.isOverdue || overdue.length === 0) return close.isOverdue;
  await recordCancels(
    connection,
    overdue.map(({ id }) => id),
  );
  await markOrders(connection, close, overdue, withReasons);
  return true;
}

async function markOrders(
  connection: PoolClient,
  { request: { accountId } }: CloseRow,
  orders: readonly SeenOrder[],
  change: typeof withoutReason,
): Promise<void> {
  for (const { clientOrderId } of orders) {
    const order = await lockAcceptedOrder(connection, { accountId, clientOrderId });
    await storeAttention(connection, order, change(order.attention, 'close_unfinished'));
  }
}

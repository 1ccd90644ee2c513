import { assert } from '../../domain/assert';
import { CLOSE_OUT_REASONS, withoutReason, withReasons } from '../../domain/attention';
import { saleIdPrefix, type CloseKey } from '../../domain/closes/close';
import { planClose, type ClosePlan, type Sale, type SeenOrder } from '../../domain/closes/round';
import type { GroupParts, Planning } from '../order-groups/advance-group';
import { checkedDecision, childCommand, findFreeId } from '../order-groups/place-child';
import { withQuotes } from '../order-groups/with-quotes';
import { storeOrder } from '../orders/accept-order';
import { storeAttention } from '../orders/attention';
import { recordCancels } from '../orders/cancels';
import { lockAcceptedOrder } from '../orders/order-updates';
import { findOrder } from '../orders/orders';
import { statusRequestOf, storeCommands } from '../orders/planned-commands';
import type { PoolClient } from '../pool';
import { setSavepoint } from '../transaction';
import { addSale, lockOpenClose, storeRound, type CloseRow } from './closes';
import { cancelSells, outdateBrackets, wakeBrackets } from './other-orders';
import { readCloseSituation, type StoredSituation } from './situation';

/** Clients may use the ids of sales themselves. */
const MAX_SKIPPED_IDS = 100;

/**
 * Runs one round of a close in one transaction, so any number of processes may run rounds at once. Only storing a sale takes the
 * account's lock, after all locks of groups and orders.
 */
export function advanceClose({ pool, askGate, rules }: GroupParts, key: CloseKey): Promise<void> {
  return withQuotes(pool, askGate, async (connection, verdictOf) => {
    const close = await lockOpenClose(connection, key);
    if (close === undefined) return;
    const situation = await readCloseSituation(connection, key);
    const plan = planClose(situation);
    const { status } = plan;
    if (situation.isOutdated && leavesPosition(situation, plan)) await outdateBrackets(connection, close);
    const cancelled = await makeWay(connection, close, situation, plan);
    const isOverdue = await watchSales(connection, close, situation, plan);
    const asked = situation.mayAsk ? plan.asked : [];
    await storeCommands(
      connection,
      asked.map(({ id }) => statusRequestOf(id, situation.nowMs)),
    );
    let { reason } = plan;
    for (const sale of plan.sales)
      reason = (await storeSale({ connection, rules, verdictOf }, close, sale, situation)) ?? reason;
    if (status !== 'OPEN' || reason !== close.reason) await wakeBrackets(connection, close);
    await storeRound(connection, { ...close, status, reason, cancelled, isOverdue }, asked.length > 0);
  });
}

/** A sale keeps its quantity in a split, so even a filled one can leave something. */
function leavesPosition({ venues }: StoredSituation, { status }: ClosePlan): boolean {
  return status === 'INCOMPLETE' || (status === 'DONE' && venues.some(({ held }) => held !== '0'));
}

/** The first round cancels what is in the way, unless it comes too late to sell. Returns what the close has cancelled. */
async function makeWay(
  connection: PoolClient,
  close: CloseRow,
  { isLate }: StoredSituation,
  { reason }: ClosePlan,
): Promise<readonly string[]> {
  const { hasBegun, cancelled, cancelledGroups } = close;
  if (hasBegun || cancelled.length + cancelledGroups.length === 0) return cancelled;
  if (isLate || reason !== null) return [];
  await cancelSells(connection, close);
  return cancelled;
}

/**
 * The check of stops doesn't see what a sale reserves. So an overdue one is cancelled, and has attention until the close has ended with
 * its total. Returns true once that was done.
 */
async function watchSales(
  connection: PoolClient,
  { request: { accountId }, isOverdue }: CloseRow,
  { sales }: StoredSituation,
  { status, overdue }: ClosePlan,
): Promise<boolean> {
  const mark = async (orders: readonly SeenOrder[], change: typeof withoutReason): Promise<void> => {
    for (const { clientOrderId } of orders) {
      const order = await lockAcceptedOrder(connection, { accountId, clientOrderId });
      await storeAttention(
        connection,
        { accountId, clientOrderId },
        change(order.attention, CLOSE_OUT_REASONS.unprotected),
      );
    }
  };
  if (isOverdue && status !== 'OPEN')
    await mark(
      sales.filter((sale) => !overdue.includes(sale)),
      withoutReason,
    );
  if (isOverdue || overdue.length === 0) return isOverdue;
  await recordCancels(
    connection,
    overdue.map(({ id }) => id),
  );
  await mark(overdue, withReasons);
  return true;
}

/**
 * Stores a sale with its command. It is checked like any other order. The next round tries again if the gate is silent, or another order
 * has just taken its id or its room.
 * @returns why it is refused, if it is
 */
async function storeSale(
  { connection, rules, verdictOf }: Planning,
  close: CloseRow,
  { venue, quantity }: Sale,
  { venues, sales, nowMs }: StoredSituation,
): Promise<string | undefined> {
  const { request, side, sentBy } = close;
  const { accountId, closeId, symbol } = request;
  const verdict = verdictOf(symbol);
  if (verdict === undefined) return undefined;
  const prefix = saleIdPrefix(closeId);
  const clientOrderId = await findFreeId(connection, accountId, prefix, sales.length, MAX_SKIPPED_IDS);
  const terms = { symbol, side, quantity, type: 'market', timeInForce: 'ioc', reduceOnly: true } as const;
  const order = { accountId, clientOrderId, ...terms, ...(venues.length > 1 && { venue }), close };
  const command = { ...childCommand(order, nowMs, rules), ...(sentBy !== null && { sentBy }) };
  const undo = await setSavepoint(connection, 'sale');
  const { stored, result } = await storeOrder(connection, command, checkedDecision(verdict, verdictOf));
  if (!stored) return undefined;
  if (result.outcome !== 'accepted') {
    await undo();
    return result.code === 'REDUCE_ONLY'
      ? undefined
      : `its order was refused with ${result.code}: ${result.reason}`;
  }
  const row = await findOrder(connection, order);
  assert(row !== undefined, 'this transaction has stored it');
  await addSale(connection, close, clientOrderId);
  await storeCommands(connection, [
    { orderId: row.id, command: 'NEW_ORDER', attempt: 1, sendBy: command.sendBy },
  ]);
  return undefined;
}

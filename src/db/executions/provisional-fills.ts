import { hashExecution } from '../../domain/content-hash';
import { ZERO } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { unfilledQuantity } from '../../domain/order-state';
import { isProvisional, replaceProvisional, type OrderFill } from '../../domain/provisional-fills';
import { canonicalTimestamp } from '../../domain/timestamp';
import type { LockedOrder } from '../orders/order-updates';
import { allRows, rfc3339, type PoolClient } from '../pool';
import { fillIdentityText } from '../positions/fills';
import type { ClaimedExecutions } from './dedup';

/** Puts the busts of the provisional fills that new fills replace before them. Other orders need no query. */
export async function withReplacedFills(
  connection: PoolClient,
  order: LockedOrder,
  events: ClaimedExecutions,
): Promise<ClaimedExecutions> {
  if (!order.hasProvisionalFills) return events;
  const booked = await listOrderFills(connection, order);
  const known = new Set(booked.map(fillIdentityText));
  const reported = events.claimed
    .map(({ execution }) => ({ quantity: '0', price: '0', ...execution }))
    .filter((each) => each.type === 'FILL' && !isProvisional(each) && !known.has(fillIdentityText(each)));
  if (reported.length === 0) return events;
  const amendments = replacementsOf(order, {
    provisional: booked.filter(isProvisional),
    reported,
    unbooked: reported,
  });
  return { ...events, claimed: [...amendments.map(hashExecution), ...events.claimed] };
}

/** See `replaceProvisional`. `unbooked` are those of the fills that the order doesn't count yet. */
export function replacementsOf(
  order: LockedOrder,
  {
    provisional,
    reported,
    unbooked,
  }: Readonly<Record<'provisional' | 'reported' | 'unbooked', readonly OrderFill[]>>,
): Execution[] {
  const { accountId, clientOrderId, symbol, side } = order;
  const overfill = unbooked
    .reduce((sum, { quantity }) => sum.plus(quantity), ZERO)
    .minus(unfilledQuantity(order));
  return replaceProvisional(provisional, reported, overfill).map((each) => ({
    ...each,
    accountId,
    clientOrderId,
    symbol,
    side,
  }));
}

export async function listOrderFills(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
): Promise<(OrderFill & { readonly reportedQuantity: string })[]> {
  const rows = await allRows<OrderFill & { reportedQuantity: string }>(connection, {
    text: `
      select source as "source", execution_id as "executionId", ${rfc3339('executed_at')} as "executedAt",
             trim_scale(effective_quantity)::text as "quantity", trim_scale(effective_price)::text as "price",
             amended_by as "amendedBy", quantity::text as "reportedQuantity"
      from fills where account_id = $1::text and client_order_id = $2::text order by position_sequence`,
    values: [accountId, clientOrderId],
  });
  return rows.map((row) => ({ ...row, executedAt: canonicalTimestamp(row.executedAt) ?? row.executedAt }));
}

/** The mark is in the order's row, so that a booking that has waited for its lock sees it. */
export async function markProvisional(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
): Promise<void> {
  await connection.query({
    text: 'update orders set has_provisional_fills = true where account_id = $1::text and client_order_id = $2::text',
    values: [accountId, clientOrderId],
  });
}

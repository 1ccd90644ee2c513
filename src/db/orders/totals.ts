import {
  paceTotalRequests,
  type AwaitedTotal,
  type PacedRequests,
  type Seller,
} from '../../domain/total-requests';
import { allRows, millisecondsOf, type PoolClient } from '../pool';
import { reportsWait } from './backlogs';
import { statusRequestOf, storeCommands } from './planned-commands';

/** True for an order that has ended without a total, as SQL. The first two conditions only choose the index `orders_without_total`. */
export const isUnconfirmed = (order: string): string => `(
  ${order}.status in ('CANCELLED', 'EXPIRED') and not ${order}.venue_reports ? 'filledQuantity' and unconfirmed_quantity(${order}) > 0)`;

/** Stores the status requests that are due for orders whose totals are needed. Call it as often as you like. */
export async function requestTotals(
  connection: PoolClient,
  orders: readonly { readonly id: string }[],
  seller: Seller,
): Promise<PacedRequests> {
  if (orders.length === 0) return { due: [], nextAtMs: undefined, isUnanswered: false };
  const awaited = await allRows<AwaitedTotal & { readonly nowMs: number }>(connection, {
    text: `
      select id::text as "id", total_requests as "requests", ${millisecondsOf('total_requested_at')} as "requestedAtMs",
             ${reportsWait('orders.venue', 'now()')} as "areReportsWaiting", ${millisecondsOf('clock_timestamp()')} as "nowMs"
      from orders where id = any ($1::bigint[])`,
    values: [orders.map(({ id }) => id)],
  });
  const nowMs = Math.max(...awaited.map((order) => order.nowMs));
  const paced = paceTotalRequests(awaited, seller, nowMs);
  if (paced.due.length === 0) return paced;
  // A close-out holds its account's lock, so it must not wait for an order.
  const counted = await allRows<{ id: string }>(connection, {
    text: `
      update orders set total_requests = total_requests + 1, total_requested_at = to_timestamp($2::float8 / 1000)
      where id = any (array(select id from orders where id = any ($1::bigint[]) for no key update skip locked))
      returning id::text as "id"`,
    values: [paced.due, nowMs],
  });
  await storeCommands(
    connection,
    counted.map(({ id }) => statusRequestOf(id, nowMs)),
  );
  return paced;
}

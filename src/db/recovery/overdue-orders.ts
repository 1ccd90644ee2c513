import { withoutReason, withReasons } from '../../domain/attention';
import type { OrderKey, ReplaceRequest } from '../../domain/order';
import { LOOKS, type Looked, type OverdueLimits } from '../../domain/overdue';
import { ARE_BOOKS_COMPLETE } from '../books';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { defineQueue, isWaiting } from '../queue';
import { inTransaction } from '../transaction';
import { storeAttention } from '../orders/attention';
import { isImmediateOrder, isOpen } from '../order-status';
import { lockOrder } from '../orders/order-updates';
import { reportsWait } from '../orders/backlogs';

const KEY = 'account_id, client_order_id';
const KEY_COLUMNS = 'account_id as "accountId", client_order_id as "clientOrderId"';
/** Maximum number of orders that one turn adds, and that it takes the attention from. */
const MAX_CHANGES = 1_000;

/** A recovery looks after every open order itself. */
export const OVERDUE_ORDERS = defineQueue({
  table: 'overdue_orders',
  time: 'look_at',
  lease: { firstMs: 2 * LOOKS.firstPauseMs, doubling: { counter: 'looks', mostMs: LOOKS.maxPauseMs } },
  duringRecovery: 'waits',
});

const before = (milliseconds: string): string => `now() - ${milliseconds}::bigint * interval '1 ms'`;
/** True if the answer may have come in time, and waits for fill-bridge. */
const mayBeAnswered = (venue: string, since: string, milliseconds: string): string =>
  reportsWait(venue, `${since} + ${milliseconds}::bigint * interval '1 ms'`);

/**
 * A cancel waits since its present attempt began: each fill renews `updated_at`, and `cancel_requested_at` stays that of the first
 * attempt while the workflow repeats it.
 */
const WAITS_SINCE = `least(orders.updated_at, case
  when orders.cancel_requested_at is null or orders.unanswered_cancels = 0 then orders.cancel_requested_at
  else (select max(e.recorded_at) from order_events e
        where (e.account_id, e.client_order_id) = (orders.account_id, orders.client_order_id) and e.type = 'CANCEL_REQUESTED') end)`;

/**
 * The orders that have waited for too long, whatever has stopped them. The first condition is that of the index `orders_waiting`, so
 * resting orders cost nothing. Without `offset 0`, the planner reads an index of all orders instead, once for each account.
 */
const OVERDUE = `
  select ${KEY}, bool_or(needs_step) as needs_step from (
    select ${KEY}, status = 'PENDING_NEW' or cancel_requested_at is not null as needs_step from (
      select * from orders
      where status in ('PENDING_NEW', 'UNACKNOWLEDGED')
         or status in ('NEW', 'PARTIALLY_FILLED')
            and (cancel_requested_at is not null or ${isImmediateOrder('orders')})
      offset 0
    ) orders
    where ${WAITS_SINCE} < ${before('$1')} and not ${mayBeAnswered('orders.venue', WAITS_SINCE, '$1')}
    union all
    select ${KEY}, true from order_replacements r
    where status = 'PENDING' and created_at < ${before('$2')}
      and exists (
        select from orders o
        where (o.account_id, o.client_order_id) = (r.account_id, r.client_order_id) and ${isOpen('o')}
          and not ${mayBeAnswered('o.venue', 'r.created_at', '$2')} offset 0)
    union all
    select ${KEY}, true from waiting_executions where noticed_at < ${before('$3')}
  ) waiting
  group by ${KEY}`;

/**
 * Makes `overdue_orders` list the orders that are overdue now. An order that begins or ceases to need a step starts anew.
 * @returns the number of orders that are to be looked at now
 */
export async function noteOverdueOrders(pool: Pool, limits: OverdueLimits): Promise<number> {
  const row = await firstRow<{ due: number; freed: OrderKey[] }>(pool, {
    text: `
      with overdue as materialized (${OVERDUE}
      ), gone as materialized (
        select ${KEY}, is_stuck from overdue_orders k
        where not exists (
          select from overdue o where (o.account_id, o.client_order_id, o.needs_step) = (k.account_id, k.client_order_id, k.needs_step))
        for update skip locked
      ), forgotten as (
        delete from overdue_orders where (${KEY}) in (select ${KEY} from gone where not is_stuck)
      ), added as (
        insert into overdue_orders (${KEY}, needs_step, look_at)
        select ${KEY}, needs_step, now() + interval '${LOOKS.firstPauseMs} ms' from overdue o
        where ${ARE_BOOKS_COMPLETE}
          and not exists (select from overdue_orders k where (k.account_id, k.client_order_id) = (o.account_id, o.client_order_id))
        order by ${KEY} limit ${MAX_CHANGES}
        on conflict (${KEY}) do nothing
      )
      select (select count(*) from overdue_orders k where ${OVERDUE_ORDERS.isDue('k')})::integer as "due",
             to_json(array(select to_json(f) from (select ${KEY_COLUMNS} from gone where is_stuck limit ${MAX_CHANGES}) f)) as "freed"`,
    values: [limits.orderMs, limits.replacementMs, limits.executionMs],
  });
  for (const key of row?.freed ?? []) await forgetStuckOrder(pool, key);
  return row?.due ?? 0;
}

function forgetStuckOrder(pool: Pool, key: OrderKey): Promise<void> {
  return inTransaction(pool, async (connection) => {
    await connection.query({
      text: 'delete from overdue_orders where account_id = $1::text and client_order_id = $2::text',
      values: [key.accountId, key.clientOrderId],
    });
    await showStuck(connection, key, false);
  });
}

export interface OverdueOrder extends OrderKey, Looked {
  /** The pending replacement, if it is overdue. */
  readonly replacement: ReplaceRequest | null;
  /** True if it is overdue with a pending cancel. */
  readonly hasCancel: boolean;
}

/**
 * Takes the next orders to look at, and doubles their pause.
 * @param minAgeMs leaves out the orders that were found to be overdue more recently
 */
export function takeOverdueOrders(
  queryable: Queryable,
  { orderMs, replacementMs }: OverdueLimits,
  { limit, minAgeMs }: { readonly limit: number; readonly minAgeMs: number },
): Promise<OverdueOrder[]> {
  return allRows<OverdueOrder>(queryable, {
    text: `
      with next as materialized (
        select ${KEY} from overdue_orders k
        where ${OVERDUE_ORDERS.isDue('k')} and not ${isWaiting(`found_at + $2::bigint * interval '1 ms'`, '$2::bigint')}
        order by not needs_step, look_at limit $1::integer for update skip locked
      )
      update overdue_orders k set ${OVERDUE_ORDERS.renew('k')}
      where (${KEY}) in (select ${KEY} from next)
      returning ${KEY_COLUMNS}, needs_step as "needsStep", looks as "looks", remedies as "remedies", (
        select jsonb_strip_nulls(jsonb_build_object(
                 'replaceId', replace_id, 'quantity', trim_scale(quantity)::text, 'limitPrice', trim_scale(limit_price)::text,
                 'stopPrice', trim_scale(stop_price)::text))
        from order_replacements r
        where (r.account_id, r.client_order_id) = (k.account_id, k.client_order_id)
          and status = 'PENDING' and created_at < ${before('$3')}
        limit 1) as "replacement", exists (
        select from orders
        where (orders.account_id, orders.client_order_id) = (k.account_id, k.client_order_id)
          and ${isOpen('orders')} and cancel_requested_at is not null and ${WAITS_SINCE} < ${before('$4')}) as "hasCancel"`,
    values: [limit, minAgeMs, replacementMs, orderMs],
  });
}

/**
 * Stores what a look has found. The order has attention while it is stuck, unless an operator has seen that.
 * @returns true if it has just become stuck
 */
export function recordLook(
  pool: Pool,
  key: OrderKey,
  { isStuck, hasRemedy }: { readonly isStuck: boolean; readonly hasRemedy: boolean },
): Promise<boolean> {
  return inTransaction(pool, async (connection) => {
    const row = await firstRow<{ wasStuck: boolean }>(connection, {
      text: `
        with earlier as (select is_stuck from overdue_orders where account_id = $1::text and client_order_id = $2::text for update)
        update overdue_orders set is_stuck = $3::boolean, remedies = remedies + $4::boolean::integer from earlier
        where account_id = $1::text and client_order_id = $2::text
        returning earlier.is_stuck as "wasStuck"`,
      values: [key.accountId, key.clientOrderId, isStuck, hasRemedy],
    });
    if (row === undefined || row.wasStuck === isStuck) return false;
    await showStuck(connection, key, isStuck);
    return isStuck;
  });
}

/** Lock order: the row of `overdue_orders` first, and the order second. Executions can wait for an order that doesn't exist. */
async function showStuck(connection: PoolClient, key: OrderKey, isShown: boolean): Promise<void> {
  const order = await lockOrder(connection, key);
  if (order === undefined) return;
  await storeAttention(connection, key, (isShown ? withReasons : withoutReason)(order.attention, 'overdue'));
}

/** Lists the overdue orders that need a person. */
export function listStuckOrders(queryable: Queryable, limit: number): Promise<OrderKey[]> {
  return allRows<OrderKey>(queryable, {
    text: `select ${KEY_COLUMNS} from overdue_orders where is_stuck order by ${KEY} limit $1::integer`,
    values: [limit],
  });
}

export async function countStuckOrders(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: 'select count(*)::integer as "count" from overdue_orders where is_stuck',
  });
  return row?.count ?? 0;
}

/** Gives the stuck orders all their remedies again, because an operator has removed the cause. */
export async function retryStuckOrders(queryable: Queryable): Promise<void> {
  await queryable.query({
    text: `update overdue_orders set look_at = now(), looks = ${LOOKS.untilStuck}, remedies = 0 where is_stuck`,
  });
}

import type { AccountBody } from '../../contracts/operator-views';
import type { OpenOrderCount, OpenOrderScope } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import type { OrderKey } from '../../domain/order';
import { MAIN_VENUE } from '../../domain/venue';
import { allRows, firstRow, type Queryable } from '../pool';

export interface OpenOrder extends OrderKey {
  readonly id: string;
  /** True if the venue hasn't answered the latest cancel yet. */
  readonly isCancelPending: boolean;
  /** True for a new order of a group, which is stored before its workflow is started. */
  readonly mayBeUnstarted: boolean;
}

/** Written out, so that PostgreSQL can use the index `orders_open`. */
export const IS_OPEN = `status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')`;

const COUNTED_SYMBOL = 'counted_symbol(o.account_id, o.client_order_id, o.symbol)';

/**
 * An order only reduces a position if enough is left, in sum and at its venue, after the older orders and the fills that are on their
 * way. They are added up only for an order that would fit by itself.
 */
const ONLY_REDUCES = `(
  select case when live_quantity(o) <= least(held.in_sum, held.there) then (
      select sum(c.quantity) <= held.in_sum and sum(c.quantity) filter (where c.venue = own.venue) <= held.there
      from commitments(o.account_id) c
      where c.symbol = counted and c.side = o.side and (c.order_id <= o.id or not c.is_open)) end is true
  from ${COUNTED_SYMBOL} counted, coalesce(o.venue, '${MAIN_VENUE}') own (venue),
       held_against(o.account_id, counted, o.side, own.venue) held)`;

/** Its group keeps an exit within the position, although it is larger for a moment after a fill of the other one. */
const IS_EXIT = `(o.group_role in ('stopLoss', 'takeProfit')) is true`;

const IN_SCOPE = `
  o.${IS_OPEN} and ($1::text is null or o.account_id = $1::text)
  and ($2::text is null or o.symbol = $2::text or ${COUNTED_SYMBOL} = $2::text)
  and not ($3::boolean and (${IS_EXIT} or ${ONLY_REDUCES})) and ($4::timestamptz is null or o.accepted_at < $4::timestamptz)
  and ($5::text is null or coalesce(o.venue, '${MAIN_VENUE}') = $5::text) and ($6::text is null or o.side = $6::text)`;

function scopeValues(scope: OpenOrderScope): unknown[] {
  const { accountId, symbol, keepReducing = false, acceptedBefore, venue, side } = scope;
  return [accountId, symbol, keepReducing, acceptedBefore, venue, side];
}

/** A look of a mass cancel at the open orders. */
export interface Sweep {
  readonly id: string;
  /** True if it asks again for the cancels that the venue has refused. */
  readonly isRound: boolean;
}

const IS_DUE = `
  $10::bigint is null or o.id not in (select unnest(order_ids) from mass_cancels where id = $10::bigint)
  or ($11::boolean and o.cancel_requested_at is null)`;

/** Lists open orders by account and client order id. With a sweep, it lists only those whose cancel that has to request. */
export async function listOpenOrders(
  queryable: Queryable,
  scope: OpenOrderScope,
  { after, limit }: { readonly after: OrderKey | undefined; readonly limit: number },
  sweep?: Sweep,
): Promise<OpenOrder[]> {
  return allRows<OpenOrder>(queryable, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId",
             id::text as "id", cancel_requested_at is not null as "isCancelPending",
             group_id is not null and (status = 'PENDING_NEW' or exists (
               select from group_commands c where c.order_id = o.id and c.command = 'NEW_ORDER')) as "mayBeUnstarted"
      from orders o where ${IN_SCOPE} and (account_id, client_order_id) > ($7::text, $8::text) and (${IS_DUE})
      order by account_id, client_order_id limit $9::integer`,
    values: [
      ...scopeValues(scope),
      after?.accountId ?? '',
      after?.clientOrderId ?? '',
      limit,
      sweep?.id,
      sweep?.isRound,
    ],
  });
}

export async function countOpenOrders(queryable: Queryable, scope: OpenOrderScope): Promise<OpenOrderCount> {
  const row = await firstRow<OpenOrderCount>(queryable, {
    text: `
      select count(*)::integer as "openOrders", count(cancel_requested_at)::integer as "cancelsRequested"
      from orders o where ${IN_SCOPE}`,
    values: scopeValues(scope),
  });
  assert(row !== undefined, 'an aggregate always returns one row');
  return row;
}

/**
 * Cancels the order groups in a scope, so that they place no further order. A bracket has orders on both sides, so it isn't in a scope
 * with a side, and `keepReducing` spares it as well; its orders are then treated one by one.
 * @returns false if a group was locked, and is still to be cancelled
 */
export async function cancelOpenGroups(queryable: Queryable, scope: OpenOrderScope): Promise<boolean> {
  const row = await firstRow<{ isDone: boolean }>(queryable, {
    text: `
      with wanted as materialized (
        select id from order_groups
        where status in ('WAITING', 'OPEN') and cancel_requested_at is null and ($1::text is null or account_id = $1::text)
          and ($2::text is null or symbol = $2::text) and ($4::timestamptz is null or accepted_at < $4::timestamptz)
          and ($5::text is null or venue = $5::text)
          and case when request ? 'twap'
                then side = coalesce($6::text, side) and not ($3::boolean and request @> '{"twap": {"reduceOnly": true}}')
                else $6::text is null and not $3::boolean end
      ), cancelled as (
        update order_groups set cancel_requested_at = coalesce(cancel_requested_at, clock_timestamp())
        where id = any (array(select id from order_groups where id = any (array(select id from wanted)) for update skip locked))
        returning account_id, group_id
      ), woken as (
        insert into group_wakes (account_id, group_id, cause) select account_id, group_id, 'request' from cancelled
      )
      select (select count(*) from wanted) = (select count(*) from cancelled) as "isDone"`,
    values: scopeValues(scope),
  });
  return row?.isDone === true;
}

/** Lists the accounts that have a key to trade with or have traded. */
export async function listAccounts(queryable: Queryable): Promise<AccountBody[]> {
  return allRows<AccountBody>(queryable, {
    text: `
      select a.account_id as "accountId",
             (select count(*) from orders o where o.account_id = a.account_id and o.${IS_OPEN})::integer as "openOrders"
      from (select account_id from api_keys where scope not in ('observer', 'operator') and not (may_move_money and scope = 'read')
            union select account_id from positions) a
      order by a.account_id`,
  });
}

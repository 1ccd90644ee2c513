import type { OpenOrderCount, OpenOrderScope } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import type { OrderKey } from '../../domain/order';
import { MAX_CANCEL_ATTEMPTS } from '../../domain/order-progress';
import { MAIN_VENUE } from '../../domain/venue';
import { isOfKindThat } from './group-kinds';
import { remainingGroups } from './remaining-groups';
import { isOpen } from '../order-status';
import { allRows, firstRow, type Queryable } from '../pool';
import { isClosingOrder } from './close-link';

export interface OpenOrder extends OrderKey {
  readonly id: string;
  /** True if the venue hasn't answered the latest cancel yet. */
  readonly isCancelPending: boolean;
  /** True for a new order of a group, which is stored before its workflow is started. */
  readonly mayBeUnstarted: boolean;
}

/** True for an order that has ended, and whose cancel is sent all the same. See `isCancellable`. */
export const mayBeLive = (order: string): string =>
  `(${order}.reasons <> '{}' and ${order}.reasons[1] = 'may_be_live')`;

/** Since when a cancel of an open order has had no answer. Null if there is none. One that was given up is long overdue. */
export const cancellingSince = (order: string): string =>
  `coalesce(${order}.cancel_requested_at, case when ${order}.unanswered_cancels >= ${MAX_CANCEL_ATTEMPTS} then ${order}.accepted_at end)`;

const COUNTED_SYMBOL = 'counted_symbol(o.account_id, o.client_order_id, o.symbol)';

/**
 * True for a row `o` of `orders` that `keepReducing` spares. An exit is spared also while the books show no position for it. The list is
 * made once for a statement, and only if a row needs it.
 */
const ONLY_REDUCES = `((o.group_role in ('stopLoss', 'takeProfit')) is true or o.id in (
  select reducing_orders(account_id)
  from (select distinct account_id from orders where ${isOpen('orders')} and ($1::text is null or account_id = $1::text)) a))`;

/** True for a stop `o` that protects a position. `$1` is the account, or null. */
export const IS_PROTECTIVE_STOP = `case when o.stop_price is not null then ${ONLY_REDUCES} end`;

const IN_SCOPE = `
  ($1::text is null or o.account_id = $1::text)
  and ($2::text is null or o.symbol = $2::text or ${COUNTED_SYMBOL} = $2::text)
  and not ($3::boolean and ${ONLY_REDUCES}) and ($4::timestamptz is null or o.accepted_at < $4::timestamptz)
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

/** A mass cancel concerns only what was accepted before this time. */
const reachOf = (mass: string): string =>
  `least((${mass}.scope ->> 'acceptedBefore')::timestamptz, ${mass}.ended_at, 'infinity')`;

/** A client's request doesn't reach a closing order. */
const IS_LEFT_TO_CANCEL = `
  $10::bigint is null or o.accepted_at < (select ${reachOf('m')} from mass_cancels m where m.id = $10::bigint)
  and (not o.closes_out or (select cancel_id is null from mass_cancels where id = $10::bigint)) and (
    o.id not in (select unnest(order_ids) from mass_cancels where id = $10::bigint)
    or ($11::boolean and o.cancel_requested_at is null))`;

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
             (group_id is not null or closes_out or ${isClosingOrder('o')}) and (status = 'PENDING_NEW' or exists (
               select from venue_commands c where c.order_id = o.id and c.command = 'NEW_ORDER')) as "mayBeUnstarted"
      from orders o where ${isOpen('o')} and ${IN_SCOPE} and (account_id, client_order_id) > ($7::text, $8::text) and (${IS_LEFT_TO_CANCEL})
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

/**
 * Lists the ended orders that may be live and that a mass cancel waits for: first those that it hasn't cancelled yet, then those whose
 * answer isn't overdue. Each gets one cancel, so a silent venue doesn't keep the request running.
 */
export function listOrdersInDoubt(
  queryable: Queryable,
  scope: OpenOrderScope,
  sweep: Sweep,
  limit: number,
): Promise<(OrderKey & { readonly id: string; readonly isDue: boolean })[]> {
  return allRows(queryable, {
    text: `
      select o.id::text as "id", o.account_id as "accountId", o.client_order_id as "clientOrderId", is_due as "isDue"
      from orders o, mass_cancels m, lateral (select o.id <> all (m.order_ids)) d (is_due)
      where m.id = $7::bigint and ${mayBeLive('o')} and ${IN_SCOPE} and o.accepted_at < ${reachOf('m')}
        and (not o.closes_out or m.cancel_id is null)
        and (is_due or exists (select from venue_commands c
                               where (c.order_id, c.command, c.attempt) = (o.id, 'CANCEL', o.cancel_attempt) and coalesce(c.answer_by > now(), true)))
      order by is_due desc, o.id limit $8::integer`,
    values: [...scopeValues(scope), sweep.id, limit],
  });
}

export async function countOpenOrders(queryable: Queryable, scope: OpenOrderScope): Promise<OpenOrderCount> {
  const row = await firstRow<OpenOrderCount>(queryable, {
    text: `
      select count(*)::integer as "openOrders", count(cancel_requested_at)::integer as "cancelsRequested",
             count(*) filter (where ${IS_PROTECTIVE_STOP})::integer as "protectiveStops"
      from orders o where (${isOpen('o')} or ${mayBeLive('o')}) and ${IN_SCOPE}`,
    values: scopeValues(scope),
  });
  assert(row !== undefined, 'an aggregate always returns one row');
  return row;
}

/** A sweep marks such a bracket, so a request that has ended isn't judged again. */
const hasMadeRoom = (mass: string, group: string): string =>
  `(${mass}.ended_at is null and has_made_room(${group}))`;

/**
 * True if a mass cancel names the side of the exits of a bracket that had a position by then. Cancelling its orders
 * one by one would miss an exit that is still to be placed. An entry ends with its stop loss, but without one it has to go on.
 */
const reachesExits = (mass: string, group: string): string => `
  ${mass}.scope ->> 'side' <> ${group}.side and (${group}.status <> 'DONE' or ${hasMadeRoom(mass, group)}) and (not ${group}.request ? 'entry' or exists (
    select from orders join fills using (account_id, client_order_id)
    where (orders.account_id, orders.group_id, orders.group_role) = (${group}.account_id, ${group}.group_id, 'entry')
      and fills.booked_at < ${reachOf(mass)} and (${group}.request ? 'stopLoss' or not ${isOpen('orders')})
    having sum(fills.effective_quantity) > (${group}.progress #>> '{state,released}')::numeric
        or sum(fills.effective_quantity) > 0 and ${hasMadeRoom(mass, group)}))`;

/**
 * True if a mass cancel concerns a group. If it spares a bracket, the orders of that are treated one by one.
 * A group trades at each venue that has got one of its orders.
 */
const reachesGroup = (mass: string, group: string): string => `
  ${group}.accepted_at < ${reachOf(mass)} and ${group}.account_id = coalesce(${mass}.scope ->> 'accountId', ${group}.account_id)
  and ${group}.symbol = coalesce(${mass}.scope ->> 'symbol', ${group}.symbol)
  and (${group}.venue = coalesce(${mass}.scope ->> 'venue', ${group}.venue) or exists (
    select from orders
    where (orders.account_id, orders.group_id) = (${group}.account_id, ${group}.group_id) and orders.status <> 'REFUSED'
      and coalesce(orders.venue, '${MAIN_VENUE}') = ${mass}.scope ->> 'venue' offset 0))
  and case when ${isOfKindThat(`${group}.request`, 'isOneSided')}
        then ${group}.side = coalesce(${mass}.scope ->> 'side', ${group}.side)
             and not (${mass}.scope @> '{"keepReducing": true}' and ${group}.request @> '{"twap": {"reduceOnly": true}}')
        else not ${mass}.scope @> '{"keepReducing": true}' and (not ${mass}.scope ? 'side' or ${reachesExits(mass, group)}) end`;

/**
 * True for a group that a mass cancel has reached without marking it. A sweep skips a group that is locked, and
 * leaves out the many that are `DONE`, although a bust would open them again.
 */
export const isMassCancelled = (group: string): string => `case
  when ${group}.cancel_requested_at is not null then false
  when ${group}.status in ('WAITING', 'OPEN') then exists (select from mass_cancels mass where mass.ended_at is null and ${reachesGroup('mass', group)})
  else ${group}.status = 'DONE' and exists (
    select from mass_cancels mass where (mass.ended_at is null or mass.ended_at > ${group}.accepted_at) and ${reachesGroup('mass', group)}) end`;

/**
 * Cancels the open order groups that a mass cancel concerns, so that they place no further order.
 * @returns false if a group was locked, and is still to be cancelled
 */
export async function cancelOpenGroups(
  queryable: Queryable,
  { id }: Sweep,
  { accountId }: OpenOrderScope,
): Promise<boolean> {
  const row = await firstRow<{ isDone: boolean }>(queryable, {
    text: `
      with wanted as materialized (
        select g.id from mass_cancels m, ${remainingGroups('($2::text is null or account_id = $2::text)')} g
        where m.id = $1::bigint and g.cancel_requested_at is null and ${reachesGroup('m', 'g')}
      ), cancelled as (
        update order_groups set cancel_requested_at = coalesce(cancel_requested_at, clock_timestamp())
        where id = any (array(select id from order_groups where id = any (array(select id from wanted)) for update skip locked))
        returning account_id, group_id
      ), woken as (
        insert into group_wakes (account_id, group_id, cause) select account_id, group_id, 'request' from cancelled
      )
      select (select count(*) from wanted) = (select count(*) from cancelled) as "isDone"`,
    values: [id, accountId],
  });
  return row?.isDone === true;
}

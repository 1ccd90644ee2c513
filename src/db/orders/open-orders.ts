import type { OpenOrderCount, OpenOrderScope } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { REASONS } from '../../domain/attention';
import type { OrderKey } from '../../domain/order';
import { MAX_CANCEL_ATTEMPTS } from '../../domain/order-progress';
import { MAIN_VENUE } from '../../domain/venue';
import { isOfKindThat } from './group-kinds';
import { remainingGroups } from './remaining-groups';
import { IS_OPEN } from '../order-status';
import { allRows, firstRow, type Queryable } from '../pool';
import { IS_SALE } from './close-link';

export interface OpenOrder extends OrderKey {
  readonly id: string;
  /** True if the venue hasn't answered the latest cancel yet. */
  readonly isCancelPending: boolean;
  /** True for a new order of a group, which is stored before its workflow is started. */
  readonly mayBeUnstarted: boolean;
}

export { IS_OPEN };

/** True for an order that has ended, and whose cancel is sent all the same. See `isCancellable`. */
export const MAY_BE_LIVE = `attention = '${REASONS.may_be_live}'`;

/** Since when a cancel of an open order has had no answer, as SQL. Null if there is none. One that was given up is long overdue. */
export function cancellingSince(order: string): string {
  return `coalesce(${order}.cancel_requested_at, case when ${order}.unanswered_cancels >= ${MAX_CANCEL_ATTEMPTS} then ${order}.accepted_at end)`;
}

const COUNTED_SYMBOL = 'counted_symbol(o.account_id, o.client_order_id, o.symbol)';

/**
 * True for a row `o` of `orders` that `keepReducing` spares. An exit is spared also while the books show no position for it. The list is
 * made once for a statement, and only if a row needs it.
 */
const ONLY_REDUCES = `((o.group_role in ('stopLoss', 'takeProfit')) is true or o.id in (
  select reducing_orders(account_id)
  from (select distinct account_id from orders where ${IS_OPEN} and ($1::text is null or account_id = $1::text)) a))`;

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

/** The row `m` of `mass_cancels` concerns only what was accepted before this time. It can be set while a sweep is under way. */
export const REACH = `least((m.scope ->> 'acceptedBefore')::timestamptz, m.ended_at, 'infinity')`;

/** A client's request doesn't reach a closing order. */
const IS_DUE = `
  $10::bigint is null or o.accepted_at < (select ${REACH} from mass_cancels m where m.id = $10::bigint)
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
             (group_id is not null or closes_out or ${IS_SALE}) and (status = 'PENDING_NEW' or exists (
               select from group_commands c where c.order_id = o.id and c.command = 'NEW_ORDER')) as "mayBeUnstarted"
      from orders o where o.${IS_OPEN} and ${IN_SCOPE} and (account_id, client_order_id) > ($7::text, $8::text) and (${IS_DUE})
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
      where m.id = $7::bigint and o.${MAY_BE_LIVE} and ${IN_SCOPE} and o.accepted_at < ${REACH}
        and (not o.closes_out or m.cancel_id is null)
        and (is_due or exists (select from pending_cancels c where c.order_id = o.id and coalesce(c.answer_by > now(), true)))
      order by is_due desc, o.id limit $8::integer`,
    values: [...scopeValues(scope), sweep.id, limit],
  });
}

export async function countOpenOrders(queryable: Queryable, scope: OpenOrderScope): Promise<OpenOrderCount> {
  const row = await firstRow<OpenOrderCount>(queryable, {
    text: `
      select count(*)::integer as "openOrders", count(cancel_requested_at)::integer as "cancelsRequested",
             count(*) filter (where case when o.stop_price is not null then ${ONLY_REDUCES} end)::integer as "protectiveStops"
      from orders o where (o.${IS_OPEN} or o.${MAY_BE_LIVE}) and ${IN_SCOPE}`,
    values: scopeValues(scope),
  });
  assert(row !== undefined, 'an aggregate always returns one row');
  return row;
}

/** A sweep marks such a bracket, so a request that has ended isn't judged again. */
const HAS_MADE_ROOM = `(m.ended_at is null and has_made_room(g))`;

/**
 * True if the row `m` of `mass_cancels` names the side of the exits of a bracket `g` that had a position by then. Cancelling its orders
 * one by one would miss an exit that is still to be placed. An entry ends with its stop loss, but without one it has to go on.
 */
const REACHES_EXITS = `
  m.scope ->> 'side' <> g.side and (g.status <> 'DONE' or ${HAS_MADE_ROOM}) and (not g.request ? 'entry' or exists (
    select from orders o join fills f using (account_id, client_order_id)
    where (o.account_id, o.group_id, o.group_role) = (g.account_id, g.group_id, 'entry')
      and f.booked_at < ${REACH} and (g.request ? 'stopLoss' or not o.${IS_OPEN})
    having sum(f.effective_quantity) > (g.progress #>> '{state,released}')::numeric
        or sum(f.effective_quantity) > 0 and ${HAS_MADE_ROOM}))`;

/**
 * True if the row `m` of `mass_cancels` concerns the row `g` of `order_groups`. If it spares a bracket, the orders of that are treated
 * one by one. A group trades at each venue that has got one of its orders.
 */
const REACHES_GROUP = `
  g.accepted_at < ${REACH} and g.account_id = coalesce(m.scope ->> 'accountId', g.account_id)
  and g.symbol = coalesce(m.scope ->> 'symbol', g.symbol)
  and (g.venue = coalesce(m.scope ->> 'venue', g.venue) or exists (
    select from orders o
    where (o.account_id, o.group_id) = (g.account_id, g.group_id) and o.status <> 'REFUSED'
      and coalesce(o.venue, '${MAIN_VENUE}') = m.scope ->> 'venue' offset 0))
  and case when ${isOfKindThat('g.request', 'isOneSided')}
        then g.side = coalesce(m.scope ->> 'side', g.side)
             and not (m.scope @> '{"keepReducing": true}' and g.request @> '{"twap": {"reduceOnly": true}}')
        else not m.scope @> '{"keepReducing": true}' and (not m.scope ? 'side' or ${REACHES_EXITS}) end`;

/**
 * True for a row `g` of `order_groups` that a mass cancel has reached without marking it. A sweep skips a group that is locked, and
 * leaves out the many that are `DONE`, although a bust would open them again.
 */
export const IS_MASS_CANCELLED = `case
  when g.cancel_requested_at is not null then false
  when g.status in ('WAITING', 'OPEN') then exists (select from mass_cancels m where m.ended_at is null and ${REACHES_GROUP})
  else g.status = 'DONE' and exists (
    select from mass_cancels m where (m.ended_at is null or m.ended_at > g.accepted_at) and ${REACHES_GROUP}) end`;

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
        where m.id = $1::bigint and g.cancel_requested_at is null and ${REACHES_GROUP}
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

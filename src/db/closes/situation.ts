import { assert } from '../../domain/assert';
import type { CloseFacts } from '../../domain/closes/acceptance';
import type { CloseKey, CloseRequest } from '../../domain/closes/close';
import { findLargeExits, type VenueExits } from '../../domain/closes/large-exits';
import type { CloseSituation } from '../../domain/closes/round';
import { MAIN_VENUE } from '../../domain/venue';
import { THIS_DATABASE } from '../books';
import { areReportsBooked } from '../executions/booking-heartbeats';
import { isLive, isPlanned } from '../order-groups/groups';
import { isTrading, REDEFINITIONS } from '../order-groups/situation';
import { isOpen } from '../order-status';
import { failedCancels, latestCancelReason } from '../orders/failed-cancels';
import { isUnconfirmed } from '../orders/totals';
import { firstRow, listOf, millisecondsOf, rfc3339, type Queryable } from '../pool';
import { byKey, closingOrders, isPlainStop } from './closes';
import { awaitedByCloses, historyOfClose, unclaimedOf } from '../order-groups/exit-room';

/** Reads a position with its orders in one snapshot. In the SQL, `c` is the close, or a draft of it. */

const COMMITTED = `committed as materialized (
  select k.client_order_id, k.is_open, k.venue, k.quantity, k.stop_price, o.group_id, o.group_role,
         o.cancel_requested_at > now() - (c.sell_by - c.accepted_at) and o.unanswered_cancels = 0 as is_leaving,
         k.order_id is null or o.group_role in ('stopLoss', 'takeProfit') as is_exit
  from c cross join commitments(c.account_id) k left join lateral (select * from orders where id = k.order_id offset 0) o on true
  where (k.symbol, k.side) = (c.symbol, c.side))`;

/** A plan that began before the close may be about to store an exit. Its group has a wake until it has planned again. */
const IS_PLANNING = `exists (
  select from group_wakes w join order_groups g using (account_id, group_id)
  where w.account_id = c.account_id and w.cause in ('order', 'position') and (g.symbol, g.venue) = (c.symbol, q.venue))`;

const WITHHELD = 'unsettled_sales(c.account_id, c.symbol, c.side) u where u.has_close_ended';

const VENUES = `
  select q.venue as "venue", trim_scale(booked - withheld)::text as "held", trim_scale(withheld)::text as "withheld",
         ${areReportsBooked('q.venue')} as "areReportsBooked",
         trim_scale(held_to_close(c.account_id, c.symbol, c.side, q.venue))::text as "sellable", ${IS_PLANNING} as "isPlanning", sums.*,
         (select ${isTrading('g')} and venue_health(is_up, checked_at) <> 'down'
          from venues, (select c.account_id, c.symbol, q.venue) g where name = q.venue) as "isTrading"
  from venue_quantities(c.account_id, c.symbol) q,
  lateral (select case c.side when 'sell' then q.quantity else -q.quantity end as booked) b, lateral (
    select least(coalesce(sum(u.quantity), 0), greatest(booked, 0)) as withheld from ${WITHHELD} and u.venue = q.venue) w, lateral (
    select coalesce(sum(k.quantity), 0)::text as "committed", coalesce(sum(k.quantity) filter (where is_exit), 0)::text as "exits",
           coalesce(sum(k.quantity) filter (where ${isPlainStop('k')} and is_open and client_order_id = any (c.cancelled)), 0)::text as "plainStops"
    from committed k where k.venue = q.venue) sums
  order by q.venue`;

/** Leaves out the close's own closing orders, and what is being cancelled unless that answer is overdue. */
const OTHER_SELLS = `
  select null as "groupId", array[client_order_id] as "clientOrderIds", venue as "venue", quantity::text as "quantity"
  from committed where is_open and group_id is null and is_leaving is not true and client_order_id <> all (c.sales || c.cancelled)
  union all
  select g.group_id, array(select client_order_id from orders o
                           where (o.account_id, o.group_id) = (g.account_id, g.group_id) and ${isOpen('o')}),
         g.venue, ((g.request ->> 'quantity')::numeric - (g.progress ->> 'filledQuantity')::numeric)::text
  from order_groups g where (g.account_id, g.symbol, g.side) = (c.account_id, c.symbol, c.side) and ${isLive('g')} and ${isPlanned('g')}
    and g.group_id <> all (c.cancelled_groups)
  order by 1, 2`;

/** The members of `ClosingPosition`. */
const POSITION = `
  ${listOf(VENUES)} as "venues", ${listOf(OTHER_SELLS)} as "sells",
  trim_scale(i.lot_size)::text as "lotSize", r.count as "redefinitions",
  trim_scale(floor(i.max_quantity / i.lot_size) * i.lot_size)::text as "maxQuantity",
  exists (select from close_out_claims where (account_id, symbol, side) = (c.account_id, c.symbol, c.side)) as "isClaimed"
  from c left join instruments i on i.symbol = c.symbol and not i.is_sample,
  lateral (select count(*)::integer from ${REDEFINITIONS} r where (r.account_id, r.symbol) = (c.account_id, c.symbol)) r`;

export interface StoredFacts extends CloseFacts {
  /** RFC 3339. */
  readonly now: string;
  readonly hasTakeProfit: boolean;
}

/** Reads what a new close depends on. Take the account's lock first. */
export async function readCloseFacts(
  queryable: Queryable,
  request: CloseRequest,
  timeoutMs: number,
): Promise<StoredFacts> {
  const row = await firstRow<StoredFacts>(queryable, {
    name: 'read-close-facts',
    text: `
      with c as materialized (
        select $1::text as account_id, $2::text as symbol, case when sum(quantity) < 0 then 'buy' else 'sell' end as side,
               '{}'::text[] as sales, '{}'::text[] as cancelled, '{}'::text[] as cancelled_groups,
               now() as accepted_at, now() + $3::integer * interval '1 ms' as sell_by
        from venue_quantities($1::text, $2::text)
      ), ${COMMITTED}
      select c.side as "side", held_for_exits($1::text, $2::text, 'sell', '${MAIN_VENUE}') is null as "isInDoubt",
             ${rfc3339('clock_timestamp()')} as "now", exists (select from committed where group_role = 'takeProfit') as "hasTakeProfit",
             (select close_id from position_closes
              where account_id = $1::text and symbol = $2::text and status = 'OPEN' limit 1) as "openCloseId",
             ${POSITION}`,
    values: [request.accountId, request.symbol, timeoutMs],
  });
  assert(row !== undefined, 'a sum is one row');
  return row;
}

const SEEN_ORDER = `
  o.id::text as "id", o.client_order_id as "clientOrderId", o.status as "status", trim_scale(counted_unconfirmed(o))::text as "unconfirmedQuantity",
  coalesce(o.venue, '${MAIN_VENUE}') as "venue", trim_scale(greatest(o.quantity, o.requested_quantity))::text as "quantity",
  trim_scale(o.cumulative_quantity)::text as "cumulativeQuantity", trim_scale(coalesce(o.missing_quantity, 0))::text as "missingQuantity",
  ${millisecondsOf('o.accepted_at')} as "placedAtMs"`;

/** As in a close-out, an order that has ended without a total a minute before holds up nothing. */
const ENDED = `
  select ${SEEN_ORDER} from orders o
  where o.account_id = c.account_id and o.updated_at >= c.accepted_at - interval '1 minute'
    and ${isUnconfirmed('o')}
    and o.side = c.side and counted_symbol(o.account_id, o.client_order_id, o.symbol) = c.symbol and o.client_order_id <> all (c.sales)
    and o.client_order_id not in (select u.client_order_id from ${WITHHELD})`;

const OPEN_EXIT = `json_build_object(
  'clientOrderId', o.client_order_id, 'role', o.group_role, 'groupId', g.group_id, 'unclaimed', ${unclaimedOf('g')},
  'liveQuantity', trim_scale(live_quantity(o))::text, ${failedCancels('o', latestCancelReason('g'))},
  'isLeaving', o.cancel_requested_at is not null or o.missing_quantity is not null, 'isResizing', o.requested_quantity is not null)`;

const VENUE_EXITS = `
  select g.venue as "venue", g.exits as "exits", ${awaitedByCloses('g')} as "awaited", ${historyOfClose('g')} as "history" from (
    select g.account_id, g.symbol, g.side, g.venue, json_agg(${OPEN_EXIT}) as exits
    from committed k, lateral (select * from orders where (account_id, client_order_id) = (c.account_id, k.client_order_id) offset 0) o,
    lateral (select * from order_groups where (account_id, group_id) = (o.account_id, o.group_id) offset 0) g
    where k.is_open and k.is_exit and c.status = 'OPEN' and c.reason is null group by g.account_id, g.symbol, g.side, g.venue) g`;

const HOLDINGS = `
  select h.*, trim_scale(unsold_quantity(c.whole_row, h.venue))::text as "unsold"
  from jsonb_to_recordset(c.holdings) h (venue text, quantity text, stays text)`;

interface SituationRow extends Omit<CloseSituation, 'largeExits'> {
  readonly venueExits: readonly VenueExits[];
}

/** Reads what a round depends on. Lock the close first. */
export async function readCloseSituation(queryable: Queryable, key: CloseKey): Promise<CloseSituation> {
  const row = await firstRow<SituationRow>(queryable, {
    name: 'read-close-situation',
    text: `
      with c as materialized (select c.*, c as whole_row from position_closes c where ${byKey('c')}), ${COMMITTED}
      select ${listOf(HOLDINGS)} as "holdings", ${listOf(`select ${SEEN_ORDER} from ${closingOrders('c')} order by o.id`)} as "orders",
             ${listOf(ENDED)} as "ended", c.reason as "reason", ${millisecondsOf('clock_timestamp()')} as "nowMs",
             coalesce(c.waits_at, c.stop_venues) as "waitsAt", ${listOf(VENUE_EXITS)} as "venueExits",
             clock_timestamp() >= c.sell_by - (c.sell_by - c.accepted_at) / 2 as "isLateForStops",
             clock_timestamp() >= c.sell_by as "isLate", now() >= c.lapses_at as "hasLapsed",
             (r.count <> c.redefinitions) is true as "isOutdated", c.stored_in is distinct from ${THIS_DATABASE} as "isRestarted",
             ${POSITION}`,
    values: [key.accountId, key.closeId],
  });
  assert(row !== undefined, 'closes are never deleted');
  const { venueExits, ...facts } = row;
  return { ...facts, largeExits: venueExits.flatMap(findLargeExits) };
}

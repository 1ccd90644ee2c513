import { paceWindowMs, type VenueLoad } from '../../domain/closes/admission';
import type { CloseRequest } from '../../domain/closes/close';
import { areReportsBooked } from '../executions/booking-heartbeats';
import { isLive } from '../order-groups/groups';
import { allRows, type Queryable } from '../pool';
import { findAnswerTimes } from './answer-times';

/**
 * True if the stops of a position `k` are all of brackets, and fit into what stays. Plain orders and younger brackets give way first.
 * A bracket's claim only counts once it has planned.
 */
const KEEPS_STOPS = `k.has_only_bracket_stops and (
  select bool_and(not is_planning and (not has_stop or claimed <= room)) from (
    select g.request ? 'stopLoss' as has_stop, sum(g.claimed_quantity) over (order by g.accepted_at, g.group_id) as claimed,
           exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'order')) as is_planning
    from order_groups g where (g.account_id, g.symbol, g.venue) = ($1::text, $2::text, k.venue) and g.side <> k.side and ${isLive('g')}
  ) brackets, lateral (
    select held_for_exits($1::text, $2::text, case k.side when 'buy' then 'sell' else 'buy' end, k.venue) - $4::numeric as room offset 0) r)`;

/** Lists the venues at which a new close would cancel or shrink a stop. There are none while another close is open, which refuses it. */
export async function listStopVenues(queryable: Queryable, request: CloseRequest): Promise<string[]> {
  const rows = await allRows<{ venue: string }>(queryable, {
    name: 'list-stop-venues',
    text: `
      select k.venue as "venue" from (
        select venue, side, sum(quantity) as quantity,
               bool_and(stop_price is null or (select group_role from orders where id = order_id) is not distinct from 'stopLoss')
                 as has_only_bracket_stops
        from commitments($1::text)
        where symbol = $2::text and venue = coalesce($3::text, venue) group by venue, side
        -- A stop that its bracket has yet to place has no order.
        having bool_or(stop_price is not null or order_id is null)
      ) k, held_to_close($1::text, $2::text, k.side, k.venue) held
      where held > 0 and k.quantity > held - coalesce($4::numeric, held) and ($4::numeric is null or (${KEEPS_STOPS}) is not true)
        and not exists (select from position_closes where account_id = $1::text and symbol = $2::text and status = 'OPEN')
      order by 1`,
    values: [request.accountId, request.symbol, request.venue, request.quantity],
  });
  return rows.map(({ venue }) => venue);
}

const IS_RECENT = `c.accepted_at between now() - v.window_ms * interval '1 ms' and clock_timestamp()`;

const IS_UNDER_WAY = `c.status = 'OPEN' and v.name = any (c.stop_venues) and c.reason is null and now() < c.sell_by`;

/** See `VenueLoad.stalled`. A close that has had no round only waits for Tekil. */
const IS_STALLED = `not (${IS_RECENT}) and c.waits_at is not null and (c.sales <> '{}' or v.name = any (c.waits_at))`;

export async function readVenueLoads(
  queryable: Queryable,
  accountId: string,
  venues: readonly string[],
): Promise<VenueLoad[]> {
  const windowsMs = (await findAnswerTimes(queryable, venues)).map(paceWindowMs);
  return allRows<VenueLoad>(queryable, {
    // Not prepared: a plan that was made for a small table could read all ended closes, too.
    text: `
      select ${areReportsBooked('v.name')} as "areReportsBooked", taken.*, (
        select count(*)::integer from position_closes c
        where c.stop_venues <> '{}' and ${IS_RECENT} and v.name = any (c.stop_venues) and c.status = 'DONE') as "done"
      from unnest($2::text[], $3::integer[]) v (name, window_ms), lateral (
        select count(*)::integer as "underWay", count(*) filter (where c.account_id = $1::text)::integer as "own",
               count(*) filter (where ${IS_STALLED})::integer as "stalled"
        from position_closes c where ${IS_UNDER_WAY}) taken`,
    values: [accountId, venues, windowsMs],
  });
}

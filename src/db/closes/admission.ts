import { PACE_WINDOW_MS, type VenueLoad } from '../../domain/closes/admission';
import type { CloseRequest } from '../../domain/closes/close';
import { areReportsBooked } from '../executions/booking-heartbeats';
import { allRows, type Queryable } from '../pool';

/** Lists the venues at which a new close would cancel or shrink a stop. There are none while another close is open, which refuses it. */
export async function listStopVenues(queryable: Queryable, request: CloseRequest): Promise<string[]> {
  const rows = await allRows<{ venue: string }>(queryable, {
    name: 'list-stop-venues',
    text: `
      select k.venue as "venue" from (
        select venue, side, sum(quantity) as quantity from commitments($1::text)
        where symbol = $2::text and venue = coalesce($3::text, venue) group by venue, side
        -- A stop that its bracket has yet to place has no order.
        having bool_or(stop_price is not null or order_id is null)
      ) k, held_to_close($1::text, $2::text, k.side, k.venue) held
      where held > 0 and k.quantity > held - coalesce($4::numeric, held)
        and not exists (select from position_closes where account_id = $1::text and symbol = $2::text and status = 'OPEN')
      order by 1`,
    values: [request.accountId, request.symbol, request.venue, request.quantity],
  });
  return rows.map(({ venue }) => venue);
}

const IS_RECENT = `c.accepted_at between now() - interval '${PACE_WINDOW_MS} ms' and clock_timestamp()`;

const IS_UNDER_WAY = `c.status = 'OPEN' and v.name = any (c.stop_venues) and c.reason is null and now() < c.sell_by`;

/** See `VenueLoad.stalled`. A close that has had no round only waits for Tekil. */
const IS_STALLED = `not (${IS_RECENT}) and c.waits_at is not null and (c.sales <> '{}' or v.name = any (waiting_venues(c)))`;

export function readVenueLoads(
  queryable: Queryable,
  accountId: string,
  venues: readonly string[],
): Promise<VenueLoad[]> {
  return allRows<VenueLoad>(queryable, {
    // Not prepared: a plan that was made for a small table could read all ended closes, too.
    text: `
      select ${areReportsBooked('v.name')} as "areReportsBooked", taken.*, (
        select count(*)::integer from position_closes c
        where c.stop_venues <> '{}' and ${IS_RECENT} and v.name = any (c.stop_venues) and c.status = 'DONE') as "done"
      from unnest($2::text[]) v (name), lateral (
        select count(*)::integer as "underWay", count(*) filter (where c.account_id = $1::text)::integer as "own",
               count(*) filter (where ${IS_STALLED})::integer as "stalled"
        from position_closes c where ${IS_UNDER_WAY}) taken`,
    values: [accountId, venues],
  });
}

import { MAIN_VENUE } from '../../domain/venue';
import { isAcknowledged, isOpen } from '../order-status';
import type { Queryable } from '../pool';

/** Keeps a row of `order_checks` for each open order. The order's own transactions never touch that table. */

export interface CheckedVenue {
  readonly venue: string;
  readonly perMinute: number;
  readonly intervalMs: number;
}

/** Each check `c` with its order `o`, as SQL. */
export const WITH_ORDER = 'order_checks c, lateral (select * from orders where id = c.order_id offset 0) o';

export const isMarketClosed = (order: string, time: string): string =>
  `exists (select from closed_hours(${order}.symbol, ${time}) offset 0)`;

/** Maximum number of orders that one call adds. */
const MAX_ADDED = 10_000;
const MAX_LISTING_PAUSE_MS = 10_000;

/** The time between two looks at all open orders. */
export function listingPauseMs(intervalMs: number): number {
  return Math.min(intervalMs / 3, MAX_LISTING_PAUSE_MS);
}

/** Records that a venue is checked, adds its orders that are due soon, and removes those that have ended without a difference. */
export async function listCheckedOrders(
  queryable: Queryable,
  { venue, perMinute, intervalMs }: CheckedVenue,
): Promise<void> {
  await queryable.query({
    text: `
      with turn as (
        -- The other parts wait for this row, and do nothing if another order-worker has just done the work.
        insert into venue_checks (venue, per_minute) values ($1::text, $2::integer)
        on conflict (venue) do update set per_minute = excluded.per_minute, renewed_at = now()
        where venue_checks.renewed_at <= now() - $4::float8 * interval '1 ms'
        returning venue
      ), open_orders as materialized (
        -- Comparing the two sets costs a fraction of a look-up for each order.
        select id, ${isAcknowledged('orders')} and accepted_at < now() - $3::integer / 2 * interval '1 ms' as is_due
        from orders where ${isOpen('orders')} and coalesce(venue, '${MAIN_VENUE}') = $1::text and exists (select from turn)
      ), listed as materialized (
        select order_id as id from order_checks where venue = $1::text and exists (select from turn)
      ), ended as (
        -- An answer that is on its way may still show a fill.
        delete from order_checks
        where order_id = any (array(select id from listed except select id from open_orders))
          and judge_at is null and sent_at < now() - $3::integer * interval '1 ms'
      )
      insert into order_checks (order_id, venue, is_urgent, sent_at)
      select id, $1::text, (group_role in ('entry', 'stopLoss', 'takeProfit')) is true, accepted_at from orders
      where id = any (array(select id from open_orders where is_due except select id from listed order by id limit ${MAX_ADDED}))
      on conflict (order_id) do nothing`,
    values: [venue, perMinute, intervalMs, listingPauseMs(intervalMs)],
  });
}

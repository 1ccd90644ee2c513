import { CHECKED_TOTAL } from '../../contracts/set-aside-report';
import { RANKS, SHARE_OF_ACCOUNT } from '../../domain/order-checks';
import { MAIN_VENUE } from '../../domain/venue';
import { isAcknowledged, isOpen } from '../order-status';
import type { Queryable } from '../pool';

/** Keeps a row of `order_checks` for each open order, and for each that awaits a check. The order's own transactions never touch that table. */

export interface CheckedVenue {
  readonly venue: string;
  readonly perMinute: number;
  readonly intervalMs: number;
}

/** Each check `c` with its order `o`, as SQL. */
export const WITH_ORDER = 'order_checks c, lateral (select * from orders where id = c.order_id offset 0) o';

export const isMarketClosed = (order: string, time: string): string =>
  `exists (select from closed_hours(${order}.symbol, ${time}) offset 0)`;

/** True for a quarantined notice of an adapter that a check can end, as SQL. */
export const awaitsCheck = (notice: string): string =>
  `${notice}.decision_id is null and ${notice}.event_type = 'SET_ASIDE' and strpos(${notice}.payload, '${CHECKED_TOTAL}') > 0`;

/** An order that has ended is checked for this long, if an answer that agrees would end its attention. */
const MAX_TIME_AFTER_END = `interval '1 day'`;

/** True if the order `o` of the check `c` is to be checked, as SQL. */
export const IS_CHECKABLE = `(${isOpen('o')} or o.updated_at > now() - ${MAX_TIME_AFTER_END} and (
  c.judge_at is not null and c.difference @> '{"isSurplus": true}'
  or exists (select from quarantined_events q
             where (q.account_id, q.client_order_id) = (o.account_id, o.client_order_id) and ${awaitsCheck('q')} offset 0)))`;

/** Maximum number of orders that one call adds, or gives another rank. */
const MAX_ADDED = 10_000;
const MAX_LISTING_PAUSE_MS = 10_000;

/** The time between two looks at all open orders. */
export function listingPauseMs(intervalMs: number): number {
  return Math.min(intervalMs / 3, MAX_LISTING_PAUSE_MS);
}

/** Records that a venue is checked, adds and ranks its orders that are due soon, and removes those that have ended without a difference. */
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
        select id, account_id,
               case when group_role in ('stopLoss', 'takeProfit') then ${RANKS.exit}
                    when group_role = 'entry' then ${RANKS.entry} else ${RANKS.other} end as rank,
               ${isAcknowledged('orders')} and accepted_at < now() - $3::integer / 2 * interval '1 ms' as is_due
        from orders where ${isOpen('orders')} and coalesce(venue, '${MAIN_VENUE}') = $1::text and exists (select from turn)
      ), ranked as materialized (
        select id, is_due,
               case when row_number() over (partition by account_id, rank order by id) <= ${SHARE_OF_ACCOUNT} then ${RANKS.share} else rank end as rank
        from open_orders where rank < ${RANKS.other}
        union all
        select id, is_due, rank from open_orders where rank = ${RANKS.other}
        union all
        select distinct o.id, true, ${RANKS.other} from quarantined_events q, lateral (
          select * from orders where (account_id, client_order_id) = (q.account_id, q.client_order_id) offset 0) o
        where ${awaitsCheck('q')} and not ${isOpen('o')} and o.updated_at > now() - ${MAX_TIME_AFTER_END}
          and coalesce(o.venue, '${MAIN_VENUE}') = $1::text and exists (select from turn)
      ), listed as materialized (
        select order_id as id, rank from order_checks where venue = $1::text and exists (select from turn)
      ), ended as (
        -- An answer that is on its way may still show a fill.
        delete from order_checks
        where order_id = any (array(select id from listed except select id from ranked))
          and judge_at is null and sent_at < now() - $3::integer * interval '1 ms'
      )
      insert into order_checks (order_id, venue, rank, sent_at)
      select id, $1::text, rank, (select accepted_at from orders where id = changed.id)
      from (select id, rank from ranked where is_due except select id, rank from listed order by rank, id limit ${MAX_ADDED}) changed
      on conflict (order_id) do update set rank = excluded.rank`,
    values: [venue, perMinute, intervalMs, listingPauseMs(intervalMs)],
  });
}

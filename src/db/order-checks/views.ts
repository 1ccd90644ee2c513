import type { OrderCheck, VenueChecks } from '../../contracts/venues';
import { TURNS_PER_CYCLE } from '../../domain/order-checks';
import { MAIN_VENUE } from '../../domain/venue';
import { isOpen } from '../order-status';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { isMarketClosed, WITH_ORDER, type CheckedVenue } from './checked-orders';

/** What operators see of the checks. */

/** True while an order-worker checks the venue `v`, as SQL. */
const IS_CHECKED = `v.renewed_at > now() - interval '1 minute'`;
const MISSED_ROUNDS = 3;
const MIN_SILENCE = `interval '15 minutes'`;

/** Finds the venues that are checked, by name. */
export async function findVenueChecks(queryable: Queryable): Promise<Map<string, VenueChecks>> {
  const rows = await allRows<VenueChecks & { venue: string }>(queryable, {
    text: `
      select v.venue as "venue", v.per_minute as "perMinute", ${rfc3339('oldest')} as "oldestCheckAt",
             from_records is true as "fromRecords"
      from venue_checks v, lateral (
        select min(coalesce(c.confirmed_at, o.accepted_at)) as oldest, bool_or(c.from_records) as from_records
        from ${WITH_ORDER} where c.venue = v.venue and ${isOpen('o')}) checks
      where ${IS_CHECKED}`,
  });
  return new Map(rows.map(({ venue, ...checks }) => [venue, checks]));
}

/** Returns undefined if the order has ended, or its venue isn't checked. */
export function findOrderCheck(queryable: Queryable, orderId: string): Promise<OrderCheck | undefined> {
  return firstRow<OrderCheck>(queryable, {
    text: `
      select (select ${rfc3339('confirmed_at')} from order_checks where order_id = o.id) as "confirmedAt"
      from orders o join venue_checks v on v.venue = coalesce(o.venue, '${MAIN_VENUE}')
      where o.id = $1::bigint and ${isOpen('o')} and ${IS_CHECKED}`,
    values: [orderId],
  });
}

/** Counts the open orders that have gone without an answer for several rounds in their trading hours, whatever the cause. */
export async function countUnanswered(
  queryable: Queryable,
  { venue, perMinute, intervalMs }: CheckedVenue,
): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      with rounds as materialized (
        select rank, greatest(
                 $3::integer * interval '1 ms',
                 interval '1 minute' * sum(count(*)) over (order by rank) / $2::integer * ${TURNS_PER_CYCLE}) as length
        from order_checks where venue = $1::text group by rank
      )
      select count(*)::integer as "count" from ${WITH_ORDER}
      where c.venue = $1::text
        and c.awaited_at < now() - greatest(${MIN_SILENCE}, (select ${MISSED_ROUNDS} * length from rounds where rank = c.rank))
        and ${isOpen('o')} and not ${isMarketClosed('o', 'now()')}`,
    values: [venue, perMinute, intervalMs],
  });
  return row?.count ?? 0;
}

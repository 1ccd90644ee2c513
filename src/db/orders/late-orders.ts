import type { CheckBody } from '../../contracts/operator-views';
import { assert } from '../../domain/assert';
import { judgeBackpressure, LATE_AFTER_MS, type LateOrders } from '../../domain/backpressure';
import { LIVE_STATUSES } from '../../domain/order';
import { MAIN_VENUE } from '../../domain/venue';
import { LATE_VENUES } from '../executions/booking-heartbeats';
import { IS_RECENTLY_NOTICED, WAITING_SINCE } from '../executions/waiting-executions';
import { IS_OPEN } from '../order-status';
import { firstRow, type Queryable } from '../pool';

/** The orders that were accepted since booking fell behind. They are only counted while it is, so a slow venue stops nobody. */

/** The newest orders that are read, as a multiple of the limit. The others are of venues that aren't late, or have ended. */
const READ_FACTOR = 10;
/** Maximum number of late accounts that are judged by themselves. With so many, their venue is late, too. */
const MAX_ACCOUNTS = 100;
const NAMED_ACCOUNTS = 3;

/** Those of the accounts in a condition whose own executions are booked late, as SQL. */
function lateAccounts(condition: string): string {
  return `
    select account_id, ${WAITING_SINCE} as since from waiting_executions where ${condition} and ${IS_RECENTLY_NOTICED}
    group by account_id having ${WAITING_SINCE} < now() - interval '${LATE_AFTER_MS} ms' order by 2 limit ${MAX_ACCOUNTS}`;
}

/** True if the reports of a venue or of this account are booked late, as SQL. */
export function isBookingLate(accountId: string): string {
  return `(exists (${LATE_VENUES}) or exists (${lateAccounts(`account_id = ${accountId}`)}))`;
}

/** An order from the future was accepted before the clock was put back. */
const FIND_LATE_ORDERS = {
  name: 'find-late-orders',
  text: `
    with venues as materialized (${LATE_VENUES}), accounts as materialized (${lateAccounts('true')})
    select exists (select from venues) or exists (select from accounts) as "isLate", array(
      select json_build_array(o.account_id, count(*)) from (
        select account_id, venue, status, accepted_at from orders where accepted_at between (select min(since) from venues) and now()
        order by accepted_at desc limit $1::bigint * ${READ_FACTOR}
      ) o join venues v on v.venue = coalesce(o.venue, '${MAIN_VENUE}') and o.accepted_at >= v.since
      where o.${IS_OPEN} group by o.account_id) as "atVenues", array(
      select json_build_array(a.account_id, count(*)) from accounts a, unnest($2::text[]) s (status), lateral (
        select accepted_at from orders where account_id = a.account_id and status = s.status order by id desc limit $1::bigint) o
      where o.accepted_at between a.since and now() group by a.account_id) as "ofAccounts"`,
};

interface LateOrdersRow extends Record<'atVenues' | 'ofAccounts', [string, number][]> {
  readonly isLate: boolean;
}

/** Returns undefined if booking isn't late. */
export async function findLateOrders(
  queryable: Queryable,
  maxOrders: number,
): Promise<LateOrders | undefined> {
  const row = await firstRow<LateOrdersRow>(queryable, {
    ...FIND_LATE_ORDERS,
    values: [maxOrders, LIVE_STATUSES],
  });
  assert(row !== undefined, 'the query returns one row');
  if (!row.isLate) return undefined;
  return { maxOrders, atVenues: new Map(row.atVenues), ofAccounts: new Map(row.ofAccounts) };
}

/** Checks if new orders are refused because reports are booked late. The console's header shows the text before the colon. */
export async function checkBackpressure(
  queryable: Queryable,
  maxOrders: number,
): Promise<Omit<CheckBody, 'name'>> {
  const late = await findLateOrders(queryable, maxOrders);
  if (late === undefined) return { isGood: true, detail: 'accepted: fills are booked in time' };
  const { refusesAll, accountIds } = judgeBackpressure(late);
  if (refusesAll) return { isGood: false, detail: 'refused: fills are booked late' };
  if (accountIds.length === 0)
    return { isGood: true, detail: `accepted: fills are booked late, so at most ${maxOrders} may wait` };
  const more = accountIds.length > NAMED_ACCOUNTS ? ' and more' : '';
  const named = accountIds.toSorted().slice(0, NAMED_ACCOUNTS).join(', ');
  return { isGood: false, detail: `refused for ${named}${more}: fills are booked late` };
}

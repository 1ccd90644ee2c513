import { assert } from '../../domain/assert';
import { judgeBackpressure, type LateOrders } from '../../domain/backpressure';
import { MAIN_VENUE } from '../../domain/venue';
import { okIf, type CheckResult } from '../../platform/check-result';
import { isImmediateOrder, isOpen } from '../order-status';
import { firstRow, type Queryable } from '../pool';
import { isLateExecution, LATE_VENUES } from './booking-delay';

/** The orders that wait because booking is behind. They are only counted while it is, so a slow venue stops nobody. */

/** After a longer delay, the open orders are fewer than those that were accepted meanwhile. */
const SHORT_DELAY = `interval '5 minutes'`;
/** Maximum number of late accounts that are judged by themselves. With so many, their venue is late, too. */
const MAX_ACCOUNTS = 100;
const NAMED_ACCOUNTS = 3;

/** True if the reports of a venue or of this account are booked late, as SQL. */
export const isBookingLate = (accountId: string): string =>
  `(exists (${LATE_VENUES}) or exists (select from waiting_executions w where w.account_id = ${accountId} and ${isLateExecution('w')} offset 0))`;

/**
 * True for a row `w` of `waiting_executions` that counts against its account: it moves a position, or its order has never rested.
 * Other reports come without any new order, as when stops trail or many orders expire, so a refusal would not make them fewer.
 */
const COUNTS_AGAINST_ACCOUNT = `(w.event_type in ('FILL', 'BUST', 'CORRECT', 'REJECTED') or exists (
  select from orders o where (o.account_id, o.client_order_id) = (w.account_id, w.client_order_id) and ${isImmediateOrder('o')} offset 0))`;

const SINCE = '(select since from delay)';

/** The open orders that were accepted or enlarged since the longest delay began. After a long delay, it has the older ones, too. */
const ADDED_ORDERS = `
  select account_id, client_order_id, venue, accepted_at as added_at from (
    select account_id, client_order_id, venue, status, accepted_at from orders
    where ${SINCE} > now() - ${SHORT_DELAY} and accepted_at between ${SINCE} and now() offset 0) recent
  where ${isOpen('recent')}
  union all
  (select account_id, client_order_id, venue, accepted_at from orders where ${SINCE} <= now() - ${SHORT_DELAY} and ${isOpen('orders')} offset 0)
  union all
  select r.account_id, r.client_order_id, o.venue, r.created_at from order_replacements r, lateral (
    select venue, status from orders where (account_id, client_order_id) = (r.account_id, r.client_order_id) offset 0) o
  where r.adds_risk and r.created_at between ${SINCE} and now() and r.status in ('PENDING', 'UNANSWERED', 'REPLACED') and ${isOpen('o')}`;

/** Both lists are pairs of an account and its number of orders. */
type Counts = [string, number][];

/** Counts the late orders. One from the future was accepted before the clock was put back. */
export async function findLateOrders(queryable: Queryable, maxOrders: number): Promise<LateOrders> {
  const row = await firstRow<{ atVenues: Counts | null; ofAccounts: Counts }>(queryable, {
    name: 'find-late-orders',
    text: `
      with late as materialized (${LATE_VENUES}), delay as materialized (select min(since) as since from late)
      select case when exists (select from late) then array(
        select json_build_array(o.account_id, count(distinct o.client_order_id))
        from (${ADDED_ORDERS}) o join late v on v.venue = coalesce(o.venue, '${MAIN_VENUE}') and o.added_at between v.since and now()
        group by o.account_id) end as "atVenues", array(
        select json_build_array(account_id, count(distinct client_order_id)) from waiting_executions w
        where ${isLateExecution('w')} and ${COUNTS_AGAINST_ACCOUNT}
        group by account_id order by count(distinct client_order_id) desc limit ${MAX_ACCOUNTS}) as "ofAccounts"`,
  });
  assert(row !== undefined, 'the query returns one row');
  const atVenues = row.atVenues === null ? undefined : new Map(row.atVenues);
  return { maxOrders, atVenues, ofAccounts: new Map(row.ofAccounts) };
}

/** Checks if new orders are refused because reports are booked late. */
export async function checkBackpressure(queryable: Queryable, maxOrders: number): Promise<CheckResult> {
  const late = await findLateOrders(queryable, maxOrders);
  const { refusesAll, accountIds } = judgeBackpressure(late);
  if (refusesAll) return okIf(false, 'refused: fills are booked late', 'New orders refused');
  if (accountIds.length === 0) {
    const state = late.atVenues === undefined ? 'in time' : `late, so at most ${maxOrders} may wait`;
    return okIf(true, `accepted: fills are booked ${state}`);
  }
  const more = accountIds.length > NAMED_ACCOUNTS ? ' and more' : '';
  const named = accountIds.toSorted().slice(0, NAMED_ACCOUNTS).join(', ');
  const refused = `refused for ${named}${more}`;
  return okIf(false, `${refused}: fills are booked late`, `New orders ${refused}`);
}

import { withoutReason, withReasons } from '../../domain/attention';
import type { OrderKey } from '../../domain/order';
import { MAIN_VENUE } from '../../domain/venue';
import { ARE_BOOKS_COMPLETE } from '../books';
import { isolateInTurn } from '../isolation';
import { storeAttention } from '../orders/attention';
import { isAcknowledged, isOpen } from '../order-status';
import { cancellingSince } from '../orders/open-orders';
import { lockAcceptedOrder } from '../orders/order-updates';
import { allRows, type Pool } from '../pool';
import { isUnpaused } from '../task-failures';
import { inTransaction } from '../transaction';

/** Tells operators what close-outs have left behind: a position without its stop, or one that a closing order has opened. */

/** Maximum number of orders whose attention changes in one turn. */
const MAX_CHANGES = 200;

const CONFIRMED_STOPS = `(
  select coalesce(sum(s.quantity - s.cumulative_quantity), 0) from orders s
  where s.account_id = o.account_id and s.side = closing_side and s.stop_price is not null and ${isAcknowledged('s')}
    and ${cancellingSince('s')} is null and counted_symbol(s.account_id, s.client_order_id, s.symbol) = traded)`;

/** True while an order that is no younger than the stop `o` can still open its position. */
const AWAITS_ENTRY = `exists (
  select from commitments(o.account_id) c where c.symbol = traded and c.side <> closing_side and c.order_id <= o.id)`;

/** The right state of a row `w` with its order `o`. `net` and `at_venue` are what is left to close, and negative once it is reversed. */
const STATE = `case
  when o.closes_out then case
    when o.cumulative_quantity > 0 and least(net, at_venue) < 0 then 'raised'
    when ${isOpen('o')} or o.missing_quantity is not null or not is_overdue then 'watched' else 'settled' end
  when ${isOpen('o')} then case
    -- The venue may have carried out a cancel whose answer isn't booked.
    when is_overdue and ${cancellingSince('o')} is not null and net > ${CONFIRMED_STOPS}
      and (not is_entry or o.cumulative_quantity > 0) then 'raised'
    when is_overdue and o.cancel_requested_at is null and o.unanswered_cancels = 0 then 'settled' else 'watched' end
  when net <= ${CONFIRMED_STOPS} then case when ${AWAITS_ENTRY} then 'watched' else 'settled' end
  when not is_overdue then w.state
  when case when is_entry then o.cumulative_quantity > 0 else o.status <> 'FILLED' end then 'raised' else 'settled' end`;

interface Change extends OrderKey {
  readonly id: string;
  readonly closesOut: boolean;
  readonly since: string;
  readonly state: 'watched' | 'raised' | 'settled';
}

/** The entry of a bracket stands for the stop that it has never placed. */
const CHANGES = `
  select o.id::text as "id", o.account_id as "accountId", o.client_order_id as "clientOrderId", o.closes_out as "closesOut",
         w.since::text as "since", judged.state as "state"
  from close_out_watches w, lateral (select * from orders where id = w.order_id offset 0) o,
  counted_symbol(o.account_id, o.client_order_id, o.symbol) traded,
  lateral (select (o.group_role = 'entry') is true as is_entry,
                  w.since not between now() - $1::integer * interval '1 ms' and clock_timestamp() as is_overdue) facts,
  lateral (select case when (o.side = 'sell') <> is_entry then 'sell' else 'buy' end as closing_side) sides,
  lateral (
    select sum(held) as net, sum(held) filter (where q.venue = coalesce(o.venue, '${MAIN_VENUE}')) as at_venue
    from venue_quantities(o.account_id, traded) q,
    lateral (select case closing_side when 'sell' then q.quantity else -q.quantity end as held) signed) position,
  lateral (select ${STATE} as state offset 0) judged
  where w.state <> 'settled' and judged.state <> w.state and ${ARE_BOOKS_COMPLETE}
    and ${isUnpaused('protection', 'o.account_id', 'o.client_order_id')}
  order by judged.state = 'raised' desc limit ${MAX_CHANGES}`;

/**
 * One turn of the check. A reason that an operator has marked as seen stays away while it lasts.
 * @param graceMs how long a position may stay after the cancel of its stop
 */
export async function checkAftermath(pool: Pool, graceMs: number): Promise<void> {
  const changes = await inTransaction(
    pool,
    (connection) =>
      allRows<Change>(connection, { name: 'list-aftermath-changes', text: CHANGES, values: [graceMs] }),
    { readsByKey: true },
  );
  await isolateInTurn(pool, 'protection', changes, ({ id, closesOut, since, state, ...key }) =>
    inTransaction(pool, async (connection) => {
      const { attention } = await lockAcceptedOrder(connection, key);
      const { rowCount } = await connection.query({
        text: `
          update close_out_watches set state = $2::text, since = case $2::text when 'settled' then now() else since end
          where order_id = $1::bigint and since = $3::timestamptz and state <> $2::text`,
        values: [id, state, since],
      });
      const reason = closesOut ? 'close_out_overclosed' : 'stop_cancelled';
      const change = state === 'raised' ? withReasons : withoutReason;
      if (rowCount === 1) await storeAttention(connection, key, change(attention, reason));
    }),
  );
}

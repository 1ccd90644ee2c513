import { assert } from '../../domain/assert';
import type { CloseOutSituation } from '../../domain/close-out';
import { ARE_BOOKS_COMPLETE } from '../books';
import { IS_LIVE } from '../order-groups/groups';
import { millisecondsOf } from '../order-groups/situation';
import { firstRow, type Queryable } from '../pool';
import { IS_CLOSE_OUT_DUE } from './rounds';

/** The pause after failed closing orders stops growing after this many. */
const COUNTED_FAILURES = 5;

/** A row `p` of `held`, as a `MarginPosition`. */
const POSITION = `json_build_object(
  'symbol', p.symbol, 'side', case when p.quantity > 0 then 'sell' else 'buy' end,
  'profit', (select converted((p.price - p.average_price) * p.quantity * p.multiplier, x.price, x.divides)::text
             from (select) always left join exchange_rate(p.currency, v.currency) x on true),
  'closable', (
    select json_strip_nulls(json_build_object(
             'venue', case when (select count(*) from venues) > 1 then q.venue end,
             'quantity', trim_scale(case when whole > (select max_quantity from instruments where symbol = p.symbol and not is_sample)
                                      then tradable_quantity(p.symbol, whole) else whole end)::text))
    from venue_quantities($1::text, p.symbol) q join venues there on there.name = q.venue,
         least(abs(q.quantity), abs(p.quantity)) as whole
    where q.quantity * p.quantity > 0 and there.state <> 'HALTED' and venue_health(there.is_up, there.checked_at) <> 'down'
      and not exists (select from closed_hours(p.symbol, statement_timestamp()))
      and (select kept_from is null from margin_prices where symbol = p.symbol)
    order by abs(q.quantity) desc, q.venue limit 1))`;

const PRICES = `(
  select json_object_agg(symbol, trim_scale(price)::text) from (
    select symbol, price from held
    union
    select x.symbol, x.price
    from (select currency from held union select currency from balances where account_id = $1::text and balance <> 0) c,
         exchange_rate(c.currency, v.currency) x
    where x.symbol is not null) used)`;

const ORDER = `json_build_object(
  'id', o.id::text, 'clientOrderId', o.client_order_id, 'status', o.status, 'reports', o.venue_reports,
  'symbol', (select counted_symbol($1::text, o.client_order_id, o.symbol)), 'closesOut', o.closes_out,
  'onlyReduces', o.reduce_only or o.id in (select reducing_orders($1::text)),
  'missingQuantity', trim_scale(coalesce(o.missing_quantity, 0))::text, 'changedAtMs', ${millisecondsOf('o.updated_at')},
  'cancelRejections', o.cancel_rejections, 'unansweredCancels', o.unanswered_cancels, 'isCancelPending', o.cancel_requested_at is not null)`;

/** An order that has ended before this time holds up no close-out, unless it is the last closing order. */
const LATELY = `(select troubled_since - interval '1 minute' from margin_levels where account_id = $1::text)`;

/** Reads all that a round of a close-out depends on, in one snapshot. Take the account's lock first. */
export async function readCloseOut(queryable: Queryable, accountId: string): Promise<CloseOutSituation> {
  const row = await firstRow<CloseOutSituation>(queryable, {
    name: 'read-close-out',
    text: `
      with held as materialized (
        select p.symbol, p.quantity, p.average_price, t.currency, t.settlement, t.multiplier, t.price
        from positions p, margin_terms($1::text, p.symbol, null) t
        where p.account_id = $1::text and p.quantity <> 0 and t.settlement <> 'spot'
      ), closing as materialized (
        select id, cumulative_quantity from orders where account_id = $1::text and closes_out order by id desc limit ${COUNTED_FAILURES}
      ), watched as (
        select order_id from commitments($1::text) c
        where is_open or (select updated_at from orders where id = c.order_id) >= ${LATELY}
        union
        select id from orders
        where account_id = $1::text and updated_at >= ${LATELY}
          and status in ('CANCELLED', 'EXPIRED') and not venue_reports ? 'filledQuantity'
        union
        select max(id) from closing
      )
      select ${millisecondsOf('clock_timestamp()')} as "nowMs", ${millisecondsOf('l.asked_at')} as "askedAtMs",
             (${IS_CLOSE_OUT_DUE}) is true as "isDue", ${ARE_BOOKS_COMPLETE} as "areBooksComplete",
             exists (select from lost_actions where state = 'waiting') as "hasLostActions", v.missing as "missing",
             case when v.maintenance_margin is not null then json_build_object(
               'currency', v.currency, 'equity', trim_scale(v.equity)::text, 'initialMargin', trim_scale(v.initial_margin)::text,
               'maintenanceMargin', trim_scale(v.maintenance_margin)::text, 'prices', ${PRICES}) end as "figures",
             (select coalesce(json_agg(${POSITION}), '[]') from held p where p.settlement = 'profit') as "positions",
             (select coalesce(json_agg(${ORDER} order by o.id), '[]') from orders o
              where o.id = any (array(select order_id from watched))) as "orders",
             (select coalesce(json_agg(json_build_object('groupId', group_id, 'symbol', symbol) order by id), '[]') from order_groups
              where account_id = $1::text and ${IS_LIVE} and cancel_requested_at is null) as "groups",
             (select min(symbol) from held where (combined_rule($1::text, symbol, null, '{}')).state = 'HALTED') as "haltedSymbol",
             array(select g.symbol from group_wakes w join order_groups g using (account_id, group_id)
                   where w.account_id = $1::text and w.cause = 'order' and not g.${IS_LIVE} and g.cancel_requested_at is null) as "wakingSymbols",
             (select count(*)::integer from closing
              where id > (select coalesce(max(id), 0) from closing where cumulative_quantity > 0)) as "failures"
      from value_account($1::text, false) v left join margin_levels l on l.account_id = $1::text`,
    values: [accountId],
  });
  assert(row !== undefined, 'every account has a value');
  return row;
}

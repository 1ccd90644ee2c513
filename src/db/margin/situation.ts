import { assert } from '../../domain/assert';
import type { CloseOutSituation, Figures, Valuation } from '../../domain/margin/close-out';
import { countedAsClosed, type Closed } from '../../domain/margin/holdings';
import type { PriceSnapshot } from '../../domain/margin/valuation';
import { MAIN_VENUE } from '../../domain/venue';
import { subjectOfScope } from '../audit-log';
import { ARE_BOOKS_COMPLETE } from '../books';
import { isLive } from '../order-groups/groups';
import { remainingGroups } from '../orders/remaining-groups';
import { isClosingOrder } from '../orders/close-link';
import { failedCancels } from '../orders/failed-cancels';
import { isUnconfirmed } from '../orders/totals';
import { firstRow, listOf, millisecondsOf, type Queryable } from '../pool';

/** The pause after failed closing orders stops growing after this many. */
const COUNTED_FAILURES = 5;

/** When the close-out has claimed the side of an order `o`. */
const CLAIMED_AT = `(
  select claimed_at from claims where (symbol, side) = (counted_symbol($1::text, o.client_order_id, o.symbol), o.side))`;

const isHalted = (symbol: string): string =>
  `(combined_rule($1::text, ${symbol}, null, '{}')).state = 'HALTED'`;

/**
 * True if the symbol `p` was halted after it got its price. Each request that sets the state is a new halt, even if it changes nothing.
 * Only the audit log tells those from other changes of the rule. Every release writes it, and a recovery restores it.
 */
const IS_HALTED_ANEW = `exists (
  select from audit_log
  where subject = format('${subjectOfScope({ symbol: '%s' })} HALTED', p.symbol)
    and (action = 'change trading rule' and input ? 'state' and done_at > p.priced_at) is true)`;

/** An operator's price releases an earlier halt of the symbol, but none that is general or names the account. */
const BRAKE = `case
  when not ${ARE_BOOKS_COMPLETE} then 'the database is not checked or recovered yet'
  when exists (select from lost_actions where state = 'waiting') then 'a lost action waits for an operator'
  when impossible_fill_of($1::text) is not null then impossible_fill_of($1::text)
  when not exists (select from held) then case when ${isHalted(`''`)} then 'trading is halted' end
  else (select 'trading in ' || min(symbol) || ' is halted' from held p where case when is_halted then
          source is distinct from 'operator' or ${isHalted(`''`)}
          or (select bool_or(state = 'HALTED' and (account_id <> '' or ${IS_HALTED_ANEW})) from trading_rules
              where account_id in ('', $1::text) and symbol = p.symbol) end) end`;

const HOLDINGS = `
  select p.symbol as "symbol", q.venue as "venue", case when p.quantity > 0 then 'sell' else 'buy' end as "side",
         trim_scale(abs(q.quantity))::text as "quantity", trim_scale(abs(p.quantity))::text as "netQuantity",
         (select trim_scale(floor(max_quantity / lot_size) * lot_size)::text from instruments
          where symbol = p.symbol and not is_sample) as "maxQuantity",
         coalesce((select nullif(exchanged(p.profit, 'best', x.divides, x.low, x.high, x.drift), 'NaN')
                   from exchange_rate(p.currency, r.margin_currency, null, 'best') x), 0)::text as "profit",
         case when p.is_halted then format('trading in %s is halted', p.symbol)
              when exists (select from closed_hours(p.symbol, statement_timestamp())) then format('the market of %s is closed', p.symbol)
              when p.is_doubtful or p.kept_from is not null then 'it lacks a good price of ' || p.symbol
              when v.state = 'HALTED' or venue_health(v.is_up, v.checked_at) = 'down' then format('the venue %s is closed', v.name)
         end as "obstacle"
  from held p, venue_quantities($1::text, p.symbol) q join venues v on v.name = q.venue
  where p.settlement = 'profit' and q.quantity * p.quantity > 0`;

/** An order that has ended without a total before this time holds up no close-out, unless it is a closing order. */
const LATELY = `(select least(now(), l.troubled_since, min(claimed_at)) - interval '1 minute' from claims)`;

/** For the announced fills of an ended order, `commitments` knows the quantity and the price after a split. */
const ORDERS = `
  with committed as materialized (select order_id as id, is_open, quantity, cost from commitments($1::text)), watched as (
    select id from committed
    union
    select id from orders
    where account_id = $1::text and updated_at >= ${LATELY} and ${isUnconfirmed('orders')}
    union
    select id from (
      select id, row_number() over (partition by symbol, venue order by id desc) as age from orders
      where account_id = $1::text and closes_out) closing
    where age <= ${COUNTED_FAILURES}
  )
  select coalesce(json_agg(json_build_object(
    'id', o.id::text, 'clientOrderId', o.client_order_id, 'status', o.status, 'side', o.side,
    'symbol', counted_symbol($1::text, o.client_order_id, o.symbol), 'venue', coalesce(o.venue, '${MAIN_VENUE}'),
    'kind', case when o.closes_out then 'closing' when o.stop_price is not null then 'stop'
                 when o.limit_price is null or o.time_in_force in ('ioc', 'fok') then 'immediate' else 'resting' end, 'isOfClose', ${isClosingOrder('o')},
    'unfilledQuantity', trim_scale(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity)::text,
    'unconfirmedQuantity', trim_scale(counted_unconfirmed(o))::text,
    'missingQuantity', trim_scale(coalesce(c.quantity, o.missing_quantity, 0))::text, 'hasFills', o.cumulative_quantity > 0,
    'price', coalesce(case o.side when 'buy' then c.cost else -c.cost end, o.limit_price, o.stop_price,
                      (o.quote_evidence ->> case o.side when 'buy' then 'ask' else 'bid' end)::numeric)::text,
    'placedAtMs', ${millisecondsOf('o.accepted_at')}, 'changedAtMs', ${millisecondsOf('o.updated_at')},
    ${failedCancels('o', CLAIMED_AT)},
    'isCancelPending', o.cancel_requested_at is not null) order by o.id), '[]')
  from (select * from orders where id = any (array(select id from watched)) offset 0) o
  left join committed c on c.id = o.id and not c.is_open`;

const GROUPS = `
  select group_id as "groupId", symbol as "symbol", (
    select case when o.group_role = 'entry' or is_cancelled_exit(o) is not true then o.id::text end from orders o
    where (o.account_id, o.group_id) = (g.account_id, g.group_id) and o.group_role <> 'takeProfit' and g.request ? 'stopLoss'
    order by o.id desc limit 1) as "stopId"
  from ${remainingGroups('account_id = $1::text')} g where cancel_requested_at is null`;

const CLAIMS = `select symbol, side, cancelled, ${millisecondsOf('claimed_at')} as "claimedAtMs" from claims`;

export interface StoredCloseOut extends CloseOutSituation {
  readonly prices: PriceSnapshot;
  readonly hasSeveralVenues: boolean;
}

/** Reads an account's positions, orders and prices in one snapshot. Take its lock first. */
export async function readCloseOut(queryable: Queryable, accountId: string): Promise<StoredCloseOut> {
  const row = await firstRow<StoredCloseOut>(queryable, {
    name: 'read-close-out',
    text: `
      with snapshot as materialized (select price_snapshot(array(select valued_symbols($1::text))) as prices),
      claims as materialized (select * from close_out_claims where account_id = $1::text),
      held as materialized (
        select p.symbol, p.quantity, p.currency, p.settlement, p.profit, m.kept_from, m.source, m.priced_at,
               ${isHalted('p.symbol')} as is_halted,
               (prices -> p.symbol -> 'isDoubtful')::boolean is not false as is_doubtful
        from snapshot, valued_positions($1::text, false, 'best', prices, null) p
        left join lateral stored_price(p.symbol) m on true
      )
      select ${millisecondsOf('clock_timestamp()')} as "nowMs", prices as "prices",
             r.close_out is true and r.margin_currency is not null as "hasOptedIn", (l.level = 'CLOSE_OUT') is true as "isAtLevel",
             ${BRAKE} as "brake", ${listOf(HOLDINGS)} as "holdings", (${ORDERS}) as "orders", ${listOf(GROUPS)} as "groups",
             ${listOf(CLAIMS)} as "claims", (select count(*) > 1 from venues) as "hasSeveralVenues",
             array(select g.symbol from group_wakes w join order_groups g using (account_id, group_id)
                   where w.account_id = $1::text and w.cause = 'order' and not ${isLive('g')} and g.cancel_requested_at is null) as "wakingSymbols"
      from snapshot left join margin_levels l on l.account_id = $1::text
      left join trading_rules r on r.account_id = $1::text and r.symbol = ''`,
    values: [accountId],
  });
  assert(row !== undefined, 'a snapshot is one row');
  return row;
}

const figuresOf = (value: string): string => `
  case when ${value}.maintenance_margin is not null then json_build_object(
    'equity', trim_scale(${value}.equity)::text, 'initialMargin', trim_scale(${value}.initial_margin)::text,
    'maintenanceMargin', trim_scale(${value}.maintenance_margin)::text) end`;

const ADDING = `
  select case when a.is_open then a.order_id::text end as "id", a.symbol as "symbol", a.side as "side",
         (-exchanged(-a.maintenance, 'best', x.divides, x.low, x.high, x.drift))::text as "maintenance",
         (select a.quantity < live_quantity(o) from orders o where id = a.order_id) is true as "isPart"
  from trading_rules r, adding_orders($1::text, r.margin_price is not null, null, 'best', $2::jsonb) a
  left join lateral exchange_rate(a.currency, best.currency, $2::jsonb, 'best') x on true
  where $4::boolean and r.account_id = $1::text and r.symbol = '' order by a.order_id desc`;

export interface StoredValuation extends Valuation {
  readonly currency: string;
  /** The figures at the price. */
  readonly figures: Figures | null;
}

/** Values an account at the prices of its situation. */
export async function valueCloseOut(
  queryable: Queryable,
  accountId: string,
  situation: StoredCloseOut,
  closed: readonly Closed[] = countedAsClosed(situation),
): Promise<StoredValuation> {
  const { prices, orders } = situation;
  const row = await firstRow<StoredValuation>(queryable, {
    name: 'value-close-out',
    text: `
      select v.currency as "currency", v.missing as "missing", ${figuresOf('v')} as "figures", ${figuresOf('best')} as "bestCase",
             ${listOf(ADDING)} as "adding"
      from value_account($1::text, false, null, 'price', $2::jsonb) v,
           value_account($1::text, false, null, 'best', $2::jsonb, $3::jsonb) best`,
    values: [accountId, prices, JSON.stringify(closed), orders.length > 0],
  });
  assert(row !== undefined, 'every account has a value');
  return row;
}

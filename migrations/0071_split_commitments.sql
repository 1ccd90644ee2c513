-- Fills that are announced or wait for a decision count in the units after a split.

-- Up Migration

-- The quantity with which a fill of an order will count: converted by the splits since its trade, under each symbol that it passes.
-- The trade was between `earliest` and `latest`. A split in that time may convert it or not, so the larger result counts.
create or replace function counted_quantity(
  account text, own_order text, traded text, quantity numeric, earliest timestamptz, latest timestamptz
) returns numeric language plpgsql stable as $body$
declare
  since timestamptz;
  renaming record;
  split record;
begin
  loop
    select * into renaming from next_renaming(account, own_order, traded, since);
    for split in
      select s.new_units, s.old_units from position_adjustments s
      where s.account_id = account and s.symbol = traded and s.new_units is not null
        and s.effective_at between coalesce(since, '-infinity') and coalesce(renaming.effective_at, 'infinity')
        and (s.effective_at > latest or s.effective_at > earliest and s.new_units > s.old_units)
      order by s.effective_at, s.number
    loop
      -- Rounds up to 18 places.
      quantity := trim_scale(div(quantity * split.new_units * 1e18 + split.old_units - 1, split.old_units) * 1e-18);
    end loop;
    exit when renaming.id is null;
    traded := renaming.new_symbol;
    since := renaming.effective_at;
  end loop;
  return quantity;
end
$body$;

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other;
-- - what a bracket has entered and its exits don't cover yet;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. `commission` is what that of an order can still grow by.
-- For a fill from before a split, `quantity` and `cost` are in today's units. Their product is exact once it is rounded to 36 places.
-- PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric,
               commission numeric, commission_currency text)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), coalesce(counted, quantity),
         cost * case when counted is null then 1 else trim_scale(round(quantity, 80) / counted) end,
         case when terms is not null then pending_commission(terms, filled, quantity, cost) end, terms ->> 'currency'
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue,
           case when group_role = 'takeProfit' then greatest(live_quantity(o) - (
             select coalesce(sum(live_quantity(s)), 0) from orders s
             where s.account_id = account and s.group_id = o.group_id and s.group_role = 'stopLoss')
             - case side when 'sell' then 0 else coalesce(((
                 select jsonb_object_agg(p.group_id, p.quantity) from pending_exits(account) p where p.is_stop) ->> o.group_id)::numeric, 0)
               end, 0)
           else live_quantity(o) end as quantity,
           limit_price, stop_price, quote_evidence as quote, requested_quantity, commission as terms, cumulative_quantity as filled,
           null::numeric as counted
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, first_order, false, symbol, side, venue, quantity, price, null, null, null, null, null, null
    from pending_exits(account)
    -- Most accounts have no group, and this look-up is much cheaper than the call. Unlike `exists`, it always uses the index.
    where (select min(g.symbol) from order_groups g where g.account_id = account and g.status in ('WAITING', 'OPEN')) is not null
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity,
           commission, cumulative_quantity,
           counted_quantity(account, client_order_id, symbol, missing_quantity, accepted_at, greatest(
             (venue_reports #>> '{ends,CANCELLED,at}')::timestamptz, (venue_reports #>> '{ends,EXPIRED,at}')::timestamptz))
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null, null, null,
           counted_quantity(account, client_order_id, fill ->> 'symbol', (fill ->> 'quantity')::numeric,
                            (fill ->> 'executedAt')::timestamptz, (fill ->> 'executedAt')::timestamptz)
    from (
      select client_order_id, source, execution as fill from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select client_order_id, source, payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) waiting
  ) c, lateral (
    select greatest(
      order_cost(side, limit_price, stop_price, (quote ->> case side when 'buy' then 'ask' else 'bid' end)::numeric),
      case when requested_quantity is not null or limit_price is null then (
        -- The last replacement that the venue has confirmed, and those that it may still carry out.
        select max(order_cost(c.side, r.sent_limit_price, r.sent_stop_price, r.quote_price))
        from (
          select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
          where r.account_id = account and r.client_order_id = c.client_order_id and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
        ) r
        where r.attempt >= coalesce(r.confirmed, 0)) end) as cost
  ) highest
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

-- The balances of an account, and what its commitments reserve of them, apart from one order. Reservations are derived and not stored,
-- because an order that has ended can open again. A buy whose price isn't known reserves the whole balance.
create or replace function funds(account text, other_order text)
returns table (currency text, balance numeric, reserved numeric) language sql stable as $body$
  select currency, coalesce(b.balance, 0), greatest(r.amount, case when r.is_unknown then b.balance end, 0)
  from (select currency, balance from balances where account_id = account) b
  full join (
    select leg.currency, sum(leg.amount) as amount, bool_or(leg.amount is null) as is_unknown
    from commitments(account) c join instrument_terms t on t.symbol = c.symbol and t.settlement in ('full', 'spot'),
    lateral (values
      (t.quote_currency, trim_scale(round(c.quantity * case when c.cost is not null or c.side = 'sell' then greatest(c.cost, 0) end, 36))
        * t.multiplier * (1 + 0.01 * coalesce(
        (select reserve_percent from trading_rules r where r.account_id = account and r.symbol = '' and r.funds = 'cash'), 0))),
      (t.base_currency, case when c.side = 'sell' and t.settlement = 'spot' then c.quantity * t.multiplier else 0 end),
      (c.commission_currency, c.commission)
    ) leg (currency, amount)
    where (c.client_order_id = other_order) is not true and leg.currency is not null
    group by leg.currency
  ) r using (currency)
$body$;

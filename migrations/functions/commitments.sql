-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other. Announced fills
--   neither cover nor are covered;
-- - what a bracket has entered and its exits don't cover yet;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore, or a waiting fill at zero, which stands for a missing price.
-- `commission` is what that of an order can still grow by.
-- For a fill from before a split, `quantity` and `cost` are in today's units. Their product is exact once it is rounded to 36 places.
-- PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric,
               commission numeric, commission_currency text, limit_price numeric, stop_price numeric, quote jsonb)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), coalesce(counted, quantity),
         cost * case when counted is null then 1 else trim_scale(round(quantity, 80) / counted) end,
         case when terms is not null then pending_commission(terms, filled, quantity, cost) end, terms ->> 'currency',
         limit_price, stop_price, quote
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue,
           case when group_role = 'takeProfit' then greatest(live_quantity(o) - (
             select coalesce(sum(greatest(live_quantity(s) - coalesce(s.missing_quantity, 0), 0)), 0) from orders s
             where s.account_id = account and s.group_id = o.group_id and s.group_role = 'stopLoss')
             - case side when 'sell' then 0 else coalesce(((
                 select jsonb_object_agg(p.group_id, p.quantity) from pending_exits(account) p where p.is_stop) ->> o.group_id)::numeric, 0)
               end, o.missing_quantity, 0)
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
           (fill ->> 'quantity')::numeric, nullif((fill ->> 'price')::numeric, 0), null, null, null, null, null,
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
        where r.attempt >= coalesce(r.confirmed, 0)) end) as quoted
  ) highest, lateral (
    select case when is_open and side = 'buy' and limit_price is null then steady_cost(c.symbol, quoted) else quoted end as cost
  ) steady
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

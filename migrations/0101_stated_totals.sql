-- What a venue has stated as traded reduces exits and counts against limits, also while its order is open.

-- Up Migration

-- The missing fills that will make a position at a venue smaller. Brackets and open closes count those of their own orders themselves.
-- Exits shrink by them, so they count only while their order has attention: fills that never come must not cost a stop in silence.
create or replace function announced_sales(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, quantity numeric) language sql stable as $body$
  select o.id, o.missing_quantity
  from (select * from orders where account_id = account and missing_quantity is not null offset 0) o
  where o.symbol = traded and o.side <> held_side and coalesce(o.venue, 'main') = at_venue
    and (o.group_role in ('stopLoss', 'takeProfit')) is not true
    and 'the venue has filled the order, but fills are missing' = any (o.attention || o.further_attention)
    and not exists (select from position_closes c
                    where c.account_id = account and c.symbol = traded and c.status = 'OPEN' and o.client_order_id = any (c.sales))
$body$;

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - of a take profit, only what its stop loss doesn't cover, because the fills of one reduce the other. Announced fills
--   neither cover nor are covered;
-- - what a bracket has entered and its exits don't cover yet;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. `commission` is what that of an order can still grow by.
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

-- What exits can close of a position at a venue. Null while a booking that a restore has lost, and that may change it, waits for a
-- decision. What a close has reserved is left out, so brackets make room for it, and get back what it doesn't sell.
-- So are the sales whose fills are only announced.
--
-- A spot position follows fees in its base currency only with the next statement, so what its balance lacks because of fees is taken
-- off. An account with the cash check can only sell what that balance and its other sells leave.
create or replace function held_for_exits(account text, traded text, held_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held record;
  base record;
  closes record;
begin
  if exists (
    select from lost_actions
    where state = 'waiting' and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution')
      and entry::text ~ ('[" ]' || account || '[" ]') and (action like '%execution' or strpos(entry::text, traded) > 0))
  then
    return null;
  end if;
  closes := reserved_for_closes(account, traded, held_side, at_venue);
  select coalesce(there, 0) - closes.reserved
         - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) as there into held
  from held_against(account, traded, case held_side when 'buy' then 'sell' else 'buy' end, at_venue);
  select trunc(coalesce(b.balance, 0) / t.multiplier, 18) as balance, round(-coalesce(b.fees, 0) / t.multiplier, 18) as fees into base
  from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
  where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy';
  if not found then
    return held.there;
  end if;
  held.there := held.there - unbooked_fees(account, traded, held_side);
  if not exists (select from trading_rules where account_id = account and funds = 'cash') then
    return held.there;
  end if;
  return least(held.there, base.balance - closes.reserved - case when base.fees <= 0 then 0 else (
    select coalesce(sum(live_quantity(o)), 0) - closes.ordered from orders o
    where account_id = account and symbol = traded and side = 'sell' and (group_role in ('stopLoss', 'takeProfit')) is not true
      and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')) end);
end
$body$;

-- What the brackets of an account will still add to their exits: what each has entered, less what is closed and what its orders cover.
-- A bracket whose exits were all rejected, cancelled on request or ended by the venue adds nothing.
-- `price` is the worst one among its exits. A stop that buys costs more than its take profit, so that doesn't cover it (`is_stop`).
-- Its plan is made once, with the settings of `planByKey`, so that it adds little to the check of each order.
create or replace function pending_exits(account text)
returns table (group_id text, first_order text, symbol text, side text, venue text, quantity numeric, price numeric, is_stop boolean)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
begin
  return query
  select g.group_id, own.first_order, g.symbol, case g.side when 'buy' then 'sell' else 'buy' end, g.venue, lacking,
         sign * greatest(own.price, sign * (g.request #>> '{takeProfit,limitPrice}')::numeric, sign * coalesce(
           g.request #>> '{stopLoss,limitPrice}', g.request #>> '{stopLoss,stopPrice}')::numeric),
         is_stop
  from order_groups g, lateral (select case g.side when 'buy' then -1 else 1 end as sign) s, lateral (
    select min(o.client_order_id) as first_order,
           sum(o.cumulative_quantity) filter (where o.group_role = 'entry') as entered,
           coalesce(sum(o.cumulative_quantity + coalesce(o.missing_quantity, 0))
             filter (where o.group_role <> 'entry'), 0) as exited,
           coalesce(sum(working) filter (where o.group_role = 'stopLoss'), 0) as stops,
           coalesce(sum(working) filter (where o.group_role = 'takeProfit'), 0) as profits,
           max(sign * coalesce(o.limit_price, o.stop_price)) filter (where o.group_role <> 'entry') as price,
           g.request ? 'stopLoss' and max(o.id) filter (where o.group_role = 'stopLoss')
             is not distinct from max(o.id) filter (where o.group_role = 'stopLoss' and goes_on) as has_stop,
           g.request ? 'takeProfit' and max(o.id) filter (where o.group_role = 'takeProfit')
             is not distinct from max(o.id) filter (where o.group_role = 'takeProfit' and goes_on) as has_profit
    from orders o, lateral (select o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED') as is_open) state,
    lateral (select greatest(live_quantity(o) - coalesce(o.missing_quantity, 0), 0) as working) untraded,
    -- The order works, or gets a successor: it was filled, the group has cancelled it, or it didn't reach the venue.
    lateral (select case when is_open or o.status = 'FILLED' then true when is_cancelled_exit(o) then false else
               o.venue_reports -> 'answers' ? 'FILLED' or g.progress #> '{state,cancelled}' ? o.client_order_id
               or not o.venue_reports ? 'isKnown' and o.status <> 'CANCELLED' and o.venue_reports #> '{ends,REJECTED}' is null
             end as goes_on) future
    where o.account_id = account and o.group_id = g.group_id
  ) own, lateral (select g.side = 'sell' and own.has_stop as is_stop) kind, lateral (
    select least(own.entered, (g.request ->> 'quantity')::numeric) - own.exited - (g.progress #>> '{state,released}')::numeric
           - case when is_stop then own.stops else greatest(own.stops, own.profits) end as lacking
  ) gap
  where g.account_id = account and g.status in ('WAITING', 'OPEN') and g.request ?| '{stopLoss,takeProfit}'
    and g.cancel_requested_at is null and not g.progress -> 'state' ? 'interruption'
    -- Most groups are at rest, and their orders needn't be read.
    and (g.progress ->> 'openQuantity' <> g.progress ->> 'protectedQuantity'
         or exists (select from group_wakes w where w.account_id = account and w.group_id = g.group_id))
    and (own.has_stop or own.has_profit or own.stops > 0) and lacking > 0;
end
$body$;

-- What open closes take of a position at a venue: what their sales may still fill, and while they sell, at least what is unsold. A sale
-- that has ended without a total counts whole. `ordered` is the part that open sales have. A close from a recovery never sells.
create or replace function reserved_for_closes(
  account text, traded text, held_side text, at_venue text, out reserved numeric, out ordered numeric
) language plpgsql stable as $body$
declare
  c position_closes;
  sales record;
begin
  reserved := 0;
  ordered := 0;
  for c in select * from position_closes where account_id = account and symbol = traded and status = 'OPEN' and side <> held_side loop
    select coalesce(sum(live_quantity(o)), 0) as live, sum(greatest(live_quantity(o), o.missing_quantity, case
             when o.status in ('CANCELLED', 'EXPIRED') and not o.venue_reports ? 'filledQuantity' and now() < c.lapses_at
             then o.quantity - o.cumulative_quantity end)) as fillable
    into sales from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
    where coalesce(o.venue, 'main') = at_venue;
    ordered := ordered + sales.live;
    reserved := reserved + greatest(0, sales.fillable, case when c.reason is null and c.stored_in is not null and now() < c.lapses_at then
      -- A bracket takes off the announced fills of its exits by itself, and held_for_exits those of other orders.
      unsold_quantity(c, at_venue) - (
        select coalesce(sum(missing_quantity), 0) from orders
        where account_id = account and missing_quantity is not null and symbol = traded and side = c.side
          and coalesce(venue, 'main') = at_venue and group_role in ('stopLoss', 'takeProfit'))
      - (select coalesce(sum(quantity), 0) from announced_sales(account, traded, held_side, at_venue)) end);
  end loop;
end
$body$;

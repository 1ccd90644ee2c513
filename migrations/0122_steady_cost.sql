-- The cash check costs a buy without a limit at the price before a jump.

-- Up Migration

-- What a buy without a limit may pay for one unit. If its quote has jumped down, the venue may still be at the price before the jump.
create or replace function steady_cost(traded text, cost numeric) returns numeric language plpgsql stable as $body$
begin
  return coalesce((
    select steady from stored_price(traded) m, cast(m.history ->> 'steadyPrice' as numeric) steady
    where steady - cost > (m.history ->> 'largestJump')::numeric), cost);
end
$body$;

-- Returns null if an order, or its replacement by an order with other terms, fits its instrument and agrees with all rules.
-- Otherwise returns the code of the refusal and its facts, with the largest quantity that would be accepted. Without a
-- quantity, returns what limits it most. UNQUOTED: the check must be repeated with the quote of another symbol.
-- `closable` comes from route_order: an order only counts as reducing as far as it also reduces what is held at its venue.
-- `is_limit` is false if `new_price` is a stop price. A caller that leaves it out has a limit if that decides the order's value.
-- `terms` are those of the order's commission. Only the margin check uses `stop_price`, and `spread`, which is that of the quote.
--
-- The locks last until the transaction ends:
-- - A change of the rules waits until all orders that were checked before are stored, and later orders see it.
-- - Orders of one account are checked one after the other if a limit depends on its other orders, or if it has the cash check or margin.
create or replace function check_order(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric,
  unit_value numeric, replaced_order text default null, filled numeric default 0, quotes jsonb default '{}',
  closable numeric default null, is_limit boolean default null, terms jsonb default null, is_reduce_only boolean default false,
  stop_price numeric default null, spread numeric default null
) returns jsonb language plpgsql volatile as $body$
declare
  impossible jsonb := case
    when exists (select from instruments) then check_instrument(traded, new_quantity, new_price)
  end;
  counted text := traded;
  rule record;
  depends_on_others boolean;
  figures record;
  reducible numeric;
  broken record;
  limit_price numeric := case when coalesce(is_limit, unit_value = abs(new_price)) then new_price end;
  cost numeric := order_cost(traded_side, limit_price, new_price, quote_price);
  shortage jsonb;
  allowed numeric;
  doubt text := impossible_fill_of(account);
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  rule := combined_rule(account, traded, unit_value, quotes);
  if replaced_order is not null and rule.state <> 'HALTED' then
    -- After a symbol change, the position and the rules of the new symbol count.
    counted := counted_symbol(account, replaced_order, traded);
    rule := combined_rule(account, counted, unit_value, quotes);
    if rule.state = 'REDUCE_ONLY' and keeps_closing(account, replaced_order, new_quantity - filled) then
      rule.state := 'ACTIVE';
    end if;
  end if;
  depends_on_others := impossible is not null or rule.state = 'REDUCE_ONLY' or coalesce(
    rule.max_open_quantity, rule.max_position, rule.max_open_orders, rule.max_open_orders_of_symbol) is not null;
  figures := account_figures(depends_on_others, account, counted, traded_side, replaced_order, filled);
  reducible := least(figures.reducible, closable);
  if impossible is not null then
    impossible := refuse_impossible(impossible, traded, new_quantity, new_price, reducible);
  end if;
  if impossible is not null then
    return impossible;
  end if;
  if rule.state = 'HALTED' then
    return jsonb_build_object('code', 'TRADING_HALTED', 'reason', rule.state_reason);
  end if;
  -- Unlike the limits, the cash check also applies to an order that reduces a position.
  if rule.reserve_percent is not null then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    if traded_side = 'buy' and limit_price is null then
      cost := steady_cost(counted, cost);
    end if;
    shortage := lacking_funds(
      account, counted, traded_side, new_quantity, cost, rule.reserve_percent, replaced_order, filled, closable, terms);
    if shortage ->> 'code' = 'INVALID_FOR_SYMBOL' then
      return shortage;
    end if;
  end if;
  if rule.has_margin and shortage is null and (rule.closes_out or not is_reduce_only) then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    shortage := lacking_margin(
      account, counted, traded_side, new_quantity, cost, replaced_order, filled, closable, terms, is_reduce_only,
      awaited_price(traded_side, limit_price, case when limit_price is null then new_price else stop_price end, quote_price),
      quote_price, spread);
  end if;
  -- Neither a fill nor its correction takes the account's lock, so the doubt is read before and after the money.
  doubt := coalesce(doubt, impossible_fill_of(account));
  if doubt is not null and rule.state = 'ACTIVE'
    and (replaced_order is null or keeps_closing(account, replaced_order, new_quantity - filled) is not true)
  then
    rule.state := 'REDUCE_ONLY';
    rule.state_reason := doubt;
  end if;

  -- Most orders are within all limits. These comparisons take a tenth of the time of the query below, which finds the limit that is
  -- exceeded most.
  if rule.state = 'ACTIVE' and new_quantity is not null
    and (rule.max_order_quantity is null or new_quantity <= rule.max_order_quantity)
    and (rule.max_order_value is null or rule.value_of_unit * new_quantity <= rule.max_order_value)
    and (rule.max_price_difference is null or new_price is null or abs(new_price - quote_price) <= rule.max_price_difference)
    and (rule.max_price_distance is null or new_price is null
         or round(abs(new_price - quote_price) * 100 / greatest(abs(quote_price), 1e-18), 2) <= rule.max_price_distance)
    and (rule.max_open_quantity is null or figures.open_quantity + new_quantity <= rule.max_open_quantity)
    and (rule.max_position is null or figures.position_before + new_quantity <= rule.max_position)
    and (rule.max_open_orders is null or figures.open_orders < rule.max_open_orders)
    and (rule.max_open_orders_of_symbol is null or figures.open_orders_of_symbol < rule.max_open_orders_of_symbol)
  then
    return shortage;
  end if;

  select name, maximum, used + unit * coalesce(new_quantity, 0) as value,
         case when unit > 0 then greatest(trunc((maximum - used) / unit, 18), 0) when unit is null or used > maximum then 0 end as room
  into broken
  from (values
    ('maxOrderQuantity', rule.max_order_quantity, 0, 1),
    ('maxOrderValue', rule.max_order_value, 0, rule.value_of_unit),
    ('maxPriceDifference', case when new_price is not null then rule.max_price_difference end, abs(new_price - quote_price), 0),
    ('maxPriceDistance', case when new_price is not null then rule.max_price_distance end,
     round(abs(new_price - quote_price) * 100 / greatest(abs(quote_price), 1e-18), 2), 0),
    ('maxOpenQuantity', rule.max_open_quantity, figures.open_quantity, 1),
    ('maxPosition', rule.max_position, figures.position_before, 1),
    ('maxOpenOrders', rule.max_open_orders, figures.open_orders + 1, 0),
    ('maxOpenOrders', rule.max_open_orders_of_symbol, figures.open_orders_of_symbol + 1, 0)
  ) limits (name, maximum, used, unit)
  where maximum is not null and (used + case when unit = 0 then 0 else unit * new_quantity end <= maximum) is not true
  order by room
  limit 1;
  if broken.name is null and rule.state = 'ACTIVE' then
    return shortage;
  end if;

  if not depends_on_others then
    figures := account_figures(true, account, counted, traded_side, replaced_order, filled);
    reducible := least(figures.reducible, closable);
  end if;
  allowed := case rule.state when 'REDUCE_ONLY' then reducible else greatest(reducible, tradable_quantity(traded, broken.room)) end;
  if new_quantity <= reducible or (shortage ->> 'allowedQuantity')::numeric < allowed then
    return shortage;
  end if;
  if rule.state = 'REDUCE_ONLY' then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', rule.state_reason, 'allowedQuantity', trim_scale(allowed)::text);
  end if;
  if broken.name = 'maxOrderValue' and broken.value is null and not quotes ? converting_symbol(counted, rule.value_currency) then
    return jsonb_build_object('code', 'UNQUOTED', 'symbol', converting_symbol(counted, rule.value_currency));
  end if;
  return jsonb_build_object(
    'code', 'LIMIT_EXCEEDED', 'limit', broken.name, 'maximum', trim_scale(broken.maximum)::text,
    'value', trim_scale(broken.value)::text, 'allowedQuantity', trim_scale(allowed)::text);
end
$body$;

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

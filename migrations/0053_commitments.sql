-- One definition of what may still be filled, with the symbol in which it will count and its venue.

-- Up Migration

create index adjustments_renamings on adjustments (account_id, effective_at)
  where kind = 'RENAMING' and (decision ->> 'isBooked')::boolean;

drop function commitments(text);
drop function lacking_funds(text, text, text, numeric, numeric, numeric, text, numeric);

-- The symbol changes that were booked for an account.
create or replace function renamings(account text)
returns table (id text, symbol text, new_symbol text, effective_at timestamptz) language sql stable as $body$
  select id, symbol, terms ->> 'newSymbol', effective_at from adjustments
  where account_id = account and kind = 'RENAMING' and (decision ->> 'isBooked')::boolean
$body$;

-- The symbol in which the fills of an order count: the traded one, followed through the symbol changes since the order was accepted.
create or replace function counted_symbol(account text, own_order text, traded text) returns text language plpgsql stable as $body$
declare
  renaming record;
begin
  for renaming in
    select r.symbol, r.new_symbol from renamings(account) r
    where r.effective_at > (select accepted_at from orders where account_id = account and client_order_id = own_order)
    order by r.effective_at
  loop
    traded := case traded when renaming.symbol then renaming.new_symbol else traded end;
  end loop;
  return traded;
end
$body$;

-- What may still be filled for an account. Limits, the cash check, reservations, routing and cancel-all only add up these rows:
-- - open orders, with the larger quantity of an unanswered replacement;
-- - fills that an ended order has announced;
-- - fills that wait for a decision, which belong to no order yet.
-- `symbol` is the one in which the fills will count. `cost` is the highest price that the account may pay, negative if it is paid, and
-- null for a market order whose quote was lost in a restore. PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), quantity,
         greatest(
           coalesce(sign * limit_price, greatest(
             sign * stop_price, sign * (quote ->> case side when 'buy' then 'ask' else 'bid' end)::numeric)),
           case when requested_quantity is not null or limit_price is null then (
             -- The last replacement that the venue has confirmed, and those that it may still carry out.
             select max(coalesce(sign * r.sent_limit_price, greatest(sign * r.sent_stop_price, sign * r.quote_price)))
             from (
               select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
               where r.account_id = account and r.client_order_id = c.client_order_id
                 and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
             ) r
             where r.attempt >= coalesce(r.confirmed, 0)) end)
  from (
    select id as order_id, client_order_id, true as is_open, symbol, side, venue, live_quantity(o) as quantity,
           limit_price, stop_price, quote_evidence as quote, requested_quantity
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null
    from (
      select client_order_id, source, execution as fill from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select client_order_id, source, payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) waiting
  ) c, lateral (select case side when 'buy' then 1 else -1 end as sign) s
  -- Without it, a column would be calculated once for each use, and a caller's condition could be evaluated on a malformed payload.
  offset 0
$body$;

-- What an account holds of a symbol, and what may still be filled, apart from one of its orders.
create or replace function exposure(account text, traded text, other_order text)
returns table (held numeric, buying numeric, selling numeric, open_orders bigint, open_orders_of_symbol bigint)
language sql stable as $body$
  select coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'buy' and symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'sell' and symbol = traded), 0),
         count(*) filter (where is_open), count(*) filter (where is_open and symbol = traded)
  from commitments(account) where (client_order_id = other_order) is not true
$body$;

-- The balances of an account, and what its commitments reserve of them, apart from one order. Reservations are derived and not stored,
-- because an order that has ended can open again. A buy whose price isn't known reserves the whole balance.
create or replace function funds(account text, other_order text)
returns table (currency text, balance numeric, reserved numeric) language sql stable as $body$
  select currency, coalesce(b.balance, 0), greatest(r.amount, case when r.is_unknown then b.balance end, 0)
  from (select currency, balance from balances where account_id = account) b
  full join (
    select leg.currency, sum(c.quantity * t.multiplier * leg.unit) as amount, bool_or(leg.unit is null) as is_unknown
    from commitments(account) c join instrument_terms t on t.symbol = c.symbol and t.settlement in ('full', 'spot'),
    lateral (values
      (t.quote_currency, case when c.cost is not null or c.side = 'sell' then greatest(c.cost, 0) end * (1 + 0.01 * coalesce(
        (select reserve_percent from trading_rules r where r.account_id = account and r.symbol = '' and r.funds = 'cash'), 0))),
      (t.base_currency, case when c.side = 'sell' and t.settlement = 'spot' then 1 else 0 end)
    ) leg (currency, unit)
    where (c.client_order_id = other_order) is not true
    group by leg.currency
  ) r using (currency)
$body$;

-- What an order can close at a venue: the quantity held against its side, less what other orders on its side may still fill there.
create or replace function closable_quantity(
  account text, traded text, traded_side text, at_venue text, held numeric, other_order text, filled numeric
) returns numeric language plpgsql stable as $body$
declare
  against numeric := case traded_side when 'sell' then held else -held end + filled;
begin
  if against <= 0 then
    return 0;
  end if;
  return greatest(against - (
    select coalesce(sum(c.quantity), 0) from commitments(account) c
    where c.symbol = traded and c.side = traded_side and c.venue = at_venue and (c.client_order_id = other_order) is not true), 0);
end
$body$;

-- What an account holds against the side of an order: in sum, and at the order's venue. Negative if the order would add to it.
create or replace function held_against(account text, traded text, traded_side text, at_venue text)
returns table (in_sum numeric, there numeric) language sql stable as $body$
  select sum(held), sum(held) filter (where venue = at_venue)
  from venue_quantities(account, traded), lateral (select case traded_side when 'sell' then quantity else -quantity end as held) h
$body$;

-- True for a replacement that adds no quantity, if its order alone only reduces the position. It needs no closable quantity: other orders
-- may cover the same position, as a stop and a take-profit order do.
create or replace function keeps_closing(account text, replaced_order text, unfilled numeric) returns boolean
language plpgsql stable as $body$
begin
  return exists (
    select from commitments(account) c, held_against(account, c.symbol, c.side, c.venue) held
    where c.client_order_id = replaced_order and unfilled <= least(c.quantity, held.in_sum, held.there));
end
$body$;

-- The cash check. Returns null if an account can pay for an order and has what it sells. Otherwise returns the facts of the refusal.
-- Without a quantity, returns what limits it most. `new_cost` is the highest price that the order may pay, and `closable`
-- comes from route_order: a position can only be sold at the venue that holds it.
--
-- Call it after taking the account's lock. Fills don't take that lock, so the function is stable: it reads balances, positions and
-- orders in one snapshot. Its plan is made once, with the settings of `planByKey`.
create or replace function lacking_funds(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, reserve_percent numeric,
  replaced_order text, filled numeric, closable numeric default null
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  t instrument_terms;
  old_quantity numeric := 0;
  old_cost numeric := 0;
  pending numeric;
  factor numeric;
  short record;
begin
  select * into t from instrument_terms where symbol = traded and settlement in ('full', 'spot');
  if not found then
    return '{"code": "INVALID_FOR_SYMBOL", "rule": "settlement", "expected": "full or spot", "allowedQuantity": null}';
  end if;
  if replaced_order is not null then
    select c.quantity, greatest(c.cost, 0) into old_quantity, old_cost from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  -- Until the venue has answered a replacement, the larger quantity and the higher price count.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  factor := t.multiplier * (1 + 0.01 * reserve_percent);

  select need.currency, need.unit * pending as required, available,
         coalesce(div(usable * 1e18, nullif(need.unit, 0)) * 1e-18, 0) as room
  into short
  from (
    select t.quote_currency as currency, old_cost * factor as old_unit,
           case when new_cost is not null or traded_side = 'sell' then greatest(new_cost, old_cost) * factor end as unit
    union all
    select t.base_currency, t.multiplier, t.multiplier where traded_side = 'sell' and t.settlement = 'spot'
    union all
    select null, 1, 1 where traded_side = 'sell' and t.settlement = 'full'
  ) need
  left join funds(account, replaced_order) f on f.currency = need.currency,
  lateral (
    select case when need.currency is null
             then least((select e.held - e.selling from exposure(account, traded, replaced_order) e), closable - filled)
             else coalesce(f.balance - f.reserved, 0) end as available
    offset 0
  ) a,
  -- A replacement may always keep what its order has reserved.
  lateral (select greatest(available, need.old_unit * old_quantity) as usable) u
  where need.unit is distinct from 0 and (need.unit * pending <= usable) is not true
  order by room
  limit 1;
  if not found then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', short.currency, 'required', trim_scale(short.required)::text,
    'available', trim_scale(short.available)::text,
    'allowedQuantity', trim_scale(case when short.room >= old_quantity then tradable_quantity(traded, filled + short.room) else 0 end)::text);
end
$body$;

-- Returns null if an order, or its replacement by an order with other terms, fits its instrument and agrees with all rules.
-- Otherwise returns the code of the refusal and its facts, with the largest quantity that would be accepted. Without a
-- quantity, returns what limits it most. UNQUOTED: the check must be repeated with the quote of another symbol.
-- `closable` comes from route_order: an order only counts as reducing as far as it also reduces what is held at its venue.
--
-- The locks last until the transaction ends:
-- - A change of the rules waits until all orders that were checked before are stored, and later orders see it.
-- - Orders of one account are checked one after the other if a limit depends on its other orders, or if it has the cash check.
create or replace function check_order(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric,
  unit_value numeric, replaced_order text default null, filled numeric default 0, quotes jsonb default '{}',
  closable numeric default null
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
  shortage jsonb;
  allowed numeric;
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
    shortage := lacking_funds(
      account, counted, traded_side, new_quantity,
      -- `unit_value` has no sign. At a negative price, the seller pays.
      case traded_side when 'buy' then least(unit_value, greatest(new_price, quote_price)) else -least(new_price, quote_price) end,
      rule.reserve_percent, replaced_order, filled, closable);
    if shortage ->> 'code' = 'INVALID_FOR_SYMBOL' then
      return shortage;
    end if;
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

-- Chooses the venue of an order. Returns {venue, routedBy, closable}, or {refusal} if none can take it, or null if `main` is the only
-- one and takes it. A replacement requests the venue of its order.
-- Without a quantity, the result is that of a very small order.
--
-- It takes the locks of check_order, in the same sequence: a halt waits for orders in progress, and two orders of an account never
-- close the same quantity.
create or replace function route_order(
  account text, traded text, traded_side text, new_quantity numeric, is_stop boolean, requested text,
  replaced_order text default null, filled numeric default 0
) returns jsonb language plpgsql volatile as $body$
declare
  are_several boolean;
  are_open boolean;
  is_kept boolean := false;
  listed text[];
  candidate record;
  obstacle text;
  obstacles text[];
  parts jsonb := '[]';
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  select count(*) > 1, bool_and(state = 'ACTIVE' and takes_stop_orders and venue_health(is_up, checked_at) <> 'down')
  into are_several, are_open from venues;
  if are_open and not are_several and coalesce(requested, 'main') = 'main' then
    return null;
  end if;

  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  if replaced_order is not null then
    traded := counted_symbol(account, replaced_order, traded);
    is_kept := keeps_closing(account, replaced_order, new_quantity - filled);
  end if;
  listed := coalesce((
    select r.venues from trading_rules r
    where r.account_id in ('', account) and r.symbol in ('', traded) and r.venues is not null
    order by r.account_id desc, r.symbol desc limit 1), '{main}');
  for candidate in
    with offers as materialized (
      select v.*, array_position(listed, v.name) as place, held, held > 0 as holds, room,
             room > 0 and room >= coalesce(new_quantity, 0) as closes_all, held > 0 and held >= coalesce(new_quantity, 0) as holds_all
      from venues v join venue_quantities(account, traded) q on q.venue = v.name,
           lateral (select case traded_side when 'sell' then q.quantity else -q.quantity end as held) h,
           closable_quantity(account, traded, traded_side, v.name, q.quantity, replaced_order, filled) as room
    ), choice as (
      select count(*) filter (where closes_all) as closing, count(*) filter (where room > 0) as with_room,
             count(*) filter (where holds_all) as holding_all, count(*) filter (where holds) as holding
      from offers
    )
    -- `is_one_part`: no venue can take the whole order, so the client has to split it.
    select o.*, requested is null and closing = 0 and (with_room > 1 or holding_all = 0 and holding > 1) as is_one_part
    from offers o, choice
    where case
      when requested is not null then o.name = requested
      when closing > 0 then o.closes_all
      when with_room > 1 then o.room > 0
      -- A stop and a take-profit order cover the same position, and either must close it.
      when holding_all > 0 then o.holds_all
      when holding > 0 then o.holds
      else o.place is not null end
    order by o.place, o.name
  loop
    obstacle := case
      when candidate.state = 'HALTED' then format('is halted (%s)', candidate.state_reason)
      when venue_health(candidate.is_up, candidate.checked_at) = 'down' then 'is down'
      when is_stop and not candidate.takes_stop_orders then 'takes no stop orders'
      when candidate.closes_all or candidate.is_one_part and candidate.room > 0 or is_kept then null
      when candidate.state = 'REDUCE_ONLY' then format(
        'only takes orders that reduce a position there, by up to %s (%s)', trim_scale(candidate.room), candidate.state_reason)
      when candidate.place is null then 'is not listed for this account and symbol' end;
    if obstacle is not null then
      obstacles := obstacles || concat(
        candidate.name, case when are_several and requested is null and candidate.holds then ' holds the position and' end, ' ', obstacle);
    elsif candidate.is_one_part then
      parts := parts || jsonb_build_object(
        'venue', candidate.name, 'quantity', trim_scale(coalesce(nullif(candidate.room, 0), candidate.held))::text);
    else
      return case when are_several then jsonb_build_object('venue', candidate.name, 'closable', candidate.room, 'routedBy', case
        when requested is not null then 'request'
        when candidate.holds then 'position'
        when candidate.place = 1 then 'rule'
        else 'failover' end) end;
    end if;
  end loop;
  return jsonb_build_object('refusal', case
    when parts <> '[]' then jsonb_strip_nulls(
      jsonb_build_object('code', 'VENUE_REQUIRED', 'venues', parts, 'reason', array_to_string(obstacles, '; ')))
    else jsonb_build_object('code', 'VENUE_UNAVAILABLE', 'reason', coalesce(
      array_to_string(obstacles, '; '), coalesce(requested, listed[1]) || ' was removed')) end);
end
$body$;

-- A quote that has jumped down lets no larger order pass `maxOrderValue`, or the cash check of a share that nobody holds.

-- Up Migration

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
  steady numeric;
  doubt text := impossible_fill_of(account);
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  rule := combined_rule(account, traded, unit_value, quotes);
  -- A quote that has jumped down doesn't make an order worth less. Only a buy's limit bounds its price.
  if rule.max_order_value is not null and (traded_side = 'sell' or limit_price is null) then
    steady := nullif(steady_cost(traded, quote_price), quote_price);
    if steady > unit_value then
      unit_value := steady;
      rule := combined_rule(account, traded, unit_value, quotes);
    end if;
  end if;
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

-- What a buy without a limit may pay for one unit. If its quote has jumped down, the venue may still be at the price before the jump.
-- A share that nobody holds isn't sampled. Its earlier price is the median of its last minutes, and its largest jump is a fifth of that.
create or replace function steady_cost(traded text, cost numeric) returns numeric language plpgsql stable as $body$
declare
  steady numeric;
  largest_jump numeric;
begin
  select history ->> 'steadyPrice', history ->> 'largestJump' into steady, largest_jump from stored_price(traded);
  if steady is null then
    select percentile_disc(0.5) within group (order by ask desc) into steady
    from quote_minutes where symbol = traded and minute > now() - interval '6 minutes';
    largest_jump := abs(steady) / 5;
  end if;
  return case when steady - cost > largest_jump then steady else cost end;
end
$body$;

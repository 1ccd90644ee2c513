-- Written by "npm run db:dump". Do not edit: change it with a migration.

CREATE OR REPLACE FUNCTION public.account_figures(is_needed boolean, account text, traded text, traded_side text, other_order text, filled numeric, OUT position_before numeric, OUT open_quantity numeric, OUT open_orders bigint, OUT open_orders_of_symbol bigint, OUT reducible numeric)
 RETURNS record
 LANGUAGE plpgsql
AS $function$
begin
  if not is_needed then
    return;
  end if;
  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  select case traded_side when 'buy' then e.held + e.buying else e.selling - e.held end - filled,
         e.buying + e.selling - filled, e.open_orders, e.open_orders_of_symbol
  into position_before, open_quantity, open_orders, open_orders_of_symbol
  from exposure(account, traded, other_order) e;
  -- Up to this quantity, the order only makes the position smaller, even if all others on its side are filled.
  reducible := greatest(-position_before, 0);
end
$function$;

CREATE OR REPLACE FUNCTION public.booked_quantity(feed text, account text, traded text, at timestamp with time zone)
 RETURNS numeric
 LANGUAGE plpgsql
 STABLE
AS $function$
declare
  total   numeric := 0;
  reached bigint := 0;
  step    record;
begin
  for step in
    select * from steps_between_fills(account, traded, -1, 9223372036854775807) s where s.effective_at <= at
  loop
    total := total + filled_quantity(feed, account, traded, at, reached, step.position_sequence);
    reached := greatest(reached, step.position_sequence);
    if step.new_units is not null then
      total := trunc(total * step.new_units / step.old_units, 18);
    elsif step.lot_size is not null then
      total := total - mod(total, step.lot_size);
    elsif step.source is null or step.source = feed then
      total := total + step.quantity;
    end if;
  end loop;
  return total + filled_quantity(feed, account, traded, at, reached, null);
end
$function$;

CREATE OR REPLACE FUNCTION public.check_instrument(traded text, new_quantity numeric, new_price numeric)
 RETURNS jsonb
 LANGUAGE plpgsql
 STABLE
AS $function$
declare
  i instruments;
  broken record;
begin
  select * into i from instruments where symbol = traded;
  if i.symbol is null then
    return jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'symbol', 'expected', null::text);
  end if;
  select rule, trim_scale(expected)::text as expected into broken
  from (values
    ('lotSize', i.lot_size, new_quantity % i.lot_size = 0),
    ('tickSize', i.tick_size, new_price % i.tick_size = 0),
    ('minQuantity', i.min_quantity, new_quantity >= i.min_quantity),
    ('maxQuantity', i.max_quantity, new_quantity <= i.max_quantity)
  ) checks (rule, expected, is_met)
  where not is_met
  limit 1;
  if broken.rule is null and i.trading_hours is not null then
    select rule, expected into broken from closed_hours(traded, now());
  end if;
  return case when broken.rule is not null
    then jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', broken.rule, 'expected', broken.expected) end;
end
$function$;

CREATE OR REPLACE FUNCTION public.check_order(account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric, unit_value numeric, replaced_order text DEFAULT NULL::text, filled numeric DEFAULT 0, quotes jsonb DEFAULT '{}'::jsonb)
 RETURNS jsonb
 LANGUAGE plpgsql
AS $function$
declare
  impossible jsonb := case
    when exists (select from instruments) then check_instrument(traded, new_quantity, new_price)
  end;
  rule record;
  depends_on_others boolean;
  figures record;
  broken record;
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  rule := combined_rule(account, traded, unit_value, quotes);
  depends_on_others := impossible is not null or rule.state = 'REDUCE_ONLY' or coalesce(
    rule.max_open_quantity, rule.max_position, rule.max_open_orders, rule.max_open_orders_of_symbol) is not null;
  figures := account_figures(depends_on_others, account, traded, traded_side, replaced_order, filled);
  if impossible is not null then
    impossible := refuse_impossible(impossible, traded, new_quantity, new_price, figures.reducible);
  end if;
  if impossible is not null then
    return impossible;
  end if;
  if rule.state = 'HALTED' then
    return jsonb_build_object('code', 'TRADING_HALTED', 'reason', rule.state_reason);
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
    return null;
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
    return null;
  end if;

  if not depends_on_others then
    figures := account_figures(true, account, traded, traded_side, replaced_order, filled);
  end if;
  if new_quantity <= figures.reducible then
    return null;
  end if;
  if rule.state = 'REDUCE_ONLY' then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', rule.state_reason, 'allowedQuantity', trim_scale(figures.reducible)::text);
  end if;
  if broken.name = 'maxOrderValue' and broken.value is null and not quotes ? converting_symbol(traded, rule.value_currency) then
    return jsonb_build_object('code', 'UNQUOTED', 'symbol', converting_symbol(traded, rule.value_currency));
  end if;
  return jsonb_build_object(
    'code', 'LIMIT_EXCEEDED', 'limit', broken.name, 'maximum', trim_scale(broken.maximum)::text,
    'value', trim_scale(broken.value)::text,
    'allowedQuantity', trim_scale(greatest(figures.reducible, tradable_quantity(traded, broken.room)))::text);
end
$function$;

CREATE OR REPLACE FUNCTION public.check_stop_order(traded text, order_type text, new_stop numeric)
 RETURNS jsonb
 LANGUAGE sql
 STABLE
AS $function$
  select case
    when case order_type when 'limit' then 'stop_limit' else 'stop' end = any (string_to_array(stop_orders, ' ')) is not true
      then refusal || jsonb_build_object('rule', 'stopOrders', 'expected', coalesce(stop_orders, 'none'))
    when new_stop % tick_size <> 0
      then refusal || jsonb_build_object('rule', 'stopTickSize', 'expected', trim_scale(tick_size)::text)
  end
  from (select '{"code": "INVALID_FOR_SYMBOL", "allowedQuantity": null}'::jsonb as refusal) always
  left join instruments on symbol = traded
$function$;

CREATE OR REPLACE FUNCTION public.check_trading_rules(account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote jsonb, replaced_order text DEFAULT NULL::text, filled numeric DEFAULT 0)
 RETURNS jsonb
 LANGUAGE plpgsql
AS $function$
declare
  quote_price numeric := coalesce((quote ->> case traded_side when 'buy' then 'ask' else 'bid' end)::numeric, new_price);
begin
  return check_order(
    account, traded, traded_side, new_quantity, new_price, quote_price,
    case traded_side when 'buy' then coalesce(new_price, quote_price) else greatest(new_price, quote_price) end,
    replaced_order, filled);
end
$function$;

CREATE OR REPLACE FUNCTION public.closed_hours(traded text, moment timestamp with time zone)
 RETURNS TABLE(rule text, expected text)
 LANGUAGE sql
 STABLE
AS $function$
  select case when h.day is null or h.trading_hours is not null then 'tradingHours' else 'holiday' end,
         concat_ws(' ', case when h.day is null then i.trading_hours else h.trading_hours end,
                   'on ' || to_char(h.day, 'YYYY-MM-DD'), time_zone)
  from instruments i
  cross join lateral (select moment at time zone i.time_zone as local_time) clock
  cross join lateral (select extract(hour from local_time)::integer * 60 + extract(minute from local_time)::integer as minute) today
  left join holidays h on h.calendar = i.calendar and h.day = local_time::date
  where i.symbol = traded
    and not coalesce(h.open_minutes @> minute, i.open_minutes @> (extract(isodow from local_time)::integer * 1440 - 1440 + minute))
$function$;

CREATE OR REPLACE FUNCTION public.combined_rule(account text, traded text, unit_value numeric, quotes jsonb, OUT state text, OUT state_reason text, OUT max_order_quantity numeric, OUT max_order_value numeric, OUT value_currency text, OUT value_of_unit numeric, OUT max_price_distance numeric, OUT max_price_difference numeric, OUT max_open_quantity numeric, OUT max_position numeric, OUT max_open_orders integer, OUT max_open_orders_of_symbol integer)
 RETURNS record
 LANGUAGE plpgsql
 STABLE
AS $function$
declare
  r trading_rules;
  unit numeric;
begin
  state := 'ACTIVE';
  foreach r in array array(
    select t from trading_rules t where t.account_id in ('', account) and t.symbol in ('', traded) order by t.account_id, t.symbol)
  loop
    if r.exceptions <> '{}' then
      state := case when 'state' = any (r.exceptions) then 'ACTIVE' else state end;
      max_order_quantity := case when 'maxOrderQuantity' <> all (r.exceptions) then max_order_quantity end;
      max_order_value := case when 'maxOrderValue' <> all (r.exceptions) then max_order_value end;
      max_price_distance := case when 'maxPriceDistance' <> all (r.exceptions) then max_price_distance end;
      max_price_difference := case when 'maxPriceDifference' <> all (r.exceptions) then max_price_difference end;
      max_open_quantity := case when 'maxOpenQuantity' <> all (r.exceptions) then max_open_quantity end;
      max_position := case when 'maxPosition' <> all (r.exceptions) then max_position end;
      max_open_orders := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders end;
      max_open_orders_of_symbol := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders_of_symbol end;
    end if;
    if r.state = 'HALTED' and state <> 'HALTED' or r.state = 'REDUCE_ONLY' and state = 'ACTIVE' then
      state := r.state;
      state_reason := coalesce(r.state_reason, r.reason);
    end if;
    if r.max_order_value is not null then
      unit := unit_value;
      if r.value_currency is not null then
        unit := value_in(r.value_currency, traded, unit_value, quotes);
      end if;
      -- Limits in different currencies are compared as quantities. One that can't be checked is the strictest.
      if max_order_value is null
        or value_of_unit is not null and (r.max_order_value * value_of_unit < max_order_value * unit) is not false
      then
        max_order_value := r.max_order_value;
        value_currency := r.value_currency;
        value_of_unit := unit;
      end if;
    end if;
    max_order_quantity := least(max_order_quantity, r.max_order_quantity);
    max_price_distance := least(max_price_distance, r.max_price_distance);
    max_price_difference := least(max_price_difference, r.max_price_difference);
    max_open_quantity := least(max_open_quantity, r.max_open_quantity);
    max_position := least(max_position, r.max_position);
    if r.symbol = '' then
      max_open_orders := least(max_open_orders, r.max_open_orders);
    else
      max_open_orders_of_symbol := least(max_open_orders_of_symbol, r.max_open_orders);
    end if;
  end loop;
  -- A percentage means nothing where a difference is set.
  max_price_distance := case when max_price_difference is null then max_price_distance end;
end
$function$;

CREATE OR REPLACE FUNCTION public.compare_positions(feed text, accounts text[], symbols text[])
 RETURNS TABLE(subject text, kind text, execution_id text, account_id text, client_order_id text, symbol text, theirs jsonb, ours jsonb)
 LANGUAGE sql
 STABLE
AS $function$
  select 'position ' || account || ' ' || traded, case when p.quantity <> booked then 'POSITION' end,
         null::text, account, null::text, traded,
         jsonb_build_object('quantity', trim_scale(p.quantity)::text),
         jsonb_build_object('quantity', trim_scale(booked)::text)
  from unnest(accounts, symbols) as wanted (account, traded)
  left join lateral (
    select sp.* from statement_positions sp join statements st on st.id = sp.statement_id
    where sp.source = feed and sp.account_id = account and sp.symbol = traded and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) p on true
  left join lateral booked_quantity(feed, account, traded, p.at) as booked on true
$function$;

CREATE OR REPLACE FUNCTION public.compare_statements(feed text, ids text[], accounts text[], symbols text[])
 RETURNS TABLE(subject text, kind text, execution_id text, account_id text, client_order_id text, symbol text, theirs jsonb, ours jsonb)
 LANGUAGE sql
 STABLE
AS $function$
  with recursive sources (source) as (
    (select f.source from fills f order by f.source limit 1)
    union all
    select (select f.source from fills f where f.source > s.source order by f.source limit 1)
    from sources s where s.source is not null
  ), others as materialized (select array_agg(source) as names from sources where source <> feed)
  select 'trade ' || wanted.id,
         case
           when f.execution_id is null then case when not s.busted then 'MISSING_HERE' end
           when s.execution_id is null then
             case when f.effective_quantity > 0 and is_in_statement_time(feed, f.account_id, f.executed_at)
               then 'MISSING_THERE' end
           when s.busted then case when f.effective_quantity > 0 then 'BUSTED_THERE' end
           when (s.symbol, s.side, s.quantity, s.price, coalesce(s.account_id, f.account_id))
             <> (f.symbol, f.side, f.effective_quantity, f.effective_price, f.account_id) then 'DIFFERENT'
           -- A broker may name the order by its own id.
           when s.client_order_id <> f.client_order_id and not exists (
             select from orders o
             where o.account_id = f.account_id and o.client_order_id = f.client_order_id
               and o.venue_order_id = s.client_order_id) then 'DIFFERENT'
         end,
         wanted.id, coalesce(f.account_id, s.account_id), coalesce(f.client_order_id, s.client_order_id),
         coalesce(f.symbol, s.symbol),
         case when s.execution_id is not null then jsonb_strip_nulls(jsonb_build_object(
           'accountId', s.account_id, 'clientOrderId', s.client_order_id, 'symbol', s.symbol, 'side', s.side,
           'quantity', trim_scale(s.quantity)::text, 'price', trim_scale(s.price)::text, 'busted', s.busted,
           'executedAt', to_char(s.executed_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))) end,
         case
           when f.execution_id is not null then fill_as_json(f)
           when s.execution_id is not null then (
             select fill_as_json(e) || jsonb_build_object('source', e.source)
             from others, fills e
             where e.source = any (others.names) and e.execution_id = wanted.id
               and (e.symbol, e.side, e.quantity, e.price) = (s.symbol, s.side, s.quantity, s.price)
             limit 1)
         end
  from (select distinct unnest(ids) as id) wanted
  left join fills f on f.source = feed and f.execution_id = wanted.id
  left join lateral (
    select t.*, st.imported_at from statement_trades t join statements st on st.id = t.statement_id
    where t.source = feed and t.execution_id = wanted.id and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) t on true
  left join lateral (
    select t.* where not exists (
      -- A later statement about the same time doesn't have the trade any more.
      select from statements l
      where l.source = feed and l.withdrawal is null and (l.imported_at, l.id) > (t.imported_at, t.statement_id)
        and t.executed_at > l.covers_from and t.executed_at <= l.covers_to
        and (l.accounts is null or coalesce(t.account_id, f.account_id) = any (l.accounts)))
  ) s on t.execution_id is not null
  union all
  select 'position ' || account || ' ' || traded, case when p.quantity <> booked then 'POSITION' end,
         null, account, null, traded,
         jsonb_build_object('quantity', trim_scale(p.quantity)::text),
         jsonb_build_object('quantity', trim_scale(booked)::text)
  from unnest(accounts, symbols) as wanted (account, traded)
  left join lateral (
    select sp.* from statement_positions sp join statements st on st.id = sp.statement_id
    where sp.source = feed and sp.account_id = account and sp.symbol = traded and st.withdrawal is null
    order by st.imported_at desc, st.id desc limit 1
  ) p on true
  left join lateral (
    select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0) as booked
    from fills f
    where f.source = feed and f.account_id = account and f.symbol = traded and f.executed_at <= p.at
  ) fills on true
$function$;

CREATE OR REPLACE FUNCTION public.converting_symbol(traded text, currency text)
 RETURNS text
 LANGUAGE sql
 STABLE
AS $function$
  select c.symbol
  from instruments i
  join instruments c on c.quote_currency = currency and c.base_currency in (i.base_currency, i.quote_currency)
                     or c.base_currency = currency and c.quote_currency in (i.base_currency, i.quote_currency)
  where i.symbol = traded
  order by c.symbol
  limit 1
$function$;

CREATE OR REPLACE FUNCTION public.exposure(account text, traded text, other_order text)
 RETURNS TABLE(held numeric, buying numeric, selling numeric, open_orders bigint, open_orders_of_symbol bigint)
 LANGUAGE sql
 STABLE
AS $function$
  select coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0),
         coalesce(live.buying, 0) + coalesce(late.buying, 0), coalesce(live.selling, 0) + coalesce(late.selling, 0),
         live.orders, live.orders_of_symbol
  from (
    select sum(quantity) filter (where side = 'buy') as buying, sum(quantity) filter (where side = 'sell') as selling,
           count(*) as orders, count(quantity) as orders_of_symbol
    from (
      -- As `live_quantity`, with as few calculations as possible.
      select side, case when symbol <> traded then null
                        when cumulative_quantity = 0 then greatest(quantity, requested_quantity)
                        else greatest(greatest(quantity, requested_quantity) - cumulative_quantity, 0) end as quantity
      from orders
      where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
        and client_order_id is distinct from other_order
      -- Without it, PostgreSQL would compare the symbol and calculate the quantity several times for each order.
      offset 0
    ) open
  ) live, (
    select sum(quantity) filter (where side = 'buy') as buying, sum(quantity) filter (where side = 'sell') as selling
    from (
      -- Fills that are late.
      select symbol, side, missing_quantity as quantity
      from orders
      where account_id = account and missing_quantity is not null
        and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
      union all
      -- Fills that wait for a decision.
      select execution ->> 'symbol', execution ->> 'side', (execution ->> 'quantity')::numeric
      from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select payload::jsonb ->> 'symbol', payload::jsonb ->> 'side', (payload::jsonb ->> 'quantity')::numeric
      from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) fills
    where symbol = traded
  ) late
$function$;

CREATE OR REPLACE FUNCTION public.fill_as_json(f fills)
 RETURNS jsonb
 LANGUAGE sql
 STABLE
AS $function$
  select jsonb_build_object(
    'accountId', f.account_id, 'clientOrderId', f.client_order_id, 'symbol', f.symbol, 'side', f.side,
    'quantity', trim_scale(f.effective_quantity)::text, 'price', trim_scale(f.effective_price)::text,
    'busted', f.effective_quantity = 0,
    'executedAt', to_char(f.executed_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))
$function$;

CREATE OR REPLACE FUNCTION public.filled_quantity(feed text, account text, traded text, at timestamp with time zone, after bigint, up_to bigint)
 RETURNS numeric
 LANGUAGE sql
 STABLE
AS $function$
  select coalesce(sum(case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end), 0)
  from fills f
  where f.source = feed and f.account_id = account and f.symbol = traded and f.executed_at <= at and f.counts_after is null
    and f.position_sequence > after and (up_to is null or f.position_sequence <= up_to)
$function$;

CREATE OR REPLACE FUNCTION public.forget_adjusted_block()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  delete from fill_blocks
  where account_id = new.account_id and symbol = new.symbol
    and position_sequence = (new.position_sequence + 255) / 256 * 256;
  return null;
end
$function$;
comment on function forget_adjusted_block() is 'Deletes the cached block of fills in which an adjustment has its place. Blocks contain only fills';

CREATE OR REPLACE FUNCTION public.forget_fill_block()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  delete from fill_blocks
  where account_id = old.account_id and symbol = old.symbol
    and position_sequence = (old.position_sequence + 255) / 256 * 256;
  return null;
end
$function$;
comment on function forget_fill_block() is 'Deletes the cached block of a fill that was changed';

CREATE OR REPLACE FUNCTION public.has_parked_executions(account text, client_order text)
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  return exists (
    select from parked_executions as p where p.account_id = account and p.client_order_id = client_order
  );
end
$function$;

CREATE OR REPLACE FUNCTION public.is_in_statement_time(feed text, account text, executed timestamp with time zone)
 RETURNS boolean
 LANGUAGE sql
 STABLE
AS $function$
  select exists (
    select from statements s
    where s.source = feed and s.withdrawal is null and executed > s.covers_from and executed <= s.covers_to
      and (s.accounts is null or account = any (s.accounts)))
$function$;

CREATE OR REPLACE FUNCTION public.live_quantity(o orders)
 RETURNS numeric
 LANGUAGE sql
 IMMUTABLE PARALLEL SAFE
AS $function$
  select case when o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    then greatest(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity, 0)
    else 0 end
$function$;
comment on function live_quantity(orders) is 'How much of an order the venue may still fill, also if it carries out a replacement that it has not answered';

CREATE OR REPLACE FUNCTION public.number_events(max_events integer)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  latest bigint;
begin
  if not pg_try_advisory_xact_lock(hashtextextended('event numbers', 4)) then
    return;
  end if;
  select greatest((select max(number) from order_events where number is not null), last_number) into latest
  from event_publication where recovery_from is null;
  if latest is null then
    return;
  end if;
  update order_events e
  set number = latest + place
  from (
    select account_id, client_order_id, sequence,
           row_number() over (order by time, account_id, client_order_id, sequence) as place
    from (
      select account_id, client_order_id, sequence,
             max(recorded_at) over (partition by account_id, client_order_id order by sequence) as time
      from (
        select account_id, client_order_id, sequence, recorded_at from order_events
        where number is null order by account_id, client_order_id, sequence limit max_events
      ) unnumbered
    ) timed
  ) placed
  where e.account_id = placed.account_id and e.client_order_id = placed.client_order_id
    and e.sequence = placed.sequence;
end
$function$;

CREATE OR REPLACE FUNCTION public.own_symbol(feed text, known_as text)
 RETURNS text
 LANGUAGE sql
 STABLE
AS $function$
  select coalesce(
    (select symbol from instrument_names where name = known_as and source in (feed, '') order by source desc limit 1),
    (select symbol from instruments where venue_symbol = known_as),
    known_as)
$function$;

CREATE OR REPLACE FUNCTION public.refuse_impossible(impossible jsonb, traded text, new_quantity numeric, new_price numeric, reducible numeric)
 RETURNS jsonb
 LANGUAGE sql
 STABLE
AS $function$
  select refusal || jsonb_build_object('allowedQuantity', case
    when refusal ->> 'rule' not in ('tickSize', 'tradingHours', 'holiday') and reducible > 0 then trim_scale(reducible)::text
  end)
  from (select case
    when impossible ->> 'rule' = 'symbol' and new_quantity <= reducible then null
    when new_quantity = reducible then check_instrument(traded, null, new_price)
    else impossible
  end as refusal) r
$function$;

CREATE OR REPLACE FUNCTION public.require_writable()
 RETURNS boolean
 LANGUAGE plpgsql
AS $function$
begin
  if current_setting('transaction_read_only')::boolean then
    raise read_only_sql_transaction using message = 'the database is read-only';
  end if;
  return true;
end
$function$;

CREATE OR REPLACE FUNCTION public.steps_between_fills(account text, traded text, after bigint, up_to bigint)
 RETURNS TABLE(position_sequence bigint, effective_at timestamp with time zone, source text, quantity numeric, price numeric, is_trade boolean, new_units numeric, old_units numeric, lot_size numeric, step_number bigint)
 LANGUAGE sql
 STABLE
AS $function$
  select s.position_sequence, s.effective_at, s.source, s.quantity, s.price, s.is_trade, s.new_units, s.old_units, s.lot_size,
         case when not s.is_fill then s.number end
  from (
    select a.position_sequence, a.effective_at, false as is_fill, a.number, e.source, a.quantity, a.price, a.is_trade,
           a.new_units, a.old_units, a.lot_size
    from position_adjustments a join adjustments e on e.id = a.adjustment_id
    where a.account_id = account and a.symbol = traded and a.position_sequence > after and a.position_sequence <= up_to
    union all
    select f.counts_after, f.executed_at, true, f.position_sequence, f.source,
           case f.side when 'buy' then f.effective_quantity else -f.effective_quantity end, f.effective_price, true,
           null, null, null
    from fills f
    where f.account_id = account and f.symbol = traded and f.counts_after > after and f.counts_after <= up_to
      and f.effective_quantity > 0
  ) s
  order by s.position_sequence, s.effective_at, s.is_fill, s.number
$function$;

CREATE OR REPLACE FUNCTION public.tradable_quantity(traded text, quantity numeric)
 RETURNS numeric
 LANGUAGE sql
 STABLE
AS $function$
  select coalesce(
    (select case when fitting >= min_quantity then fitting else 0 end
     from instruments, lateral (select floor(least(quantity, max_quantity) / lot_size) * lot_size as fitting) rounded
     where symbol = traded),
    quantity)
$function$;

CREATE OR REPLACE FUNCTION public.value_in(currency text, traded text, unit_value numeric, quotes jsonb)
 RETURNS numeric
 LANGUAGE sql
 STABLE
AS $function$
  select case
    when i.quote_currency = currency then unit_value
    when i.base_currency = currency then 1
    else case when i.base_currency in (c.base_currency, c.quote_currency) then 1 else unit_value end
      * case c.quote_currency when currency then (quotes -> c.symbol ->> 'ask')::numeric
                              else round(1 / nullif((quotes -> c.symbol ->> 'bid')::numeric, 0), 18) end
  end
  from instruments i left join instruments c on c.symbol = converting_symbol(traded, currency)
  where i.symbol = traded
$function$;

create table account_limits (
  account_id text not null,
  requests_per_second integer not null,
  constraint account_limits_pkey PRIMARY KEY (account_id),
  constraint account_limits_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint account_limits_requests_per_second_check CHECK (((requests_per_second >= 1) AND (requests_per_second <= 1000000)))
);
comment on table account_limits is 'Accounts whose limit differs from API_ACCOUNT_REQUESTS_PER_SECOND';

create table adjustments (
  id text not null,
  account_id text not null,
  symbol text not null,
  kind text not null,
  terms jsonb not null,
  source text,
  effective_at timestamp with time zone,
  reason text not null,
  proposed_by text not null,
  proposed_at timestamp with time zone not null default now(),
  decision jsonb,
  constraint adjustments_pkey PRIMARY KEY (id),
  constraint adjustments_kind_check CHECK ((kind = ANY (ARRAY['OPENING_BALANCE'::text, 'TRANSFER'::text, 'FEE'::text, 'SPLIT'::text, 'RENAMING'::text, 'OTHER'::text]))),
  constraint adjustments_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
CREATE INDEX adjustments_open ON public.adjustments USING btree (proposed_at) WHERE (decision IS NULL);
comment on table adjustments is 'What two operators have agreed to change in a position. One of them proposes, the other one decides';
comment on column adjustments.terms is 'What depends on the kind: quantity, price, ratio, lotSize, newSymbol';
comment on column adjustments.source is 'The source whose statements contain it. Null: those of all sources';
comment on column adjustments.effective_at is 'When it takes effect. Null until it is booked, if that is the time';
comment on column adjustments.decision is '{booked, by, reason, at}. Null while the second operator has not decided';

create table api_keys (
  key_id text not null,
  account_id text not null,
  scope text not null default 'trade'::text,
  key_hash bytea not null,
  created_at timestamp with time zone not null default now(),
  revoked_at timestamp with time zone,
  expires_at timestamp with time zone,
  addresses cidr[],
  planned_expiry timestamp with time zone,
  constraint api_keys_pkey PRIMARY KEY (key_id),
  constraint api_keys_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint api_keys_addresses_check CHECK ((cardinality(addresses) > 0)),
  constraint api_keys_check CHECK ((revoked_at >= created_at)),
  constraint api_keys_check1 CHECK ((expires_at > created_at)),
  constraint api_keys_key_hash_check CHECK ((octet_length(key_hash) = 32)),
  constraint api_keys_key_id_check CHECK ((key_id ~ '^[0-9a-f]{16}$'::text)),
  constraint api_keys_scope_check CHECK ((scope = ANY (ARRAY['read'::text, 'cancel'::text, 'trade'::text, 'observer'::text, 'operator'::text])))
);
CREATE INDEX api_keys_account_id ON public.api_keys USING btree (account_id);
comment on table api_keys is 'API keys. A key reads and writes only the data of its own account';
comment on column api_keys.key_id is 'Public part of the key, used to look it up';
comment on column api_keys.scope is 'read: only read; cancel: also cancel orders; trade: everything in its own account; observer: read everything of all accounts; operator: everything';
comment on column api_keys.key_hash is 'SHA-256 of the whole key. A key has 256 random bits, so a slow hash is not needed';
comment on column api_keys.addresses is 'Networks that the key may be used from; null allows all';
comment on column api_keys.planned_expiry is 'When the key would have expired if it hadn''t been replaced; infinity: never. Null if it wasn''t replaced';

create table console_sessions (
  id_hash bytea not null,
  sealed_key bytea not null,
  ends_at timestamp with time zone not null,
  constraint console_sessions_pkey PRIMARY KEY (id_hash),
  constraint console_sessions_id_hash_check CHECK ((octet_length(id_hash) = 32))
);
comment on table console_sessions is 'The sessions of operators in the console. A few, which are deleted after their end';
comment on column console_sessions.id_hash is 'SHA-256 of the id, which only the browser has';
comment on column console_sessions.sealed_key is 'The API key with which the browser signed in, encrypted with the id';

create table day_reports (
  account_id text not null,
  day date not null,
  report jsonb not null,
  places jsonb not null,
  closed_by text not null,
  reason text not null,
  closed_at timestamp with time zone not null default now(),
  constraint day_reports_pkey PRIMARY KEY (account_id, day),
  constraint day_reports_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
comment on table day_reports is 'Reports of closed days. Rows are only ever inserted. What arrives later is in the next report';
comment on column day_reports.places is 'By symbol: the last fill and the last change of the position that the report knows';

create table duplicates (
  account_id text not null,
  client_order_id text not null,
  minute timestamp with time zone not null,
  source text not null,
  type text not null,
  execution_id text not null,
  count integer not null,
  last_at timestamp with time zone not null default now(),
  constraint duplicates_pkey PRIMARY KEY (account_id, client_order_id, minute, source, type, execution_id),
  constraint duplicates_count_check CHECK ((count > 0))
);
CREATE INDEX duplicates_minute ON public.duplicates USING btree (minute);
comment on table duplicates is 'What operators see of duplicates. Nothing else reads it, and it may be incomplete. Rows are deleted with the order''s idempotency key';
comment on column duplicates.source is 'The source of an execution; empty for a request of the client';
comment on column duplicates.type is 'The type of an execution; RETRY or KEY_REUSED for a request';
comment on column duplicates.execution_id is 'Empty for a request';

create table event_publication (
  only_row boolean not null default true,
  last_number bigint not null default 0,
  topic_end bigint,
  recovery_from timestamp with time zone,
  actions_until timestamp with time zone not null default now(),
  constraint event_publication_pkey PRIMARY KEY (only_row),
  constraint event_publication_last_number_check CHECK ((last_number >= 0)),
  constraint event_publication_only_row_check CHECK (only_row),
  constraint event_publication_topic_end_check CHECK ((topic_end >= 0))
);
comment on table event_publication is 'The last event that was published to Kafka. The process that has locked the row is publishing';
comment on column event_publication.topic_end is 'Number of messages on the topic after the last publication. If the topic has more, PostgreSQL was restored from a backup; if it has fewer, Kafka has lost messages';
comment on column event_publication.recovery_from is 'The time from which a recovery reads the topics again; null if PostgreSQL lacks nothing. Until it is done, new orders wait and no event gets a number';
comment on column event_publication.actions_until is 'Everything that operators did until then was published';

create table fill_amendments (
  source text not null,
  execution_id text not null,
  event_type text not null,
  ref_execution_id text not null,
  root_execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  quantity numeric,
  price numeric,
  executed_at timestamp with time zone not null,
  sequence bigint not null generated always as identity,
  constraint fill_amendments_pkey PRIMARY KEY (source, event_type, execution_id),
  constraint fill_amendments_content_check CHECK (((event_type = 'CORRECT'::text) = ((quantity IS NOT NULL) AND (price IS NOT NULL)))),
  constraint fill_amendments_event_type_check CHECK ((event_type = ANY (ARRAY['BUST'::text, 'CORRECT'::text]))),
  constraint fill_amendments_quantity_check CHECK ((quantity > (0)::numeric))
);
CREATE INDEX fill_amendments_root ON public.fill_amendments USING btree (source, root_execution_id, sequence);
comment on table fill_amendments is 'Busts and corrections, including those that arrived before their fill';
comment on column fill_amendments.root_execution_id is 'The fill itself, even if ref_execution_id names an earlier correction';

create table fill_blocks (
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  trades text not null,
  constraint fill_blocks_pkey PRIMARY KEY (account_id, symbol, position_sequence),
  constraint fill_blocks_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint fill_blocks_position_sequence_check CHECK (((position_sequence > 0) AND ((position_sequence % (256)::bigint) = 0)))
);
comment on table fill_blocks is 'Effective quantities and prices of 256 fills in one row, copied from fills. A cache: deleting rows is safe';
comment on column fill_blocks.position_sequence is 'Last fill included; a multiple of 256';
comment on column fill_blocks.trades is 'Signed quantity and price of each fill that still counts, in the order they were applied: "10@1.1 -4@1.2"';

create table fills (
  source text not null,
  execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  symbol text not null,
  side text not null,
  quantity numeric not null,
  price numeric not null,
  effective_quantity numeric not null,
  effective_price numeric not null,
  amended_by text,
  executed_at timestamp with time zone not null,
  booked_at timestamp with time zone not null default now(),
  position_sequence bigint not null,
  counts_after bigint,
  constraint fills_execution_unique UNIQUE (source, execution_id),
  constraint fills_position_sequence_unique UNIQUE (account_id, symbol, position_sequence),
  constraint fills_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint fills_amended_check CHECK (((amended_by IS NOT NULL) OR ((effective_quantity = quantity) AND (effective_price = price)))),
  constraint fills_effective_places CHECK (((min_scale(effective_quantity) <= 18) AND (min_scale(effective_price) <= 18))),
  constraint fills_effective_quantity_check CHECK ((effective_quantity >= (0)::numeric)),
  constraint fills_execution_id_check CHECK (((length(execution_id) >= 1) AND (length(execution_id) <= 256))),
  constraint fills_position_sequence_check CHECK ((position_sequence > 0)),
  constraint fills_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint fills_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text])))
);
CREATE INDEX fills_account_time ON public.fills USING btree (account_id, executed_at, source, execution_id);
CREATE INDEX fills_before_split ON public.fills USING btree (account_id, symbol, counts_after) WHERE (counts_after IS NOT NULL);
CREATE INDEX fills_booked_at ON public.fills USING brin (booked_at);
CREATE INDEX fills_order ON public.fills USING btree (account_id, client_order_id);
CREATE INDEX fills_source_time ON public.fills USING btree (source, executed_at);
CREATE TRIGGER fills_forget_block AFTER DELETE OR UPDATE OF account_id, symbol, side, effective_quantity, effective_price, position_sequence, counts_after ON public.fills FOR EACH ROW EXECUTE FUNCTION forget_fill_block();
comment on table fills is 'All fills. fills_execution_unique still detects a duplicate after its dedup row was deleted';
comment on column fills.quantity is 'As first reported; never changed';
comment on column fills.effective_quantity is 'Quantity that counts: zero after a bust, the corrected quantity after a correction';
comment on column fills.amended_by is 'Execution id of the latest bust or correction';
comment on column fills.position_sequence is 'Order in which fills are applied to the position. A corrected fill keeps its number';
comment on column fills.counts_after is 'For a trade from before a split that arrived after it: the fill that it follows, right before the split';

create table holidays (
  calendar text not null,
  day date not null,
  trading_hours text,
  open_minutes int4multirange not null,
  constraint holidays_pkey PRIMARY KEY (calendar, day),
  constraint holidays_calendar_check CHECK (((length(calendar) >= 1) AND (length(calendar) <= 32)))
);
comment on table holidays is 'Days on which other trading hours count than those of the week';
comment on column holidays.trading_hours is 'Null if the symbol can''t be traded on this day';
comment on column holidays.open_minutes is 'The trading hours as minutes of the day';

create table idempotency_keys (
  account_id text not null,
  client_order_id text not null,
  request_hash bytea not null,
  request_id text not null,
  status_code integer not null,
  answer json not null,
  created_at timestamp with time zone not null default now(),
  received_at timestamp with time zone,
  constraint idempotency_keys_pkey PRIMARY KEY (account_id, client_order_id),
  constraint idempotency_keys_request_hash_check CHECK ((octet_length(request_hash) = 32)),
  constraint idempotency_keys_status_code_check CHECK ((status_code = ANY (ARRAY[201, 409])))
);
CREATE INDEX idempotency_keys_created_at ON public.idempotency_keys USING btree (created_at);
comment on table idempotency_keys is 'One row per order: the answer to the first request, replayed to every retry';
comment on column idempotency_keys.request_hash is 'SHA-256 of the normalised request. The same key with a different hash is an error';
comment on column idempotency_keys.request_id is 'Id of the first HTTP request; every later one is a retry';
comment on column idempotency_keys.answer is 'json instead of jsonb, because it keeps the text byte for byte';
comment on column idempotency_keys.received_at is 'When the first request was received, by the database clock';

create table instrument_names (
  source text not null default ''::text,
  name text not null,
  symbol text not null,
  unit numeric,
  quantity_step numeric,
  price_step numeric,
  changed_at timestamp with time zone not null default now(),
  constraint instrument_names_pkey PRIMARY KEY (source, name),
  constraint instrument_names_name_check CHECK (((length(name) >= 1) AND (length(name) <= 256))),
  constraint instrument_names_price_step_check CHECK ((price_step > (0)::numeric)),
  constraint instrument_names_quantity_step_check CHECK ((quantity_step > (0)::numeric)),
  constraint instrument_names_source_check CHECK ((length(source) <= 256)),
  constraint instrument_names_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint instrument_names_unit_check CHECK ((unit > (0)::numeric))
);
CREATE UNIQUE INDEX instrument_names_symbol ON public.instrument_names USING btree (source, symbol) WHERE (source <> ''::text);
comment on table instrument_names is 'Names of symbols by source. instruments.venue_symbol is a name at every source, too';
comment on column instrument_names.source is 'Empty: the name counts at every source, such as that of before a renaming';
comment on column instrument_names.unit is 'The quantity that the source counts as 1. Null: 1';
comment on column instrument_names.quantity_step is 'Quantities of orders there are multiples of it. Null: the unit';
comment on column instrument_names.price_step is 'Prices of orders there are multiples of it';

create table instruments (
  symbol text not null,
  base_currency text not null,
  quote_currency text not null,
  lot_size numeric not null,
  tick_size numeric not null,
  min_quantity numeric not null,
  max_quantity numeric not null,
  changed_at timestamp with time zone not null default now(),
  trading_hours text,
  time_zone text,
  open_minutes int4multirange,
  venue_symbol text,
  calendar text,
  stop_orders text,
  constraint instruments_pkey PRIMARY KEY (symbol),
  constraint instruments_venue_symbol_key UNIQUE (venue_symbol),
  constraint instruments_calendar_check CHECK (((length(calendar) >= 1) AND (length(calendar) <= 32))),
  constraint instruments_calendar_hours_check CHECK (((calendar IS NULL) OR (trading_hours IS NOT NULL))),
  constraint instruments_check CHECK ((max_quantity >= min_quantity)),
  constraint instruments_hours_check CHECK ((((trading_hours IS NULL) = (open_minutes IS NULL)) AND ((trading_hours IS NULL) = (time_zone IS NULL)))),
  constraint instruments_lot_size_check CHECK ((lot_size > (0)::numeric)),
  constraint instruments_min_quantity_check CHECK ((min_quantity > (0)::numeric)),
  constraint instruments_stop_orders_check CHECK ((stop_orders = ANY (ARRAY['stop'::text, 'stop_limit'::text, 'stop stop_limit'::text]))),
  constraint instruments_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint instruments_tick_size_check CHECK ((tick_size > (0)::numeric)),
  constraint instruments_venue_symbol_check CHECK (((length(venue_symbol) >= 1) AND (length(venue_symbol) <= 32)))
);
comment on table instruments is 'Symbols that can be traded. If there are none, every symbol is accepted';
comment on column instruments.lot_size is 'Quantities are multiples of it';
comment on column instruments.tick_size is 'Limit prices are multiples of it';
comment on column instruments.trading_hours is 'Null if the symbol can always be traded';
comment on column instruments.open_minutes is 'The trading hours as minutes of the week, counted from Monday 00:00 in the time zone';
comment on column instruments.venue_symbol is 'The name in the statements of brokers, if it differs';
comment on column instruments.calendar is 'The holidays that count, in the time zone of the trading hours';
comment on column instruments.stop_orders is 'The stop orders that the venue takes. Null if it takes none, or if nobody knows';

create table operator_actions (
  id bigint not null generated always as identity,
  action text not null,
  subject text not null,
  reason text not null,
  done_by text not null,
  done_at timestamp with time zone not null default now(),
  constraint operator_actions_pkey PRIMARY KEY (id),
  constraint operator_actions_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
comment on table operator_actions is 'Actions that no other table records. Rows are only ever inserted';

create table operator_decisions (
  id bigint not null generated always as identity,
  decision text not null,
  reason text not null,
  decided_by text not null,
  outcome text not null,
  account_id text,
  client_order_id text,
  decided_at timestamp with time zone not null default now(),
  constraint operator_decisions_pkey PRIMARY KEY (id),
  constraint operator_decisions_decided_by_check CHECK (((length(decided_by) >= 1) AND (length(decided_by) <= 256))),
  constraint operator_decisions_decision_check CHECK ((decision = ANY (ARRAY['replay'::text, 'adopt'::text, 'discard'::text]))),
  constraint operator_decisions_discard_check CHECK (((decision = 'discard'::text) = (outcome = 'discarded'::text))),
  constraint operator_decisions_order_check CHECK ((((decision = 'discard'::text) = (account_id IS NULL)) AND ((account_id IS NULL) = (client_order_id IS NULL)))),
  constraint operator_decisions_outcome_check CHECK ((outcome = ANY (ARRAY['applied'::text, 'duplicate'::text, 'outside_window'::text, 'parked'::text, 'discarded'::text]))),
  constraint operator_decisions_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
comment on table operator_decisions is 'One row per decision. Rows are never changed or deleted';
comment on column operator_decisions.outcome is 'Result of applying the execution, or discarded';
comment on column operator_decisions.account_id is 'Account of the order the execution was applied to; null after a discard';

create table order_events (
  account_id text not null,
  client_order_id text not null,
  sequence integer not null,
  type text not null,
  detail jsonb not null default '{}'::jsonb,
  recorded_at timestamp with time zone not null default now(),
  number bigint,
  constraint order_events_pkey PRIMARY KEY (account_id, client_order_id, sequence),
  constraint order_events_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint order_events_number_check CHECK ((number > 0)),
  constraint order_events_sequence_check CHECK ((sequence > 0)),
  constraint order_events_type_check CHECK (((length(type) >= 1) AND (length(type) <= 64)))
);
CREATE INDEX order_events_account_number ON public.order_events USING btree (account_id, number) WHERE (number IS NOT NULL);
CREATE UNIQUE INDEX order_events_number ON public.order_events USING btree (number) WHERE (number IS NOT NULL);
CREATE INDEX order_events_request ON public.order_events USING btree (((detail ->> 'requestId'::text))) WHERE ((detail ->> 'requestId'::text) IS NOT NULL);
CREATE INDEX order_events_unnumbered ON public.order_events USING btree (account_id, client_order_id, sequence) WHERE (number IS NULL);
comment on table order_events is 'Timeline of each order, one row per event';
comment on column order_events.number is 'Place in the stream of all events. It is given after the commit, so a reader that has seen a number has missed no lower one';

create table order_replacements (
  account_id text not null,
  client_order_id text not null,
  replace_id text not null,
  attempt integer,
  quantity numeric,
  limit_price numeric,
  status text not null,
  reason text,
  created_at timestamp with time zone not null default now(),
  updated_at timestamp with time zone not null default now(),
  sent_quantity numeric,
  sent_limit_price numeric,
  stop_price numeric,
  sent_stop_price numeric,
  constraint order_replacements_pkey PRIMARY KEY (account_id, client_order_id, replace_id),
  constraint order_replacements_attempt UNIQUE (account_id, client_order_id, attempt),
  constraint order_replacements_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint order_replacements_attempt_check CHECK ((attempt > 0)),
  constraint order_replacements_change_check CHECK ((num_nonnulls(quantity, limit_price, stop_price) > 0)) NOT VALID,
  constraint order_replacements_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint order_replacements_refusal_check CHECK (((status = 'REFUSED'::text) = (attempt IS NULL))),
  constraint order_replacements_replace_id_check CHECK (((length(replace_id) >= 1) AND (length(replace_id) <= 128))),
  constraint order_replacements_sent_quantity_check CHECK ((sent_quantity > (0)::numeric)),
  constraint order_replacements_status_check CHECK ((status = ANY (ARRAY['REFUSED'::text, 'PENDING'::text, 'REPLACED'::text, 'REJECTED'::text, 'UNSENT'::text, 'UNANSWERED'::text])))
);
comment on table order_replacements is 'Requests to replace an order. The first answer follows from the columns that never change, so every retry gets the same';
comment on column order_replacements.attempt is 'The attempt of the REPLACE command; null if Tekil refused the request';
comment on column order_replacements.quantity is 'The requested total quantity, or null to keep it';
comment on column order_replacements.limit_price is 'The requested limit price, or null to keep it';
comment on column order_replacements.status is 'UNSENT: never sent to the venue. UNANSWERED: sent, but the venue has not answered yet';
comment on column order_replacements.reason is 'Why Tekil refused the request, or the venue rejected the replacement';
comment on column order_replacements.sent_quantity is 'The total quantity in the REPLACE command, which contains the whole order. Null until an order of version 0.1.0 changes';
comment on column order_replacements.sent_limit_price is 'The limit price in the REPLACE command';
comment on column order_replacements.stop_price is 'The requested stop price, or null to keep it';
comment on column order_replacements.sent_stop_price is 'The stop price in the REPLACE command';

create table orders (
  id bigint not null generated always as identity,
  account_id text not null,
  client_order_id text not null,
  request_hash bytea not null,
  symbol text not null,
  side text not null,
  order_type text not null,
  quantity numeric not null,
  limit_price numeric,
  time_in_force text not null,
  expire_at timestamp with time zone,
  status text not null,
  refusal_code text,
  cumulative_quantity numeric not null default 0,
  cumulative_cost numeric not null default 0,
  overfilled boolean not null default false,
  attention text,
  cancel_requested_at timestamp with time zone,
  cancel_rejections integer not null default 0,
  venue_order_id text,
  quote_evidence jsonb,
  last_event_sequence integer not null default 0,
  accepted_at timestamp with time zone not null,
  updated_at timestamp with time zone not null default now(),
  cancel_attempt integer not null default 0,
  end_reason text,
  venue_reports jsonb not null default '{}'::jsonb,
  reported_through integer not null default 1,
  requested_quantity numeric,
  missing_quantity numeric,
  stop_price numeric,
  further_attention text[] not null default '{}'::text[],
  unanswered_cancels integer not null default 0,
  constraint orders_pkey PRIMARY KEY (id),
  constraint orders_key_unique UNIQUE (account_id, client_order_id),
  constraint orders_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint orders_cancel_attempt_check CHECK ((cancel_attempt >= 0)),
  constraint orders_cancel_rejections_check CHECK ((cancel_rejections >= 0)),
  constraint orders_client_order_id_check CHECK (((length(client_order_id) >= 1) AND (length(client_order_id) <= 128))),
  constraint orders_cumulative_quantity_check CHECK ((cumulative_quantity >= (0)::numeric)),
  constraint orders_gtd_check CHECK (((time_in_force = 'gtd'::text) = (expire_at IS NOT NULL))),
  constraint orders_last_event_sequence_check CHECK ((last_event_sequence >= 0)),
  constraint orders_limit_check CHECK (((order_type = 'limit'::text) = (limit_price IS NOT NULL))),
  constraint orders_missing_quantity_check CHECK ((missing_quantity > (0)::numeric)),
  constraint orders_order_type_check CHECK ((order_type = ANY (ARRAY['market'::text, 'limit'::text]))),
  constraint orders_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint orders_refusal_check CHECK (((status = 'REFUSED'::text) = (refusal_code IS NOT NULL))),
  constraint orders_reported_through_check CHECK ((reported_through > 0)),
  constraint orders_request_hash_check CHECK ((octet_length(request_hash) = 32)),
  constraint orders_requested_quantity_check CHECK ((requested_quantity > (0)::numeric)),
  constraint orders_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text]))),
  constraint orders_status_check CHECK ((status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text, 'FILLED'::text, 'CANCELLED'::text, 'REJECTED'::text, 'EXPIRED'::text, 'REFUSED'::text]))),
  constraint orders_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint orders_time_in_force_check CHECK ((time_in_force = ANY (ARRAY['gtc'::text, 'day'::text, 'ioc'::text, 'fok'::text, 'gtd'::text])))
);
CREATE INDEX orders_account_id_id ON public.orders USING btree (account_id, id DESC);
CREATE INDEX orders_account_status ON public.orders USING btree (account_id, status, id DESC);
CREATE INDEX orders_attention ON public.orders USING btree (id DESC) WHERE (attention IS NOT NULL);
CREATE INDEX orders_missing_fills ON public.orders USING btree (account_id) WHERE (missing_quantity IS NOT NULL);
CREATE INDEX orders_open ON public.orders USING btree (account_id, client_order_id) WHERE (status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text]));
CREATE INDEX orders_unacknowledged ON public.orders USING btree (updated_at) WHERE (status = 'UNACKNOWLEDGED'::text);
comment on table orders is 'All orders, accepted or refused. orders_key_unique still detects a retry after its idempotency key was deleted';
comment on column orders.id is 'Used only for paging; an order is identified by account_id and client_order_id';
comment on column orders.quantity is 'The ordered quantity, after the replacements that the venue has confirmed';
comment on column orders.status is 'Follows from venue_reports and the quantities';
comment on column orders.refusal_code is 'Why the order was refused. Set if and only if status is REFUSED';
comment on column orders.cumulative_quantity is 'Sum of the effective quantities of the fills';
comment on column orders.cumulative_cost is 'Exact sum of quantity times price over the fills. The average price is calculated from it when the order is read';
comment on column orders.overfilled is 'More was filled than ordered. The fills are booked anyway';
comment on column orders.attention is 'Why an operator should look at the order, or null';
comment on column orders.cancel_rejections is 'Number of cancels the venue has rejected';
comment on column orders.quote_evidence is 'The quote gate''s verdict when the order was accepted or refused, with the data behind it';
comment on column orders.accepted_at is 'When the order was accepted or refused, by the database clock';
comment on column orders.cancel_attempt is 'The latest cancel that was requested. cancel_requested_at is set while the venue has not answered it';
comment on column orders.end_reason is 'Why the order ended, in the words of the venue or of Tekil';
comment on column orders.venue_reports is 'Summary of the executions besides trades. With the filled quantity it decides the status, the terms and the venue''s order id';
comment on column orders.reported_through is 'The event up to which venue_reports is complete. Version 0.1.0 adds events without updating it';
comment on column orders.requested_quantity is 'The largest quantity among the replacements that the venue may still carry out, or null';
comment on column orders.missing_quantity is 'What the venue has filled according to its last report, and hasn''t reported as fills yet. Null if nothing is missing';
comment on column orders.stop_price is 'The order waits until the market reaches this price. Null if it doesn''t wait';
comment on column orders.further_attention is 'The reasons for attention besides the oldest one, which is in attention';
comment on column orders.unanswered_cancels is 'How many attempts of the latest cancel request got no answer';

create table parked_executions (
  source text not null,
  event_type text not null,
  execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  content_hash bytea not null,
  execution jsonb not null,
  sequence bigint not null generated always as identity,
  parked_at timestamp with time zone not null default now(),
  decision_id bigint,
  constraint parked_executions_pkey PRIMARY KEY (source, event_type, execution_id, content_hash),
  constraint parked_executions_decision_id_fkey FOREIGN KEY (decision_id) REFERENCES operator_decisions(id),
  constraint parked_executions_content_hash_check CHECK ((octet_length(content_hash) = 32))
);
CREATE INDEX parked_executions_order ON public.parked_executions USING btree (account_id, client_order_id, sequence);
CREATE UNIQUE INDEX parked_executions_sequence ON public.parked_executions USING btree (sequence);
comment on table parked_executions is 'Executions whose order does not exist yet. They are applied when the order is accepted, or when an operator adopts them';
comment on column parked_executions.decision_id is 'Null until an operator decides. A row with a decision is never applied automatically; it stays to detect duplicates';

create table position_adjustments (
  number bigint not null generated always as identity,
  adjustment_id text not null,
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  effective_at timestamp with time zone not null,
  quantity numeric,
  price numeric,
  is_trade boolean not null default false,
  new_units numeric,
  old_units numeric,
  lot_size numeric,
  constraint position_adjustments_pkey PRIMARY KEY (number),
  constraint position_adjustments_adjustment_id_fkey FOREIGN KEY (adjustment_id) REFERENCES adjustments(id),
  constraint position_adjustments_effect CHECK (((num_nonnulls(quantity, new_units, lot_size) = 1) AND ((new_units IS NULL) = (old_units IS NULL)))),
  constraint position_adjustments_lot_size_check CHECK ((lot_size > (0)::numeric)),
  constraint position_adjustments_new_units_check CHECK ((new_units > (0)::numeric)),
  constraint position_adjustments_old_units_check CHECK ((old_units > (0)::numeric)),
  constraint position_adjustments_position_sequence_check CHECK ((position_sequence >= 0))
);
CREATE INDEX position_adjustments_place ON public.position_adjustments USING btree (account_id, symbol, position_sequence, effective_at, number);
CREATE INDEX position_adjustments_splits ON public.position_adjustments USING btree (account_id, symbol, effective_at, number) WHERE (new_units IS NOT NULL);
CREATE TRIGGER position_adjustments_forget_block AFTER INSERT ON public.position_adjustments FOR EACH ROW EXECUTE FUNCTION forget_adjusted_block();
comment on table position_adjustments is 'The steps of booked adjustments, each with its place among the fills. Rows are only inserted, but those of a renaming change with what it moves';
comment on column position_adjustments.position_sequence is 'The fill that it follows; 0: it comes before the first fill';
comment on column position_adjustments.quantity is 'Added to the position';
comment on column position_adjustments.price is 'At which the quantity counts. Null: at the average price';
comment on column position_adjustments.is_trade is 'True if what it closes realises profit';
comment on column position_adjustments.new_units is 'Split: old_units become so many';
comment on column position_adjustments.lot_size is 'Rounds the position towards zero to a multiple, after a split';

create table position_changes (
  account_id text not null,
  symbol text not null,
  sequence bigint not null,
  source text not null,
  event_type text not null,
  execution_id text not null,
  client_order_id text not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null,
  recorded_at timestamp with time zone not null default now(),
  constraint position_changes_pkey PRIMARY KEY (account_id, symbol, sequence),
  constraint position_changes_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint position_changes_event_type_check CHECK ((event_type = ANY (ARRAY['FILL'::text, 'BUST'::text, 'CORRECT'::text]))),
  constraint position_changes_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint position_changes_sequence_check CHECK ((sequence > 0))
);
comment on table position_changes is 'The position after each execution that changed it, as known at that time. Rows are only ever inserted';
comment on column position_changes.sequence is 'Counts from 1 within a position, without gaps';

create table position_checkpoints (
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null,
  constraint position_checkpoints_pkey PRIMARY KEY (account_id, symbol, position_sequence),
  constraint position_checkpoints_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint position_checkpoints_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint position_checkpoints_position_sequence_check CHECK ((position_sequence > 0))
);
comment on table position_checkpoints is 'The position after every 256th fill, updated when an earlier fill is amended. A cache: deleting rows is safe';
comment on column position_checkpoints.position_sequence is 'Last fill included; a multiple of 256';

create table positions (
  account_id text not null,
  symbol text not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null default 0,
  last_sequence bigint not null default 0,
  change_count bigint not null default 0,
  updated_at timestamp with time zone not null default now(),
  constraint positions_pkey PRIMARY KEY (account_id, symbol),
  constraint positions_change_count_check CHECK ((change_count >= 0)),
  constraint positions_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint positions_last_sequence_check CHECK ((last_sequence >= 0))
);
comment on table positions is 'Net position per account and symbol, calculated from its fills in the order they were applied';
comment on column positions.quantity is 'Positive when long, negative when short';
comment on column positions.average_price is 'The only rounded value: 18 decimal places, half to even. Null if and only if the position is flat';
comment on column positions.last_sequence is 'Highest position_sequence of the fills';
comment on column positions.change_count is 'Number of rows in position_changes for this position';

create table processed_events (
  source text not null,
  event_type text not null,
  event_id text not null,
  content_hash bytea not null,
  event_time timestamp with time zone not null,
  processed_at timestamp with time zone not null default now(),
  constraint processed_events_pkey PRIMARY KEY (source, event_type, event_id),
  constraint processed_events_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint processed_events_event_id_check CHECK (((length(event_id) >= 1) AND (length(event_id) <= 256))),
  constraint processed_events_event_type_check CHECK ((event_type = ANY (ARRAY['NEW'::text, 'FILL'::text, 'CANCELLED'::text, 'CANCEL_REJECTED'::text, 'REPLACED'::text, 'REPLACE_REJECTED'::text, 'REJECTED'::text, 'EXPIRED'::text, 'BUST'::text, 'CORRECT'::text, 'STATUS'::text]))) NOT VALID
);
CREATE INDEX processed_events_processed_at ON public.processed_events USING btree (processed_at);
comment on table processed_events is 'The dedup table: one row per processed execution. Rows older than the dedup window are deleted';
comment on column processed_events.content_hash is 'SHA-256 of the normalised content. The same identity with a different hash is a conflict, not a duplicate';
comment on column processed_events.event_time is 'Timestamp set by the venue; identical each time it sends the execution';

create table quarantined_events (
  id bigint not null generated always as identity,
  reason text not null,
  detail text not null,
  source text,
  event_type text,
  execution_id text,
  account_id text,
  client_order_id text,
  content_hash bytea not null,
  payload text not null,
  other_payload text,
  topic text,
  topic_partition integer,
  topic_offset bigint,
  times_seen integer not null default 1,
  quarantined_at timestamp with time zone not null default now(),
  decision_id bigint,
  constraint quarantined_events_pkey PRIMARY KEY (id),
  constraint quarantined_events_decision_id_fkey FOREIGN KEY (decision_id) REFERENCES operator_decisions(id),
  constraint quarantined_events_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint quarantined_events_reason_check CHECK ((reason = ANY (ARRAY['malformed'::text, 'conflict'::text, 'wrong_order'::text]))),
  constraint quarantined_events_times_seen_check CHECK ((times_seen > 0))
);
CREATE UNIQUE INDEX quarantined_events_once ON public.quarantined_events USING btree (reason, COALESCE(source, ''::text), COALESCE(event_type, ''::text), COALESCE(execution_id, ''::text), content_hash);
CREATE INDEX quarantined_events_open ON public.quarantined_events USING btree (quarantined_at DESC, id DESC) WHERE (decision_id IS NULL);
CREATE INDEX quarantined_events_order ON public.quarantined_events USING btree (account_id, client_order_id, id) WHERE (decision_id IS NULL);
comment on table quarantined_events is 'Executions that must not be applied until an operator decides';
comment on column quarantined_events.reason is 'malformed: unreadable; conflict: known identity with different content; wrong_order: contradicts its order';
comment on column quarantined_events.payload is 'The message as received. Bytes that are not valid UTF-8 are stored as base64 with the prefix base64:';
comment on column quarantined_events.other_payload is 'For a conflict, the content hash that was processed first';
comment on column quarantined_events.decision_id is 'Null until an operator decides. The row stays afterwards to detect duplicates';

create table quote_minutes (
  minute timestamp with time zone not null,
  symbol text not null,
  bid numeric,
  ask numeric,
  lowest_bid numeric,
  highest_ask numeric,
  closures jsonb not null default '[]'::jsonb,
  constraint quote_minutes_pkey PRIMARY KEY (symbol, minute),
  constraint quote_minutes_closures_check CHECK ((jsonb_typeof(closures) = 'array'::text))
);
CREATE INDEX quote_minutes_closed ON public.quote_minutes USING btree (minute) WHERE (closures <> '[]'::jsonb);
CREATE INDEX quote_minutes_minute ON public.quote_minutes USING btree (minute);
comment on table quote_minutes is 'Prices of the open gate, and when it was closed. One row for each minute and symbol, which is never updated';
comment on column quote_minutes.bid is 'The last one of the minute. Null if the gate was closed all the time';
comment on column quote_minutes.closures is 'Array of {code, from, to}. A closure that is longer than its minute continues in the next row';

create table recoveries (
  id bigint not null generated always as identity,
  started_at timestamp with time zone not null default now(),
  ended_at timestamp with time zone,
  progress text[] not null default '{}'::text[],
  left_over text[] not null default '{}'::text[],
  seen_at timestamp with time zone,
  constraint recoveries_pkey PRIMARY KEY (id)
);
comment on table recoveries is 'One row for each run of "tekil recover"';
comment on column recoveries.ended_at is 'Null if it is running or was interrupted';
comment on column recoveries.left_over is 'What it could not do itself';
comment on column recoveries.seen_at is 'When an operator has said that this is done';

create table statement_differences (
  id bigint not null generated always as identity,
  source text not null,
  subject text not null,
  kind text not null,
  execution_id text,
  account_id text,
  client_order_id text,
  symbol text not null,
  theirs jsonb,
  ours jsonb,
  found_at timestamp with time zone not null default now(),
  proposal jsonb,
  decision jsonb,
  settled_at timestamp with time zone,
  constraint statement_differences_pkey PRIMARY KEY (id),
  constraint statement_differences_decision_check CHECK (((decision IS NULL) OR (proposal IS NOT NULL))),
  constraint statement_differences_kind_check CHECK ((kind = ANY (ARRAY['MISSING_HERE'::text, 'MISSING_THERE'::text, 'BUSTED_THERE'::text, 'DIFFERENT'::text, 'POSITION'::text])))
);
CREATE UNIQUE INDEX statement_differences_subject ON public.statement_differences USING btree (source, subject) WHERE (settled_at IS NULL);
comment on table statement_differences is 'Differences between the latest statements and the fills. A row is settled when the difference has gone or changed';
comment on column statement_differences.subject is 'The trade or the position';
comment on column statement_differences.proposal is 'What one operator wants to do about it, and why';
comment on column statement_differences.decision is 'The proposal, with the operator who has agreed to it';

create table statement_positions (
  source text not null,
  account_id text not null,
  symbol text not null,
  quantity numeric not null,
  at timestamp with time zone not null,
  statement_id bigint not null,
  constraint statement_positions_pkey PRIMARY KEY (source, account_id, symbol, statement_id),
  constraint statement_positions_statement_id_fkey FOREIGN KEY (statement_id) REFERENCES statements(id)
);
comment on table statement_positions is 'The positions of each statement. The statement that was imported last decides what counts';

create table statement_sources (
  source text not null,
  answers jsonb not null default '{}'::jsonb,
  learned jsonb not null default '{}'::jsonb,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint statement_sources_pkey PRIMARY KEY (source)
);
comment on table statement_sources is 'How to read the statements of a source, as far as they don''t say it themselves';
comment on column statement_sources.answers is 'What people have answered, as a StatementFormat';
comment on column statement_sources.learned is 'How earlier statements have written dates and numbers. A later one may be unclear by itself';

create table statement_trades (
  source text not null,
  execution_id text not null,
  account_id text,
  client_order_id text,
  symbol text not null,
  side text not null,
  quantity numeric not null,
  price numeric not null,
  busted boolean not null,
  executed_at timestamp with time zone not null,
  statement_id bigint not null,
  constraint statement_trades_pkey PRIMARY KEY (source, execution_id, statement_id),
  constraint statement_trades_statement_id_fkey FOREIGN KEY (statement_id) REFERENCES statements(id),
  constraint statement_trades_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text])))
);
CREATE INDEX statement_trades_time ON public.statement_trades USING btree (executed_at);
comment on table statement_trades is 'The trades of each statement. The statement that was imported last decides what counts';

create table statements (
  id bigint not null generated always as identity,
  source text not null,
  name text not null,
  content_hash bytea not null,
  trades integer not null,
  positions integer not null,
  covers_from timestamp with time zone,
  covers_to timestamp with time zone,
  imported_by text not null,
  imported_at timestamp with time zone not null default now(),
  accounts text[],
  withdrawal jsonb,
  constraint statements_pkey PRIMARY KEY (id),
  constraint statements_content_unique UNIQUE (source, content_hash),
  constraint statements_accounts_check CHECK ((cardinality(accounts) > 0)),
  constraint statements_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint statements_name_check CHECK (((length(name) >= 1) AND (length(name) <= 256))),
  constraint statements_positions_check CHECK ((positions >= 0)),
  constraint statements_time_check CHECK ((((covers_from IS NULL) = (covers_to IS NULL)) AND (covers_from <= covers_to))),
  constraint statements_trades_check CHECK ((trades >= 0))
);
CREATE INDEX statements_source ON public.statements USING btree (source, imported_at);
comment on table statements is 'Statements that were imported, one row for each content';
comment on column statements.covers_from is 'Fills after this time, up to covers_to, must be in the statement. Null if it contains no trades';
comment on column statements.imported_at is 'When it was imported last';
comment on column statements.accounts is 'The accounts that it covers. Null if it covers all accounts of its source';
comment on column statements.withdrawal is 'Who withdrew it, when and why. It counts for nothing then';

create table trading_rule_changes (
  id bigint not null generated always as identity,
  account_id text not null,
  symbol text not null,
  rule jsonb not null,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint trading_rule_changes_pkey PRIMARY KEY (id)
);
comment on table trading_rule_changes is 'Each rule as it was after a change. Rows are only ever inserted';

create table trading_rules (
  account_id text not null default ''::text,
  symbol text not null default ''::text,
  state text not null default 'ACTIVE'::text,
  max_order_quantity numeric,
  max_order_value numeric,
  max_price_distance numeric,
  max_position numeric,
  max_open_quantity numeric,
  max_open_orders integer,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  state_reason text,
  max_price_difference numeric,
  value_currency text,
  exceptions text[] not null default '{}'::text[],
  constraint trading_rules_pkey PRIMARY KEY (account_id, symbol),
  constraint trading_rules_account_id_check CHECK ((account_id ~ '^([A-Za-z0-9][A-Za-z0-9_-]{0,63})?$'::text)),
  constraint trading_rules_max_open_orders_check CHECK ((max_open_orders > 0)),
  constraint trading_rules_max_open_quantity_check CHECK ((max_open_quantity > (0)::numeric)),
  constraint trading_rules_max_order_quantity_check CHECK ((max_order_quantity > (0)::numeric)),
  constraint trading_rules_max_order_value_check CHECK ((max_order_value > (0)::numeric)),
  constraint trading_rules_max_position_check CHECK ((max_position > (0)::numeric)),
  constraint trading_rules_max_price_difference_check CHECK ((max_price_difference > (0)::numeric)),
  constraint trading_rules_max_price_distance_check CHECK ((max_price_distance > (0)::numeric)),
  constraint trading_rules_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000))),
  constraint trading_rules_state_check CHECK ((state = ANY (ARRAY['ACTIVE'::text, 'REDUCE_ONLY'::text, 'HALTED'::text]))),
  constraint trading_rules_symbol_check CHECK ((length(symbol) <= 32))
);
comment on table trading_rules is 'Limits and trading states. All rules that match an order apply to it, so the strictest counts, except for exceptions';
comment on column trading_rules.account_id is 'Empty: all accounts';
comment on column trading_rules.symbol is 'Empty: all symbols';
comment on column trading_rules.max_order_value is 'Quantity times price';
comment on column trading_rules.max_price_distance is 'How far a limit price may be from the current quote, in percent of the quote';
comment on column trading_rules.max_position is 'Largest position of one account in one symbol, long or short, if all its open orders were filled';
comment on column trading_rules.max_open_quantity is 'Largest unfilled quantity of one account in one symbol';
comment on column trading_rules.max_open_orders is 'Largest number of open orders of one account, or of one account in the symbol';
comment on column trading_rules.state_reason is 'Why the state was set last. Null if it was never changed';
comment on column trading_rules.max_price_difference is 'The same as a difference of prices. Where it is set, max_price_distance doesn''t count';
comment on column trading_rules.value_currency is 'The currency of max_order_value. Null: the quote currency of each symbol';
comment on column trading_rules.exceptions is 'The state and limits of this rule that count instead of those of more general rules';

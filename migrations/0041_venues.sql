-- Several venues, and the one to which each order belongs. Processes of earlier versions can work as long as there is only `main`.

-- Up Migration

create table venues (
  name              text        not null primary key,
  state             text        not null default 'ACTIVE' check (state in ('ACTIVE', 'REDUCE_ONLY', 'HALTED')),
  state_reason      text,
  takes_stop_orders boolean     not null default false,
  is_up             boolean,
  checked_at        timestamptz
);

comment on table venues is 'main, and the venues that VENUES named at the last bootstrap';
comment on column venues.is_up is 'The result of the health checks at checked_at. Read it with venue_health';

insert into venues (name, takes_stop_orders) values ('main', true);

create table venue_sources (
  source text not null primary key,
  venue  text not null
);

comment on table venue_sources is 'The venue on whose topic a source first reported. A source without a row counts as one of main';

create table venue_positions (
  account_id text    not null,
  symbol     text    not null,
  venue      text    not null check (venue <> 'main'),
  quantity   numeric not null,
  constraint venue_positions_pkey primary key (account_id, symbol, venue)
);

comment on table venue_positions is 'The part of a position at each further venue; main holds the rest. Changed under the lock of the position';

alter table orders add column venue text, add column routed_by text, add column requested_venue text;

comment on column orders.venue is 'Set at acceptance and never changed. Null if the order was refused, or main was the only venue';
comment on column orders.routed_by is 'Why this venue was chosen: request, position, rule or failover';
comment on column orders.requested_venue is 'The venue that the client asked for, if any';

alter table trading_rules add column venues text[];

comment on column trading_rules.venues is 'The venues for new orders, the preferred one first. Null: the list of a more general rule, or main';

-- Each gets a further parameter with a default.
drop function check_order, booked_quantity;

-- The quantity of a position that the fills and adjustments of one source make up, as of a time. A quantity without a source counts
-- at `main`; splits and renamings count at every venue.
-- `before_steps` is for moved_quantity: the sum ends before the first of these steps.
create or replace function booked_quantity(feed text, account text, traded text, at timestamptz, before_steps bigint[] default '{}')
returns numeric language plpgsql stable as $body$
declare
  further text[] := array(select source from venue_sources where venue <> 'main');
  total   numeric := 0;
  reached bigint := 0;
  step    record;
begin
  for step in
    select s.*, (select a.symbol from position_adjustments p join adjustments a on a.id = p.adjustment_id
                 where p.number = s.step_number and a.kind = 'RENAMING') as old_symbol
    from steps_between_fills(account, traded, -1, 9223372036854775807) s where s.effective_at <= at
  loop
    total := total + filled_quantity(feed, account, traded, at, reached, step.position_sequence);
    reached := greatest(reached, step.position_sequence);
    if step.step_number = any (before_steps) then
      return total;
    elsif step.new_units is not null then
      total := trunc(total * step.new_units / step.old_units, 18);
    elsif step.lot_size is not null then
      total := total - mod(total, step.lot_size);
    elsif step.old_symbol is not null and feed = any (further) then
      total := case step.old_symbol when traded then 0 else total + moved_quantity(array[feed], step.step_number, before_steps) end;
    elsif coalesce(step.source = feed, feed <> all (further)) then
      total := total + step.quantity
        - case when step.old_symbol is null then 0 else moved_quantity(further, step.step_number, before_steps) end;
    end if;
  end loop;
  return total + filled_quantity(feed, account, traded, at, reached, null);
end
$body$;

-- Returns null if an order, or its replacement by an order with other terms, fits its instrument and agrees with all rules.
-- Otherwise returns the code of the refusal and its facts, with the largest quantity that would be accepted. Without a
-- quantity, returns what limits it most. UNQUOTED: the check must be repeated with the quote of another symbol.
-- `closable` comes from route_order: an order only counts as reducing as far as it also reduces what is held at its venue.
--
-- The locks last until the transaction ends:
-- - A change of the rules waits until all orders that were checked before are stored, and later orders see it.
-- - Orders of one account are checked one after the other if a limit depends on its other orders.
create or replace function check_order(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric,
  unit_value numeric, replaced_order text default null, filled numeric default 0, quotes jsonb default '{}',
  closable numeric default null
) returns jsonb language plpgsql volatile as $body$
declare
  impossible jsonb := case
    when exists (select from instruments) then check_instrument(traded, new_quantity, new_price)
  end;
  rule record;
  depends_on_others boolean;
  figures record;
  reducible numeric;
  broken record;
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  rule := combined_rule(account, traded, unit_value, quotes);
  depends_on_others := impossible is not null or rule.state = 'REDUCE_ONLY' or coalesce(
    rule.max_open_quantity, rule.max_position, rule.max_open_orders, rule.max_open_orders_of_symbol) is not null;
  figures := account_figures(depends_on_others, account, traded, traded_side, replaced_order, filled);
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
    reducible := least(figures.reducible, closable);
  end if;
  if new_quantity <= reducible then
    return null;
  end if;
  if rule.state = 'REDUCE_ONLY' then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', rule.state_reason, 'allowedQuantity', trim_scale(reducible)::text);
  end if;
  if broken.name = 'maxOrderValue' and broken.value is null and not quotes ? converting_symbol(traded, rule.value_currency) then
    return jsonb_build_object('code', 'UNQUOTED', 'symbol', converting_symbol(traded, rule.value_currency));
  end if;
  return jsonb_build_object(
    'code', 'LIMIT_EXCEEDED', 'limit', broken.name, 'maximum', trim_scale(broken.maximum)::text,
    'value', trim_scale(broken.value)::text,
    'allowedQuantity', trim_scale(greatest(reducible, tradable_quantity(traded, broken.room)))::text);
end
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
    select coalesce(sum(pending.quantity), 0)
    from (
      select o.symbol, o.side, o.venue, live_quantity(o) as quantity from orders o
      where o.account_id = account and o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
        and o.client_order_id is distinct from other_order
      union all
      -- Fills that are late.
      select o.symbol, o.side, o.venue, o.missing_quantity from orders o
      where o.account_id = account and o.missing_quantity is not null
        and o.status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    ) pending
    where pending.symbol = traded and pending.side = traded_side and coalesce(pending.venue, 'main') = at_venue), 0);
end
$body$;

-- The share of some sources in a step of a renaming: what they held of the old symbol. Negative for the step that empties it.
create or replace function moved_quantity(feeds text[], step_number bigint, before_steps bigint[]) returns numeric
language sql stable as $body$
  with steps as (
    -- The steps of a renaming are numbered in the same order in both positions.
    select p.number, p.account_id, p.symbol, p.symbol = a.symbol as is_old,
           row_number() over (partition by p.symbol order by p.number) as turn
    from position_adjustments given join adjustments a on a.id = given.adjustment_id
    join position_adjustments p
      on p.account_id = a.account_id and p.symbol in (a.symbol, a.terms ->> 'newSymbol') and p.adjustment_id = a.id
    where given.number = step_number
  )
  select coalesce(sum(case when own.is_old then -1 else 1 end
                      * booked_quantity(feed, origin.account_id, origin.symbol, 'infinity', before_steps || origin.number)), 0)
  from steps own join steps origin on origin.turn = own.turn and origin.is_old, unnest(feeds) as feed
  where own.number = step_number and origin.number <> all (before_steps)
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
  listed text[];
  candidate record;
  obstacle text;
  obstacles text[];
  holdings jsonb := '[]';
begin
  perform pg_advisory_xact_lock_shared(hashtextextended('trading rules', 2));
  select count(*) > 1, bool_and(state = 'ACTIVE' and takes_stop_orders and venue_health(is_up, checked_at) <> 'down')
  into are_several, are_open from venues;
  if are_open and not are_several and coalesce(requested, 'main') = 'main' then
    return null;
  end if;

  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  listed := coalesce((
    select r.venues from trading_rules r
    where r.account_id in ('', account) and r.symbol in ('', traded) and r.venues is not null
    order by r.account_id desc, r.symbol desc limit 1), '{main}');
  for candidate in
    with offers as materialized (
      select v.*, array_position(listed, v.name) as place, room, room > 0 and room >= coalesce(new_quantity, 0) as closes_all
      from venues v join venue_quantities(account, traded) q on q.venue = v.name,
           closable_quantity(account, traded, traded_side, v.name, q.quantity, replaced_order, filled) as room
    )
    select o.*, count(*) over () as candidates from offers o
    where case
      when requested is not null then o.name = requested
      when exists (select from offers where closes_all) then o.closes_all
      when exists (select from offers where room > 0) then o.room > 0
      else o.place is not null end
    order by o.place, o.name
  loop
    if candidate.room > 0 and not candidate.closes_all and candidate.candidates > 1 then
      holdings := holdings || jsonb_build_object('venue', candidate.name, 'quantity', trim_scale(candidate.room)::text);
      continue;
    end if;
    obstacle := case
      when candidate.state = 'HALTED' then format('is halted (%s)', candidate.state_reason)
      when venue_health(candidate.is_up, candidate.checked_at) = 'down' then 'is down'
      when is_stop and not candidate.takes_stop_orders then 'takes no stop orders'
      when candidate.closes_all then null
      when candidate.state = 'REDUCE_ONLY' then format('only takes orders that reduce a position there (%s)', candidate.state_reason)
      when candidate.place is null then 'is not listed for this account and symbol' end;
    if obstacle is null then
      return case when are_several then jsonb_build_object('venue', candidate.name, 'closable', candidate.room, 'routedBy', case
        when requested is not null then 'request'
        when candidate.room > 0 then 'position'
        when candidate.place = 1 then 'rule'
        else 'failover' end) end;
    end if;
    obstacles := obstacles || concat(
      candidate.name, case when are_several and requested is null and candidate.room > 0 then ' holds the position and' end, ' ', obstacle);
  end loop;
  return jsonb_build_object('refusal', case
    when holdings <> '[]' then jsonb_build_object('code', 'VENUE_REQUIRED', 'venues', holdings)
    else jsonb_build_object('code', 'VENUE_UNAVAILABLE', 'reason', coalesce(
      array_to_string(obstacles, '; '), coalesce(requested, listed[1]) || ' was removed')) end);
end
$body$;

-- `up`, `down` or `unknown`. A result expires, so that a venue doesn't stay down because nobody checks it any more.
create or replace function venue_health(is_up boolean, checked_at timestamptz) returns text language sql stable as $body$
  select case when checked_at > now() - interval '1 minute' then case when is_up then 'up' else 'down' end else 'unknown' end
$body$;

-- What an account holds of a symbol at each venue.
create or replace function venue_quantities(account text, traded text) returns table (venue text, quantity numeric)
language sql stable as $body$
  with further as (select p.venue, p.quantity from venue_positions p where p.account_id = account and p.symbol = traded)
  select v.name, case v.name
    when 'main' then coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0)
                     - coalesce((select sum(further.quantity) from further), 0)
    else coalesce(f.quantity, 0) end
  from venues v left join further f on f.venue = v.name
$body$;

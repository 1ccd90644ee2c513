-- Margin accounts and their close-out, and the checks of orders with margin and commissions.

-- Up Migration

alter table trading_rules
  add column margin_currency text check (margin_currency is null or account_id <> '' and symbol = ''),
  add column close_out boolean check (close_out is null or close_out and account_id <> '' and symbol = ''),
  add column margin_price text check (margin_price is null or margin_price = 'higher' and account_id <> '' and symbol = ''),
  add column margin_rate numeric check (margin_rate > 0 and margin_rate <= 1);

create index trading_rules_margin_rates on trading_rules (account_id, symbol) where margin_rate is not null;

comment on column trading_rules.margin_currency is 'Makes it a margin account. A restore can leave it beside funds, and then both checks apply';
comment on column trading_rules.margin_rate is 'Replaces the rate of instruments that have one. The most specific rule counts';

alter table instrument_terms
  add column margin_rate numeric check (margin_rate <= 1),
  add column maintenance_rate numeric,
  add constraint instrument_terms_maintenance_rate_check
    check ((margin_rate is null) = (maintenance_rate is null) and maintenance_rate > 0 and maintenance_rate <= margin_rate);

create index instruments_pair on instruments (base_currency, quote_currency);

create table margin_prices (
  symbol      text        not null,
  price       numeric,
  sampled_at  timestamptz not null,
  good_until  timestamptz,
  kept_from   timestamptz,
  awaits_open boolean     not null default false,
  constraint margin_prices_pkey primary key (symbol)
) with (fillfactor = 50);

comment on table margin_prices is 'The prices at which accounts are valued';
comment on column margin_prices.price is 'The last mid behind an open gate. Outside the trading hours it stays';
comment on column margin_prices.good_until is 'Null if the price values no account';
comment on column margin_prices.kept_from is 'When the price was sampled, unless it is that of the last sample';
comment on column margin_prices.awaits_open is 'It has been split, and its market has not been open since';

create table margin_levels (
  account_id     text        not null,
  level          text        not null check (level in ('OK', 'MARGIN_CALL', 'CLOSE_OUT')),
  is_unknown     boolean     not null,
  is_negative    boolean     not null,
  troubled_since timestamptz,
  below_since    timestamptz,
  below_until    timestamptz,
  cover          numeric,
  round_at       timestamptz,
  asked_at       timestamptz,
  obstacle       text,
  constraint margin_levels_pkey primary key (account_id)
) with (fillfactor = 50);

create index margin_levels_level on margin_levels (level);

comment on table margin_levels is 'The last known level of margin accounts. One without a row is OK';
comment on column margin_levels.troubled_since is 'Since then, each sample has found it unknown or below its maintenance margin';
comment on column margin_levels.below_since is 'The first of the samples in a row that have found it below its maintenance margin';
comment on column margin_levels.below_until is 'Without a further sample, that row of samples ends at this time';
comment on column margin_levels.cover is 'Equity divided by maintenance margin, while it is below 1';
comment on column margin_levels.round_at is 'When the next round of its close-out is due. Null: at once';
comment on column margin_levels.asked_at is 'When its close-out has last requested the status of orders';
comment on column margin_levels.obstacle is 'What its close-out waits for, for operators';

alter table orders add column closes_out boolean not null default false;

create index lost_actions_state on lost_actions (state);
create index orders_close_outs on orders (account_id, id desc) where closes_out;
create index orders_without_total on orders (account_id, updated_at)
  where status in ('CANCELLED', 'EXPIRED') and not venue_reports ? 'filledQuantity';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on margin_prices, margin_levels to %s', grantee);
    execute format('grant delete on margin_levels to %s', grantee);
  end loop;
end
$$;

drop function check_order, combined_rule, commitments, lacking_funds;

-- The functions are in alphabetical order, and some call later ones.
set local check_function_bodies = off;

-- The further quantity that `usable` pays for, if each unit after the first `free` ones costs `unit`. With `terms`, it also has to pay
-- the commission, of which 1 costs `exchange`; the result then leaves room for its rounding.
create or replace function affordable_quantity(
  usable numeric, unit numeric, free numeric, terms jsonb, exchange numeric, filled numeric, price numeric
) returns numeric language sql immutable as $body$
  select case when usable < smallest or unit is null then 0 else coalesce(trunc(least(
           round(usable - smallest, 36) / nullif(unit, 0) + free,
           round(usable - rounding + unit * free, 36) / nullif(unit + rate, 0),
           round(usable - rounding, 36) / nullif(rate, 0)), 18), 'Infinity') end
  from (select coalesce(exchange * commission_of(terms, 1 - sign(filled), 0), 0) as smallest,
               exchange * commission_rate(terms, price) as rate,
               exchange * 0.1 ^ (terms ->> 'decimals')::integer * case filled when 0 then 0.5 else 1 end as rounding) commission
$body$;

-- Returns null if an order, or its replacement by an order with other terms, fits its instrument and agrees with all rules.
-- Otherwise returns the code of the refusal and its facts, with the largest quantity that would be accepted. Without a
-- quantity, returns what limits it most. UNQUOTED: the check must be repeated with the quote of another symbol.
-- `closable` comes from route_order: an order only counts as reducing as far as it also reduces what is held at its venue.
-- `is_limit` is false if `new_price` is a stop price. A caller that leaves it out has a limit if that decides the order's value.
-- `terms` are those of the order's commission. An order with `is_reduce_only` needs no margin: check_reduce_only decides about it.
--
-- The locks last until the transaction ends:
-- - A change of the rules waits until all orders that were checked before are stored, and later orders see it.
-- - Orders of one account are checked one after the other if a limit depends on its other orders, or if it has the cash check or margin.
create or replace function check_order(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote_price numeric,
  unit_value numeric, replaced_order text default null, filled numeric default 0, quotes jsonb default '{}',
  closable numeric default null, is_limit boolean default null, terms jsonb default null, is_reduce_only boolean default false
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
  cost numeric := order_cost(
    traded_side, case when coalesce(is_limit, unit_value = abs(new_price)) then new_price end, new_price, quote_price);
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
      account, counted, traded_side, new_quantity, cost, rule.reserve_percent, replaced_order, filled, closable, terms);
    if shortage ->> 'code' = 'INVALID_FOR_SYMBOL' then
      return shortage;
    end if;
  end if;
  if rule.has_margin and shortage is null and not is_reduce_only then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    shortage := lacking_margin(
      account, counted, traded_side, new_quantity, cost, replaced_order, filled, closable, terms, rule.closes_out);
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

-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric,
  out has_margin boolean, out closes_out boolean
) language plpgsql stable as $body$
declare
  r trading_rules;
  unit numeric;
begin
  state := 'ACTIVE';
  has_margin := false;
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
      unit := unit * coalesce((select t.multiplier from instrument_terms t where t.symbol = traded), 1);
      -- Limits in different currencies are compared as quantities. One that can't be checked is the strictest.
      if max_order_value is null
        or value_of_unit is not null and (r.max_order_value * value_of_unit < max_order_value * unit) is not false
      then
        max_order_value := r.max_order_value;
        value_currency := r.value_currency;
        value_of_unit := unit;
      end if;
    end if;
    if r.funds = 'cash' then
      reserve_percent := coalesce(r.reserve_percent, 0);
    end if;
    if r.margin_currency is not null then
      has_margin := true;
      closes_out := r.close_out;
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
$body$;

-- The commission of an order whose fills add up to `quantity`, and at their rates to `amount`. It is rounded once, ties to even.
create or replace function commission_of(terms jsonb, quantity numeric, amount numeric) returns numeric
language plpgsql immutable strict as $body$
declare
  decimals integer := terms ->> 'decimals';
  exact numeric := case when quantity > 0 then greatest(amount, (terms ->> 'minimum')::numeric) else 0 end;
begin
  return case when exact * 10::numeric ^ decimals % 2 = 0.5 then trunc(exact, decimals) else round(exact, decimals) end;
end
$body$;

-- The commission for one unit at a price, before the minimum and the rounding.
create or replace function commission_rate(terms jsonb, price numeric) returns numeric language sql immutable as $body$
  select (terms ->> 'perUnit')::numeric
         + coalesce(abs(price), 0) * (terms ->> 'multiplier')::numeric * (terms ->> 'percent')::numeric * 0.01
$body$;

-- The `CommissionTerms` of a new order: those of its group's earlier orders, or else the most specific schedule. Null if it is free.
create or replace function commission_terms(account text, traded text, own_group text default null) returns jsonb
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  terms jsonb;
begin
  if own_group is not null then
    select commission into terms from orders where account_id = account and group_id = own_group and status <> 'REFUSED' limit 1;
    if found then
      return terms;
    end if;
  end if;
  return (
    select jsonb_build_object(
             'perUnit', trim_scale(s.per_unit)::text, 'percent', trim_scale(s.percent)::text, 'minimum', trim_scale(s.minimum)::text,
             'multiplier', trim_scale(t.multiplier)::text, 'currency', coalesce(s.currency, t.quote_currency),
             'decimals', coalesce(s.decimals, t.money_decimals))
    from (select * from commission_schedules where account_id in ('', account) and symbol in ('', traded)
          order by account_id desc, symbol desc limit 1) s
    join instrument_terms t on t.symbol = traded and t.settlement is not null
    where s.per_unit + s.percent + s.minimum > 0);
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
-- PostgreSQL calculates only the columns that a caller uses.
create or replace function commitments(account text)
returns table (order_id bigint, client_order_id text, is_open boolean, symbol text, side text, venue text, quantity numeric, cost numeric,
               commission numeric, commission_currency text)
language sql stable as $body$
  select order_id, case when order_id is not null then c.client_order_id end, is_open,
         -- Most accounts have no symbol change, and their orders need no look-up.
         case when c.symbol = any (array(select r.symbol from renamings(account) r))
           then counted_symbol(account, c.client_order_id, c.symbol) else c.symbol end,
         side, coalesce(venue, 'main'), quantity, cost,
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
           limit_price, stop_price, quote_evidence as quote, requested_quantity, commission as terms, cumulative_quantity as filled
    from orders o where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, first_order, false, symbol, side, venue, quantity, price, null, null, null, null, null from pending_exits(account)
    -- Most accounts have no group, and this look-up is much cheaper than the call. Unlike `exists`, it always uses the index.
    where (select min(g.symbol) from order_groups g where g.account_id = account and g.status in ('WAITING', 'OPEN')) is not null
    union all
    select id, client_order_id, false, symbol, side, venue, missing_quantity, limit_price, stop_price, quote_evidence, requested_quantity,
           commission, cumulative_quantity
    from orders
    where account_id = account and missing_quantity is not null
      and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    union all
    select null, client_order_id, false, fill ->> 'symbol', fill ->> 'side',
           (select s.venue from venue_sources s where s.source = waiting.source),
           (fill ->> 'quantity')::numeric, (fill ->> 'price')::numeric, null, null, null, null, null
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

-- Compares one amount of a source's statements with the books: the fees of a fill, a cash row or a closing balance. The kind is
-- null if both sides agree. Its plans are kept while an import makes small tables large, so they must use indexes.
create or replace function compare_money(
  feed text, account text, unit text, about jsonb, out subject text, out kind text, out theirs jsonb, out ours jsonb
) language plpgsql stable set enable_seqscan = off set jit = off as $body$
declare
  stated    numeric;
  stated_at timestamptz;
  allowed   numeric := 0;
  booked    numeric;
  entered   numeric := 0;
begin
  subject := money_subject(feed, account, unit, about);
  if about ? 'executionId' then
    -- A statement doesn't say if the fee of a cancelled trade was refunded.
    select case when not t.busted then coalesce((t.fees ->> unit)::numeric, 0) end, t.executed_at into stated, stated_at
    from statement_trades t, lateral (select * from statements where id = t.statement_id limit 1) s
    where t.source = feed and t.execution_id = about ->> 'executionId' and (t.fees is not null or t.busted) and s.withdrawal is null
    order by s.imported_at desc, s.id desc limit 1;
    if not found and about ->> 'executionId' like 'adopted-%' then
      -- The fee of a provisional fill that was replaced belongs to the venue's fill.
      select 0, f.executed_at into stated, stated_at from fills f
      where f.source = feed and f.execution_id = about ->> 'executionId' and f.effective_quantity = 0;
    end if;
  else
    select a.amount, a.at, a.tolerance into stated, stated_at, allowed
    from statement_amounts a, lateral (select * from statements where id = a.statement_id limit 1) s
    where a.subject = compare_money.subject and s.withdrawal is null
    order by s.imported_at desc, s.id desc limit 1;
  end if;

  if about ->> 'kind' = 'BALANCE' then
    -- Transfers, restatements and adopted corrections have the time at which they were entered, which can be after the statement.
    -- The venue doesn't know the firm's commissions.
    select coalesce((select b.balance - coalesce(b.commissions, 0) from balances b where b.account_id = account and b.currency = unit), 0)
           - coalesce(sum(e.amount), 0),
           coalesce(sum(e.amount) filter (where e.source is null or e.reference ~ '^statement-\d+$'), 0)
    into booked, entered
    from money_entries e where e.account_id = account and e.currency = unit and e.occurred_at >= stated_at
      and e.source is distinct from 'tekil-commission';
    if abs(booked + entered - stated) < abs(booked - stated) then
      booked := booked + entered;
    end if;
  elsif stated is not null then
    select sum(m.amount) into booked from compared_movements(feed, account, unit, about) m;
  elsif about ? 'movementId' then
    select m.amount into booked from compared_movements(feed, account, unit, about) m
    where m.movement_id = about ->> 'movementId' and m.amount <> 0
      and not is_named_movement(feed, account, unit, m.kind, m.movement_id, m.execution_id)
      and exists (select from statements s
                  where s.source = feed and s.withdrawal is null and s.compares_money and m.occurred_at > s.covers_from
                    and m.occurred_at <= s.covers_to and (s.accounts is null or account = any (s.accounts)))
      and not exists (select from statement_amounts a join statements s on s.id = a.statement_id
                      where a.money ? 'from' and (a.account_id, a.currency, a.money ->> 'kind') = (account, unit, m.kind)
                        and m.occurred_at >= (a.money ->> 'from')::timestamptz and m.occurred_at < (a.money ->> 'to')::timestamptz
                        and s.source = feed and s.withdrawal is null);
    kind := case when found then 'MISSING_THERE' end;
  end if;

  if abs(stated - coalesce(booked, 0)) > allowed then
    kind := case when booked is null then 'MISSING_HERE' else 'DIFFERENT' end;
    theirs := jsonb_build_object(
      'quantity', trim_scale(stated)::text, 'executedAt', to_char(stated_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'));
  end if;
  ours := case when booked is not null then jsonb_build_object('quantity', trim_scale(booked)::text) end;
end
$body$;

-- An amount at a row of exchange_rate. Only a quotient is rounded. NaN if it isn't known, so that a sum isn't known either.
create or replace function converted(amount numeric, price numeric, divides boolean) returns numeric language sql immutable as $body$
  select case when amount = 0 then 0
              else coalesce(case when divides then round(round(amount, 36) / price, 18) else amount * price end, 'NaN') end
$body$;

-- The instrument whose mid converts one currency into another; no row if there is none. `price` is null unless it is good.
create or replace function exchange_rate(unit text, into_unit text) returns table (symbol text, price numeric, divides boolean)
language sql stable as $body$
  select null, 1, false where unit = into_unit
  union all
  select pair.symbol,
         (select m.price from margin_prices m where m.symbol = pair.symbol and m.good_until > statement_timestamp() and m.price > 0),
         pair.base_currency = into_unit
  from (
    select i.symbol, i.base_currency from instruments i
    where unit <> into_unit
      and (i.base_currency = unit and i.quote_currency = into_unit or i.base_currency = into_unit and i.quote_currency = unit)
    -- A currency future has the same currencies as its pair.
    order by exists (select from instrument_terms t where t.symbol = i.symbol and t.multiplier <> 1), i.symbol limit 1) pair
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
      (t.quote_currency, c.quantity * t.multiplier * case when c.cost is not null or c.side = 'sell' then greatest(c.cost, 0) end * (1 + 0.01 * coalesce(
        (select reserve_percent from trading_rules r where r.account_id = account and r.symbol = '' and r.funds = 'cash'), 0))),
      (t.base_currency, case when c.side = 'sell' and t.settlement = 'spot' then c.quantity * t.multiplier else 0 end),
      (c.commission_currency, c.commission)
    ) leg (currency, amount)
    where (c.client_order_id = other_order) is not true and leg.currency is not null
    group by leg.currency
  ) r using (currency)
$body$;

-- Stores the level of each margin account at the latest sample, and each change with an audit entry and an event. Does nothing while
-- another connection is doing it. The event is on the account's latest accepted order; while that is locked, the account is left out.
-- It is one statement, so a process that freezes holds no lock.
create or replace function judge_margin_levels(are_books_complete boolean) returns void
language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
begin
  if not pg_try_advisory_xact_lock(hashtextextended('margin levels', 7)) then
    return;
  end if;
  delete from margin_levels l
  where not exists (select from trading_rules r where r.account_id = l.account_id and r.symbol = '' and r.margin_currency is not null);

  with valued as materialized (
    select r.account_id, v.currency, v.equity, v.initial_margin, v.maintenance_margin, v.is_flat,
           not are_books_complete or v.equity is null and not v.is_flat as is_unknown
    from trading_rules r, value_account(r.account_id, false) v where r.margin_currency is not null
  ), judged as materialized (
    select v.*, before, s.below_since, s.sampled_at, coalesce(v.equity < 0, l.is_negative, false) as is_negative,
           case when v.is_unknown or is_below then coalesce(l.troubled_since, now()) end as troubled_since,
           case when v.is_unknown then before
                when v.is_flat then 'OK'
                when s.below_since <= s.sampled_at - interval '1 s' then 'CLOSE_OUT'
                when v.equity < v.initial_margin * case before when 'OK' then 1 else 1.05 end then 'MARGIN_CALL'
                else 'OK' end as level
    from valued v left join margin_levels l using (account_id),
    lateral (select coalesce(l.level, 'OK') as before,
                    not v.is_unknown and not v.is_flat and v.equity < v.maintenance_margin as is_below) state,
    (select max(sampled_at) as latest from margin_prices) sample,
    lateral (select latest as sampled_at, case when is_below then
               case when l.below_until >= latest then l.below_since else latest end end as below_since) s
    -- Most accounts were fine, and still are.
    where l.account_id is not null or v.is_unknown or v.equity < v.initial_margin
  ), changed as materialized (
    select j.*, (select id from orders o where o.account_id = j.account_id and status <> 'REFUSED' order by id desc limit 1) as order_id,
           jsonb_build_object(
             'level', level, 'currency', currency, 'equity', trim_scale(equity)::text, 'initialMargin', trim_scale(initial_margin)::text,
             'maintenanceMargin', trim_scale(maintenance_margin)::text) as figures
    from judged j where level <> before
  ), extended as (
    update orders o
    set reported_through = o.reported_through + (o.reported_through = o.last_event_sequence)::integer,
        last_event_sequence = o.last_event_sequence + 1
    where o.id = any (array(select id from orders where id = any (array(select order_id from changed)) for update skip locked))
    returning o.account_id, o.client_order_id, o.last_event_sequence
  ), postponed as materialized (
    select account_id from changed where order_id is not null except select account_id from extended
  ), interrupted as (
    -- A sample that is not below the maintenance margin ends the second, also for an account that is left out.
    update margin_levels set below_since = null, below_until = null
    where account_id = any (array(select account_id from postponed join judged using (account_id) where below_since is null))
  ), events as (
    insert into order_events (account_id, client_order_id, sequence, type, detail)
    select account_id, e.client_order_id, e.last_event_sequence, 'MARGIN_CHANGED', c.figures || jsonb_build_object('previousLevel', c.before)
    from extended e join changed c using (account_id)
  ), audited as (
    insert into audit_log (action, subject, reason, done_by, old_value, new_value, input)
    select 'change margin level', account_id || ' ' || level,
           case when is_flat then 'it has no position' else format('its equity is %s %s', round(equity, 2), currency) end,
           'tekil', jsonb_build_object('level', before), figures, '{}'
    from changed where account_id not in (select account_id from postponed) order by account_id
  )
  insert into margin_levels as l (account_id, level, is_unknown, is_negative, troubled_since, below_since, below_until, cover)
  select account_id, level, is_unknown, is_negative, troubled_since, below_since,
         case when below_since is not null then sampled_at + interval '10 s' end,
         case when below_since is not null then round(equity / nullif(maintenance_margin, 0), 6) end
  from (
    select account_id, level, is_unknown, is_negative, troubled_since, below_since, sampled_at, equity, maintenance_margin from judged j
    where account_id not in (select account_id from postponed) and (below_since is not null or not exists (
      select from margin_levels k
      where k.account_id = j.account_id and k.below_since is null
        and (k.level, k.is_unknown, k.is_negative) = (j.level, j.is_unknown, j.is_negative)))
  ) news
  on conflict on constraint margin_levels_pkey do update
  set level = excluded.level, is_unknown = excluded.is_unknown, is_negative = excluded.is_negative,
      troubled_since = excluded.troubled_since, below_since = excluded.below_since, below_until = excluded.below_until,
      cover = excluded.cover, round_at = case when l.level = excluded.level then l.round_at end,
      obstacle = case when l.level = excluded.level then l.obstacle end;
end
$body$;

-- What is left of the position of each bracket that has released some of it. The fills and adjustments are followed in the sequence in
-- which they happened, as they count after all busts and corrections. Whenever the account held less than its brackets had entered, the
-- youngest lost the difference, and a later purchase doesn't give it back. A cancelled bracket keeps nothing from the end of its last
-- exit on. Brackets from before a split or a symbol change are left out.
create or replace function kept_quantities(account text, traded text, held_side text, at_venue text)
returns table (group_id text, kept numeric)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  sign integer := case held_side when 'buy' then 1 else -1 end;
  held_now numeric := held_for_exits(account, traded, held_side, at_venue);
  owned numeric := (select sign * q.quantity from venue_quantities(account, traded) q where q.venue = at_venue)
    - unbooked_fees(account, traded, held_side);
  redefined_at timestamptz := coalesce(greatest(
    (select max(effective_at) from position_adjustments where account_id = account and symbol = traded and new_units is not null),
    (select max(effective_at) from renamings(account) where symbol = traded)), '-infinity');
  -- A fill has the time at which its transaction began, which can be before that of an earlier fill.
  margin constant interval := '1 min';
  watched text[];
  since timestamptz;
  since_sequence bigint;
  -- The youngest bracket has the first place in these three. A byte of `holders` is 1 while its bracket has a quantity.
  ids text[];
  quantities numeric[];
  holders bytea;
  has_ended boolean[];
  total numeric := 0;
  step record;
  quantity numeric;
  youngest integer;
begin
  select array_agg(g.group_id), greatest(min(g.accepted_at) - margin, redefined_at) into watched, since from watched_brackets() g
  where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.accepted_at >= redefined_at
    and g.progress #>> '{state,released}' <> '0';
  if watched is null then
    return;
  end if;
  -- The share of an older bracket follows from its own fills, unless it has released some. Then it is followed from its start, too.
  for step in
    select g.accepted_at, g.updated_at from order_groups g
    where (g.account_id, g.symbol, g.side, g.venue) = (account, traded, held_side, at_venue) and g.updated_at >= redefined_at
      and g.status in ('DONE', 'CANCELLED') and g.progress #>> '{state,released}' <> '0' order by g.updated_at desc
  loop
    exit when step.updated_at < since;
    since := greatest(least(since, step.accepted_at - margin), redefined_at);
  end loop;
  since_sequence := coalesce((
    select position_sequence from fills where account_id = account and symbol = traded and booked_at < since
    order by position_sequence desc limit 1), -1);
  -- A bracket that has ended since then had its share of the position, which a younger one must not get afterwards.
  select array_agg(g.group_id order by g.accepted_at desc, g.group_id desc) into ids from (
    select * from order_groups where account_id = account and symbol = traded and status in ('WAITING', 'OPEN')
    union all
    select * from order_groups
    where account_id = account and symbol = traded and status in ('DONE', 'CANCELLED') and updated_at >= since
  ) g
  where (g.side, g.venue) = (held_side, at_venue) and g.accepted_at >= redefined_at and g.request ?| '{stopLoss,takeProfit}';
  quantities := array_fill(0, array[cardinality(ids)]);
  holders := decode(repeat('00', cardinality(ids)), 'hex');
  has_ended := array_fill(false, array[cardinality(ids)]);

  for step in
    with places as materialized (
      select jsonb_object_agg(id, place) as of_group from unnest(ids) with ordinality m (id, place)
    ), brackets as materialized (
      select g.*, place::integer from unnest(ids) with ordinality m (id, place), lateral (
        select b.group_id, b.accepted_at, case when not b.request ? 'entry' then (b.request ->> 'quantity')::numeric end as given,
               b.status = 'CANCELLED' or b.status = 'DONE' and b.cancel_requested_at is not null as is_cancelled
        from order_groups b where b.account_id = account and b.group_id = m.id offset 0) g
    ), steps (at, sequence, change, place, own_change) as (
      -- The venue's clock may differ from Tekil's, but a fill is neither before its order nor after its booking.
      select greatest(least(greatest(f.executed_at, o.accepted_at), f.booked_at), since), f.position_sequence, signed,
             ((select of_group || '{}' from places) ->> o.group_id)::integer, signed
      from fills f, lateral (
        select accepted_at, venue, orders.group_id from orders
        where account_id = account and client_order_id = f.client_order_id offset 0) o,
      lateral (select f.effective_quantity * case f.side when held_side then 1 else -1 end as signed) s
      where f.account_id = account and f.symbol = traded and coalesce(o.venue, 'main') = at_venue and f.position_sequence > since_sequence
      union all
      select c.*, null, null from changes_beside_fills(account, traded, held_side, at_venue, since) c
      union all
      select b.accepted_at, null, 0, b.place, coalesce(b.given, 0) + case when b.accepted_at >= since then 0 else (
               select coalesce(sum(f.effective_quantity * case f.side when held_side then 1 else -1 end), 0) from orders o, lateral (
                 select * from fills where account_id = account and client_order_id = o.client_order_id offset 0) f
               where o.account_id = account and o.group_id = b.group_id and f.position_sequence <= since_sequence) end
      from brackets b where b.given is not null or b.accepted_at < since
      union all
      select coalesce((
               select max(e.recorded_at) from orders o join order_events e using (account_id, client_order_id)
               where o.account_id = account and o.group_id = b.group_id and o.group_role <> 'entry'
                 and e.type not in ('GROUP_CHANGED', 'MARGIN_CHANGED')),
               b.accepted_at), null, 0, b.place, null
      from brackets b where b.is_cancelled
    )
    select at, sequence, place, own_change,
           owned - sum(change) over () + sum(change) over (order by at, sequence rows unbounded preceding) as held
    from steps
    union all
    select 'infinity', null, null, null, held_now
    order by at, sequence
  loop
    if not has_ended[step.place] then
      has_ended[step.place] := step.own_change is null;
      quantity := coalesce(quantities[step.place] + step.own_change, 0);
      total := total + greatest(quantity, 0) - greatest(quantities[step.place], 0);
      quantities[step.place] := quantity;
      holders := set_byte(holders, step.place - 1, (quantity > 0)::integer);
    end if;
    while held_now is not null and total > greatest(step.held, 0) loop
      youngest := position('\x01'::bytea in holders);
      quantity := least(quantities[youngest], total - greatest(step.held, 0));
      quantities[youngest] := quantities[youngest] - quantity;
      holders := set_byte(holders, youngest - 1, (quantities[youngest] > 0)::integer);
      total := total - quantity;
    end loop;
  end loop;
  return query select * from unnest(ids, quantities) k (id, quantity) where k.id = any (watched);
end
$body$;

-- The cash check. Returns null if an account can pay for an order and has what it sells. Otherwise returns the facts of the refusal.
-- Without a quantity, returns what limits it most. `new_cost` is the highest price that the order may pay, and `closable`
-- comes from route_order: a position can only be sold at the venue that holds it. `terms` are those of the order's commission, which
-- only counts for a buy that doesn't just reduce a short position.
--
-- Call it after taking the account's lock. Fills don't take that lock, so the function is stable: it reads balances, positions and
-- orders in one snapshot. Its plan is made once, with the settings of `planByKey`.
create or replace function lacking_funds(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, reserve_percent numeric,
  replaced_order text, filled numeric, closable numeric default null, terms jsonb default null
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  t instrument_terms;
  old_quantity numeric := 0;
  old_cost numeric := 0;
  old_commission numeric := 0;
  pending numeric;
  factor numeric;
  short record;
begin
  select * into t from instrument_terms where symbol = traded and settlement in ('full', 'spot');
  if not found then
    return '{"code": "INVALID_FOR_SYMBOL", "rule": "settlement", "expected": "full or spot", "allowedQuantity": null}';
  end if;
  if replaced_order is not null then
    select c.quantity, greatest(c.cost, 0), coalesce(c.commission, 0) into old_quantity, old_cost, old_commission
    from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  -- Until the venue has answered a replacement, the larger quantity and the higher price count.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  factor := t.multiplier * (1 + 0.01 * reserve_percent);
  if terms is not null and (traded_side = 'sell' or exists (
    select from positions p where p.account_id = account and p.symbol = traded and p.quantity < 0
      and pending <= (select -e.held - e.buying from exposure(account, traded, replaced_order) e)))
  then
    terms := null;
  end if;

  select need.currency, required, available,
         case when charged is null then coalesce(div(usable * 1e18, nullif(need.unit, 0)) * 1e-18, 0)
              else affordable_quantity(usable, need.unit, 0, charged, 1, filled, new_cost) end as room
  into short
  from (
    select t.quote_currency as currency, old_cost * factor as old_unit,
           case when new_cost is not null or traded_side = 'sell' then greatest(new_cost, old_cost) * factor end as unit
    union all
    select t.base_currency, t.multiplier, t.multiplier where traded_side = 'sell' and t.settlement = 'spot'
    union all
    select null, 1, 1 where traded_side = 'sell' and t.settlement = 'full'
    union all
    select terms ->> 'currency', 0, 0 where terms ->> 'currency' <> t.quote_currency
  ) need
  cross join lateral (select case when need.currency = terms ->> 'currency' then terms end as charged) c
  left join funds(account, replaced_order) f on f.currency = need.currency,
  lateral (
    select case when need.currency is null
             then least((select e.held - e.selling from exposure(account, traded, replaced_order) e), closable - filled)
             else coalesce(f.balance - f.reserved, 0) end as available
    offset 0
  ) a,
  -- A replacement may always keep what its order has reserved.
  lateral (select greatest(available, need.old_unit * old_quantity + case when charged is null then 0 else old_commission end) as usable,
                  need.unit * pending + coalesce(pending_commission(charged, filled, pending, new_cost), 0) as required) u
  where (need.unit is distinct from 0 or charged is not null) and (required <= usable) is not true
  order by room
  limit 1;
  if not found or short.room = 'Infinity' then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', short.currency, 'required', trim_scale(short.required)::text,
    'available', trim_scale(short.available)::text,
    'allowedQuantity', trim_scale(case when short.room >= old_quantity then tradable_quantity(traded, filled + short.room) else 0 end)::text);
end
$body$;

-- The margin check. Returns null if an order only reduces a position, or if the equity covers the used margin with it. Otherwise returns
-- the facts of the refusal. Without a quantity, returns what limits it most. `terms` are those of its commission, at `new_cost`.
--
-- Call it after taking the account's lock. Like lacking_funds, it reads everything in one snapshot, and its plan is made once.
create or replace function lacking_margin(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, replaced_order text, filled numeric,
  closable numeric, terms jsonb, closes_out boolean
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  old_quantity numeric := 0;
  pending numeric;
  own record;
  commission numeric := 0;
  exchange numeric;
  free numeric;
  required numeric;
  reducible numeric;
  room numeric;
begin
  if replaced_order is not null then
    if keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    select c.quantity into old_quantity from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  if closes_out and exists (select from margin_levels where account_id = account and level = 'CLOSE_OUT') then
    return '{"code": "REDUCE_ONLY", "reason": "the account is being closed out, so an order needs reduceOnly", "allowedQuantity": "0"}';
  end if;
  -- Until the venue has answered a replacement, the larger quantity counts.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;

  select v.currency, v.equity - v.used_margin as available, nullif(o.unit, 'NaN') as unit, o.currency is not null as has_rate,
         coalesce(o.missing, v.missing) as missing
  into own
  from value_account(account, true, replaced_order) v left join order_margin(account, traded, traded_side, replaced_order) o on true;
  if terms is not null then
    select nullif(converted(1, x.price, x.divides), 'NaN'), coalesce(own.missing, 'a good price of ' || x.symbol,
             format('an instrument that pairs %s with %s', terms ->> 'currency', own.currency))
    into exchange, own.missing
    from (select) always left join exchange_rate(terms ->> 'currency', own.currency) x on true;
    commission := pending_commission(terms, filled, pending, new_cost) * exchange;
  end if;
  -- Most orders fit even if nothing offsets them, and the other orders needn't be read again.
  if own.unit * pending + commission <= own.available then
    return null;
  end if;

  reducible := least((account_figures(true, account, traded, traded_side, replaced_order, filled)).reducible, closable);
  if new_quantity <= reducible then
    return null;
  end if;
  if not own.has_rate then
    return jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'marginRate', 'expected', 'profit',
                              'allowedQuantity', trim_scale(nullif(reducible, 0))::text);
  end if;
  if own.available is null or own.unit is null or terms is not null and exchange is null then
    return jsonb_build_object('code', 'NO_QUOTE', 'reason', own.missing, 'allowedQuantity', trim_scale(reducible)::text);
  end if;
  select o.free into free from order_margin(account, traded, traded_side, replaced_order) o;
  required := case when pending is not null then own.unit * greatest(pending - free, 0) + commission end;
  if required <= own.available then
    return null;
  end if;
  room := affordable_quantity(own.available, own.unit, free, terms, exchange, filled, new_cost);
  if room = 'Infinity' then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', own.currency, 'required', trim_scale(required)::text,
    'available', trim_scale(own.available)::text, 'allowedQuantity',
    trim_scale(greatest(reducible, case when room >= old_quantity then tradable_quantity(traded, filled + room) end))::text);
end
$body$;

-- The good price of a symbol, and the margins of one unit in its quote currency. Each is null if it isn't known, and `missing` says why.
-- Margins use `lowest_price` if the price is below it.
create or replace function margin_terms(account text, traded text, lowest_price numeric)
returns table (currency text, settlement text, multiplier numeric, price numeric, rate numeric, initial numeric, maintenance numeric,
               missing text)
language sql stable as $body$
  select t.quote_currency, t.settlement, t.multiplier, m.price, rate, worth * rate,
         worth * case when r.margin_rate is null then t.maintenance_rate
                      else round(round(rate * t.maintenance_rate, 36) / t.margin_rate, 18) end,
         case when t.settlement is null then 'the settlement of ' when m.price is null then 'a good price of '
              else 'the margin rate of ' end || traded
  from instrument_terms t
  left join margin_prices m on m.symbol = t.symbol and m.good_until > statement_timestamp()
  left join lateral (
    select margin_rate from trading_rules where account_id in ('', account) and symbol in ('', traded) and margin_rate is not null
    order by account_id desc, symbol desc limit 1) r on true,
  lateral (
    select case when t.settlement = 'profit' and t.margin_rate is not null then coalesce(r.margin_rate, t.margin_rate) end as rate,
           case when m.price is not null then greatest(abs(m.price), lowest_price) * t.multiplier end as worth) one
  where t.symbol = traded
$body$;

-- What an order adds to the used margin, in the account's currency: `unit` for each unit after the first `free` ones, which the position
-- and the other orders leave it. `unit` is NaN if it isn't known. No row without a margin account or a rate.
create or replace function order_margin(account text, traded text, traded_side text, other_order text)
returns table (currency text, unit numeric, free numeric, missing text) language sql stable as $body$
  select r.margin_currency, converted(t.initial, x.price, x.divides),
         (select greatest(case traded_side when 'buy' then 1 else -1 end * (e.selling - e.buying - 2 * e.held), 0)
          from exposure(account, traded, other_order) e),
         case when t.initial is null then t.missing when x.price is null then coalesce(
           'a good price of ' || x.symbol, format('an instrument that pairs %s with %s', t.currency, r.margin_currency)) end
  from trading_rules r
  cross join lateral margin_terms(account, traded, case when r.margin_price is not null then (
    select abs(p.average_price) from positions p where p.account_id = account and p.symbol = traded) end) t
  left join lateral exchange_rate(t.currency, r.margin_currency) x on true
  where r.account_id = account and r.symbol = '' and r.margin_currency is not null and t.rate is not null
$body$;

-- What the commitments of an account add to its initial margin, apart from one order: for each symbol, the margin of the larger position
-- that its buys or its sells can make, and the commissions. An amount that isn't known is NaN.
create or replace function ordered_margins(account text, takes_higher boolean, other_order text)
returns table (currency text, amount numeric, missing text) language sql stable as $body$
  with committed as materialized (
    select symbol, side, quantity, commission, commission_currency from commitments(account)
    where (client_order_id = other_order) is not true
  )
  select t.currency, coalesce(growth * t.initial, 'NaN'), coalesce(t.missing, 'the settlement of ' || c.symbol)
  from (
    select symbol, coalesce(sum(quantity) filter (where side = 'buy'), 0) as buying,
           coalesce(sum(quantity) filter (where side = 'sell'), 0) as selling
    from committed group by symbol
  ) c
  left join lateral (select * from positions where account_id = account and symbol = c.symbol offset 0) p on true
  left join lateral margin_terms(account, c.symbol, case when takes_higher then abs(p.average_price) end) t on true,
  lateral (select coalesce(p.quantity, 0) as held) h, lateral (select greatest(held + buying, selling - held) - abs(held) as growth) g
  where growth > 0
  union all
  select commission_currency, commission, null from committed where commission > 0
$body$;

-- What the commission of an order grows by if a further quantity is filled at a price. Null without terms.
create or replace function pending_commission(terms jsonb, filled numeric, quantity numeric, price numeric) returns numeric
language sql immutable as $body$
  select commission_of(terms, filled + quantity, (filled + quantity) * commission_rate(terms, price))
         - commission_of(terms, filled, filled * commission_rate(terms, price))
$body$;

-- Values an account at the stored prices. The order check, withdrawals, the margin call and the close-out all use it.
--
-- `used_margin` needs `with_orders`, and leaves out `other_order`. It includes the commissions that open orders may still cost.
-- A figure that isn't known is null, and `missing` names one thing that it lacks. Only `used_margin` depends on open orders, so they
-- never prevent a close-out. Neither does a positive balance that no instrument converts: in a margin account, it counts as zero.
-- An account without margin has only its equity, in the currency of its first entry.
create or replace function value_account(account text, with_orders boolean, other_order text default null)
returns table (currency text, equity numeric, initial_margin numeric, maintenance_margin numeric, used_margin numeric,
               is_flat boolean, missing text)
language sql stable as $body$
  select own.currency, case when is_known or not own.has_margin and own.currency is not null then nullif(total.equity, 'NaN') end,
         case when is_known then total.initial end, case when is_known then total.maintenance end,
         case when is_known and with_orders then nullif(total.initial + total.ordered, 'NaN') end, total.is_flat, total.missing
  from (
    select r.margin_currency is not null as has_margin, r.margin_price is not null as takes_higher, coalesce(r.margin_currency, (
      select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = (account, b.currency, 1)
      where b.account_id = account order by e.recorded_at, e.amount, b.currency limit 1)) as currency
    from (select) always left join trading_rules r on r.account_id = account and r.symbol = ''
    offset 0
  ) own, lateral (
    select coalesce(sum(case when is_trifle then 0 else converted(c.equity, x.price, x.divides) end), 0) as equity,
           coalesce(sum(converted(c.initial, x.price, x.divides)), 0) as initial,
           coalesce(sum(converted(c.maintenance, x.price, x.divides)), 0) as maintenance,
           coalesce(sum(converted(c.ordered, x.price, x.divides)), 0) as ordered,
           bool_or(c.has_margin) is not true as is_flat,
           min(coalesce(c.missing, case when x.price is null and (c.equity <> 0 and not is_trifle or c.initial + c.ordered <> 0) then
             coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, own.currency)) end)) as missing
    from (
      select part.currency, sum(part.equity) as equity, sum(initial) as initial, sum(maintenance) as maintenance,
             sum(ordered) as ordered, bool_or(part.has_margin) as has_margin,
             min(part.missing) filter (where part.equity + initial + ordered = 'NaN') as missing
      from (
        select b.currency, b.balance as equity, 0 as initial, 0 as maintenance, 0 as ordered, false as has_margin, null as missing
        from balances b where b.account_id = account and b.balance <> 0
        union all
        select t.currency,
               coalesce(case t.settlement when 'full' then t.price when 'profit' then t.price - p.average_price end
                        * p.quantity * t.multiplier, 'NaN'),
               case when t.settlement = 'profit' and own.has_margin then coalesce(abs(p.quantity) * t.initial, 'NaN') else 0 end,
               case when t.settlement = 'profit' and own.has_margin then coalesce(abs(p.quantity) * t.maintenance, 'NaN') else 0 end,
               0, t.settlement = 'profit', coalesce(t.missing, 'the settlement of ' || p.symbol)
        from positions p
        left join lateral margin_terms(account, p.symbol, case when own.takes_higher then abs(p.average_price) end) t on true
        where p.account_id = account and p.quantity <> 0 and t.settlement is distinct from 'spot'
        union all
        select o.currency, 0, 0, 0, o.amount, false, o.missing from ordered_margins(account, own.takes_higher, other_order) o
        where with_orders and own.has_margin
      ) part
      group by part.currency
    ) c left join lateral exchange_rate(c.currency, own.currency) x on true,
    lateral (select own.has_margin and x.divides is null and c.equity > 0 and c.equity <> 'NaN' as is_trifle) trifle
  ) total, lateral (select own.has_margin and total.equity + total.initial <> 'NaN' as is_known) known
$body$;

-- What the margin of an account lets it pay out in a currency, whatever its balance. Null if that isn't known, and `missing` says why.
-- An account without margin gets no row. Like lacking_margin, its plan is made once.
create or replace function withdrawable(account text, unit text) returns table (amount numeric, missing text)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
begin
  if not exists (select from trading_rules r where r.account_id = account and r.symbol = '' and r.margin_currency is not null) then
    return;
  end if;
  return query
  select case
           when x.divides is not null then nullif(converted(v.equity - v.used_margin, x.price, x.divides), 'NaN')
           -- A balance that no instrument converts isn't a part of the equity.
           when v.equity >= v.used_margin then 'Infinity'
           when v.equity < v.used_margin then 0 end,
         coalesce(v.missing, 'a good price of ' || x.symbol)
  from value_account(account, true) v left join lateral exchange_rate(v.currency, unit) x on true;
end
$body$;

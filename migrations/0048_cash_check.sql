-- The money of positions, multipliers in order values, and the cash check.

-- Up Migration

alter table positions add column settled jsonb;

comment on column positions.settled is 'The terms of the symbol, and what was posted for the position by them. Null without terms';
comment on column positions.realised_profit is 'Without the multiplier';

alter table order_replacements add column quote_price numeric;

comment on column order_replacements.quote_price is 'The price at which a market order would have traded when the order was last checked';

alter table trading_rules
  add column funds text constraint trading_rules_funds_check check (funds is null or funds = 'cash' and account_id <> '' and symbol = ''),
  add column reserve_percent numeric check (reserve_percent between 0 and 100);

comment on column trading_rules.funds is 'cash: the account must be able to pay for its orders. Null: no check';
comment on column trading_rules.reserve_percent is 'What the cash check adds to the price for fees and slippage';

drop function combined_rule(text, text, numeric, jsonb);

-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric
) language plpgsql stable as $body$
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

-- What may still be filled for an account, as `exposure` counts it, with the highest price that the account may pay for it. A sell pays
-- only if its price is negative. `cost` is null for a market buy whose quote was lost in a restore.
create or replace function commitments(account text)
returns table (client_order_id text, symbol text, side text, quantity numeric, cost numeric) language sql stable as $body$
  select client_order_id, symbol, side, quantity, case when cost is not null or side = 'sell' then greatest(cost, 0) end
  from (
    select o.client_order_id, o.symbol, o.side, o.pending as quantity, greatest(
             coalesce(sign * o.limit_price, greatest(
               sign * o.stop_price, sign * (o.quote_evidence ->> case o.side when 'buy' then 'ask' else 'bid' end)::numeric)),
             case when o.requested_quantity is not null or o.limit_price is null then (
               -- The last replacement that the venue has confirmed, and those that it may still carry out.
               select max(coalesce(sign * r.sent_limit_price, greatest(sign * r.sent_stop_price, sign * r.quote_price)))
               from (
                 select r.*, max(r.attempt) filter (where r.status = 'REPLACED') over () as confirmed from order_replacements r
                 where r.account_id = account and r.client_order_id = o.client_order_id
                   and r.status in ('REPLACED', 'PENDING', 'UNANSWERED')
               ) r
               where r.attempt >= coalesce(r.confirmed, 0)) end) as cost
    from (
      select o.*, greatest(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity, 0) as pending from orders o
      where o.account_id = account and o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
      union all
      -- Fills that are late.
      select o.*, o.missing_quantity from orders o
      where o.account_id = account and o.missing_quantity is not null
        and o.status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    ) o, lateral (select case o.side when 'buy' then 1 else -1 end as sign) s
    union all
    -- Fills that wait for a decision.
    select null, fill ->> 'symbol', fill ->> 'side', (fill ->> 'quantity')::numeric,
           case fill ->> 'side' when 'buy' then 1 else -1 end * (fill ->> 'price')::numeric
    from (
      select execution::jsonb as fill from parked_executions where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select payload::jsonb from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
      -- No condition of a caller may be evaluated on a malformed payload.
      offset 0
    ) waiting
    -- Without it, PostgreSQL would calculate the cost once for each use.
    offset 0
  ) pending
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
      (t.quote_currency, c.cost * (1 + 0.01 * coalesce(
        (select reserve_percent from trading_rules r where r.account_id = account and r.symbol = '' and r.funds = 'cash'), 0))),
      (t.base_currency, case when c.side = 'sell' and t.settlement = 'spot' then 1 else 0 end)
    ) leg (currency, unit)
    where (c.client_order_id = other_order) is not true
    group by leg.currency
  ) r using (currency)
$body$;

-- The cash check. Returns null if an account can pay for an order and has what it sells. Otherwise returns the facts of the refusal.
-- Without a quantity, returns what limits it most. `new_cost` is the highest price that the order may pay.
--
-- Call it after taking the account's lock. Fills don't take that lock, so the function is stable: it reads balances, positions and
-- orders in one snapshot. Its plan is made once, with the settings of `planByKey`.
create or replace function lacking_funds(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, reserve_percent numeric,
  replaced_order text, filled numeric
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
    select c.quantity, coalesce(c.cost, 0) into old_quantity, old_cost from commitments(account) c where c.client_order_id = replaced_order;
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
    select case when need.currency is null then (select e.held - e.selling from exposure(account, traded, replaced_order) e)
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
  -- Unlike the limits, the cash check also applies to an order that reduces a position.
  if rule.reserve_percent is not null then
    perform pg_advisory_xact_lock(hashtextextended(account, 3));
    shortage := lacking_funds(
      account, traded, traded_side, new_quantity,
      -- `unit_value` has no sign. At a negative price, the seller pays.
      case traded_side when 'buy' then least(unit_value, greatest(new_price, quote_price)) else -least(new_price, quote_price) end,
      rule.reserve_percent, replaced_order, filled);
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
    figures := account_figures(true, account, traded, traded_side, replaced_order, filled);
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
  if broken.name = 'maxOrderValue' and broken.value is null and not quotes ? converting_symbol(traded, rule.value_currency) then
    return jsonb_build_object('code', 'UNQUOTED', 'symbol', converting_symbol(traded, rule.value_currency));
  end if;
  return jsonb_build_object(
    'code', 'LIMIT_EXCEEDED', 'limit', broken.name, 'maximum', trim_scale(broken.maximum)::text,
    'value', trim_scale(broken.value)::text, 'allowedQuantity', trim_scale(allowed)::text);
end
$body$;

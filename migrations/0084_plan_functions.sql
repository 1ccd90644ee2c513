-- The functions that know of plans and of the firm's own entries.

-- Up Migration

-- The functions are in alphabetical order, and some call later ones.
set local check_function_bodies = off;

-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check. `lacks_terms` is true if only the default plan restricts the state.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric,
  out has_margin boolean, out closes_out boolean, out lacks_terms boolean
) language plpgsql stable as $body$
declare
  r trading_rules;
  unit numeric;
begin
  state := 'ACTIVE';
  has_margin := false;
  lacks_terms := false;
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
    lacks_terms := r.default_plan is not null or lacks_terms and r.plan is distinct from 'unchecked';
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
  lacks_terms := lacks_terms and state = 'ACTIVE' and not has_margin and reserve_percent is null;
  if lacks_terms then
    state := 'REDUCE_ONLY';
    state_reason := 'the account has no terms yet; an operator has to choose its plan';
  end if;
  -- A percentage means nothing where a difference is set.
  max_price_distance := case when max_price_difference is null then max_price_distance end;
end
$body$;

-- The `CommissionTerms` of a new order: those of its group's earlier orders, or else the most specific schedule. Null if it is free.
-- Those of the account come first, then those of its plan.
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
    from (select case account_id when '' then 3 else 1 end as place, symbol, per_unit, percent, minimum, currency, decimals
          from commission_schedules where account_id in ('', account) and symbol in ('', traded)
          union all
          select 2, symbol, per_unit, percent, minimum, currency, decimals from plan_commissions
          where plan = (select plan from trading_rules where account_id = account and symbol = '') and symbol in ('', traded)
          order by place, symbol desc limit 1) s
    join instrument_terms t on t.symbol = traded and t.settlement is not null
    where s.per_unit + s.percent + s.minimum > 0);
end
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
    -- The venue doesn't know the firm's commissions, swaps, conversions and charges.
    select coalesce((select b.balance - coalesce(b.commissions, 0) from balances b where b.account_id = account and b.currency = unit), 0)
           - (select coalesce(sum(m.amount), 0) from current_movements m
              where m.account_id = account and m.source = 'tekil-firm' and m.currency = unit)
           - coalesce(sum(e.amount), 0),
           coalesce(sum(e.amount) filter (where e.source is null or e.reference ~ '^statement-\d+$'), 0)
    into booked, entered
    from money_entries e where e.account_id = account and e.currency = unit and e.occurred_at >= stated_at
      and e.source is distinct from 'tekil-commission' and e.source is distinct from 'tekil-firm';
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

-- The last price of each symbol in a result of price_snapshot, and a hash of all else that the levels of its holders rest on, apart from
-- the accounts themselves. So a change for many accounts writes nothing, and one that is soon undone costs little.
-- The symbol '' stands for the instruments that an account lacks.
create or replace function margin_bases(prices jsonb, are_books_complete boolean) returns table (symbol text, price numeric, basis bigint)
language sql stable as $body$
  select key, (value ->> 'lastPrice')::numeric, hashtextextended(row(
           are_books_complete, value ->> 'price' is null, value ->> 'lastPrice' is null,
           case when (value -> 'isDoubtful')::boolean then value ->> 'drift' end,
           (select t from instrument_terms t where t.symbol = key),
           array(select (r.symbol, r.margin_rate, r.min_margin_rate) from trading_rules r
                 where r.account_id = '' and r.symbol in ('', key) and coalesce(r.margin_rate, r.min_margin_rate) is not null
                 order by r.symbol),
           array(select f from plan_margin_rates f where f.symbol in ('', key) order by f.symbol, f.plan),
           (select (p.base_currency, p.quote_currency) from currency_pairs p where p.symbol = key),
           case key when '' then (select coalesce(sum(hashtextextended(p.symbol || p.base_currency || p.quote_currency, 0)), 0)
                                  from currency_pairs p where p.symbol > '')
                                 + (select count(settlement) from instrument_terms t where t.symbol > '') end)::text, 0)
  from jsonb_each(prices)
$body$;

-- The margin rate of a symbol in an account: that of the most specific rule or else the instrument, and at least each floor. Null if the
-- symbol has none. `initial` and `maintenance` are the margins of one unit at a price of 1, and the latter always keeps its share.
create or replace function margin_rates(account text, traded text, draft jsonb default null)
returns table (currency text, settlement text, multiplier numeric, rate numeric, initial numeric, maintenance numeric,
               min_initial numeric, min_maintenance numeric)
language sql stable as $body$
  select quote_currency, settlement, multiplier, rate, multiplier * rate,
         multiplier * case rate when margin_rate then maintenance_rate
                                else round(round(rate * maintenance_rate, 36) / margin_rate, 18) end,
         min_margin, round(round(min_margin * maintenance_rate, 36) / margin_rate, 18)
  from (
    select t.*, case when t.settlement = 'profit' and t.margin_rate is not null then greatest(
             coalesce((select r.margin_rate from margin_rules(draft) r
                       where r.account_id in ('', account) and r.symbol in ('', traded) and r.margin_rate is not null
                       order by r.account_id desc, r.symbol desc limit 1), t.margin_rate),
             (select max(r.min_margin_rate) from margin_rules(draft) r
              where r.account_id in ('', account) and r.symbol in ('', traded) and r.min_margin_rate is not null),
             (select f.min_margin_rate from plan_margin_rates f
              where f.symbol in ('', traded)
                and f.plan = (select r.plan from margin_rules(draft) r where r.account_id = account and r.symbol = '')
              order by f.symbol desc limit 1)) end as rate
    from instrument_terms t where t.symbol = traded
    offset 0
  ) terms
$body$;

-- The margin terms of the trading rules. `draft` is a rule with the members of the API that counts instead of the stored one. So a change
-- can be judged without locking its row, which a halt may need. Without a draft, the planner reduces this to the table.
create or replace function margin_rules(draft jsonb)
returns table (account_id text, symbol text, margin_currency text, close_out boolean, margin_price text, margin_rate numeric,
               min_margin_rate numeric, plan text)
language sql stable as $body$
  select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate, plan
  from (
    select account_id, symbol, margin_currency, close_out, margin_price, margin_rate, min_margin_rate, plan, false as is_draft
    from trading_rules
    union all
    select draft ->> 'accountId', draft ->> 'symbol', draft ->> 'margin', (draft ->> 'closeOut')::boolean, draft ->> 'marginPrice',
           (draft ->> 'marginRate')::numeric, (draft ->> 'minMarginRate')::numeric, draft ->> 'plan', true
  ) r
  where case when is_draft then draft is not null
             else draft is null or account_id <> draft ->> 'accountId' or symbol <> draft ->> 'symbol' end
$body$;

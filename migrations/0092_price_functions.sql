-- The functions that know of certain prices, and of orders that only reduce.

-- Up Migration

-- The functions are in alphabetical order, and call one another.
set local check_function_bodies = off;

-- The instrument whose price converts one currency into another; no row if there is none. `price` is null unless it is good.
-- `low`, `high` and `drift` are those of a rate in price_range, for `exchanged`. Only a positive price converts.
create or replace function exchange_rate(unit text, into_unit text, prices jsonb default null, valued text default 'price')
returns table (symbol text, price numeric, divides boolean, low numeric, high numeric, drift numeric)
language sql stable as $body$
  select null, 1, false, 1, 1, null where unit = into_unit
  union all
  select pair.symbol, case when m.price > 0 then m.price end, pair.base_currency = into_unit,
         case when m.rate_low > 0 then m.rate_low end, case when m.rate_high > 0 then m.rate_high end, m.rate_drift
  from currency_pairs pair left join lateral price_range(pair.symbol, valued, prices) m on true
  where unit <> into_unit and least(pair.base_currency, pair.quote_currency) = least(unit, into_unit)
    and greatest(pair.base_currency, pair.quote_currency) = greatest(unit, into_unit)
$body$;

-- What an account has (positive) or owes (negative), converted at a row of exchange_rate: in the case `best` at the end that favours the
-- account, and otherwise at the other one. NaN if it isn't known; at best, such a debt is worth nothing.
create or replace function exchanged(amount numeric, valued text, divides boolean, low numeric, high numeric, drift numeric)
returns numeric language plpgsql immutable as $body$
declare
  price numeric := case when ((amount > 0) = (valued = 'best')) = divides then low else high end;
begin
  return case when valued = 'best' and amount < 0 and price is null then 0
              when drift is null then converted(amount, price, divides)
              when valued <> 'best' then converted(amount, price, divides) * case when amount > 0 then 1 - drift else 1 end
              else converted(amount, price, divides) * greatest(1 + sign(amount) * drift, 0) end;
end
$body$;

-- Handles the writes to margin_prices that know no readings. A split clears the readings. The sample of a process of 0.6.0 is a single
-- quote, so it is only stored while no later process samples; after a minute of that, its price is newer than the readings.
create or replace function guard_readings() returns trigger language plpgsql as $body$
declare
  is_sample boolean := new.sampled_at > old.sampled_at;
begin
  if is_sample and new.sampled_at < old.band_until then
    return null;
  end if;
  if is_sample then
    new.source := null;
    new.priced_at := null;
  end if;
  if new.awaits_open and new.price is null and old.price is not null then
    -- A symbol that trades may be quoted in the new units already, so its price bounds nothing. A halt may have come too late, so the
    -- prices before it count, too.
    select least(old.price, old.bid, m.recent_low), greatest(old.price, old.ask, m.recent_high), m.read_at
    into new.unsplit_low, new.unsplit_high, new.unsplit_at
    from symbol_price(old.symbol) m
    where m.is_kept or exists (select from trading_rules r where r.account_id = '' and r.symbol = old.symbol and r.state = 'HALTED');
  end if;
  if is_sample and new.sampled_at > old.band_until + interval '1 minute' or new.awaits_open and new.price is null then
    select into new.history, new.source, new.low, new.high, new.low_mid, new.high_mid, new.bid, new.ask, new.priced_at
      null, null, null, null, null, null, null, null, null;
  end if;
  return new;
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
  reducible numeric;
  short record;
begin
  select * into t from instrument_terms where symbol = traded and settlement in ('full', 'spot');
  -- The account may hold what this check would have refused: another kind of symbol, or a short position. Reducing that needs no money.
  if t.symbol is null or t.settlement = 'full' and traded_side = 'buy' and exists (
    select from positions p where p.account_id = account and p.symbol = traded and p.quantity < 0)
  then
    select least(greatest(case traded_side when 'sell' then e.held - e.selling else -e.held - e.buying end + filled, 0), closable)
    into reducible from exposure(account, traded, replaced_order) e;
    if new_quantity <= reducible then
      return null;
    end if;
  end if;
  if t.symbol is null then
    if replaced_order is not null and keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    return jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'settlement', 'expected', 'full or spot',
                              'allowedQuantity', trim_scale(nullif(reducible, 0))::text);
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
    'allowedQuantity', trim_scale(greatest(
      case when short.room >= old_quantity then tradable_quantity(traded, filled + short.room) else 0 end,
      case when reducible > filled then reducible end))::text);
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
           value -> 'isSuspect', value -> 'recentLow', value -> 'recentHigh', value -> 'wideSpread',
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

-- The highest (`direction` 1) or lowest (-1) price of an account's fills since a time, in its present units. Null without any.
-- With `unsplit_drift`, the symbol has no price. The quote from before its split then counts, too, moved by that share. Without such a
-- quote, there is no bound.
create or replace function position_bound(account text, traded text, since timestamptz, direction numeric, unsplit_drift numeric)
returns numeric language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  bound numeric;
  step record;
begin
  if unsplit_drift is not null then
    bound := (select case direction when 1 then unsplit_high else -unsplit_low end from margin_prices
              where symbol = traded and unsplit_at = since);
    if bound is null then
      return null;
    end if;
    bound := bound + abs(bound) * unsplit_drift;
  end if;
  for step in
    -- A venue's clock may be ahead.
    select executed_at, effective_price as price, null::numeric as old_units, null::numeric as new_units from fills
    where account_id = account and executed_at > since and booked_at > since and effective_quantity > 0
      and counted_symbol(account, client_order_id, symbol) = traded
    union all
    select effective_at, null, old_units, new_units from position_adjustments
    where account_id = account and symbol = traded and new_units is not null and effective_at > since
    order by 1, 2 nulls first
  loop
    bound := case when step.price is null then round(round(bound * step.old_units, 36) / step.new_units, 18)
                  else greatest(bound, direction * step.price) end;
  end loop;
  return direction * bound;
end
$body$;

-- What a symbol's price may give or take in a case of value_account. Only a certain price does either.
--
-- `low` and `high` are its lowest and highest price, and null if the case has none. `drift` is null unless the case is `best` and the
-- symbol is doubtful.
-- At worst, a position gains only up to `gain_low` or `gain_high`, where it can be closed. A suspect price has neither, so no gain.
-- A sum in a currency has no cost from which a gain could be measured. So `rate_low` and `rate_high` of a suspect price also span the
-- prices before the doubt. Without any, `rate_drift` makes the sum worthless at worst. At best, a position keeps its gain at those.
-- An account's own fills after `fills_from` show what else may be true, see position_bound.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, gain_low numeric, gain_high numeric, rate_low numeric,
               rate_high numeric, rate_drift numeric, fills_from timestamptz)
language sql stable as $body$
  select price, ends.low, ends.high, ends.drift,
         case when not is_suspect then m.low end, case when not is_suspect then m.high end,
         case when valued <> 'price' and recent_low < ends.low then recent_low else ends.low end,
         case when valued <> 'price' and recent_high > ends.high then recent_high else ends.high end,
         case when valued in ('price', 'best') then ends.drift when is_suspect and recent_low is null then 1 end,
         case when valued = 'best' or is_kept then read_at end
  from symbol_price(traded, prices) m, lateral (
    select case when valued = 'price' then price when valued = 'best' then m.low when price is null then null
                when valued = 'worst' then low_mid else m.low end as low,
           case when valued = 'price' then price when valued = 'best' then m.high when price is null then null
                when valued = 'worst' then high_mid else m.high end as high,
           case when valued = 'best' and is_doubtful then m.drift end as drift) ends
$body$;

-- The present prices of symbols, for valuations that must agree or that assume other prices. Decimals are text.
create or replace function price_snapshot(symbols text[]) returns jsonb language sql stable as $body$
  select coalesce(jsonb_object_agg(symbol, jsonb_build_object(
    'price', trim_scale(price)::text, 'lastPrice', trim_scale(last_price)::text, 'low', trim_scale(low)::text,
    'high', trim_scale(high)::text, 'lowMid', trim_scale(low_mid)::text, 'highMid', trim_scale(high_mid)::text,
    'bid', trim_scale(bid)::text, 'ask', trim_scale(ask)::text, 'isDoubtful', is_doubtful is not false,
    'drift', trim_scale(drift)::text) || jsonb_strip_nulls(jsonb_build_object(
    'isSuspect', nullif(is_suspect, false), 'recentLow', recent_low::text, 'recentHigh', recent_high::text, 'readAt', read_at,
    'isKept', nullif(is_kept, false), 'wideSpread', (select history ->> 'wideSpread' from margin_prices m where m.symbol = s.symbol)))), '{}')
  from unnest(symbols) s (symbol) left join lateral symbol_price(symbol) on true
$body$;

-- Stores judgements, and each change of level with an audit entry and an event on the account's latest accepted order. An account whose
-- level or order is locked is left out, and stays due. One without a level has no margin any more.
-- Returns the number of stored accounts, or null if the turn is over. It is one statement, so a process that freezes holds no lock.
create or replace function store_margin_levels(holder uuid, judgements jsonb) returns integer
language plpgsql volatile set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  judged record;
  change jsonb;
  latest bigint;
  accounts text[];
begin
  if not hold_margin_turn(holder, false) then
    return null;
  end if;
  accounts := array(
    select account from jsonb_object_keys(judgements) account
    where coalesce((select true from margin_levels where account_id = account for update skip locked),
                   (select false from margin_levels where account_id = account), true));

  for judged in
    select account, judgements -> account -> 'changes' as changes, judgements -> account ->> 'reason' as reason
    from unnest(accounts) account where judgements -> account -> 'changes' <> '[]'
  loop
    latest := (select id from orders where account_id = judged.account and status <> 'REFUSED' order by id desc limit 1);
    perform from orders where id = latest for update skip locked;
    if latest is not null and not found then
      accounts := array_remove(accounts, judged.account);
      continue;
    end if;
    for change in select jsonb_array_elements(judged.changes) loop
      with extended as (
        update orders
        set reported_through = reported_through + (reported_through = last_event_sequence)::integer,
            last_event_sequence = last_event_sequence + 1
        where id = latest returning client_order_id, last_event_sequence
      )
      insert into order_events (account_id, client_order_id, sequence, type, detail, recorded_at)
      select judged.account, client_order_id, last_event_sequence, 'MARGIN_CHANGED', change, clock_timestamp() from extended;
      insert into audit_log (action, subject, reason, done_by, old_value, new_value, input, done_at)
      values ('change margin level', judged.account || ' ' || (change ->> 'level'), judged.reason, 'tekil',
              jsonb_build_object('level', change -> 'previousLevel'), change - 'previousLevel', '{}', clock_timestamp());
    end loop;
  end loop;

  delete from margin_corridors where account_id = any (accounts);
  with stored as materialized (
    select account, j.* from unnest(accounts) account, jsonb_to_record(judgements -> account) j (
      level text, "isUnknown" boolean, "isNegative" boolean, "hasUncoveredOrders" boolean, cover numeric, slack numeric, marks bigint[],
      corridors jsonb, doubt text)
  ), unmarked as (
    delete from margin_marks where id = any (array(select unnest(marks) from stored))
  ), removed as (
    delete from margin_levels where account_id = any (array(select account from stored where level is null))
  ), watched as (
    insert into margin_corridors (account_id, symbol, basis, low, high)
    select account, c.* from stored, jsonb_to_recordset(corridors) c (symbol text, basis bigint, low numeric, high numeric)
  )
  insert into margin_levels as l (account_id, level, is_unknown, is_negative, has_uncovered_orders, cover, slack, doubt, troubled_since, due_at)
  select account, level, "isUnknown", "isNegative", "hasUncoveredOrders", cover, slack, doubt,
         case when "isUnknown" or level = 'CLOSE_OUT' or doubt is not null then now() end,
         -- It only guards against a change without a mark. Accounts that were valued together don't become due together.
         now() + sign(slack) * (0.5 + random()) * interval '30 minutes'
  from stored where level is not null
  on conflict on constraint margin_levels_pkey do update
  set level = excluded.level, is_unknown = excluded.is_unknown, is_negative = excluded.is_negative, cover = excluded.cover,
      has_uncovered_orders = excluded.has_uncovered_orders, slack = excluded.slack, due_at = excluded.due_at, doubt = excluded.doubt,
      troubled_since = case when excluded.troubled_since is not null then least(l.troubled_since, now()) end,
      round_at = case when (l.level, l.is_unknown, l.has_uncovered_orders)
                           = (excluded.level, excluded.is_unknown, excluded.has_uncovered_orders) then l.round_at end,
      below_since = null, below_until = null;
  return cardinality(accounts);
end
$body$;

-- The price of a symbol, with its band. `price` is null unless it is good. A symbol in `prices`, a result of price_snapshot, is read there.
-- `drift` is the share by which a doubtful price may have moved: its margin rate for each day begun.
-- `is_suspect`: it is doubtful for another reason than its age. `recent_low` and `recent_high` then span the prices before the doubt.
-- `is_kept`: it is not from present trading.
create or replace function symbol_price(traded text, prices jsonb default null)
returns table (price numeric, last_price numeric, low numeric, high numeric, low_mid numeric, high_mid numeric, bid numeric, ask numeric,
               is_doubtful boolean, drift numeric, is_suspect boolean, recent_low numeric, recent_high numeric, read_at timestamptz,
               is_kept boolean)
language sql stable as $body$
  -- The outer query lets the planner leave out the columns that a caller doesn't use.
  select * from (
    select case when is_good then m.price end, m.price,
           least(m.price, case when has_band then m.low end), greatest(m.price, case when has_band then m.high end),
           least(m.price, case when has_band then m.low_mid end), greatest(m.price, case when has_band then m.high_mid end),
           case when has_band then m.bid else m.price end, case when has_band then m.ask else m.price end,
           (is_good and has_band and not is_suspect) is not true,
           coalesce((select t.margin_rate from instrument_terms t where t.symbol = traded), 0.2)
             * (1 + floor(abs(extract(epoch from statement_timestamp() - read_at)) / 86400)),
           is_suspect, case when is_suspect then (m.history -> 'recent' ->> 'low')::numeric end,
           case when is_suspect then (m.history -> 'recent' ->> 'high')::numeric end, read_at, m.kept_from is not null
    from (
      select m.*,
             -- A statement that has waited for a lock sees samples from after its start.
             m.good_until > statement_timestamp() and m.sampled_at < statement_timestamp() + interval '5 s' as is_good,
             m.band_until > statement_timestamp() as has_band,
             -- A halt counts before the next sample has seen it.
             m.is_doubtful and m.source is not null or m.source is distinct from 'operator'
               and (select r.state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = traded) is true as is_suspect,
             coalesce(case when m.price is null then m.unsplit_at end, m.priced_at, m.kept_from, m.sampled_at) as read_at
      from margin_prices m where m.symbol = traded and prices -> traded is null
      offset 0
    ) m
    union all
    select (p ->> 'price')::numeric, (p ->> 'lastPrice')::numeric, (p ->> 'low')::numeric, (p ->> 'high')::numeric,
           (p ->> 'lowMid')::numeric, (p ->> 'highMid')::numeric, (p ->> 'bid')::numeric, (p ->> 'ask')::numeric,
           (p -> 'isDoubtful')::boolean, (p ->> 'drift')::numeric, p ? 'isSuspect', (p ->> 'recentLow')::numeric,
           (p ->> 'recentHigh')::numeric, (p ->> 'readAt')::timestamptz, p ? 'isKept'
    from (select prices -> traded as p) given where p is not null
  ) either
  offset 0
$body$;

-- Values an account. The order check, withdrawals, the margin call and the close-out all use it. `valued` is the case:
-- - `price`: the figures that people see;
-- - `best`: each position and currency at the end of its band that favours the account. It decides what is done against a client;
-- - `worst`: at the worse mid of the last two readings, and `strict`: at the worse end of the band. They decide what a client may do.
-- price_range says how far a price counts in each.
-- `prices` replaces stored prices, see price_snapshot. `closed` lists {symbol, quantity, price} that count as closed, at that price if
-- it is better. `draft` replaces a stored rule for the positions, see margin_rules.
--
-- `used_margin` and `used_maintenance` need `with_orders`, and leave out `other_order`. Only they depend on open orders, so those never
-- prevent a close-out. Neither does a positive balance that no instrument converts: in a margin account, it counts as zero.
-- A figure that isn't known is null, and `missing` names one thing that it lacks. `exposure` is the sum of all that moves with prices.
-- An account without margin has only its equity, in the currency of its first entry.
create or replace function value_account(
  account text, with_orders boolean, other_order text default null, valued text default 'price', prices jsonb default null,
  closed jsonb default null, draft jsonb default null
) returns table (currency text, equity numeric, initial_margin numeric, maintenance_margin numeric, used_margin numeric,
                 is_flat boolean, missing text, used_maintenance numeric, exposure numeric)
language sql stable as $body$
  select own.currency, case when is_known or not own.has_margin and own.currency is not null then nullif(total.equity, 'NaN') end,
         case when is_known then total.initial end, case when is_known then total.maintenance end,
         case when is_known and with_orders then nullif(total.initial + total.ordered, 'NaN') end, total.is_flat, total.missing,
         case when is_known and with_orders then nullif(total.maintenance + total.ordered_maintenance, 'NaN') end,
         case when is_known then total.exposure end
  from (
    select r.margin_currency is not null as has_margin, r.margin_price is not null as takes_higher, coalesce(r.margin_currency, (
      select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = (account, b.currency, 1)
      where b.account_id = account order by e.recorded_at, e.amount, b.currency limit 1)) as currency
    from (select) always left join margin_rules(draft) r on r.account_id = account and r.symbol = ''
    offset 0
  ) own, lateral (
    select coalesce(sum(case when is_trifle then 0 else exchanged(c.equity, valued, divides, low, high, drift) end), 0) as equity,
           coalesce(-sum(exchanged(-c.initial, valued, divides, low, high, drift)), 0) as initial,
           coalesce(-sum(exchanged(-c.maintenance, valued, divides, low, high, drift)), 0) as maintenance,
           coalesce(-sum(exchanged(-c.ordered, valued, divides, low, high, drift)), 0) as ordered,
           coalesce(-sum(exchanged(-c.ordered_maintenance, valued, divides, low, high, drift)), 0) as ordered_maintenance,
           -- At best, a debt in a currency without a price is worth nothing, so it doesn't move.
           coalesce(sum(nullif(exchanged(
             c.notional + 2 * (c.initial + c.ordered) + case when c.currency = own.currency then 0 else abs(c.equity) end,
             valued, divides, low, high, drift), 'NaN')), 0) as exposure,
           bool_or(c.has_margin) is not true as is_flat,
           min(coalesce(c.missing, case when low is null and (c.equity <> 0 and not is_trifle or c.initial + c.ordered <> 0) then
             coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, own.currency)) end)) as missing
    from (
      select part.currency, sum(part.equity) as equity, sum(initial) as initial, sum(maintenance) as maintenance,
             sum(ordered) as ordered, sum(ordered_maintenance) as ordered_maintenance, sum(notional) as notional,
             bool_or(part.has_margin) as has_margin, min(part.missing) filter (where part.equity + initial + ordered = 'NaN') as missing
      from (
        select b.currency, b.balance as equity, 0 as initial, 0 as maintenance, 0 as ordered, 0 as ordered_maintenance, 0 as notional,
               false as has_margin, null as missing
        from balances b where b.account_id = account and b.balance <> 0
        union all
        select p.currency, p.equity, case when own.has_margin then p.initial else 0 end,
               case when own.has_margin then p.maintenance else 0 end, 0, 0, p.notional, p.settlement = 'profit', p.missing
        from valued_positions(account, own.takes_higher, valued, prices, closed, draft) p
        union all
        select o.currency, 0, 0, 0, o.initial, o.maintenance, o.notional, false, o.missing
        from ordered_margins(account, own.takes_higher, other_order, valued, prices) o
        where with_orders and own.has_margin
      ) part
      group by part.currency
    ) c left join lateral exchange_rate(c.currency, own.currency, prices, valued) x on true,
    lateral (select own.has_margin and divides is null and not c.has_margin and c.equity > 0 and c.equity <> 'NaN' as is_trifle) trifle
  ) total, lateral (select own.has_margin and total.equity + total.initial <> 'NaN' as is_known) known
$body$;

-- The positions of an account in a case of value_account, in their quote currencies. An amount that isn't known is NaN.
-- At best, a doubtful position has no loss and no margin, and one without a rate has no margin. At worst, a gain counts
-- only as far as price_range allows.
create or replace function valued_positions(
  account text, takes_higher boolean, valued text, prices jsonb, closed jsonb, draft jsonb default null
)
returns table (symbol text, quantity numeric, currency text, settlement text, price numeric, profit numeric, equity numeric,
               initial numeric, maintenance numeric, notional numeric, missing text)
language sql stable as $body$
  select symbol, quantity, currency, settlement, price, coalesce((price - average_price) * quantity * multiplier, 'NaN'),
         coalesce(((price - case settlement when 'full' then 0 when 'profit' then average_price end) * quantity
                   + case when closed is null then 0 else (
                       select coalesce(sum(c.quantity * greatest(sign(p.quantity) * (c.price - p.price), 0)), 0)
                       from jsonb_to_recordset(closed) c (symbol text, quantity numeric, price numeric) where c.symbol = p.symbol) end
                  ) * multiplier, 'NaN'),
         case when has_margin then size * unit_margin(price, lowest_price, initial, min_initial) else 0 end,
         case when has_margin then size * unit_margin(price, lowest_price, maintenance, min_maintenance) else 0 end,
         abs(quantity * price) * multiplier, missing_term(symbol, settlement, price)
  from (
    select p.symbol, p.quantity, p.average_price, t.*, case when takes_higher then abs(p.average_price) end as lowest_price,
           t.settlement = 'profit' and (valued <> 'best' or m.drift is null and t.rate is not null) as has_margin,
           case when valued = 'price' then m.price
                when m.low is null and (valued <> 'best' or own.bound is null) then null
                when valued <> 'best' and p.quantity > 0
                  then least(m.low, own.bound, greatest(p.average_price, m.gain_low))
                when valued <> 'best'
                  then greatest(m.high, own.bound, least(p.average_price, m.gain_high))
                when m.drift is null then case when p.quantity > 0 then greatest(m.high, own.bound) else least(m.low, own.bound) end
                when p.quantity > 0 then greatest(m.high + abs(m.high) * m.drift, m.rate_high, own.bound, p.average_price)
                else least(m.low - abs(m.low) * m.drift, m.rate_low, own.bound, p.average_price) end as price,
           abs(p.quantity) - case when closed is null then 0 else (
             select coalesce(sum(c.quantity), 0) from jsonb_to_recordset(closed) c (symbol text, quantity numeric)
             where c.symbol = p.symbol) end as size
    from positions p
    left join lateral margin_rates(account, p.symbol, draft) t on true
    left join lateral price_range(p.symbol, valued, prices) m on true
    cross join lateral (
      select case when m.low is null or p.updated_at > m.fills_from then position_bound(
        account, p.symbol, m.fills_from, sign(p.quantity) * case valued when 'best' then 1 else -1 end,
        case when m.low is null then m.drift end) end as bound) own
    where p.account_id = account and p.quantity <> 0 and t.settlement is distinct from 'spot'
    offset 0
  ) p
$body$;

-- What the margin of an account lets it pay out in a currency, whatever its balance. Null if that isn't known, and `missing` says why.
-- The rest must pass the same two tests as an order. An account without margin gets no row. Like lacking_margin, its plan is made once.
create or replace function withdrawable(account text, unit text) returns table (amount numeric, missing text)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  second_test text := (
    select coalesce(r.margin_check, 'worst') from trading_rules r
    where r.account_id = account and r.symbol = '' and r.margin_currency is not null);
begin
  if second_test is null then
    return;
  end if;
  return query
  select case
           when x.divides is not null then nullif(exchanged(available, valued, x.divides, x.low, x.high, x.drift), 'NaN')
           -- A balance that no instrument converts isn't a part of the equity.
           when available >= 0 then 'Infinity'
           when available < 0 then 0 end,
         coalesce(v.missing, 'a good price of ' || x.symbol)
  from unnest(array['price', second_test]) valued cross join value_account(account, true, null, valued) v
  left join lateral exchange_rate(v.currency, unit, null, valued) x on true,
  lateral (select v.equity - case valued when 'worst' then v.used_maintenance else v.used_margin end as available) test
  -- Without positions and orders, nothing can be closed out. But no doubtful price may cover a debt.
  where valued = 'price' or (v.is_flat and v.used_margin = 0) is not true
    or exists (select from balances b where b.account_id = account and b.balance < 0)
    or exists (select from positions p where p.account_id = account and p.quantity < 0)
  order by 1 nulls first limit 1;
end
$body$;

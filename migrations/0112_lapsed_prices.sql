-- For withdrawals and orders, a position whose price has lapsed counts as lost in full, and no longer stops its whole account.

-- Up Migration

-- The functions call each other, and are created in the order of their names.
set local check_function_bodies = off;

-- What each commitment of an account needs in a case of value_account, apart from one order. An amount that isn't known is NaN.
--
-- `quantity` is the part that adds margin: it lets the position grow beyond its present size, long or short, together with what counts
-- before it on its side. Fills on their way count first, then stops, then the other orders, the oldest first.
-- In the cases `price` and `prudent`, it is margined at the price. In the others, it is margined where it would trade, but its initial
-- margin is never below that at the price. price_range can demand more.
--
-- If the price has lapsed, only what closes the position is free. The rest needs its whole value instead of margin and spread: a buy
-- with a limit what it can cost, and any other order at least the last price.
create or replace function committed_margins(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (order_id bigint, is_open boolean, symbol text, side text, quantity numeric, currency text, initial numeric,
               maintenance numeric, spread numeric, notional numeric, missing text, commission numeric, commission_currency text)
language plpgsql stable rows 5 set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
declare
  c record;
  own record;
  free numeric;
  awaited numeric;
  trades_at numeric;
  lost numeric;
begin
  for c in
    select order_id, is_open, symbol, side, quantity, limit_price, stop_price, quote, cost, commission, commission_currency
    from commitments(account) where (client_order_id = other_order) is not true
    order by symbol, side, is_open, stop_price is null, order_id
  loop
    if (c.symbol, c.side) is distinct from (symbol, side) then
      select t.*, m.price, m.ask - m.bid as spread, case c.side when 'buy' then m.ask else m.bid end as quote_price,
             coalesce(p.quantity, 0) as held, greatest(case when takes_higher then abs(p.average_price) end, m.order_price) as lowest_price,
             valued <> 'best' or (not m.is_doubtful and t.rate is not null) is true as has_margin,
             m.is_lapsed, greatest(abs(m.lapsed_low), abs(m.lapsed_high)) as lapsed_value
      into own
      from (select) always left join positions p on p.account_id = account and p.symbol = c.symbol
      left join margin_rates(account, c.symbol) t on true left join price_range(c.symbol, valued, prices) m on true;
      free := abs(own.held) + case c.side when 'buy' then -own.held else own.held end;
      if own.is_lapsed then
        free := least(free, abs(own.held));
      end if;
      symbol := c.symbol;
      side := c.side;
      currency := own.currency;
      missing := missing_term(symbol, own.settlement, own.price);
    end if;
    order_id := c.order_id;
    is_open := c.is_open;
    commission := c.commission;
    commission_currency := c.commission_currency;
    quantity := greatest(c.quantity - free, 0);
    free := greatest(free - c.quantity, 0);
    if quantity > 0 and own.has_margin then
      -- No single quote counts against an account in its best case.
      trades_at := case when valued in ('price', 'prudent', 'best') then own.price else own.quote_price end;
      awaited := case when c.is_open and valued not in ('price', 'prudent') then awaited_price(side, c.limit_price, c.stop_price, trades_at) end;
      trades_at := coalesce(awaited, trades_at);
      initial := quantity * unit_margin(own.price, greatest(abs(trades_at), own.lowest_price), own.initial, own.min_initial);
      maintenance := quantity * unit_margin(trades_at, own.lowest_price, own.maintenance, own.min_maintenance);
      spread := c.quantity * own.multiplier * paid_spread(valued, coalesce(
        case when awaited is null then (c.quote ->> 'ask')::numeric - (c.quote ->> 'bid')::numeric end, own.spread));
      notional := quantity * abs(trades_at) * own.multiplier;
      if own.is_lapsed then
        lost := quantity * own.multiplier * case when side = 'buy' and c.limit_price > 0 then c.cost else greatest(c.cost, own.lapsed_value) end;
        initial := greatest(initial, lost);
        maintenance := greatest(maintenance, lost);
        spread := 0;
      end if;
    else
      initial := 0;
      maintenance := 0;
      spread := 0;
      notional := 0;
    end if;
    return next;
  end loop;
end
$body$;

-- Names the symbols without a good price, and those with a suspect one, on which a withdrawal or an order of a margin account depends.
-- `traded` is the order's symbol, and `unit` the currency of its commission or of the withdrawal. A list without a symbol is null.
create or replace function doubtful_symbols(account text, traded text, unit text, out lapsed text, out suspect text)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
begin
  select string_agg(s.symbol, ', ' order by s.symbol) filter (where m.price is null),
         string_agg(s.symbol, ', ' order by s.symbol) filter (where m.is_suspect)
  into lapsed, suspect
  from (
    select valued_symbols(account)
    union select traded
    union select x.symbol
    from (select unit union select quote_currency from instrument_terms where symbol = traded
          union select commission_currency from commitments(account) where commission > 0) c (currency),
         trading_rules r, exchange_rate(c.currency, r.margin_currency) x
    where r.account_id = account and r.symbol = ''
  ) s (symbol), symbol_price(s.symbol) m;
end
$body$;

drop function if exists exchange_rate;

-- The instrument whose price converts one currency into another; no row if there is none. `price` is null unless it is good.
-- `low`, `high` and `drift` are those of price_range, for `exchanged`. Only a positive price converts.
-- At a lapsed price, a sum is lost in full like a position: `drift` makes it worthless, and the wider ends double a debt.
create or replace function exchange_rate(unit text, into_unit text, prices jsonb default null, valued text default 'price')
returns table (symbol text, price numeric, divides boolean, low numeric, high numeric, drift numeric, is_lapsed boolean)
language sql stable as $body$
  select null, 1, false, 1, 1, null, false where unit = into_unit
  union all
  select pair.symbol, case when m.price > 0 then m.price end, pair.base_currency = into_unit,
         case when m.low > 0 then case when m.is_lapsed then least(m.low, m.lapsed_low * 0.5) else m.low end end,
         case when m.high > 0 then greatest(m.high, m.lapsed_high * 2) end, m.rate_drift, m.is_lapsed
  from currency_pairs pair left join lateral price_range(pair.symbol, valued, prices) m on true
  where unit <> into_unit and least(pair.base_currency, pair.quote_currency) = least(unit, into_unit)
    and greatest(pair.base_currency, pair.quote_currency) = greatest(unit, into_unit)
$body$;

-- The margin check. Returns null if an order adds no margin, or if it passes both margin_tests. Otherwise returns the facts of the
-- refusal. Without a quantity, returns what limits it most. `terms` are those of its commission, at `new_cost`. `awaited` is its
-- awaited_price. An order with `is_reduce_only` needs no margin: check_reduce_only decides about it.
-- A shortage beside a lapsed price is NO_QUOTE. Beside another doubt, its `reason` names the symbols.
--
-- Call it after taking the account's lock. Like lacking_funds, it reads everything in one snapshot, and its plan is made once.
create or replace function lacking_margin(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, replaced_order text, filled numeric,
  closable numeric, terms jsonb, is_reduce_only boolean, awaited numeric, quote_price numeric, quoted_spread numeric
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  trades_at numeric := coalesce(awaited, quote_price);
  old_quantity numeric := 0;
  pending numeric;
  rule record;
  commission numeric := 0;
  exchange numeric;
  missing text;
  reducible numeric;
  offsetting numeric;
  exempt numeric;
  test record;
  required numeric;
  room numeric;
  least_room numeric := 'Infinity';
  refusal jsonb;
  doubts record;
begin
  if replaced_order is not null then
    if keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    select c.quantity into old_quantity from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  select r.margin_currency as currency, coalesce(r.margin_check, 'worst') as second_test,
         r.close_out is true and exists (select from margin_levels where account_id = account and level = 'CLOSE_OUT') as is_closing
  into rule from trading_rules r where r.account_id = account and r.symbol = '';
  if is_reduce_only and not rule.is_closing then
    return null;
  end if;
  -- Until the venue has answered a replacement, the larger quantity counts.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  if terms is not null then
    select nullif(-exchanged(-1, 'prudent', x.divides, x.low, x.high, null), 'NaN'),
           coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', terms ->> 'currency', rule.currency))
    into exchange, missing
    from (select) always left join exchange_rate(terms ->> 'currency', rule.currency, null, 'prudent') x on true;
    commission := pending_commission(terms, filled, pending, new_cost) * exchange;
  end if;
  -- Most orders have their initial margin even in the worst case and if nothing offsets them. They pass both tests with one valuation.
  if not rule.is_closing and rule.second_test = 'worst' then
    perform from value_account(account, true, replaced_order, 'worst') v, order_needs(account, traded, trades_at, quoted_spread, 'worst') o
    where (o.initial + o.spread) * pending + commission <= v.equity - v.used_margin;
    if found then
      return null;
    end if;
  end if;

  select least(greatest(held - ordered + filled, 0), closable), greatest(2 * held - ordered, 0),
         greatest(least(2 * held - ordered, held - trading) + filled, 0)
  into reducible, offsetting, exempt
  from (
    select coalesce(sum(c.quantity), 0) as ordered, coalesce(sum(c.quantity) filter (
             where not c.is_open or awaited_price(traded_side, c.limit_price, c.stop_price, quote_price) is null), 0) as trading
    from commitments(account) c where c.symbol = traded and c.side = traded_side and (c.client_order_id = replaced_order) is not true
  ) others, coalesce((
    select case traded_side when 'sell' then p.quantity else -p.quantity end from positions p
    where p.account_id = account and p.symbol = traded), 0) as held;
  if rule.is_closing then
    if exists (select from close_out_claims c where c.account_id = account and c.symbol = traded and c.side = traded_side) then
      exempt := case when awaited is null then reducible else 0 end;
      return case when (new_quantity <= exempt) is not true then jsonb_build_object(
        'code', 'REDUCE_ONLY', 'reason', 'the position is being closed out, so an order must close a part of it at once',
        'allowedQuantity', trim_scale(exempt)::text) end;
    end if;
  end if;
  if is_reduce_only or new_quantity <= reducible then
    return null;
  end if;
  if not exists (select from margin_rates(account, traded) t where t.rate is not null) then
    -- Such a position has no margin, so it must never turn around.
    exempt := reducible;
    refusal := jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'marginRate', 'expected', 'profit',
                                  'allowedQuantity', trim_scale(nullif(exempt, 0))::text);
  end if;
  if new_quantity <= exempt then
    return null;
  end if;
  if rule.is_closing then
    return jsonb_build_object(
      'code', 'REDUCE_ONLY', 'reason', 'the account is being closed out', 'allowedQuantity', trim_scale(exempt)::text);
  end if;
  if refusal is not null then
    return refusal;
  end if;

  for test in
    select * from margin_tests(account, traded, traded_side, replaced_order, trades_at, quoted_spread, offsetting, rule.second_test) t
    order by t.valued <> 'price'
  loop
    if test.available is null or test.unit is null or terms is not null and exchange is null then
      return jsonb_build_object('code', 'NO_QUOTE', 'reason', coalesce(test.missing, missing), 'allowedQuantity', trim_scale(exempt)::text);
    end if;
    if test.is_lapsed then
      -- As in committed_margins, only what closes the position is free.
      test.free := least(test.free, greatest(reducible - filled, 0));
    end if;
    required := test.unit * greatest(pending - test.free, 0) + test.spread * pending + commission;
    continue when required <= test.available;
    room := affordable_quantity(test.available, test.spread, 0, terms, exchange, filled, new_cost);
    if room > test.free then
      room := affordable_quantity(
        test.available - test.spread * test.free, test.unit + test.spread, test.free, terms, exchange, filled, new_cost);
    end if;
    continue when room >= least_room;
    least_room := room;
    refusal := jsonb_build_object(
      'code', 'INSUFFICIENT_FUNDS', 'currency', test.currency, 'required', trim_scale(required)::text,
      'available', trim_scale(test.available)::text, 'allowedQuantity',
      trim_scale(greatest(exempt, case when room >= old_quantity then tradable_quantity(traded, filled + room) end))::text);
  end loop;
  if refusal is null then
    return null;
  end if;
  select * into doubts from doubtful_symbols(account, traded, terms ->> 'currency');
  if doubts.lapsed is not null then
    return jsonb_build_object(
      'code', 'NO_QUOTE', 'reason', 'a good price of ' || doubts.lapsed, 'allowedQuantity', refusal -> 'allowedQuantity');
  end if;
  return refusal || jsonb_strip_nulls(jsonb_build_object('reason', doubts.suspect));
end
$body$;

drop function if exists margin_tests;

-- The two tests of a new order: `price`, in the case `prudent` of value_account, and the case `second_test`. Each unit costs `spread`, and
-- each after the first `free` ones also `unit`. A figure that isn't known is null. `offsetting` is the quantity that adds no margin.
-- `is_lapsed` is true if the price of the order's own symbol has lapsed.
create or replace function margin_tests(
  account text, traded text, traded_side text, other_order text, trades_at numeric, quoted_spread numeric, offsetting numeric,
  second_test text
) returns table (valued text, currency text, available numeric, unit numeric, spread numeric, free numeric, missing text, is_lapsed boolean)
language sql stable as $body$
  select 'price', v.currency, v.equity - v.used_margin, nullif(n.initial, 'NaN'), 0, o.free, coalesce(o.missing, v.missing), n.is_lapsed
  from value_account(account, true, other_order, 'prudent') v, order_margin(account, traded, traded_side, other_order) o,
       order_needs(account, traded, null, null, 'prudent') n
  union all
  select second_test, v.currency, v.equity - case when is_strict then v.used_margin else v.used_maintenance end, unit, o.spread,
         -- The buys and the sells of a symbol share their margin.
         offsetting + (
           select greatest(round(sum(case when is_strict then a.initial else a.maintenance end
                                     * case a.side when traded_side then -1 else 1 end) * o.exchange / nullif(unit, 0), 18), 0)
           from adding_orders(account, o.takes_higher, other_order, second_test, null) a where a.symbol = traded),
         coalesce(v.missing, 'a good price of ' || traded), o.is_lapsed
  from value_account(account, true, other_order, second_test) v, order_needs(account, traded, trades_at, quoted_spread, second_test) o,
  lateral (select second_test = 'strict' as is_strict) test,
  lateral (select nullif(case when is_strict then o.initial else o.maintenance end, 'NaN') as unit) needed
$body$;

drop function if exists order_needs;

-- What one unit of a new order needs in a case of value_account, in the account's currency, like a row of committed_margins. An amount
-- that isn't known is NaN. No row without a margin account or a rate. If the price has lapsed, a unit needs its whole value, at the
-- last price or where it would trade.
create or replace function order_needs(account text, traded text, trades_at numeric, quoted_spread numeric, valued text)
returns table (initial numeric, maintenance numeric, spread numeric, takes_higher boolean, exchange numeric, is_lapsed boolean)
language sql stable as $body$
  select -exchanged(-greatest(unit_margin(m.price, greatest(abs(trades_at), lowest_price), t.initial, t.min_initial), lost),
                    valued, divides, x.low, x.high, null),
         -exchanged(-greatest(unit_margin(coalesce(trades_at, m.price), lowest_price, t.maintenance, t.min_maintenance), lost),
                    valued, divides, x.low, x.high, null),
         -exchanged(-t.multiplier * paid_spread(valued, case when lost is null then coalesce(quoted_spread, m.ask - m.bid) end),
                    valued, divides, x.low, x.high, null),
         r.margin_price is not null, -exchanged(-1, valued, divides, x.low, x.high, null), m.is_lapsed
  from (
    select r.*, case when r.margin_price is not null then (
             select abs(p.average_price) from positions p where p.account_id = account and p.symbol = traded) end as average_price
    from trading_rules r where r.account_id = account and r.symbol = '' and r.margin_currency is not null
    offset 0
  ) r
  cross join margin_rates(account, traded) t left join price_range(traded, valued, null) m on true
  cross join lateral (
    select greatest(r.average_price, m.order_price) as lowest_price,
           case when m.is_lapsed then t.multiplier * greatest(abs(m.lapsed_low), abs(m.lapsed_high), abs(trades_at)) end as lost) least_counted
  left join lateral exchange_rate(t.currency, r.margin_currency, null, valued) x on true
  where t.rate is not null
$body$;

drop function if exists price_range;

-- The prices at which a symbol counts in a case of value_account, for positions, orders and currencies alike.
--
-- `low` and `high` are the ends of its band, and null if the case has none. A doubt extends them to the prices before and during it.
-- `drift` is null unless the case is `best` and the symbol is doubtful.
-- At worst, a position gains only up to `gain_low` or `gain_high`, where it can be closed. A suspect price has neither, so no gain.
-- Its orders are margined at `order_price` or more. If it has no earlier prices, `rate_drift` makes a sum in its currency worthless.
-- An account's own fills after `fills_from` show what else may be true, see position_bound.
--
-- `is_lapsed`: the symbol has had a good price, and has none now. The cases for withdrawals and orders then treat its last one as
-- suspect, and what depends on it as lost in full. The cases `price` and `best` never do. One unit is worth `lapsed_low` if it is held,
-- and `lapsed_high` if it is owed. Both are the last price or, if that was suspect already, the ends of its range.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, gain_low numeric, gain_high numeric, order_price numeric,
               rate_drift numeric, fills_from timestamptz, bid numeric, ask numeric, is_doubtful boolean,
               is_lapsed boolean, lapsed_low numeric, lapsed_high numeric)
language sql stable as $body$
  select case when is_lapsed then last_price else price end, ends.low, ends.high, ends.drift,
         case when is_exact then price when not is_ranged then m.low end,
         case when is_exact then price when not is_ranged then m.high end,
         case when is_ranged then greatest(abs(ends.low), abs(ends.high)) end,
         case when valued in ('price', 'best') then ends.drift when is_lapsed or is_suspect and recent_low is null then 1 end,
         case when valued = 'best' or is_kept and not is_exact then read_at end, bid, ask, is_doubtful, is_lapsed,
         case when is_lapsed then case when is_suspect then ends.low else last_price end end,
         case when is_lapsed then case when is_suspect then ends.high else last_price end end
  from symbol_price(traded, prices) m, lateral (
    select valued not in ('price', 'best') and price is null and last_price is not null and recent_low is not null as is_lapsed
  ) lapse, lateral (
    select is_suspect or is_lapsed as is_ranged,
           not is_lapsed and (valued = 'price' or valued = 'prudent' and not is_suspect or valued <> 'best' and price is null) as is_exact
  ) kind, lateral (
    select case when is_exact then price
                else least(case when valued in ('best', 'strict') then m.low else low_mid end, recent_low) end as low,
           case when is_exact then price
                else greatest(case when valued in ('best', 'strict') then m.high else high_mid end, recent_high) end as high,
           case when valued = 'best' and is_doubtful then m.drift end as drift) ends
$body$;

-- The positions of an account in a case of value_account, in their quote currencies. An amount that isn't known is NaN.
-- At best, a doubtful position has no loss and no margin, and one without a rate has no margin. At worst, a gain counts
-- only as far as price_range allows.
--
-- If its price has lapsed, a position gives no gain and loses its whole value: a long one falls to zero, and a short one rises by that
-- value. `lost` is what this takes from one unit beyond the worse end of the range. It counts towards the margin, which covers the same risk.
create or replace function valued_positions(
  account text, takes_higher boolean, valued text, prices jsonb, closed jsonb, draft jsonb default null
)
returns table (symbol text, quantity numeric, currency text, settlement text, price numeric, profit numeric, equity numeric,
               initial numeric, maintenance numeric, notional numeric, missing text)
language sql stable as $body$
  select symbol, quantity, currency, settlement, price, coalesce((price - average_price) * quantity * multiplier, 'NaN'),
         coalesce(((price - case settlement when 'full' then 0 when 'profit' then average_price end) * quantity - lost * abs(quantity)
                   + case when closed is null then 0 else (
                       select coalesce(sum(c.quantity * greatest(sign(p.quantity) * (c.price - p.price), 0)), 0)
                       from jsonb_to_recordset(closed) c (symbol text, quantity numeric, price numeric) where c.symbol = p.symbol) end
                  ) * multiplier, 'NaN'),
         case when has_margin then size * greatest(unit_margin(price, lowest_price, initial, min_initial) - lost * multiplier, 0) else 0 end,
         case when has_margin then size * greatest(unit_margin(price, lowest_price, maintenance, min_maintenance) - lost * multiplier, 0)
              else 0 end,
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
                -- A drift of over 100 % takes the other end further.
                when p.quantity > 0 then greatest(m.high + abs(m.high) * m.drift, m.low + abs(m.low) * m.drift, own.bound, p.average_price)
                else least(m.low - abs(m.low) * m.drift, m.high - abs(m.high) * m.drift, own.bound, p.average_price) end as price,
           case when m.is_lapsed then case when p.quantity > 0 then least(p.average_price, m.lapsed_low, own.bound, 0) + least(m.lapsed_low, 0)
                                           else greatest(p.average_price, m.lapsed_high, own.bound) + abs(m.lapsed_high) end
           end as lost_price,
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
  ) p, lateral (select greatest(sign(quantity) * (price - lost_price), 0) as lost) lapse
$body$;

drop function if exists withdrawable;

-- What the margin of an account lets it pay out in a currency, whatever its balance. Null if that isn't known, and `missing` says why.
-- The rest must pass the same two tests as an order. An account without margin gets no row. Like lacking_margin, its plan is made once.
-- `covered` is the same, but it is also known beside a lapsed price, whose positions count as lost in full. If it isn't known, it is 0.
create or replace function withdrawable(account text, unit text) returns table (amount numeric, missing text, covered numeric)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  second_test text := (
    select coalesce(r.margin_check, 'worst') from trading_rules r
    where r.account_id = account and r.symbol = '' and r.margin_currency is not null);
  test record;
  is_valued boolean := true;
begin
  if second_test is null then
    return;
  end if;
  covered := 'Infinity';
  for test in
    select valued, coalesce(v.missing, 'a good price of ' || x.symbol) as missing,
           case
             -- What is paid out at a lapsed price costs as much as a debt.
             when x.divides is not null
               then nullif(exchanged(available, valued, x.divides, x.low, x.high, case when not x.is_lapsed then x.drift end), 'NaN')
             -- A balance that no instrument converts isn't a part of the equity.
             when available >= 0 then 'Infinity'
             when available < 0 then 0 end as amount,
           -- Without positions and orders, nothing can be closed out. But no doubtful price may cover a debt.
           valued = 'price' or (v.is_flat and v.used_margin = 0) is not true
             or exists (select from balances b where b.account_id = account and b.balance < 0)
             or exists (select from positions p where p.account_id = account and p.quantity < 0) as applies
    from unnest(array['price', 'prudent', second_test]) valued cross join value_account(account, true, null, valued) v
    left join lateral exchange_rate(v.currency, unit, null, valued) x on true,
    lateral (select v.equity - case valued when 'worst' then v.used_maintenance else v.used_margin end as available) free
    order by valued <> 'price'
  loop
    if test.amount is not null then
      covered := least(covered, case when test.applies then test.amount end);
    elsif test.valued = 'price' then
      is_valued := false;
      missing := test.missing;
    elsif test.applies or not is_valued and test.valued = 'prudent' then
      return query select null::numeric, test.missing, 0::numeric;
      return;
    end if;
  end loop;
  if is_valued then
    amount := covered;
  else
    missing := coalesce('a good price of ' || (doubtful_symbols(account, null, unit)).lapsed, missing);
  end if;
  return next;
end
$body$;

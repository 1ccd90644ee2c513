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

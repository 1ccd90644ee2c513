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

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

-- What the margin of an account lets it pay out in a currency, whatever its balance. Null if that isn't known, and `missing` says why.
create or replace function withdrawable(account text, unit text) returns table (amount numeric, missing text)
language sql stable as $body$
  select case
           when x.divides is not null then nullif(converted(v.equity - v.used_margin, x.price, x.divides), 'NaN')
           -- A balance that no instrument converts isn't a part of the equity.
           when v.equity >= v.used_margin then 'Infinity'
           when v.equity < v.used_margin then 0 end,
         coalesce(v.missing, 'a good price of ' || x.symbol)
  from value_account(account, true) v left join lateral exchange_rate(v.currency, unit) x on true
$body$;

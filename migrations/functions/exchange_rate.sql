-- The instrument whose price converts one currency into another; no row if there is none. `price` is null unless it is good.
-- `low`, `high` and `drift` are those of price_range, for `exchanged`. Only a positive price converts.
create or replace function exchange_rate(unit text, into_unit text, prices jsonb default null, valued text default 'price')
returns table (symbol text, price numeric, divides boolean, low numeric, high numeric, drift numeric)
language sql stable as $body$
  select null, 1, false, 1, 1, null where unit = into_unit
  union all
  select pair.symbol, case when m.price > 0 then m.price end, pair.base_currency = into_unit,
         case when m.low > 0 then m.low end, case when m.high > 0 then m.high end, m.rate_drift
  from currency_pairs pair left join lateral price_range(pair.symbol, valued, prices) m on true
  where unit <> into_unit and least(pair.base_currency, pair.quote_currency) = least(unit, into_unit)
    and greatest(pair.base_currency, pair.quote_currency) = greatest(unit, into_unit)
$body$;

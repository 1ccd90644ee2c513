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

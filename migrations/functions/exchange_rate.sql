-- The instrument whose mid converts one currency into another; no row if there is none. `price` is null unless it is good.
create or replace function exchange_rate(unit text, into_unit text) returns table (symbol text, price numeric, divides boolean)
language sql stable as $body$
  select null, 1, false where unit = into_unit
  union all
  select pair.symbol,
         (select m.price from margin_prices m where m.symbol = pair.symbol and m.good_until > statement_timestamp() and m.price > 0),
         pair.base_currency = into_unit
  from (
    select i.symbol, i.base_currency from instruments i
    where unit <> into_unit
      and (i.base_currency = unit and i.quote_currency = into_unit or i.base_currency = into_unit and i.quote_currency = unit)
    -- A currency future has the same currencies as its pair.
    order by exists (select from instrument_terms t where t.symbol = i.symbol and t.multiplier <> 1), i.symbol limit 1) pair
$body$;

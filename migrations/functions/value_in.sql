-- What one unit of a symbol is worth in a currency, at the less favourable price. Null if that isn't known. `quotes` has the bid and the
-- ask of other symbols.
create or replace function value_in(currency text, traded text, unit_value numeric, quotes jsonb) returns numeric language sql stable as $body$
  select case
    when i.quote_currency = currency then unit_value
    when i.base_currency = currency then 1
    else case when i.base_currency in (c.base_currency, c.quote_currency) then 1 else unit_value end
      * case c.quote_currency when currency then (quotes -> c.symbol ->> 'ask')::numeric
                              else round(1 / nullif((quotes -> c.symbol ->> 'bid')::numeric, 0), 18) end
  end
  from instruments i left join instruments c on c.symbol = converting_symbol(traded, currency)
  where i.symbol = traded
$body$;

-- The good price of a symbol, and the margins of one unit in its quote currency. Each is null if it isn't known, and `missing` says why.
-- Margins use `lowest_price` if the price is below it.
create or replace function margin_terms(account text, traded text, lowest_price numeric)
returns table (currency text, settlement text, multiplier numeric, price numeric, rate numeric, initial numeric, maintenance numeric,
               missing text)
language sql stable as $body$
  select t.currency, t.settlement, t.multiplier, m.price, t.rate,
         nullif(unit_margin(m.price, lowest_price, t.initial, t.min_initial), 'NaN'),
         nullif(unit_margin(m.price, lowest_price, t.maintenance, t.min_maintenance), 'NaN'), missing_term(traded, t.settlement, m.price)
  from margin_rates(account, traded) t left join symbol_price(traded) m on true
$body$;

-- The row of a symbol in margin_prices.
create or replace function stored_price(traded text) returns setof margin_prices language sql stable as $body$
  select (stored).* from find_price(traded)
$body$;

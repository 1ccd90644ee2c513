-- The row of a symbol in margin_prices. There is only one: the order makes the search stop before the versions that a snapshot keeps.
create or replace function stored_price(traded text) returns setof margin_prices language sql stable as $body$
  select * from margin_prices where symbol = traded order by generation desc limit 1
$body$;

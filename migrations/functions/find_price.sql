-- The row of a symbol in margin_prices, with its place and version. There is only one: the order makes the search stop before the
-- versions that a snapshot keeps. The planner doesn't know of those, and might read them all to sort that one row.
create or replace function find_price(traded text) returns table (place tid, version xid, stored margin_prices)
language plpgsql stable rows 1 set enable_sort = off as $body$
begin
  return query select m.ctid, m.xmin, m from margin_prices m where m.symbol = traded order by m.generation desc limit 1;
end
$body$;

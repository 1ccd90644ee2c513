-- All rows of margin_prices. A scan would read each version that a snapshot keeps, so it jumps from one symbol to the next.
create or replace function stored_prices() returns setof margin_prices
language plpgsql stable rows 100 set enable_sort = off set jit = off as $body$
begin
  return query with recursive found as (
    (select * from margin_prices order by symbol desc, generation desc limit 1)
    union all
    select m.* from found f, lateral (select * from margin_prices where symbol < f.symbol order by symbol desc, generation desc limit 1) m)
  select * from found;
end
$body$;

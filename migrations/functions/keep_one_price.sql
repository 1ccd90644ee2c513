-- Gives a new row of margin_prices the key of its symbol's row, if there is one, so that the two conflict.
create or replace function keep_one_price() returns trigger language plpgsql set enable_sort = off as $body$
declare
  traded text := new.symbol;
begin
  -- With a row, its lock is enough. A split has that first, and could deadlock on a second one.
  if not exists (select from stored_price(traded)) then
    perform pg_advisory_xact_lock(hashtextextended(traded, 9));
  end if;
  new.generation := coalesce(
    (select generation from margin_prices where symbol = traded order by generation desc limit 1 for update), new.generation);
  return new;
end
$body$;

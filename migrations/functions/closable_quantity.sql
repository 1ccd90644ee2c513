-- What an order can close at a venue: the quantity held against its side, less what other orders on its side may still fill there.
create or replace function closable_quantity(
  account text, traded text, traded_side text, at_venue text, held numeric, other_order text, filled numeric
) returns numeric language plpgsql stable as $body$
declare
  against numeric := case traded_side when 'sell' then held else -held end + filled;
begin
  if against <= 0 then
    return 0;
  end if;
  return greatest(against - (
    select coalesce(sum(c.quantity), 0) from commitments(account) c
    where c.symbol = traded and c.side = traded_side and c.venue = at_venue and (c.client_order_id = other_order) is not true), 0);
end
$body$;

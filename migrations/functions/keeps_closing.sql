-- True for a replacement that adds no quantity, if its order alone only reduces the position. It needs no closable quantity: other orders
-- may cover the same position, as a stop and a take-profit order do.
create or replace function keeps_closing(account text, replaced_order text, unfilled numeric) returns boolean
language plpgsql stable as $body$
begin
  return exists (
    select from commitments(account) c, held_against(account, c.symbol, c.side, c.venue) held
    where c.client_order_id = replaced_order and unfilled <= least(c.quantity, held.in_sum, held.there));
end
$body$;

-- The symbol in which the fills of an order count: the traded one, followed through the symbol changes since the order was accepted.
create or replace function counted_symbol(account text, own_order text, traded text) returns text language plpgsql stable as $body$
declare
  renaming record;
begin
  for renaming in
    select r.symbol, r.new_symbol from renamings(account) r
    where r.effective_at > (select accepted_at from orders where account_id = account and client_order_id = own_order)
    order by r.effective_at
  loop
    traded := case traded when renaming.symbol then renaming.new_symbol else traded end;
  end loop;
  return traded;
end
$body$;

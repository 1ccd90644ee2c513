-- The symbol in which the fills of an order count: the traded one, followed through the symbol changes since the order was accepted.
create or replace function counted_symbol(account text, own_order text, traded text) returns text language plpgsql stable as $body$
declare
  since timestamptz;
  renaming record;
begin
  loop
    select * into renaming from next_renaming(account, own_order, traded, since);
    exit when not found;
    traded := renaming.new_symbol;
    since := renaming.effective_at;
  end loop;
  return traded;
end
$body$;

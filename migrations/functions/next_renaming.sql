-- The next symbol change that applies to an order: the first one of a symbol since the order was accepted, or since the change before.
-- Commitments and the booking of fills both follow it.
create or replace function next_renaming(account text, own_order text, traded text, since timestamptz)
returns table (id text, new_symbol text, effective_at timestamptz) language sql stable as $body$
  select r.id, r.new_symbol, r.effective_at from renamings(account) r
  where r.symbol = traded
    and r.effective_at > coalesce(since, (select accepted_at from orders where account_id = account and client_order_id = own_order))
  order by r.effective_at limit 1
$body$;

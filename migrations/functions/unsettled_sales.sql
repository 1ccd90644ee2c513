-- The orders of closes that have ended without a total, and what each may have filled beyond its booked fills, in today's units.
create or replace function unsettled_sales(account text, traded text, closing_side text)
returns table (close_id text, has_close_ended boolean, client_order_id text, venue text, quantity numeric)
language plpgsql stable rows 1 as $body$
#variable_conflict use_column
begin
  return query
  select c.close_id, c.status <> 'OPEN', o.client_order_id, coalesce(o.venue, 'main'), counted_unconfirmed(o)
  from position_closes c, unnest(c.sales) s (id),
  lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
  where c.account_id = account and c.side = closing_side and (c.status = 'OPEN' or c.is_overdue and not c.is_settled)
    and unconfirmed_quantity(o) > 0
    and counted_symbol(account, o.client_order_id, o.symbol) = traded;
end
$body$;

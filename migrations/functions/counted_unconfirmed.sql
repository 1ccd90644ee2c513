-- The unconfirmed quantity of an order in today's units, after any split.
create or replace function counted_unconfirmed(o orders) returns numeric language sql stable as $body$
  select case when unconfirmed_quantity(o) = 0 then 0
    else counted_quantity(o.account_id, o.client_order_id, o.symbol, unconfirmed_quantity(o), o.accepted_at, o.updated_at) end
$body$;

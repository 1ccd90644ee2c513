create or replace function live_quantity(o orders) returns numeric language sql immutable parallel safe as $body$
  select case when o.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
    then greatest(greatest(o.quantity, o.requested_quantity) - o.cumulative_quantity, 0)
    else 0 end
$body$;
comment on function live_quantity(orders) is 'How much of an order the venue may still fill, also if it carries out a replacement that it has not answered';

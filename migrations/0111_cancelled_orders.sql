-- fill-bridge books the confirmation of a cancel itself, and the order's workflow is ended afterwards.

-- Up Migration

-- Not in pending_cancels, because earlier releases delete the row of an ended order.
create table cancelled_orders (
  order_id bigint      not null,
  tell_at  timestamptz not null default now(),
  constraint cancelled_orders_pkey primary key (order_id)
);

create index cancelled_orders_tell_idx on cancelled_orders (tell_at);

comment on table cancelled_orders is 'Orders whose cancel was booked without their workflow, which still has to end';
comment on column cancelled_orders.tell_at is 'When the workflow is told, or told again';

comment on table booking_heartbeats is 'Up to when fill-bridge has found the reports of a venue booked';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on cancelled_orders to %s', grantee);
  end loop;
end
$$;

-- Orders that have waited for longer than their time limits allow, and executions that wait in a workflow.

-- Up Migration

create table waiting_executions (
  source          text        not null,
  event_type      text        not null,
  execution_id    text        not null,
  content_hash    bytea       not null,
  account_id      text        not null,
  client_order_id text        not null,
  execution       text        not null,
  id              bigint      not null generated always as identity,
  noticed_at      timestamptz not null default now(),
  constraint waiting_executions_pkey primary key (id),
  constraint waiting_executions_unique unique (source, event_type, execution_id, content_hash)
);

create index waiting_executions_order_idx on waiting_executions (account_id, client_order_id);

comment on table waiting_executions is 'Executions that a workflow has got and has not booked within seconds. The order may be unknown';
comment on column waiting_executions.execution is 'JSON. It is text, so that an execution that PostgreSQL refuses to book can be stored';

create table overdue_orders (
  account_id      text        not null,
  client_order_id text        not null,
  needs_step      boolean     not null,
  found_at        timestamptz not null default now(),
  look_at         timestamptz not null,
  looks           integer     not null default 0,
  remedies        integer     not null default 0,
  is_stuck        boolean     not null default false,
  constraint overdue_orders_pkey primary key (account_id, client_order_id)
);

comment on table overdue_orders is 'One row for each order that is overdue. It is deleted when the order goes on';
comment on column overdue_orders.needs_step is 'False if the order only waits for the venue, which its workflow keeps asking';
comment on column overdue_orders.remedies is 'How often Tekil has tried to get the order going';
comment on column overdue_orders.is_stuck is 'True if a person was called';

-- A resting order isn't in it.
create index orders_waiting on orders (updated_at)
  where status in ('PENDING_NEW', 'UNACKNOWLEDGED')
     or status in ('NEW', 'PARTIALLY_FILLED')
        and (cancel_requested_at is not null or stop_price is null and (order_type = 'market' or time_in_force in ('ioc', 'fok')));

alter table order_repairs add column takeovers integer not null default 0;

comment on column order_repairs.takeovers is 'How often a process has taken the repair over. The pause before the next time doubles';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on waiting_executions, overdue_orders to %s', grantee);
  end loop;
end
$$;

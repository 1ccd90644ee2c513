-- Runs of order workflows whose tasks fail, and their repairs.

-- Up Migration

create table order_repairs (
  run_id          text        not null,
  state           text        not null default 'failing',
  failures        integer     not null,
  cause           text        not null,
  fails_replay    boolean     not null default false,
  failed_at       timestamptz not null default clock_timestamp(),
  workflow_id     text,
  account_id      text,
  client_order_id text,
  inspected_at    timestamptz,
  has_executions  boolean     not null default false,
  begun_at        timestamptz,
  is_in_timeline  boolean     not null default false,
  constraint order_repairs_pkey primary key (run_id),
  constraint order_repairs_state_check
    check (state in ('failing', 'stopped', 'exhausted', 'unreadable', 'begun', 'done')),
  constraint order_repairs_workflow_check check (state = 'failing' or workflow_id is not null),
  constraint order_repairs_begun_check check ((state in ('begun', 'done')) = (begun_at is not null))
);

create index order_repairs_unfinished_idx on order_repairs (state) where state <> 'done';
create index order_repairs_workflow_idx on order_repairs (workflow_id);
create index order_repairs_begun_idx on order_repairs (begun_at);

comment on table order_repairs is 'One row for each run whose task has failed. It is deleted if the run goes on by itself';
comment on column order_repairs.fails_replay is 'True if a replay outside of any task has failed. No server can have caused that';
comment on column order_repairs.workflow_id is 'Null at first: a worker knows only the id of the run';
comment on column order_repairs.has_executions is 'True if the run has received executions that are not booked';
comment on column order_repairs.begun_at is 'When a process last began the repair. Another one takes it over after some time';

create index order_replacements_pending_idx on order_replacements (created_at) where status = 'PENDING';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on order_repairs to %s', grantee);
  end loop;
end
$$;

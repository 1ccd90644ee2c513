-- Fees, financing and other movements of money that venues report.

-- Up Migration

create table movements (
  id           bigint      not null generated always as identity primary key,
  source       text        not null,
  account_id   text        not null,
  kind         text        not null,
  movement_id  text        not null,
  revision     integer     not null check (revision >= 0),
  adoption     integer     not null check (adoption >= 0),
  currency     text        not null,
  amount       numeric     not null,
  execution_id text,
  symbol       text,
  occurred_at  timestamptz not null,
  booked_at    timestamptz not null default now(),
  constraint movements_once unique (account_id, source, kind, movement_id, revision, adoption)
);

comment on table movements is 'Each version of each movement. Rows are only ever inserted';
comment on column movements.revision is '0 if the venue had not reported the movement when an amount was adopted';
comment on column movements.adoption is '0 for the report of the venue. Counts the versions that have replaced it within its revision';

create index movements_of_execution on movements (source, execution_id) where execution_id is not null;
create index movements_by_time on movements (source, occurred_at);

create view current_movements as
select * from movements m
where not exists (
  select from movements later
  where (later.account_id, later.source, later.kind, later.movement_id) = (m.account_id, m.source, m.kind, m.movement_id)
    and (later.revision, later.adoption) > (m.revision, m.adoption));

comment on view current_movements is 'The version of each movement that counts in the balances';

-- A replayed movement has an account but no order. Existing rows have passed a stricter check.
alter table operator_decisions
  drop constraint operator_decisions_order_check,
  add constraint operator_decisions_order_check check (
    (decision = 'discard') = (account_id is null) and (account_id is not null or client_order_id is null)) not valid;

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert on movements, current_movements to %s', grantee);
  end loop;
end
$$;

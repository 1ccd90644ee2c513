-- What background work has failed to do for single accounts.

-- Up Migration

create table task_failures (
  task       text        not null,
  account_id text        not null,
  item       text        not null,
  cause      text        not null,
  tries      integer     not null default 1,
  since      timestamptz not null default now(),
  failed_at  timestamptz not null default now(),
  retry_at   timestamptz not null,
  lapses_at  timestamptz not null,
  constraint task_failures_pkey primary key (task, account_id, item)
);

create index task_failures_lapse on task_failures (lapses_at);

comment on table task_failures is 'Work that has failed for one account while the others went on. A success deletes the row';
comment on column task_failures.item is 'The order, group or step. Empty if the work is for the whole account';
comment on column task_failures.retry_at is 'The end of the pause, for tasks whose own rows have none';
comment on column task_failures.lapses_at is 'Without a further failure, the work counts as no longer due from then on';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on task_failures to %s', grantee);
  end loop;
end
$$;

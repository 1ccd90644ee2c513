-- When Kafka acknowledged each command. That time tells an order's wait for Kafka from its wait for the venue adapter.

-- Up Migration

-- No foreign key: its check would lock the order, and the statements that book reports skip locked orders.
create table publications (
  order_id     bigint      not null,
  published_at timestamptz not null,
  attempt      integer     not null,
  command      text        not null,
  constraint publications_pkey primary key (order_id, attempt, command)
);

comment on table publications is 'Only for the steps of an order. Rows are written in batches afterwards, so one may be missing';
comment on column publications.published_at is 'By the clock of the process that published the command';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on publications to %s', grantee);
  end loop;
end
$$;

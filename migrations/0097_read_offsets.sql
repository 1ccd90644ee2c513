-- How far fill-bridge has read. Anybody can move a consumer group's offsets, and Kafka deletes messages without asking.

-- Up Migration

-- The locks of the migrations up to 0110, which share a transaction. Taken one by one, they would meet in a deadlock with any task or
-- fill that has begun in between, in each attempt. Orders and fills lock orders first, and so wait here with nothing that is needed below.
lock table orders in exclusive mode;
lock table open_brackets, position_closes, margin_prices, day_prices, order_events, fills in access exclusive mode;
lock table position_adjustments, money_entries in share row exclusive mode;

create table read_offsets (
  cluster_id  text    not null,
  topic       text    not null,
  partition   integer not null,
  next_offset bigint  not null,
  constraint read_offsets_pkey primary key (cluster_id, topic, partition)
);

comment on table read_offsets is 'next_offset only passes messages that were read, or that are in read_gaps';

create table read_gaps (
  id          bigint      generated always as identity,
  topic       text        not null,
  partition   integer     not null,
  next_offset bigint      not null,
  low_offset  bigint      not null,
  found_at    timestamptz not null default now(),
  closed_at   timestamptz,
  constraint read_gaps_pkey primary key (id)
);

comment on table read_gaps is 'A partition no longer had the offset that was to be read next. A recovery closes the gap';
comment on column read_gaps.low_offset is 'The first offset that it had. Below next_offset if the partition has lost its end';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on read_offsets, read_gaps to %s', grantee);
  end loop;
end
$$;

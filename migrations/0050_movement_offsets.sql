-- How far the topics of movements are booked. A restored database is behind the offsets that fill-bridge has committed.

-- Up Migration

create table movement_offsets (
  topic       text    not null,
  partition   integer not null,
  next_offset bigint  not null,
  constraint movement_offsets_pkey primary key (topic, partition)
);

comment on table movement_offsets is 'Each message before next_offset is booked or in quarantine. Later ones may be, too';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on movement_offsets to %s', grantee);
  end loop;
end
$$;

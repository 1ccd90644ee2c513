-- One order-worker measures the installation, and the others export its result.

-- Up Migration

create table measurements (
  release  text        not null,
  taken_by uuid        not null,
  taken_at timestamptz not null,
  samples  json        not null,
  constraint measurements_pkey primary key (release)
);

comment on table measurements is 'A cache of the latest gauges that describe the whole installation';
comment on column measurements.release is 'The version of Tekil, because each has its own gauges';
comment on column measurements.taken_by is 'A random id of the process';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on measurements to %s', grantee);
  end loop;
end
$$;

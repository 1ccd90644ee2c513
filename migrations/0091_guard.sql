-- Commands obey order-worker's setting for changes that endanger accounts.

-- Up Migration

create table close_out_guard (
  is_only_row boolean not null default true check (is_only_row),
  is_strict   boolean not null,
  constraint close_out_guard_pkey primary key (is_only_row)
);

comment on table close_out_guard is 'STRICT_CLOSE_OUT_GUARD of order-worker, which stores it again after a restore';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on close_out_guard to %s', grantee);
  end loop;
end
$$;

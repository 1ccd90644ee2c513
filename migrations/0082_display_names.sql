-- Display names of accounts.

-- Up Migration

create table display_names (
  account_id   text not null primary key,
  display_name text
);

comment on column display_names.display_name is 'Null after it was removed';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on display_names to %s', grantee);
  end loop;
end
$$;

-- The cleanup deletes the times of old publications.

-- Up Migration

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant delete on publications to %s', grantee);
  end loop;
end
$$;

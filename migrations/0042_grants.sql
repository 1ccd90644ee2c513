-- Roles that can store orders get the new tables. Running processes read them in functions before service-role.sql can run again.

-- Up Migration

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update (is_published) on audit_log to %s', grantee);
    execute format(
      'grant select, insert, update on forgotten_events, lost_actions, venues, venue_sources, venue_positions to %s', grantee);
  end loop;
end
$$;

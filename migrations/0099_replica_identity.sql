-- `fills` has no primary key. In a publication, PostgreSQL refuses to update a table without a replica identity.

-- Up Migration

do $$
begin
  -- An administrator may have chosen one already.
  if (select relreplident from pg_class where oid = 'fills'::regclass) = 'd' then
    alter table fills replica identity using index fills_execution_unique;
  end if;
end
$$;

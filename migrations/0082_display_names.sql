-- Display names of accounts, and the console's indexes for many accounts.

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

-- The names by which an audit entry is found. The index audit_log_names has them, so a change must rebuild it.
create or replace function audit_names(subject text, input jsonb) returns text[]
language sql immutable parallel safe as $body$
  -- An index refuses long values.
  select string_to_array(regexp_replace(subject, ',|[^ ]{200,}', '', 'g'), ' ')
         || array_remove(array[left(input ->> 'accountId', 200), left(input ->> 'toAccountId', 200)], null)
$body$;

create index audit_log_names on audit_log using gin (audit_names(subject, input)) with (fastupdate = off);
create index api_keys_staff on api_keys (created_at) where scope in ('observer', 'operator') or may_move_money;

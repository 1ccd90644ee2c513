-- Creates the role tekil_analyst, which can read Tekil's tables, but no hash of a key and no session. Run this file as the owner of
-- the tables after each "tekil migrate", and after you have added a user, because PostgreSQL keeps time limits for each user:
--
--   create role ann login password '…' in role tekil_analyst;
--
-- The limits prevent accidents. A user can lift them in a session.

begin;

do $$
begin
  if not exists (select from pg_roles where rolname = 'tekil_analyst') then
    create role tekil_analyst nologin;
  end if;
exception when duplicate_object or unique_violation then
  null; -- Created at the same time for another database of this server.
end
$$;

revoke all on all tables in schema public from tekil_analyst;
grant usage on schema public to tekil_analyst;
grant select on all tables in schema public to tekil_analyst;
revoke select on api_keys, console_sessions, person_sessions from tekil_analyst;
grant select (key_id, account_id, scope, person, backend, may_move_money, created_at, expires_at, revoked_at) on api_keys to tekil_analyst;

do $$
declare
  analyst name;
begin
  -- Whoever has created the role can be its member. Migrations and processes must not get these limits.
  for analyst in
    select rolname from pg_roles
    where rolcanlogin and pg_has_role(oid, 'tekil_analyst', 'usage') and not has_table_privilege(oid, 'public.orders', 'insert')
  loop
    execute format('alter role %I in database %I set statement_timeout = ''5min''', analyst, current_database());
    execute format('alter role %I in database %I set idle_in_transaction_session_timeout = ''1min''', analyst, current_database());
  end loop;
end
$$;

commit;

-- Creates a role for a venue adapter that can only use the adapter's own schema, and read Tekil's pin. Run this file for each
-- adapter, as a user that may create roles and schemas, and set VENUE_DATABASE_URL (or `databaseUrl`) to the new role:
--
--   psql --set=schema=acme_adapter --set=role=acme_adapter --set=password='…' --file=venue-role.sql
--
-- The schema has the name of the adapter's consumer group, in lower case and with "_" instead of other characters.
-- If the role exists, it keeps its password.

\set ON_ERROR_STOP on
begin;
select format('create role %I login password %L', :'role', :'password')
where not exists (select from pg_roles where rolname = :'role') \gexec
-- Only a superuser can give a schema to a role without being its member. The membership also lets this user dump the journal.
grant :"role" to current_user;
create schema if not exists :"schema" authorization :"role";
commit;

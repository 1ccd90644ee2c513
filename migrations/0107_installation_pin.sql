-- What "tekil installation pin" stores, so that a copy of the database doesn't act for its original. Earlier versions ignore it.

-- Up Migration

create table installation_pin (
  only_row boolean primary key default true check (only_row),
  pin jsonb
);

comment on column installation_pin.pin is 'The addresses of this database, with its Kafka and Temporal. Null after "tekil installation unpin"';

-- Venue adapters read it, too. It has no passwords.
grant select on installation_pin to public;

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update on installation_pin to %s', grantee);
  end loop;
end
$$;

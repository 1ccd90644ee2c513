-- People who sign on with OpenID Connect.

-- Up Migration

alter table api_keys add column person jsonb;

comment on column api_keys.person is 'The issuer, subject and name of somebody who signs on. Nobody has the secret of such a key';

create unique index api_keys_person on api_keys ((person ->> 'issuer'), (person ->> 'subject'))
  where person is not null and revoked_at is null;

create table person_sessions (
  id_hash      bytea       primary key,
  key_id       text        not null,
  sealed_token bytea       not null,
  ends_at      timestamptz not null,
  confirmed_at timestamptz not null default now(),
  asked_at     timestamptz not null default now(),
  is_asking    boolean     not null default false
);

comment on table person_sessions is 'The sessions of people in the console. A few, which are deleted after their end';
comment on column person_sessions.id_hash is 'SHA-256 of the id, which only the browser has';
comment on column person_sessions.sealed_token is 'A nonce, and the refresh token encrypted with the id';
comment on column person_sessions.confirmed_at is 'When the provider last confirmed the person and their rights';
comment on column person_sessions.asked_at is 'When the last check began';

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on person_sessions to %s', grantee);
  end loop;
end
$$;

-- One audit log for everything that operators do, and which API key replaces which.

-- Up Migration

create table audit_log (
  number       bigint      not null generated always as identity primary key,
  id           uuid        not null default gen_random_uuid() unique,
  done_at      timestamptz not null default now(),
  action       text        not null,
  subject      text        not null,
  reason       text        not null,
  done_by      text        not null,
  old_value    jsonb,
  new_value    jsonb,
  input        jsonb       not null,
  same_account boolean     not null default false,
  is_published boolean     not null default false
);

comment on table audit_log is 'One row for each action of an operator, written in its transaction. Only is_published ever changes';
comment on column audit_log.number is 'Orders the changes of one subject. A restored database uses numbers again; id stays unique';
comment on column audit_log.done_at is 'Start of the transaction. Other tables store the same time for the same action';
comment on column audit_log.input is 'What is needed to apply the action again after a restore. Never an API key or its hash';
comment on column audit_log.same_account is 'True for a four-eyes approval with two API keys of one account';

create index audit_log_done_at on audit_log (done_at);
create index audit_log_subject on audit_log using hash (subject);
create index audit_log_unpublished on audit_log (number) where not is_published;

alter table api_keys add column replaces text;

comment on column api_keys.replaces is 'The key that was rotated to create this one. For four-eyes approval, both are one person';

-- Earlier rotations show in the times, to the microsecond: the old key expires a whole number of hours after the new one was
-- created, or has passed on its lifetime.
update api_keys k
set replaces = o.key_id
from api_keys o
where (o.account_id, o.scope) = (k.account_id, k.scope) and o.created_at < k.created_at and k.created_at < o.expires_at
  and (extract(epoch from o.expires_at - k.created_at) % 3600 = 0
       or k.created_at + (nullif(o.planned_expiry, 'infinity') - o.created_at) = coalesce(k.planned_expiry, k.expires_at));

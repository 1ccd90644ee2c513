-- Cancels that Tekil publishes without the order's workflow, and requests to cancel many orders.

-- Up Migration

create table pending_cancels (
  order_id   bigint      not null,
  attempt    integer     not null,
  publish_at timestamptz default clock_timestamp(),
  answer_by  timestamptz,
  tell_at    timestamptz not null,
  constraint pending_cancels_pkey primary key (order_id),
  constraint pending_cancels_published_check check ((publish_at is null) = (answer_by is not null))
);

create index pending_cancels_publish_idx on pending_cancels (publish_at) where publish_at is not null;
create index pending_cancels_tell_idx on pending_cancels (tell_at);

comment on table pending_cancels is 'Cancel attempts that wait for their publication or their answer. A row counts only while its attempt is the pending one of an open order';
comment on column pending_cancels.publish_at is 'When a process may publish the attempt, or try again. Null once Kafka has it';
comment on column pending_cancels.answer_by is 'When the answer of the venue is overdue. Null until Kafka has the attempt';
comment on column pending_cancels.tell_at is 'When the workflow of the order is told to pursue the attempt';

create table mass_cancels (
  id           bigint      not null generated always as identity,
  scope        jsonb       not null,
  cancel_id    text,
  sent_by      jsonb       not null,
  order_ids    bigint[]    not null default '{}',
  round        integer     not null default 0,
  repeat_at    timestamptz not null default clock_timestamp(),
  sweep_at     timestamptz not null,
  requested_at timestamptz not null default clock_timestamp(),
  ended_at     timestamptz,
  constraint mass_cancels_pkey primary key (id)
);

create unique index mass_cancels_key_idx on mass_cancels ((scope ->> 'accountId'), cancel_id) where cancel_id is not null;
create unique index mass_cancels_scope_idx on mass_cancels (scope) where cancel_id is null and ended_at is null;
create index mass_cancels_ended_idx on mass_cancels (ended_at);

comment on table mass_cancels is 'Requests to cancel all open orders in a scope';
comment on column mass_cancels.cancel_id is 'The idempotency key of a client. Null if an operator has sent the request';
comment on column mass_cancels.order_ids is 'The orders whose cancel it has requested';
comment on column mass_cancels.repeat_at is 'When the next round asks again for the cancels that the venue has refused';
comment on column mass_cancels.sweep_at is 'When a process looks for open orders again';

create index orders_expiry on orders (expire_at)
  where expire_at is not null and cancel_requested_at is null
    and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED');

do $$
declare
  grantee regrole;
begin
  for grantee in
    select a.grantee from pg_class c, aclexplode(c.relacl) a
    where c.oid = 'orders'::regclass and a.privilege_type = 'INSERT' and a.grantee not in (0, c.relowner)
  loop
    execute format('grant select, insert, update, delete on pending_cancels to %s', grantee);
    execute format('grant select, insert, update on mass_cancels to %s', grantee);
  end loop;
end
$$;

-- What a restored database has forgotten: the numbers of published events, and the actions of operators.

-- Up Migration

alter table event_publication
  add column checked_database text,
  add column doubted_number bigint,
  add column actions_end bigint;

comment on column event_publication.checked_database is 'The running database that was last compared with the topics. New orders wait while this is another one';
comment on column event_publication.doubted_number is 'The last event that was published before the topic had fewer messages than topic_end. A mirror of the topic has it';
comment on column event_publication.actions_end is 'Number of messages on the topic of actions after the last publication';

create table forgotten_events (
  number          bigint not null primary key,
  account_id      text   not null,
  client_order_id text   not null,
  identity        jsonb  not null
);

comment on table forgotten_events is 'Events that were published and then lost in a restore. If one is recorded again, it gets its number back and is not published again';

create index forgotten_events_order on forgotten_events (account_id, client_order_id);

create table lost_actions (
  number         bigint      not null generated always as identity primary key,
  id             text        not null unique,
  done_at        timestamptz not null,
  action         text        not null,
  entry          json        not null,
  description    text        not null,
  can_be_applied boolean     not null,
  state          text        not null check (state in ('waiting', 'settled', 'applied', 'dismissed'))
);

comment on table lost_actions is 'Actions of operators that were published and then lost in a restore, in their order';
comment on column lost_actions.id is 'The id of the audit entry, or its time if version 0.3.0 or earlier has published it';

create index lost_actions_done_at on lost_actions (done_at);

alter table audit_log add column repeats text;
alter table audit_log alter column repeats set default nullif(current_setting('tekil.repeats', true), '');

comment on column audit_log.repeats is 'Set if a recovery has written the entry: the id of the lost action that it repeats, or "restrictions"';

-- What an event of an order has in common with its repetition after a restore. Sequence, time and totals may differ.
create or replace function event_identity(event_type text, detail jsonb) returns jsonb language sql immutable as $body$
  select jsonb_strip_nulls(jsonb_build_object(
    'type', event_type, 'source', detail -> 'source', 'executionId', detail -> 'executionId', 'about', detail -> 'type',
    'attempt', detail -> 'attempt', 'replaceId', detail -> 'replaceId'))
$body$;

-- Gives numbers to events whose transactions have committed. Does nothing while another connection is doing it. The events of
-- an order keep their sequence; otherwise the numbers follow the time. A number that was published is never given to another event,
-- although PostgreSQL may have forgotten the first one. If that one is recorded again, it gets its number back.
create or replace function number_events(max_events integer) returns void language plpgsql volatile as $body$
declare
  latest bigint;
  has_forgotten boolean;
begin
  if not pg_try_advisory_xact_lock(hashtextextended('event numbers', 4)) then
    return;
  end if;
  select greatest((select max(number) from order_events where number is not null), last_number) into latest
  from event_publication where recovery_from is null;
  if latest is null then
    return;
  end if;
  has_forgotten := exists (select from forgotten_events);
  with unnumbered as materialized (
    select account_id, client_order_id, sequence, recorded_at,
           case when has_forgotten then published_number(account_id, client_order_id, type, detail) end as published
    from (select * from order_events where number is null order by account_id, client_order_id, sequence limit max_events) e
  ), timed as (
    select account_id, client_order_id, sequence,
           max(recorded_at) over (partition by account_id, client_order_id order by sequence) as time,
           case when row_number() over (partition by published order by sequence) = 1 then published end as published
    from unnumbered
  )
  update order_events e
  set number = coalesce(published, latest + place)
  from (
    select account_id, client_order_id, sequence, published,
           row_number() over (partition by published order by time, account_id, client_order_id, sequence) as place
    from timed
  ) placed
  where e.account_id = placed.account_id and e.client_order_id = placed.client_order_id
    and e.sequence = placed.sequence;
end
$body$;

-- The number under which an event was published before a restore, unless another event has it by now. Null if there is none.
create or replace function published_number(account text, client_order text, event_type text, detail jsonb)
returns bigint language plpgsql stable as $body$
declare
  wanted jsonb := event_identity(event_type, detail);
begin
  return (
    select min(f.number) from forgotten_events f
    where f.account_id = account and f.client_order_id = client_order and f.identity = wanted
      and not exists (select from order_events e where e.number = f.number));
end
$body$;

-- Records how far each command has got, whose order it is, and what the venue has stated about it. Earlier versions can run on
-- this schema. They don't record whether they have sent a command, so theirs count as doubtful.

-- Up Migration

-- Filled orders have ended. Those with a bust or correction are left to the next answer of the venue.
-- This takes most of the time, so it runs before any table is locked against the working adapter.
update orders o set is_open = false
where o.is_open
  and not exists (select from reports r where r.order_id = o.id and r.event ->> 'type' in ('BUST', 'CORRECT'))
  and (select max((c.content ->> 'quantity')::numeric) from commands c where c.order_id = o.id) <= (
    select sum(quantity) from (
      select min((r.event ->> 'quantity')::numeric) as quantity
      from reports r where r.order_id = o.id and r.event ->> 'type' = 'FILL'
      group by r.event ->> 'executionId'
    ) as fills);

alter table commands
  add column state text not null default 'doubtful'
    check (state in ('waiting', 'doubtful', 'repeated', 'sent', 'dropped')),
  add column change_id uuid;

comment on column commands.state is 'See CommandState in src/venues/kit/journal-commands.ts';
comment on column commands.change_id is 'Identifies the last change of state, so that it can be retried if its answer is lost';
create index commands_waiting on commands (order_id) where state = 'waiting';
create index commands_by_age on commands (received_at);

alter table orders
  add column is_foreign boolean not null default false,
  add column disputed_at timestamptz;

comment on column orders.is_foreign is 'True if another adapter has taken the order and this venue has reported nothing about it';
comment on column orders.disputed_at is 'Since when the statements of the venue disagree with its executions; null once reported';
create index orders_disputed on orders (disputed_at) where disputed_at is not null;

alter table reports add column statement json;

comment on column reports.statement is 'The status and filled total of the order according to this report';
create index reports_by_venue_order_id on reports ((event ->> 'venueOrderId')) where event ->> 'venueOrderId' is not null;
create index reports_unclaimed_by_venue_order_id on reports ((unclaimed ->> 'venueOrderId')) where unclaimed is not null;

alter table progress
  add column has_begun boolean not null default true,
  add column is_migrated boolean not null default true,
  add column offsets jsonb not null default '{}',
  add column has_gap boolean not null default false;

comment on column progress.has_begun is 'False until an adapter was allowed to take commands with this journal';
comment on column progress.is_migrated is 'True if version 0.3.0 or earlier has created the journal';
comment on column progress.offsets is 'The offset of the next command in each partition';
comment on column progress.has_gap is 'True if the journal has missed commands, for example because it was restored from a backup';
comment on column progress.began_at is 'The journal is complete from this time. Earlier commands may have been acted on';
-- All migrations of a new journal run in one transaction.
update progress set has_begun = false, is_migrated = false where began_at = now();

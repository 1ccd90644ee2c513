-- Fees and other movements of money. Earlier versions can run on this schema, and leave them in their queue.

-- Up Migration

alter table reports add column movement json;

comment on column reports.movement is 'A fee of the order, as published';

create table outgoing_movements (
  number    bigint      not null generated always as identity primary key,
  event     json        not null,
  queued_at timestamptz not null default now()
);

comment on table outgoing_movements is 'Movements that Kafka has not acknowledged yet. They never hold up executions';

-- Says whether the venue has stated a movement's time. Earlier versions can run on this schema, and publish without it.

-- Up Migration

alter table outgoing_movements add column is_dated boolean;

comment on column outgoing_movements.is_dated is 'False if occurredAt is the time of the report; null for the fees of an order';

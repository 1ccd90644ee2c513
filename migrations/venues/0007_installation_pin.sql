-- What "tekil installation pin" stores, for a journal outside Tekil's database. Earlier versions ignore it.

-- Up Migration

create table installation_pin (
  only_row boolean primary key default true check (only_row),
  pin jsonb
);

comment on column installation_pin.pin is 'The addresses of this database, with its Kafka and Temporal. Null after "tekil installation unpin"';

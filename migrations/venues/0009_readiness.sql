-- What an adapter last said about its line, for "tekil status". Earlier versions ignore it.

-- Up Migration

create table readiness (
  only_row boolean primary key default true check (only_row),
  command_topic text not null,
  admin_url text not null,
  fault text,
  reported_at timestamptz not null
);

comment on column readiness.fault is 'Why the adapter can''t send orders. Null if it can';

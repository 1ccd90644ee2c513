-- When each command went to the venue. That time tells the adapter's part of a wait from the venue's. Earlier versions ignore it.

-- Up Migration

alter table commands add column called_at timestamptz;

comment on column commands.called_at is 'When the adapter last began to send it. Null for a status request';

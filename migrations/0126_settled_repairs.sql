-- The repair of a settled order asks the venue nothing, so only the others count against the rate of repairs.

-- Up Migration

-- A failed replay was recorded as three failures, which is all that a repair needs.
alter table order_repairs drop column fails_replay, add column is_settled boolean not null default false;

comment on column order_repairs.is_settled is 'True if the order had no open question to its venue at the last inspection';

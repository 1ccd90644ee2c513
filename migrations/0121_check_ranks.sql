-- The checks of open orders have four ranks, so that an account with very many orders delays the stops of no other.

-- Up Migration

-- order-worker ranks the rows again when it next lists the open orders.
alter table order_checks add column rank integer not null default 3, drop column is_urgent;

create index order_checks_turns on order_checks (venue, rank, sent_at);

comment on table order_checks is 'The latest check of each acknowledged open order. A row with a difference or a notice outlasts its order';
comment on column order_checks.rank is 'A lower rank gets more turns: see src/domain/order-checks.ts';
comment on column order_checks.from_records is 'True if the venue can''t be asked, or states no total for the live order';
comment on column venue_checks.renewed_at is 'When an order-worker last checked the venue';

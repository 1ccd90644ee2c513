-- An account is valued when something can have changed its level.

-- Up Migration

alter table margin_levels add column has_uncovered_orders boolean not null default false;

create index margin_levels_uncovered on margin_levels (account_id) where has_uncovered_orders;

comment on column margin_levels.has_uncovered_orders is 'Its best case does not cover the maintenance margin with its open orders';

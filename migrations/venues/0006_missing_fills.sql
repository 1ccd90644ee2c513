-- Marks the orders that have ended before all their fills were reported. Earlier versions can run on this schema, and mark none.

-- Up Migration

alter table orders add column lacks_fills boolean not null default false;

comment on column orders.lacks_fills is 'True if the order has ended, and the venue has stated more than its fills add up to';
create index orders_lacking_fills on orders (id) where lacks_fills;

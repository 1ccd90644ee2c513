-- The status requests for an order's total are counted on that order. Live groups hand over their counts.
-- position_closes.asked_at and margin_levels.asked_at only paced such requests. Without them, the next one leaves at once.

-- Up Migration

alter table orders add column total_requests integer not null default 0, add column total_requested_at timestamptz;

comment on column orders.total_requests is 'The status requests of groups, closes and close-outs for its total, since it got its status';

update orders o set total_requests = (q.value ->> 'tries')::integer
from order_groups g, jsonb_each(g.progress #> '{state,questions}') q
where g.status in ('WAITING', 'OPEN') and (o.account_id, o.client_order_id) = (g.account_id, q.key);

update order_groups set progress = progress #- '{state,questions}' where status in ('WAITING', 'OPEN');

alter table position_closes drop column asked_at;
alter table margin_levels drop column asked_at;

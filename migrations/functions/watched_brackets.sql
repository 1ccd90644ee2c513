-- The brackets that may have a position: the live ones, and those that have ended in the last week without closing it themselves.
create or replace function watched_brackets() returns setof order_groups language sql stable as $body$
  select * from order_groups where status in ('WAITING', 'OPEN') and request ?| '{stopLoss,takeProfit}'
  union all
  select * from order_groups
  where status in ('DONE', 'CANCELLED') and request ?| '{stopLoss,takeProfit}'
    and (progress ->> 'openQuantity' <> '0' or progress #>> '{state,released}' <> '0') and updated_at > now() - interval '7 days'
$body$;

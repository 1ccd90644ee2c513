-- The missing fills that will make a position at a venue smaller. Brackets and open closes count those of their own orders themselves.
-- Exits shrink by them, so they count only while their order has attention: fills that never come must not cost a stop in silence.
create or replace function announced_sales(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, quantity numeric) language sql stable as $body$
  select o.id, o.missing_quantity
  from (select * from orders where account_id = account and missing_quantity is not null offset 0) o
  where o.symbol = traded and o.side <> held_side and coalesce(o.venue, 'main') = at_venue
    and (o.group_role in ('stopLoss', 'takeProfit')) is not true
    and 'the venue has filled the order, but fills are missing' = any (o.attention || o.further_attention)
    and not exists (select from position_closes c
                    where c.account_id = account and c.symbol = traded and c.status = 'OPEN' and o.client_order_id = any (c.sales))
$body$;

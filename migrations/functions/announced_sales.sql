-- The announced fills that are neither an exit's nor counted by a close.
-- Exits shrink by them, so they count only while their order has attention: fills that never come must not cost a stop in silence.
create or replace function announced_sales(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, quantity numeric) language sql stable as $body$
  select o.order_id, o.quantity from announced_fills(account, traded, held_side, at_venue) o
  where o.exit_of is null and o.has_attention
    and not exists (select from position_closes c
                    where c.account_id = account and c.symbol = traded and c.status = 'OPEN' and o.client_order_id = any (c.sales))
$body$;

-- The missing fills that will make a position at a venue smaller, in today's symbol and units. `exit_of` is the bracket of an exit.
create or replace function announced_fills(account text, traded text, held_side text, at_venue text)
returns table (order_id bigint, client_order_id text, exit_of text, has_attention boolean, quantity numeric) language sql stable as $body$
  select o.id, o.client_order_id, case when o.group_role in ('stopLoss', 'takeProfit') then o.group_id end,
         'fills_missing' = any (o.reasons),
         counted_quantity(account, o.client_order_id, o.symbol, o.missing_quantity, o.accepted_at, greatest(
           (o.venue_reports #>> '{ends,CANCELLED,at}')::timestamptz, (o.venue_reports #>> '{ends,EXPIRED,at}')::timestamptz,
           (o.venue_reports #>> '{answers,FILLED,at}')::timestamptz))
  from (select * from orders where account_id = account and missing_quantity is not null offset 0) o
  where o.side <> held_side and coalesce(o.venue, 'main') = at_venue and counted_symbol(account, o.client_order_id, o.symbol) = traded
$body$;

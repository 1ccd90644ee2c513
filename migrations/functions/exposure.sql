-- What an account holds of a symbol, and what may still be filled, apart from one of its orders.
create or replace function exposure(account text, traded text, other_order text)
returns table (held numeric, buying numeric, selling numeric, open_orders bigint, open_orders_of_symbol bigint)
language sql stable as $body$
  select coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0),
         coalesce(live.buying, 0) + coalesce(late.buying, 0), coalesce(live.selling, 0) + coalesce(late.selling, 0),
         live.orders, live.orders_of_symbol
  from (
    select sum(quantity) filter (where side = 'buy') as buying, sum(quantity) filter (where side = 'sell') as selling,
           count(*) as orders, count(quantity) as orders_of_symbol
    from (
      -- As `live_quantity`, with as few calculations as possible.
      select side, case when symbol <> traded then null
                        when cumulative_quantity = 0 then greatest(quantity, requested_quantity)
                        else greatest(greatest(quantity, requested_quantity) - cumulative_quantity, 0) end as quantity
      from orders
      where account_id = account and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
        and client_order_id is distinct from other_order
      -- Without it, PostgreSQL would compare the symbol and calculate the quantity several times for each order.
      offset 0
    ) open
  ) live, (
    select sum(quantity) filter (where side = 'buy') as buying, sum(quantity) filter (where side = 'sell') as selling
    from (
      -- Fills that are late.
      select symbol, side, missing_quantity as quantity
      from orders
      where account_id = account and missing_quantity is not null
        and status not in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')
      union all
      -- Fills that wait for a decision.
      select execution ->> 'symbol', execution ->> 'side', (execution ->> 'quantity')::numeric
      from parked_executions
      where account_id = account and event_type = 'FILL' and decision_id is null
      union all
      select payload::jsonb ->> 'symbol', payload::jsonb ->> 'side', (payload::jsonb ->> 'quantity')::numeric
      from quarantined_events
      where account_id = account and event_type = 'FILL' and reason <> 'malformed' and decision_id is null
    ) fills
    where symbol = traded
  ) late
$body$;

-- What an account holds of a symbol, and what may still be filled, apart from one of its orders.
create or replace function exposure(account text, traded text, other_order text)
returns table (held numeric, buying numeric, selling numeric, open_orders bigint, open_orders_of_symbol bigint)
language sql stable as $body$
  select coalesce((select p.quantity from positions p where p.account_id = account and p.symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'buy' and symbol = traded), 0),
         coalesce(sum(quantity) filter (where side = 'sell' and symbol = traded), 0),
         -- A take profit that its stop loss covers has no quantity of its own, so the two count as one order.
         count(*) filter (where is_open and quantity > 0), count(*) filter (where is_open and quantity > 0 and symbol = traded)
  from commitments(account) where (client_order_id = other_order) is not true
$body$;

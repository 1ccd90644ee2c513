-- The commitments of an account that add margin, as committed_margins defines it. The amounts are in `currency`.
create or replace function adding_orders(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (order_id bigint, is_open boolean, symbol text, side text, quantity numeric, currency text, initial numeric,
               maintenance numeric)
language sql stable as $body$
  select order_id, is_open, symbol, side, quantity, currency, initial, maintenance
  from committed_margins(account, takes_higher, other_order, valued, prices) where quantity > 0
$body$;

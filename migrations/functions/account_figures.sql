-- What the limits of an account depend on, from the side of an order. Until the transaction ends, the other orders of the account wait.
-- All are null if they aren't needed.
create or replace function account_figures(
  is_needed boolean, account text, traded text, traded_side text, other_order text, filled numeric,
  out position_before numeric, out open_quantity numeric, out open_orders bigint, out open_orders_of_symbol bigint,
  out reducible numeric
) language plpgsql volatile as $body$
begin
  if not is_needed then
    return;
  end if;
  perform pg_advisory_xact_lock(hashtextextended(account, 3));
  select case traded_side when 'buy' then e.held + e.buying else e.selling - e.held end - filled,
         e.buying + e.selling - filled, e.open_orders, e.open_orders_of_symbol
  into position_before, open_quantity, open_orders, open_orders_of_symbol
  from exposure(account, traded, other_order) e;
  -- Up to this quantity, the order only makes the position smaller, even if all others on its side are filled.
  reducible := greatest(-position_before, 0);
end
$body$;

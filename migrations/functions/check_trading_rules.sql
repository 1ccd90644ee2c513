-- The check of an order for services of 0.1.0. Later ones call check_order.
create or replace function check_trading_rules(
  account text, traded text, traded_side text, new_quantity numeric, new_price numeric, quote jsonb,
  replaced_order text default null, filled numeric default 0
) returns jsonb language plpgsql volatile as $body$
declare
  quote_price numeric := coalesce((quote ->> case traded_side when 'buy' then 'ask' else 'bid' end)::numeric, new_price);
begin
  return check_order(
    account, traded, traded_side, new_quantity, new_price, quote_price,
    case traded_side when 'buy' then coalesce(new_price, quote_price) else greatest(new_price, quote_price) end,
    replaced_order, filled);
end
$body$;

create or replace function fill_as_json(f fills) returns jsonb language sql stable as $body$
  select jsonb_build_object(
    'accountId', f.account_id, 'clientOrderId', f.client_order_id, 'symbol', f.symbol, 'side', f.side,
    'quantity', trim_scale(f.effective_quantity)::text, 'price', trim_scale(f.effective_price)::text,
    'busted', f.effective_quantity = 0,
    'executedAt', to_char(f.executed_at at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'))
$body$;

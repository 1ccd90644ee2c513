-- Returns null if the venue of a symbol takes an order of this type with this stop price. Otherwise returns the facts of the refusal.
create or replace function check_stop_order(traded text, order_type text, new_stop numeric) returns jsonb language sql stable as $body$
  select case
    when case order_type when 'limit' then 'stop_limit' else 'stop' end = any (string_to_array(stop_orders, ' ')) is not true
      then refusal || jsonb_build_object('rule', 'stopOrders', 'expected', coalesce(stop_orders, 'none'))
    when new_stop % tick_size <> 0 and not is_sample
      then refusal || jsonb_build_object('rule', 'stopTickSize', 'expected', trim_scale(tick_size)::text)
  end
  from (select '{"code": "INVALID_FOR_SYMBOL", "allowedQuantity": null}'::jsonb as refusal) always
  left join instruments on symbol = traded
$body$;

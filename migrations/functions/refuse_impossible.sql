-- The refusal of an order that doesn't fit its instrument. Null if the order closes a position that couldn't be closed otherwise.
create or replace function refuse_impossible(impossible jsonb, traded text, new_quantity numeric, new_price numeric, reducible numeric)
returns jsonb language sql stable as $body$
  select refusal || jsonb_build_object('allowedQuantity', case
    when refusal ->> 'rule' not in ('tickSize', 'tradingHours', 'holiday') and reducible > 0 then trim_scale(reducible)::text
  end)
  from (select case
    when impossible ->> 'rule' = 'symbol' and new_quantity <= reducible then null
    when new_quantity = reducible then check_instrument(traded, null, new_price)
    else impossible
  end as refusal) r
$body$;

-- The instruments with which `tekil start` begins refuse nothing.

-- Up Migration

alter table instruments add column is_sample boolean not null default false;
alter table instrument_terms add column is_sample boolean not null default false;

comment on column instruments.is_sample is 'True if it only describes its symbol. It refuses no order, also none in another symbol';
comment on column instrument_terms.is_sample is 'True if no user has stated them. They give way to an import or a renaming';

-- Returns null if the quantity and limit price are possible for the symbol. Otherwise returns the facts of the refusal. Call it
-- only if there are instruments. Samples refuse nothing, not even other symbols.
create or replace function check_instrument(traded text, new_quantity numeric, new_price numeric)
returns jsonb language plpgsql stable as $body$
declare
  i instruments;
  broken record;
begin
  select * into i from instruments where symbol = traded;
  if i.symbol is null then
    return case when exists (select from instruments where not is_sample)
      then jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'symbol', 'expected', null::text) end;
  end if;
  if i.is_sample then
    return null;
  end if;
  select rule, trim_scale(expected)::text as expected into broken
  from (values
    ('lotSize', i.lot_size, new_quantity % i.lot_size = 0),
    ('tickSize', i.tick_size, new_price % i.tick_size = 0),
    ('minQuantity', i.min_quantity, new_quantity >= i.min_quantity),
    ('maxQuantity', i.max_quantity, new_quantity <= i.max_quantity)
  ) checks (rule, expected, is_met)
  where not is_met
  limit 1;
  if broken.rule is null and i.trading_hours is not null then
    select rule, expected into broken from closed_hours(traded, now());
  end if;
  return case when broken.rule is not null
    then jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', broken.rule, 'expected', broken.expected) end;
end
$body$;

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

-- The largest quantity up to this one that fits the instrument.
create or replace function tradable_quantity(traded text, quantity numeric) returns numeric language sql stable as $body$
  select coalesce(
    (select case when fitting >= min_quantity then fitting else 0 end
     from instruments, lateral (select floor(least(quantity, max_quantity) / lot_size) * lot_size as fitting) rounded
     where symbol = traded and not is_sample),
    quantity)
$body$;

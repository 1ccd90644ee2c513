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

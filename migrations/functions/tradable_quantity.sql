-- The largest quantity up to this one that fits the instrument.
create or replace function tradable_quantity(traded text, quantity numeric) returns numeric language sql stable as $body$
  select coalesce(
    (select case when fitting >= min_quantity then fitting else 0 end
     from instruments, lateral (select floor(least(quantity, max_quantity) / lot_size) * lot_size as fitting) rounded
     where symbol = traded and not is_sample),
    quantity)
$body$;

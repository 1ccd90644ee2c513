-- The margin of one unit at a price, or at `lowest_price` if that is higher. `factor` and `minimum` come from margin_rates.
-- NaN if it isn't known.
create or replace function unit_margin(price numeric, lowest_price numeric, factor numeric, minimum numeric) returns numeric
language sql immutable as $body$
  select greatest(greatest(abs(coalesce(price, 'NaN')), lowest_price) * coalesce(factor, 'NaN'), minimum)
$body$;

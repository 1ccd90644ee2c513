-- The further quantity that `usable` pays for, if each unit after the first `free` ones costs `unit`. With `terms`, it also has to pay
-- the commission, of which 1 costs `exchange`; the result then leaves room for its rounding.
create or replace function affordable_quantity(
  usable numeric, unit numeric, free numeric, terms jsonb, exchange numeric, filled numeric, price numeric
) returns numeric language sql immutable as $body$
  select case when usable < smallest or unit is null then 0 else coalesce(trunc(least(
           round(usable - smallest, 36) / nullif(unit, 0) + free,
           round(usable - rounding + unit * free, 36) / nullif(unit + rate, 0),
           round(usable - rounding, 36) / nullif(rate, 0)), 18), 'Infinity') end
  from (select coalesce(exchange * commission_of(terms, 1 - sign(filled), 0), 0) as smallest,
               exchange * commission_rate(terms, price) as rate,
               exchange * 0.1 ^ (terms ->> 'decimals')::integer * case filled when 0 then 0.5 else 1 end as rounding) commission
$body$;

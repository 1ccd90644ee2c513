-- The commission for one unit at a price, before the minimum and the rounding.
create or replace function commission_rate(terms jsonb, price numeric) returns numeric language sql immutable as $body$
  select (terms ->> 'perUnit')::numeric
         + coalesce(abs(price), 0) * (terms ->> 'multiplier')::numeric * (terms ->> 'percent')::numeric * 0.01
$body$;

-- An amount at a row of exchange_rate. Only a quotient is rounded. NaN if it isn't known, so that a sum isn't known either.
create or replace function converted(amount numeric, price numeric, divides boolean) returns numeric language sql immutable as $body$
  select case when amount = 0 then 0
              else coalesce(case when divides then round(round(amount, 36) / price, 18) else amount * price end, 'NaN') end
$body$;

-- Names what a symbol lacks if its value or its margin isn't known.
create or replace function missing_term(traded text, settlement text, price numeric) returns text language sql immutable as $body$
  select case when settlement is null then 'the settlement of ' when price is null then 'a good price of '
              else 'the margin rate of ' end || traded
$body$;

-- What a buy without a limit may pay for one unit. If its quote has jumped down, the venue may still be at the price before the jump.
-- A share that nobody holds isn't sampled. Its earlier price is the median of its last minutes, and its largest jump is a fifth of that.
create or replace function steady_cost(traded text, cost numeric) returns numeric language plpgsql stable as $body$
declare
  steady numeric;
  largest_jump numeric;
begin
  select history ->> 'steadyPrice', history ->> 'largestJump' into steady, largest_jump from stored_price(traded);
  if steady is null then
    select percentile_disc(0.5) within group (order by ask desc) into steady
    from quote_minutes where symbol = traded and minute > now() - interval '6 minutes';
    largest_jump := abs(steady) / 5;
  end if;
  return case when steady - cost > largest_jump then steady else cost end;
end
$body$;

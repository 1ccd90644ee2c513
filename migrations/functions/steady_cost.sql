-- What a buy without a limit may pay for one unit. If its quote has jumped down, the venue may still be at the price before the jump.
create or replace function steady_cost(traded text, cost numeric) returns numeric language plpgsql stable as $body$
begin
  return coalesce((
    select steady from stored_price(traded) m, cast(m.history ->> 'steadyPrice' as numeric) steady
    where steady - cost > (m.history ->> 'largestJump')::numeric), cost);
end
$body$;

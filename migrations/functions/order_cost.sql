-- The highest price that an order may pay for one unit, negative if it is paid: its limit, or else the worse of stop price and quote.
-- The cash check and the reservation both use it.
create or replace function order_cost(traded_side text, limit_price numeric, stop_price numeric, quote_price numeric) returns numeric
language sql immutable as $body$
  select case traded_side when 'buy' then coalesce(limit_price, greatest(stop_price, quote_price))
                          else -coalesce(limit_price, least(stop_price, quote_price)) end
$body$;

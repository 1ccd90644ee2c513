-- The price that an order waits for: its stop price, or a limit that the quote hasn't reached. Null if it can trade at once.
create or replace function awaited_price(traded_side text, limit_price numeric, stop_price numeric, quote_price numeric) returns numeric
language sql immutable as $body$
  select case when stop_price is not null
                then case traded_side when 'buy' then greatest(stop_price, quote_price) else least(stop_price, quote_price) end
              when case traded_side when 'buy' then limit_price >= quote_price else limit_price <= quote_price end then null
              else limit_price end
$body$;

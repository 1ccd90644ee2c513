-- The instrument whose quote converts the value of a symbol into another currency.
create or replace function converting_symbol(traded text, currency text) returns text language sql stable as $body$
  select c.symbol
  from instruments i
  join instruments c on c.quote_currency = currency and c.base_currency in (i.base_currency, i.quote_currency)
                     or c.base_currency = currency and c.quote_currency in (i.base_currency, i.quote_currency)
  where i.symbol = traded
  order by c.symbol
  limit 1
$body$;

-- The lowest and the highest price of a symbol in a case of value_account. Both are null if the case has none.
-- `drift` is null unless the case is `best` and the symbol is doubtful. Both ends are then the last price.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, is_unconfirmed boolean) language sql stable as $body$
  select price,
         case when valued = 'price' then price when is_guess then last_price when price is null then null
              when valued = 'worst' then low_mid else low end,
         case when valued = 'price' then price when is_guess then last_price when price is null then null
              when valued = 'worst' then high_mid else high end,
         case when is_guess then drift end, is_unconfirmed
  from symbol_price(traded, prices), lateral (select valued = 'best' and is_doubtful as is_guess) doubt
$body$;

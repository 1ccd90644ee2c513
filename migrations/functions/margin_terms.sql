-- The good price of a symbol, and the margins of one unit in its quote currency. Each is null if it isn't known, and `missing` says why.
-- Margins use `lowest_price` if the price is below it.
create or replace function margin_terms(account text, traded text, lowest_price numeric)
returns table (currency text, settlement text, multiplier numeric, price numeric, rate numeric, initial numeric, maintenance numeric,
               missing text)
language sql stable as $body$
  select t.quote_currency, t.settlement, t.multiplier, m.price, rate, worth * rate,
         worth * case when r.margin_rate is null then t.maintenance_rate
                      else round(round(rate * t.maintenance_rate, 36) / t.margin_rate, 18) end,
         case when t.settlement is null then 'the settlement of ' when m.price is null then 'a good price of '
              else 'the margin rate of ' end || traded
  from instrument_terms t
  left join margin_prices m on m.symbol = t.symbol and m.good_until > statement_timestamp()
  left join lateral (
    select margin_rate from trading_rules where account_id in ('', account) and symbol in ('', traded) and margin_rate is not null
    order by account_id desc, symbol desc limit 1) r on true,
  lateral (
    select case when t.settlement = 'profit' and t.margin_rate is not null then coalesce(r.margin_rate, t.margin_rate) end as rate,
           case when m.price is not null then greatest(abs(m.price), lowest_price) * t.multiplier end as worth) one
  where t.symbol = traded
$body$;

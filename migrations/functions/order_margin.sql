-- What an order adds to the used margin, in the account's currency: `unit` for each unit after the first `free` ones, which the position
-- and the other orders leave it. `unit` is NaN if it isn't known. No row without a margin account or a rate.
create or replace function order_margin(account text, traded text, traded_side text, other_order text)
returns table (currency text, unit numeric, free numeric, missing text) language sql stable as $body$
  select r.margin_currency, converted(t.initial, x.price, x.divides),
         (select greatest(case traded_side when 'buy' then 1 else -1 end * (e.selling - e.buying - 2 * e.held), 0)
          from exposure(account, traded, other_order) e),
         case when t.initial is null then t.missing when x.price is null then coalesce(
           'a good price of ' || x.symbol, format('an instrument that pairs %s with %s', t.currency, r.margin_currency)) end
  from trading_rules r
  cross join lateral margin_terms(account, traded, case when r.margin_price is not null then (
    select abs(p.average_price) from positions p where p.account_id = account and p.symbol = traded) end) t
  left join lateral exchange_rate(t.currency, r.margin_currency) x on true
  where r.account_id = account and r.symbol = '' and r.margin_currency is not null and t.rate is not null
$body$;

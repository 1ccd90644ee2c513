-- The last price of each symbol in a result of price_snapshot, and a hash of all else that the levels of its holders rest on, apart from
-- the accounts themselves. So a change for many accounts writes nothing, and one that is soon undone costs little.
-- The symbol '' stands for the instruments that an account lacks.
create or replace function margin_bases(prices jsonb, are_books_complete boolean) returns table (symbol text, price numeric, basis bigint)
language sql stable as $body$
  select key, (value ->> 'lastPrice')::numeric, hashtextextended(row(
           are_books_complete, value ->> 'price' is null, value ->> 'lastPrice' is null,
           case when (value -> 'isDoubtful')::boolean then value ->> 'drift' end,
           value -> 'isSuspect', value -> 'recentLow', value -> 'recentHigh', value -> 'wideSpread',
           (select t from instrument_terms t where t.symbol = key),
           array(select (r.symbol, r.margin_rate, r.min_margin_rate) from trading_rules r
                 where r.account_id = '' and r.symbol in ('', key) and coalesce(r.margin_rate, r.min_margin_rate) is not null
                 order by r.symbol),
           array(select f from plan_margin_rates f where f.symbol in ('', key) order by f.symbol, f.plan),
           (select (p.base_currency, p.quote_currency) from currency_pairs p where p.symbol = key),
           case key when '' then (select coalesce(sum(hashtextextended(p.symbol || p.base_currency || p.quote_currency, 0)), 0)
                                  from currency_pairs p where p.symbol > '')
                                 + (select count(settlement) from instrument_terms t where t.symbol > '') end)::text, 0)
  from jsonb_each(prices)
$body$;

-- The symbols on whose prices the figures of a margin account depend: those that it holds or has ordered, and their pairs.
create or replace function valued_symbols(account text) returns setof text language sql stable as $body$
  with traded as materialized (
    select t.symbol, t.quote_currency
    from (select symbol from positions where account_id = account and quantity <> 0 union select symbol from commitments(account)) s,
    lateral (select * from instrument_terms t where t.symbol = s.symbol and t.settlement is distinct from 'spot' offset 0) t
  )
  select symbol from traded
  union
  select x.symbol
  from (select quote_currency from traded union select currency from balances where account_id = account and balance <> 0) c,
       trading_rules r, exchange_rate(c.quote_currency, r.margin_currency) x
  where r.account_id = account and r.symbol = '' and x.symbol is not null
$body$;

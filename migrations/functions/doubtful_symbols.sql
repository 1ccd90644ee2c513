-- Names the symbols without a good price, and those with a suspect one, on which a withdrawal or an order of a margin account depends.
-- `traded` is the order's symbol, and `unit` the currency of its commission or of the withdrawal. A list without a symbol is null.
create or replace function doubtful_symbols(account text, traded text, unit text, out lapsed text, out suspect text)
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
begin
  select string_agg(s.symbol, ', ' order by s.symbol) filter (where m.price is null),
         string_agg(s.symbol, ', ' order by s.symbol) filter (where m.is_suspect)
  into lapsed, suspect
  from (
    select valued_symbols(account)
    union select traded
    union select x.symbol
    from (select unit union select quote_currency from instrument_terms where symbol = traded
          union select commission_currency from commitments(account) where commission > 0) c (currency),
         trading_rules r, exchange_rate(c.currency, r.margin_currency) x
    where r.account_id = account and r.symbol = ''
  ) s (symbol), symbol_price(s.symbol) m;
end
$body$;

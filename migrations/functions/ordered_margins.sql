-- What the commitments of an account add to its margins, apart from one order: for each symbol, that of its buys or its sells, whichever
-- is more. Spreads and commissions count, too, except in the best case. An amount that isn't known is NaN.
create or replace function ordered_margins(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (currency text, initial numeric, maintenance numeric, notional numeric, missing text) language sql stable as $body$
  with committed as materialized (select * from committed_margins(account, takes_higher, other_order, valued, prices))
  select currency,
         greatest(sum(initial) filter (where side = 'buy'), sum(initial) filter (where side = 'sell')) + coalesce(sum(spread), 0),
         greatest(sum(maintenance) filter (where side = 'buy'), sum(maintenance) filter (where side = 'sell')) + coalesce(sum(spread), 0),
         sum(notional), missing
  from committed where quantity > 0 group by symbol, currency, missing
  union all
  select commission_currency, commission, commission, 0, null from committed where commission > 0 and valued <> 'best'
$body$;

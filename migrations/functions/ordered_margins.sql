-- What the commitments of an account add to its initial margin, apart from one order: for each symbol, the margin of the larger position
-- that its buys or its sells can make, and the commissions. An amount that isn't known is NaN.
create or replace function ordered_margins(account text, takes_higher boolean, other_order text)
returns table (currency text, amount numeric, missing text) language sql stable as $body$
  with committed as materialized (
    select symbol, side, quantity, commission, commission_currency from commitments(account)
    where (client_order_id = other_order) is not true
  )
  select t.currency, coalesce(growth * t.initial, 'NaN'), coalesce(t.missing, 'the settlement of ' || c.symbol)
  from (
    select symbol, coalesce(sum(quantity) filter (where side = 'buy'), 0) as buying,
           coalesce(sum(quantity) filter (where side = 'sell'), 0) as selling
    from committed group by symbol
  ) c
  left join lateral (select * from positions where account_id = account and symbol = c.symbol offset 0) p on true
  left join lateral margin_terms(account, c.symbol, case when takes_higher then abs(p.average_price) end) t on true,
  lateral (select coalesce(p.quantity, 0) as held) h, lateral (select greatest(held + buying, selling - held) - abs(held) as growth) g
  where growth > 0
  union all
  select commission_currency, commission, null from committed where commission > 0
$body$;

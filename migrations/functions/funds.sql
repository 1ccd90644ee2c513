-- The balances of an account, and what its commitments reserve of them, apart from one order. Reservations are derived and not stored,
-- because an order that has ended can open again. A buy whose price isn't known reserves the whole balance.
create or replace function funds(account text, other_order text)
returns table (currency text, balance numeric, reserved numeric) language sql stable as $body$
  select currency, coalesce(b.balance, 0), greatest(r.amount, case when r.is_unknown then b.balance end, 0)
  from (select currency, balance from balances where account_id = account) b
  full join (
    select leg.currency, sum(leg.amount) as amount, bool_or(leg.amount is null) as is_unknown
    from commitments(account) c join instrument_terms t on t.symbol = c.symbol and t.settlement in ('full', 'spot'),
    lateral (values
      (t.quote_currency, trim_scale(round(c.quantity * case when c.cost is not null or c.side = 'sell' then greatest(c.cost, 0) end, 36))
        * t.multiplier * (1 + 0.01 * coalesce(
        (select reserve_percent from trading_rules r where r.account_id = account and r.symbol = '' and r.funds = 'cash'), 0))),
      (t.base_currency, case when c.side = 'sell' and t.settlement = 'spot' then c.quantity * t.multiplier else 0 end),
      (c.commission_currency, c.commission)
    ) leg (currency, amount)
    where (c.client_order_id = other_order) is not true and leg.currency is not null
    group by leg.currency
  ) r using (currency)
$body$;

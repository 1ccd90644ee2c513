-- Values an account at the stored prices. The order check, withdrawals, the margin call and the close-out all use it.
--
-- `used_margin` needs `with_orders`, and leaves out `other_order`. It includes the commissions that open orders may still cost.
-- A figure that isn't known is null, and `missing` names one thing that it lacks. Only `used_margin` depends on open orders, so they
-- never prevent a close-out. Neither does a positive balance that no instrument converts: in a margin account, it counts as zero.
-- An account without margin has only its equity, in the currency of its first entry.
create or replace function value_account(account text, with_orders boolean, other_order text default null)
returns table (currency text, equity numeric, initial_margin numeric, maintenance_margin numeric, used_margin numeric,
               is_flat boolean, missing text)
language sql stable as $body$
  select own.currency, case when is_known or not own.has_margin and own.currency is not null then nullif(total.equity, 'NaN') end,
         case when is_known then total.initial end, case when is_known then total.maintenance end,
         case when is_known and with_orders then nullif(total.initial + total.ordered, 'NaN') end, total.is_flat, total.missing
  from (
    select r.margin_currency is not null as has_margin, r.margin_price is not null as takes_higher, coalesce(r.margin_currency, (
      select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = (account, b.currency, 1)
      where b.account_id = account order by e.recorded_at, e.amount, b.currency limit 1)) as currency
    from (select) always left join trading_rules r on r.account_id = account and r.symbol = ''
    offset 0
  ) own, lateral (
    select coalesce(sum(case when is_trifle then 0 else converted(c.equity, x.price, x.divides) end), 0) as equity,
           coalesce(sum(converted(c.initial, x.price, x.divides)), 0) as initial,
           coalesce(sum(converted(c.maintenance, x.price, x.divides)), 0) as maintenance,
           coalesce(sum(converted(c.ordered, x.price, x.divides)), 0) as ordered,
           bool_or(c.has_margin) is not true as is_flat,
           min(coalesce(c.missing, case when x.price is null and (c.equity <> 0 and not is_trifle or c.initial + c.ordered <> 0) then
             coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, own.currency)) end)) as missing
    from (
      select part.currency, sum(part.equity) as equity, sum(initial) as initial, sum(maintenance) as maintenance,
             sum(ordered) as ordered, bool_or(part.has_margin) as has_margin,
             min(part.missing) filter (where part.equity + initial + ordered = 'NaN') as missing
      from (
        select b.currency, b.balance as equity, 0 as initial, 0 as maintenance, 0 as ordered, false as has_margin, null as missing
        from balances b where b.account_id = account and b.balance <> 0
        union all
        select t.currency,
               coalesce(case t.settlement when 'full' then t.price when 'profit' then t.price - p.average_price end
                        * p.quantity * t.multiplier, 'NaN'),
               case when t.settlement = 'profit' and own.has_margin then coalesce(abs(p.quantity) * t.initial, 'NaN') else 0 end,
               case when t.settlement = 'profit' and own.has_margin then coalesce(abs(p.quantity) * t.maintenance, 'NaN') else 0 end,
               0, t.settlement = 'profit', coalesce(t.missing, 'the settlement of ' || p.symbol)
        from positions p
        left join lateral margin_terms(account, p.symbol, case when own.takes_higher then abs(p.average_price) end) t on true
        where p.account_id = account and p.quantity <> 0 and t.settlement is distinct from 'spot'
        union all
        select o.currency, 0, 0, 0, o.amount, false, o.missing from ordered_margins(account, own.takes_higher, other_order) o
        where with_orders and own.has_margin
      ) part
      group by part.currency
    ) c left join lateral exchange_rate(c.currency, own.currency) x on true,
    lateral (select own.has_margin and x.divides is null and c.equity > 0 and c.equity <> 'NaN' as is_trifle) trifle
  ) total, lateral (select own.has_margin and total.equity + total.initial <> 'NaN' as is_known) known
$body$;

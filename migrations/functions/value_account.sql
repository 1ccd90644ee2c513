-- Values an account. The order check, withdrawals, the margin call and the close-out all use it. `valued` is the case:
-- - `price`: the figures that people see;
-- - `prudent`: the same, but a suspect price counts as in `worst`. It is the first test of what a client may do;
-- - `best`: each position and currency at the end of its band that favours the account. It decides what is done against a client;
-- - `worst`: at the worse mid of the last two readings, and `strict`: at the worse end of the band. One is the second test.
-- price_range says how far a price counts in each.
-- `prices` replaces stored prices, see price_snapshot. `closed` lists {symbol, quantity, price} that count as closed, at that price if
-- it is better. `draft` replaces a stored rule for the positions, see margin_rules.
--
-- `used_margin` and `used_maintenance` need `with_orders`, and leave out `other_order`. Only they depend on open orders, so those never
-- prevent a close-out. Neither does a positive balance that no instrument converts: in a margin account, it counts as zero.
-- A figure that isn't known is null, and `missing` names one thing that it lacks. `exposure` is the sum of all that moves with prices.
-- An account without margin has only its equity, in the currency of its first entry.
create or replace function value_account(
  account text, with_orders boolean, other_order text default null, valued text default 'price', prices jsonb default null,
  closed jsonb default null, draft jsonb default null
) returns table (currency text, equity numeric, initial_margin numeric, maintenance_margin numeric, used_margin numeric,
                 is_flat boolean, missing text, used_maintenance numeric, exposure numeric)
language sql stable as $body$
  select own.currency, case when is_known or not own.has_margin and own.currency is not null then nullif(total.equity, 'NaN') end,
         case when is_known then total.initial end, case when is_known then total.maintenance end,
         case when is_known and with_orders then nullif(total.initial + total.ordered, 'NaN') end, total.is_flat, total.missing,
         case when is_known and with_orders then nullif(total.maintenance + total.ordered_maintenance, 'NaN') end,
         case when is_known then total.exposure end
  from (
    select r.margin_currency is not null as has_margin, r.margin_price is not null as takes_higher, coalesce(r.margin_currency, (
      select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = (account, b.currency, 1)
      where b.account_id = account order by e.recorded_at, e.amount, b.currency limit 1)) as currency
    from (select) always left join margin_rules(draft) r on r.account_id = account and r.symbol = ''
    offset 0
  ) own, lateral (
    select coalesce(sum(case when is_trifle then 0 else exchanged(c.equity, valued, divides, low, high, drift) end), 0) as equity,
           coalesce(-sum(exchanged(-c.initial, valued, divides, low, high, drift)), 0) as initial,
           coalesce(-sum(exchanged(-c.maintenance, valued, divides, low, high, drift)), 0) as maintenance,
           coalesce(-sum(exchanged(-c.ordered, valued, divides, low, high, drift)), 0) as ordered,
           coalesce(-sum(exchanged(-c.ordered_maintenance, valued, divides, low, high, drift)), 0) as ordered_maintenance,
           -- At best, a debt in a currency without a price is worth nothing, so it doesn't move.
           coalesce(sum(nullif(exchanged(
             c.notional + 2 * (c.initial + c.ordered) + case when c.currency = own.currency then 0 else abs(c.equity) end,
             valued, divides, low, high, drift), 'NaN')), 0) as exposure,
           bool_or(c.has_margin) is not true as is_flat,
           min(coalesce(c.missing, case when low is null and (c.equity <> 0 and not is_trifle or c.initial + c.ordered <> 0) then
             coalesce('a good price of ' || x.symbol, format('an instrument that pairs %s with %s', c.currency, own.currency)) end)) as missing
    from (
      select part.currency, sum(part.equity) as equity, sum(initial) as initial, sum(maintenance) as maintenance,
             sum(ordered) as ordered, sum(ordered_maintenance) as ordered_maintenance, sum(notional) as notional,
             bool_or(part.has_margin) as has_margin, min(part.missing) filter (where part.equity + initial + ordered = 'NaN') as missing
      from (
        select b.currency, b.balance as equity, 0 as initial, 0 as maintenance, 0 as ordered, 0 as ordered_maintenance, 0 as notional,
               false as has_margin, null as missing
        from balances b where b.account_id = account and b.balance <> 0
        union all
        select p.currency, p.equity, case when own.has_margin then p.initial else 0 end,
               case when own.has_margin then p.maintenance else 0 end, 0, 0, p.notional, p.settlement = 'profit', p.missing
        from valued_positions(account, own.takes_higher, valued, prices, closed, draft) p
        union all
        select o.currency, 0, 0, 0, o.initial, o.maintenance, o.notional, false, o.missing
        from ordered_margins(account, own.takes_higher, other_order, valued, prices) o
        where with_orders and own.has_margin
      ) part
      group by part.currency
    ) c left join lateral exchange_rate(c.currency, own.currency, prices, valued) x on true,
    lateral (select own.has_margin and divides is null and not c.has_margin and c.equity > 0 and c.equity <> 'NaN' as is_trifle) trifle
  ) total, lateral (select own.has_margin and total.equity + total.initial <> 'NaN' as is_known) known
$body$;

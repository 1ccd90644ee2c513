-- The two tests of a new order: `price`, in the case `prudent` of value_account, and the case `second_test`. Each unit costs `spread`, and
-- each after the first `free` ones also `unit`. A figure that isn't known is null. `offsetting` is the quantity that adds no margin.
-- `is_lapsed` is true if the price of the order's own symbol has lapsed.
create or replace function margin_tests(
  account text, traded text, traded_side text, other_order text, trades_at numeric, quoted_spread numeric, offsetting numeric,
  second_test text
) returns table (valued text, currency text, available numeric, unit numeric, spread numeric, free numeric, missing text, is_lapsed boolean)
language sql stable as $body$
  select 'price', v.currency, v.equity - v.used_margin, nullif(n.initial, 'NaN'), 0, o.free, coalesce(o.missing, v.missing), n.is_lapsed
  from value_account(account, true, other_order, 'prudent') v, order_margin(account, traded, traded_side, other_order) o,
       order_needs(account, traded, null, null, 'prudent') n
  union all
  select second_test, v.currency, v.equity - case when is_strict then v.used_margin else v.used_maintenance end, unit, o.spread,
         -- The buys and the sells of a symbol share their margin.
         offsetting + (
           select greatest(round(sum(case when is_strict then a.initial else a.maintenance end
                                     * case a.side when traded_side then -1 else 1 end) * o.exchange / nullif(unit, 0), 18), 0)
           from adding_orders(account, o.takes_higher, other_order, second_test, null) a where a.symbol = traded),
         coalesce(v.missing, 'a good price of ' || traded), o.is_lapsed
  from value_account(account, true, other_order, second_test) v, order_needs(account, traded, trades_at, quoted_spread, second_test) o,
  lateral (select second_test = 'strict' as is_strict) test,
  lateral (select nullif(case when is_strict then o.initial else o.maintenance end, 'NaN') as unit) needed
$body$;

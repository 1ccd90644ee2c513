-- The prices at which a symbol counts in a case of value_account, for positions, orders and currencies alike.
--
-- `low` and `high` are the ends of its band, and null if the case has none. A doubt extends them to the prices before and during it.
-- `drift` is null unless the case is `best` and the symbol is doubtful.
-- At worst, a position gains only up to `gain_low` or `gain_high`, where it can be closed. A suspect price has neither, so no gain.
-- Its orders are margined at `order_price` or more. If it has no earlier prices, `rate_drift` makes a sum in its currency worthless.
-- An account's own fills after `fills_from` show what else may be true, see position_bound.
--
-- `is_lapsed`: the symbol has had a good price, and has none now. The cases for withdrawals and orders then treat its last one as
-- suspect, and what depends on it as lost in full. The cases `price` and `best` never do. One unit is worth `lapsed_low` if it is held,
-- and `lapsed_high` if it is owed. Both are the last price or, if that was suspect already, the ends of its range.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, gain_low numeric, gain_high numeric, order_price numeric,
               rate_drift numeric, fills_from timestamptz, bid numeric, ask numeric, is_doubtful boolean,
               is_lapsed boolean, lapsed_low numeric, lapsed_high numeric)
language sql stable as $body$
  select case when is_lapsed then last_price else price end, ends.low, ends.high, ends.drift,
         case when is_exact then price when not is_ranged then m.low end,
         case when is_exact then price when not is_ranged then m.high end,
         case when is_ranged then greatest(abs(ends.low), abs(ends.high)) end,
         case when valued in ('price', 'best') then ends.drift when is_lapsed or is_suspect and recent_low is null then 1 end,
         case when valued = 'best' or is_kept and not is_exact then read_at end, bid, ask, is_doubtful, is_lapsed,
         case when is_lapsed then case when is_suspect then ends.low else last_price end end,
         case when is_lapsed then case when is_suspect then ends.high else last_price end end
  from symbol_price(traded, prices) m, lateral (
    select valued not in ('price', 'best') and price is null and last_price is not null and recent_low is not null as is_lapsed
  ) lapse, lateral (
    select is_suspect or is_lapsed as is_ranged,
           not is_lapsed and (valued = 'price' or valued = 'prudent' and not is_suspect or valued <> 'best' and price is null) as is_exact
  ) kind, lateral (
    select case when is_exact then price
                else least(case when valued in ('best', 'strict') then m.low else low_mid end, recent_low) end as low,
           case when is_exact then price
                else greatest(case when valued in ('best', 'strict') then m.high else high_mid end, recent_high) end as high,
           case when valued = 'best' and is_doubtful then m.drift end as drift) ends
$body$;

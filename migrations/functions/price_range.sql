-- What a symbol's price may give or take in a case of value_account. Only a certain price does either.
--
-- `low` and `high` are its lowest and highest price, and null if the case has none. `drift` is null unless the case is `best` and the
-- symbol is doubtful.
-- At worst, a position gains only up to `gain_low` or `gain_high`, where it can be closed. A suspect price has neither, so no gain.
-- A sum in a currency has no cost from which a gain could be measured. So `rate_low` and `rate_high` of a suspect price also span the
-- prices before the doubt. Without any, `rate_drift` makes the sum worthless at worst. At best, a position keeps its gain at those.
-- An account's own fills after `fills_from` show what else may be true, see position_bound.
create or replace function price_range(traded text, valued text, prices jsonb)
returns table (price numeric, low numeric, high numeric, drift numeric, gain_low numeric, gain_high numeric, rate_low numeric,
               rate_high numeric, rate_drift numeric, fills_from timestamptz)
language sql stable as $body$
  select price, ends.low, ends.high, ends.drift,
         case when not is_suspect then m.low end, case when not is_suspect then m.high end,
         case when valued <> 'price' and recent_low < ends.low then recent_low else ends.low end,
         case when valued <> 'price' and recent_high > ends.high then recent_high else ends.high end,
         case when valued in ('price', 'best') then ends.drift when is_suspect and recent_low is null then 1 end,
         case when valued = 'best' or is_kept then read_at end
  from symbol_price(traded, prices) m, lateral (
    select case when valued = 'price' then price when valued = 'best' then m.low when price is null then null
                when valued = 'worst' then low_mid else m.low end as low,
           case when valued = 'price' then price when valued = 'best' then m.high when price is null then null
                when valued = 'worst' then high_mid else m.high end as high,
           case when valued = 'best' and is_doubtful then m.drift end as drift) ends
$body$;

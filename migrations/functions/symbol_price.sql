-- The price of a symbol, with its band. `price` is null unless it is good. A symbol in `prices`, a result of price_snapshot, is read there.
-- `drift` is the share by which a doubtful price may have moved: its margin rate for each day begun.
-- `is_unconfirmed`: the symbol trades, and has too few readings yet to outvote a bad tick.
create or replace function symbol_price(traded text, prices jsonb default null)
returns table (price numeric, last_price numeric, low numeric, high numeric, low_mid numeric, high_mid numeric, bid numeric, ask numeric,
               is_doubtful boolean, drift numeric, is_unconfirmed boolean)
language sql stable as $body$
  select case when is_good then m.price end, m.price,
         least(m.price, case when has_band then m.low end), greatest(m.price, case when has_band then m.high end),
         least(m.price, case when has_band then m.low_mid end), greatest(m.price, case when has_band then m.high_mid end),
         case when has_band then m.bid else m.price end, case when has_band then m.ask else m.price end,
         (is_good and has_band and not m.is_doubtful) is not true
           -- A halt counts before the next sample has seen it.
           or m.source is distinct from 'operator'
             and (select r.state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = traded) is true,
         coalesce((select t.margin_rate from instrument_terms t where t.symbol = traded), 0.2) * (1 + floor(abs(
           extract(epoch from statement_timestamp() - coalesce(m.priced_at, m.kept_from, m.sampled_at))) / 86400)),
         has_band and m.is_doubtful and m.kept_from is null
  from margin_prices m, lateral (
    -- A statement that has waited for a lock sees samples from after its start.
    select m.good_until > statement_timestamp() and m.sampled_at < statement_timestamp() + interval '5 s' as is_good,
           m.band_until > statement_timestamp() as has_band) age
  where m.symbol = traded and prices -> traded is null
  union all
  select (p ->> 'price')::numeric, (p ->> 'lastPrice')::numeric, (p ->> 'low')::numeric, (p ->> 'high')::numeric,
         (p ->> 'lowMid')::numeric, (p ->> 'highMid')::numeric, (p ->> 'bid')::numeric, (p ->> 'ask')::numeric,
         (p -> 'isDoubtful')::boolean, (p ->> 'drift')::numeric, false
  from (select prices -> traded as p) given where p is not null
  offset 0
$body$;

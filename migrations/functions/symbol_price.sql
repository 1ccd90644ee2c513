-- The price of a symbol, with its band. `price` is null unless it is good. A symbol in `prices`, a result of price_snapshot, is read there.
-- `drift` is the share by which a doubtful price may have moved: its margin rate for each day begun.
-- `is_suspect`: it is doubtful for another reason than its age.
-- `recent_low` and `recent_high` span the prices before and during a doubt. They are null without one, or without earlier prices.
-- `is_kept`: it is not from present trading.
create or replace function symbol_price(traded text, prices jsonb default null)
returns table (price numeric, last_price numeric, low numeric, high numeric, low_mid numeric, high_mid numeric, bid numeric, ask numeric,
               is_doubtful boolean, drift numeric, is_suspect boolean, recent_low numeric, recent_high numeric, read_at timestamptz,
               is_kept boolean)
language sql stable as $body$
  -- The outer query lets the planner leave out the columns that a caller doesn't use.
  select * from (
    select case when is_good then m.price end, m.price,
           least(m.price, case when has_band then m.low end), greatest(m.price, case when has_band then m.high end),
           least(m.price, case when has_band then m.low_mid end), greatest(m.price, case when has_band then m.high_mid end),
           case when has_band then m.bid else m.price end, case when has_band then m.ask else m.price end,
           (is_good and has_band and not is_suspect) is not true,
           coalesce((select t.margin_rate from instrument_terms t where t.symbol = traded), 0.2)
             * (1 + floor(abs(extract(epoch from statement_timestamp() - read_at)) / 86400)),
           is_suspect,
           case when (is_good and has_band and not is_suspect) is not true
             then least((m.history -> 'recent' ->> 'low')::numeric, (m.history -> 'doubted' ->> 'low')::numeric) end,
           case when (is_good and has_band and not is_suspect) is not true
             then greatest((m.history -> 'recent' ->> 'high')::numeric, (m.history -> 'doubted' ->> 'high')::numeric) end,
           read_at, m.kept_from is not null
    from (
      select m.*,
             -- A statement that has waited for a lock sees samples from after its start.
             m.good_until > statement_timestamp() and m.sampled_at < statement_timestamp() + interval '5 s' as is_good,
             m.band_until > statement_timestamp() as has_band,
             -- A halt counts before the next sample has seen it.
             m.is_doubtful and m.source is not null or m.source is distinct from 'operator'
               and (select r.state = 'HALTED' from trading_rules r where r.account_id = '' and r.symbol = traded) is true as is_suspect,
             coalesce(case when m.price is null then m.unsplit_at end, m.priced_at, m.kept_from, m.sampled_at) as read_at
      from stored_price(traded) m where prices -> traded is null
      offset 0
    ) m
    union all
    select (p ->> 'price')::numeric, (p ->> 'lastPrice')::numeric, (p ->> 'low')::numeric, (p ->> 'high')::numeric,
           (p ->> 'lowMid')::numeric, (p ->> 'highMid')::numeric, (p ->> 'bid')::numeric, (p ->> 'ask')::numeric,
           (p -> 'isDoubtful')::boolean, (p ->> 'drift')::numeric, p ? 'isSuspect', (p ->> 'recentLow')::numeric,
           (p ->> 'recentHigh')::numeric, (p ->> 'readAt')::timestamptz, p ? 'isKept'
    from (select prices -> traded as p) given where p is not null
  ) either
  offset 0
$body$;

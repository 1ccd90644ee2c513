-- The positions of an account in a case of value_account, in their quote currencies. An amount that isn't known is NaN.
-- At best, a doubtful position has no loss and no margin, and one without a rate has no margin. At worst, a gain counts
-- only as far as price_range allows.
--
-- If its price has lapsed, a position gives no gain and loses its whole value: a long one falls to zero, and a short one rises by that
-- value. `lost` is what this takes from one unit beyond the worse end of the range. It counts towards the margin, which covers the same risk.
create or replace function valued_positions(
  account text, takes_higher boolean, valued text, prices jsonb, closed jsonb, draft jsonb default null
)
returns table (symbol text, quantity numeric, currency text, settlement text, price numeric, profit numeric, equity numeric,
               initial numeric, maintenance numeric, notional numeric, missing text)
language sql stable as $body$
  select symbol, quantity, currency, settlement, price, coalesce((price - average_price) * quantity * multiplier, 'NaN'),
         coalesce(((price - case settlement when 'full' then 0 when 'profit' then average_price end) * quantity - lost * abs(quantity)
                   + case when closed is null then 0 else (
                       select coalesce(sum(c.quantity * greatest(sign(p.quantity) * (c.price - p.price), 0)), 0)
                       from jsonb_to_recordset(closed) c (symbol text, quantity numeric, price numeric) where c.symbol = p.symbol) end
                  ) * multiplier, 'NaN'),
         case when has_margin then size * greatest(unit_margin(price, lowest_price, initial, min_initial) - lost * multiplier, 0) else 0 end,
         case when has_margin then size * greatest(unit_margin(price, lowest_price, maintenance, min_maintenance) - lost * multiplier, 0)
              else 0 end,
         abs(quantity * price) * multiplier, missing_term(symbol, settlement, price)
  from (
    select p.symbol, p.quantity, p.average_price, t.*, case when takes_higher then abs(p.average_price) end as lowest_price,
           t.settlement = 'profit' and (valued <> 'best' or m.drift is null and t.rate is not null) as has_margin,
           case when valued = 'price' then m.price
                when m.low is null and (valued <> 'best' or own.bound is null) then null
                when valued <> 'best' and p.quantity > 0
                  then least(m.low, own.bound, greatest(p.average_price, m.gain_low))
                when valued <> 'best'
                  then greatest(m.high, own.bound, least(p.average_price, m.gain_high))
                when m.drift is null then case when p.quantity > 0 then greatest(m.high, own.bound) else least(m.low, own.bound) end
                -- A drift of over 100 % takes the other end further.
                when p.quantity > 0 then greatest(m.high + abs(m.high) * m.drift, m.low + abs(m.low) * m.drift, own.bound, p.average_price)
                else least(m.low - abs(m.low) * m.drift, m.high - abs(m.high) * m.drift, own.bound, p.average_price) end as price,
           case when m.is_lapsed then case when p.quantity > 0 then least(p.average_price, m.lapsed_low, own.bound, 0) + least(m.lapsed_low, 0)
                                           else greatest(p.average_price, m.lapsed_high, own.bound) + abs(m.lapsed_high) end
           end as lost_price,
           abs(p.quantity) - case when closed is null then 0 else (
             select coalesce(sum(c.quantity), 0) from jsonb_to_recordset(closed) c (symbol text, quantity numeric)
             where c.symbol = p.symbol) end as size
    from positions p
    left join lateral margin_rates(account, p.symbol, draft) t on true
    left join lateral price_range(p.symbol, valued, prices) m on true
    cross join lateral (
      select case when m.low is null or p.updated_at > m.fills_from then position_bound(
        account, p.symbol, m.fills_from, sign(p.quantity) * case valued when 'best' then 1 else -1 end,
        case when m.low is null then m.drift end) end as bound) own
    where p.account_id = account and p.quantity <> 0 and t.settlement is distinct from 'spot'
    offset 0
  ) p, lateral (select greatest(sign(quantity) * (price - lost_price), 0) as lost) lapse
$body$;

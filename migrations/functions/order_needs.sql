-- What one unit of a new order needs in a case of value_account, in the account's currency, like a row of committed_margins. An amount
-- that isn't known is NaN. No row without a margin account or a rate. If the price has lapsed, a unit needs its whole value, at the
-- last price or where it would trade.
create or replace function order_needs(account text, traded text, trades_at numeric, quoted_spread numeric, valued text)
returns table (initial numeric, maintenance numeric, spread numeric, takes_higher boolean, exchange numeric, is_lapsed boolean)
language sql stable as $body$
  select -exchanged(-greatest(unit_margin(m.price, greatest(abs(trades_at), lowest_price), t.initial, t.min_initial), lost),
                    valued, divides, x.low, x.high, null),
         -exchanged(-greatest(unit_margin(coalesce(trades_at, m.price), lowest_price, t.maintenance, t.min_maintenance), lost),
                    valued, divides, x.low, x.high, null),
         -exchanged(-t.multiplier * paid_spread(valued, case when lost is null then coalesce(quoted_spread, m.ask - m.bid) end),
                    valued, divides, x.low, x.high, null),
         r.margin_price is not null, -exchanged(-1, valued, divides, x.low, x.high, null), m.is_lapsed
  from (
    select r.*, case when r.margin_price is not null then (
             select abs(p.average_price) from positions p where p.account_id = account and p.symbol = traded) end as average_price
    from trading_rules r where r.account_id = account and r.symbol = '' and r.margin_currency is not null
    offset 0
  ) r
  cross join margin_rates(account, traded) t left join price_range(traded, valued, null) m on true
  cross join lateral (
    select greatest(r.average_price, m.order_price) as lowest_price,
           case when m.is_lapsed then t.multiplier * greatest(abs(m.lapsed_low), abs(m.lapsed_high), abs(trades_at)) end as lost) least_counted
  left join lateral exchange_rate(t.currency, r.margin_currency, null, valued) x on true
  where t.rate is not null
$body$;

-- What each commitment of an account needs in a case of value_account, apart from one order. An amount that isn't known is NaN.
--
-- `quantity` is the part that adds margin: it lets the position grow beyond its present size, long or short, together with what counts
-- before it on its side. Fills on their way count first, then stops, then the other orders, the oldest first.
-- In the cases `price` and `prudent`, it is margined at the price. In the others, it is margined where it would trade, but its initial
-- margin is never below that at the price. price_range can demand more.
--
-- If the price has lapsed, only what closes the position is free. The rest needs its whole value instead of margin and spread: a buy
-- with a limit what it can cost, and any other order at least the last price.
create or replace function committed_margins(account text, takes_higher boolean, other_order text, valued text, prices jsonb)
returns table (order_id bigint, is_open boolean, symbol text, side text, quantity numeric, currency text, initial numeric,
               maintenance numeric, spread numeric, notional numeric, missing text, commission numeric, commission_currency text)
language plpgsql stable rows 5 set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
#variable_conflict use_column
declare
  c record;
  own record;
  free numeric;
  awaited numeric;
  trades_at numeric;
  lost numeric;
begin
  for c in
    select order_id, is_open, symbol, side, quantity, limit_price, stop_price, quote, cost, commission, commission_currency
    from commitments(account) where (client_order_id = other_order) is not true
    order by symbol, side, is_open, stop_price is null, order_id
  loop
    if (c.symbol, c.side) is distinct from (symbol, side) then
      select t.*, m.price, m.ask - m.bid as spread, case c.side when 'buy' then m.ask else m.bid end as quote_price,
             coalesce(p.quantity, 0) as held, greatest(case when takes_higher then abs(p.average_price) end, m.order_price) as lowest_price,
             valued <> 'best' or (not m.is_doubtful and t.rate is not null) is true as has_margin,
             m.is_lapsed, greatest(abs(m.lapsed_low), abs(m.lapsed_high)) as lapsed_value
      into own
      from (select) always left join positions p on p.account_id = account and p.symbol = c.symbol
      left join margin_rates(account, c.symbol) t on true left join price_range(c.symbol, valued, prices) m on true;
      free := abs(own.held) + case c.side when 'buy' then -own.held else own.held end;
      if own.is_lapsed then
        free := least(free, abs(own.held));
      end if;
      symbol := c.symbol;
      side := c.side;
      currency := own.currency;
      missing := missing_term(symbol, own.settlement, own.price);
    end if;
    order_id := c.order_id;
    is_open := c.is_open;
    commission := c.commission;
    commission_currency := c.commission_currency;
    quantity := greatest(c.quantity - free, 0);
    free := greatest(free - c.quantity, 0);
    if quantity > 0 and own.has_margin then
      -- No single quote counts against an account in its best case.
      trades_at := case when valued in ('price', 'prudent', 'best') then own.price else own.quote_price end;
      awaited := case when c.is_open and valued not in ('price', 'prudent') then awaited_price(side, c.limit_price, c.stop_price, trades_at) end;
      trades_at := coalesce(awaited, trades_at);
      initial := quantity * unit_margin(own.price, greatest(abs(trades_at), own.lowest_price), own.initial, own.min_initial);
      maintenance := quantity * unit_margin(trades_at, own.lowest_price, own.maintenance, own.min_maintenance);
      spread := c.quantity * own.multiplier * paid_spread(valued, coalesce(
        case when awaited is null then (c.quote ->> 'ask')::numeric - (c.quote ->> 'bid')::numeric end, own.spread));
      notional := quantity * abs(trades_at) * own.multiplier;
      if own.is_lapsed then
        lost := quantity * own.multiplier * case when side = 'buy' and c.limit_price > 0 then c.cost else greatest(c.cost, own.lapsed_value) end;
        initial := greatest(initial, lost);
        maintenance := greatest(maintenance, lost);
        spread := 0;
      end if;
    else
      initial := 0;
      maintenance := 0;
      spread := 0;
      notional := 0;
    end if;
    return next;
  end loop;
end
$body$;

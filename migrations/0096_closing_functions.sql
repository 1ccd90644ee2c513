-- The functions that know of closed accounts and of closing positions.

-- Up Migration

-- The functions are in alphabetical order, and call one another.
set local check_function_bodies = off;

-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check. `lacks_terms` is true if only the default plan restricts the state.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric,
  out has_margin boolean, out closes_out boolean, out lacks_terms boolean
) language plpgsql stable as $body$
declare
  r trading_rules;
  unit numeric;
  is_closed boolean := false;
begin
  state := 'ACTIVE';
  has_margin := false;
  lacks_terms := false;
  foreach r in array array(
    select t from trading_rules t where t.account_id in ('', account) and t.symbol in ('', traded) order by t.account_id, t.symbol)
  loop
    if r.exceptions <> '{}' then
      state := case when 'state' = any (r.exceptions) then 'ACTIVE' else state end;
      max_order_quantity := case when 'maxOrderQuantity' <> all (r.exceptions) then max_order_quantity end;
      max_order_value := case when 'maxOrderValue' <> all (r.exceptions) then max_order_value end;
      max_price_distance := case when 'maxPriceDistance' <> all (r.exceptions) then max_price_distance end;
      max_price_difference := case when 'maxPriceDifference' <> all (r.exceptions) then max_price_difference end;
      max_open_quantity := case when 'maxOpenQuantity' <> all (r.exceptions) then max_open_quantity end;
      max_position := case when 'maxPosition' <> all (r.exceptions) then max_position end;
      max_open_orders := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders end;
      max_open_orders_of_symbol := case when 'maxOpenOrders' <> all (r.exceptions) then max_open_orders_of_symbol end;
    end if;
    if r.state = 'HALTED' and state <> 'HALTED' or r.state = 'REDUCE_ONLY' and state = 'ACTIVE' then
      state := r.state;
      state_reason := coalesce(r.state_reason, r.reason);
    end if;
    if r.max_order_value is not null then
      unit := unit_value;
      if r.value_currency is not null then
        unit := value_in(r.value_currency, traded, unit_value, quotes);
      end if;
      unit := unit * coalesce((select t.multiplier from instrument_terms t where t.symbol = traded), 1);
      -- Limits in different currencies are compared as quantities. One that can't be checked is the strictest.
      if max_order_value is null
        or value_of_unit is not null and (r.max_order_value * value_of_unit < max_order_value * unit) is not false
      then
        max_order_value := r.max_order_value;
        value_currency := r.value_currency;
        value_of_unit := unit;
      end if;
    end if;
    lacks_terms := r.default_plan is not null or lacks_terms and r.plan is distinct from 'unchecked';
    is_closed := is_closed or r.closed_at is not null;
    if r.funds = 'cash' then
      reserve_percent := coalesce(r.reserve_percent, 0);
    end if;
    if r.margin_currency is not null then
      has_margin := true;
      closes_out := r.close_out;
    end if;
    max_order_quantity := least(max_order_quantity, r.max_order_quantity);
    max_price_distance := least(max_price_distance, r.max_price_distance);
    max_price_difference := least(max_price_difference, r.max_price_difference);
    max_open_quantity := least(max_open_quantity, r.max_open_quantity);
    max_position := least(max_position, r.max_position);
    if r.symbol = '' then
      max_open_orders := least(max_open_orders, r.max_open_orders);
    else
      max_open_orders_of_symbol := least(max_open_orders_of_symbol, r.max_open_orders);
    end if;
  end loop;
  -- No exception lifts this.
  if is_closed and state <> 'HALTED' then
    state := 'REDUCE_ONLY';
    state_reason := 'the account is closed';
  end if;
  lacks_terms := lacks_terms and state = 'ACTIVE' and not has_margin and reserve_percent is null;
  if lacks_terms then
    state := 'REDUCE_ONLY';
    state_reason := 'the account has no terms yet; an operator has to choose its plan';
  end if;
  -- A percentage means nothing where a difference is set.
  max_price_distance := case when max_price_difference is null then max_price_distance end;
end
$body$;

-- What exits can close of a position at a venue. Null while a booking that a restore has lost, and that may change it, waits for a
-- decision. What a close has reserved is left out, so brackets make room for it, and get back what it doesn't sell.
--
-- A spot position follows fees in its base currency only with the next statement, so what its balance lacks because of fees is taken
-- off. An account with the cash check can only sell what that balance and its other sells leave.
create or replace function held_for_exits(account text, traded text, held_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held record;
  base record;
  closes record;
begin
  if exists (
    select from lost_actions
    where state = 'waiting' and action in ('book adjustment', 'agree to adopt difference', 'adopt execution', 'replay execution')
      and entry::text ~ ('[" ]' || account || '[" ]') and (action like '%execution' or strpos(entry::text, traded) > 0))
  then
    return null;
  end if;
  closes := reserved_for_closes(account, traded, held_side, at_venue);
  select coalesce(there, 0) - closes.reserved as there into held
  from held_against(account, traded, case held_side when 'buy' then 'sell' else 'buy' end, at_venue);
  select trunc(coalesce(b.balance, 0) / t.multiplier, 18) as balance, round(-coalesce(b.fees, 0) / t.multiplier, 18) as fees into base
  from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
  where t.symbol = traded and t.settlement = 'spot' and held_side = 'buy';
  if not found then
    return held.there;
  end if;
  held.there := held.there - unbooked_fees(account, traded, held_side);
  if not exists (select from trading_rules where account_id = account and funds = 'cash') then
    return held.there;
  end if;
  return least(held.there, base.balance - closes.reserved - case when base.fees <= 0 then 0 else (
    select coalesce(sum(live_quantity(o)), 0) - closes.ordered from orders o
    where account_id = account and symbol = traded and side = 'sell' and (group_role in ('stopLoss', 'takeProfit')) is not true
      and status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')) end);
end
$body$;

-- What orders on a side can close at a venue. Of a long spot position, that leaves out fees in the base currency, and with the cash check
-- whatever else the balance lacks.
create or replace function held_to_close(account text, traded text, closing_side text, at_venue text) returns numeric
language plpgsql stable as $body$
declare
  held numeric := (select coalesce(there, 0) from held_against(account, traded, closing_side, at_venue));
begin
  if closing_side = 'buy' then
    return held;
  end if;
  return least(held - unbooked_fees(account, traded, 'buy'), (
    select trunc(coalesce(b.balance, 0) / t.multiplier, 18)
    from instrument_terms t left join balances b on b.account_id = account and b.currency = t.base_currency
    where t.symbol = traded and t.settlement = 'spot'
      and exists (select from trading_rules where account_id = account and funds = 'cash')));
end
$body$;

-- What open closes take of a position at a venue: what their sales may still fill, and while they sell, at least what is unsold. A sale
-- that has ended without a total counts whole. `ordered` is the part that open sales have. A close from a recovery never sells.
create or replace function reserved_for_closes(
  account text, traded text, held_side text, at_venue text, out reserved numeric, out ordered numeric
) language plpgsql stable as $body$
declare
  c position_closes;
  sales record;
begin
  reserved := 0;
  ordered := 0;
  for c in select * from position_closes where account_id = account and symbol = traded and status = 'OPEN' and side <> held_side loop
    select coalesce(sum(live_quantity(o)), 0) as live, sum(greatest(live_quantity(o), o.missing_quantity, case
             when o.status in ('CANCELLED', 'EXPIRED') and not o.venue_reports ? 'filledQuantity' and now() < c.lapses_at
             then o.quantity - o.cumulative_quantity end)) as fillable
    into sales from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = account and client_order_id = s.id offset 0) o
    where coalesce(o.venue, 'main') = at_venue;
    ordered := ordered + sales.live;
    reserved := reserved + greatest(0, sales.fillable, case when c.reason is null and c.stored_in is not null and now() < c.lapses_at then
      -- A bracket takes off the announced fills of its exits by itself.
      unsold_quantity(c, at_venue) - (
        select coalesce(sum(missing_quantity), 0) from orders
        where account_id = account and missing_quantity is not null and symbol = traded and side = c.side
          and coalesce(venue, 'main') = at_venue and group_role in ('stopLoss', 'takeProfit')) end);
  end loop;
end
$body$;

-- What a close has yet to close at a venue, including what its sales may still fill. Every fill on its side since its acceptance counts,
-- of whichever order, so it never takes a later purchase in their place. Nor does it take what is to stay.
create or replace function unsold_quantity(c position_closes, at_venue text) returns numeric
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  since_sequence bigint := coalesce((
    select position_sequence from fills where account_id = c.account_id and symbol = c.symbol and booked_at < c.accepted_at
    order by position_sequence desc limit 1), -1);
  sold numeric;
begin
  select coalesce(sum(quantity), 0) into sold from (
    select o.venue, o.cumulative_quantity as quantity from unnest(c.sales) s (id),
    lateral (select * from orders where account_id = c.account_id and client_order_id = s.id offset 0) o
    union all
    select o.venue, f.effective_quantity from fills f,
    lateral (select venue from orders where account_id = c.account_id and client_order_id = f.client_order_id offset 0) o
    where f.account_id = c.account_id and f.symbol = c.symbol and f.position_sequence > since_sequence and f.side = c.side
      -- A recovery books earlier fills again.
      and f.client_order_id <> all (c.sales) and (c.stored_in is not null or f.executed_at >= c.accepted_at)
  ) filled where coalesce(venue, 'main') = at_venue;
  return greatest(0, (
    select least(h.quantity - sold, held_to_close(c.account_id, c.symbol, c.side, at_venue) - h.stays)
    from jsonb_to_recordset(c.holdings) h (venue text, quantity numeric, stays numeric) where h.venue = at_venue));
end
$body$;

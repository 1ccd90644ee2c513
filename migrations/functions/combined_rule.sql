-- What all rules that match an order demand together. The strictest of them counts, except that an exception counts instead of the
-- rules before it: those for everything, the symbol and the plan, the account, and the symbol in the account, in this order.
-- `reserve_percent` is null unless the account has the cash check. `lacks_terms` is true if only the lack of terms restricts the state.
create or replace function combined_rule(
  account text, traded text, unit_value numeric, quotes jsonb,
  out state text, out state_reason text, out max_order_quantity numeric, out max_order_value numeric, out value_currency text,
  out value_of_unit numeric, out max_price_distance numeric, out max_price_difference numeric, out max_open_quantity numeric,
  out max_position numeric, out max_open_orders integer, out max_open_orders_of_symbol integer, out reserve_percent numeric,
  out has_margin boolean, out closes_out boolean, out lacks_terms boolean
) language plpgsql stable as $body$
declare
  r trading_rules;
  own trading_rules;
  unit numeric;
  is_closed boolean := false;
begin
  state := 'ACTIVE';
  has_margin := false;
  foreach r in array matching_rules(account, traded) loop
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
    if r.account_id <> '' and r.symbol = '' then
      own := r;
    end if;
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
  lacks_terms := state = 'ACTIVE' and not has_terms(own);
  if lacks_terms then
    state := 'REDUCE_ONLY';
    state_reason := 'the account has no terms yet; an operator has to choose its plan';
  end if;
  -- A percentage means nothing where a difference is set.
  max_price_distance := case when max_price_difference is null then max_price_distance end;
end
$body$;

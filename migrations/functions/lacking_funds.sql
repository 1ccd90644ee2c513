-- The cash check. Returns null if an account can pay for an order and has what it sells. Otherwise returns the facts of the refusal.
-- Without a quantity, returns what limits it most. `new_cost` is the highest price that the order may pay, and `closable`
-- comes from route_order: a position can only be sold at the venue that holds it.
--
-- Call it after taking the account's lock. Fills don't take that lock, so the function is stable: it reads balances, positions and
-- orders in one snapshot. Its plan is made once, with the settings of `planByKey`.
create or replace function lacking_funds(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, reserve_percent numeric,
  replaced_order text, filled numeric, closable numeric default null
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  t instrument_terms;
  old_quantity numeric := 0;
  old_cost numeric := 0;
  pending numeric;
  factor numeric;
  short record;
begin
  select * into t from instrument_terms where symbol = traded and settlement in ('full', 'spot');
  if not found then
    return '{"code": "INVALID_FOR_SYMBOL", "rule": "settlement", "expected": "full or spot", "allowedQuantity": null}';
  end if;
  if replaced_order is not null then
    select c.quantity, greatest(c.cost, 0) into old_quantity, old_cost from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  -- Until the venue has answered a replacement, the larger quantity and the higher price count.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  factor := t.multiplier * (1 + 0.01 * reserve_percent);

  select need.currency, need.unit * pending as required, available,
         coalesce(div(usable * 1e18, nullif(need.unit, 0)) * 1e-18, 0) as room
  into short
  from (
    select t.quote_currency as currency, old_cost * factor as old_unit,
           case when new_cost is not null or traded_side = 'sell' then greatest(new_cost, old_cost) * factor end as unit
    union all
    select t.base_currency, t.multiplier, t.multiplier where traded_side = 'sell' and t.settlement = 'spot'
    union all
    select null, 1, 1 where traded_side = 'sell' and t.settlement = 'full'
  ) need
  left join funds(account, replaced_order) f on f.currency = need.currency,
  lateral (
    select case when need.currency is null
             then least((select e.held - e.selling from exposure(account, traded, replaced_order) e), closable - filled)
             else coalesce(f.balance - f.reserved, 0) end as available
    offset 0
  ) a,
  -- A replacement may always keep what its order has reserved.
  lateral (select greatest(available, need.old_unit * old_quantity) as usable) u
  where need.unit is distinct from 0 and (need.unit * pending <= usable) is not true
  order by room
  limit 1;
  if not found then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', short.currency, 'required', trim_scale(short.required)::text,
    'available', trim_scale(short.available)::text,
    'allowedQuantity', trim_scale(case when short.room >= old_quantity then tradable_quantity(traded, filled + short.room) else 0 end)::text);
end
$body$;

-- The cash check. Returns null if an account can pay for an order and has what it sells. Otherwise returns the facts of the refusal.
-- Without a quantity, returns what limits it most. `new_cost` is the highest price that the order may pay, and `closable`
-- comes from route_order: a position can only be sold at the venue that holds it. `terms` are those of the order's commission, which
-- only counts for a buy that doesn't just reduce a short position.
--
-- Call it after taking the account's lock. Fills don't take that lock, so the function is stable: it reads balances, positions and
-- orders in one snapshot. Its plan is made once, with the settings of `planByKey`.
create or replace function lacking_funds(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, reserve_percent numeric,
  replaced_order text, filled numeric, closable numeric default null, terms jsonb default null
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  t instrument_terms;
  old_quantity numeric := 0;
  old_cost numeric := 0;
  old_commission numeric := 0;
  pending numeric;
  factor numeric;
  reducible numeric;
  short record;
begin
  select * into t from instrument_terms where symbol = traded and settlement in ('full', 'spot');
  -- The account may hold what this check would have refused: another kind of symbol, or a short position. Reducing that needs no money.
  if t.symbol is null or t.settlement = 'full' and traded_side = 'buy' and exists (
    select from positions p where p.account_id = account and p.symbol = traded and p.quantity < 0)
  then
    select least(greatest(case traded_side when 'sell' then e.held - e.selling else -e.held - e.buying end + filled, 0), closable)
    into reducible from exposure(account, traded, replaced_order) e;
    if new_quantity <= reducible then
      return null;
    end if;
  end if;
  if t.symbol is null then
    if replaced_order is not null and keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    return jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'settlement', 'expected', 'full or spot',
                              'allowedQuantity', trim_scale(nullif(reducible, 0))::text);
  end if;
  if replaced_order is not null then
    select c.quantity, greatest(c.cost, 0), coalesce(c.commission, 0) into old_quantity, old_cost, old_commission
    from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  -- Until the venue has answered a replacement, the larger quantity and the higher price count.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;
  factor := t.multiplier * (1 + 0.01 * reserve_percent);
  if terms is not null and (traded_side = 'sell' or exists (
    select from positions p where p.account_id = account and p.symbol = traded and p.quantity < 0
      and pending <= (select -e.held - e.buying from exposure(account, traded, replaced_order) e)))
  then
    terms := null;
  end if;

  select need.currency, required, available,
         case when charged is null then coalesce(div(usable * 1e18, nullif(need.unit, 0)) * 1e-18, 0)
              else affordable_quantity(usable, need.unit, 0, charged, 1, filled, new_cost) end as room
  into short
  from (
    select t.quote_currency as currency, old_cost * factor as old_unit,
           case when new_cost is not null or traded_side = 'sell' then greatest(new_cost, old_cost) * factor end as unit
    union all
    select t.base_currency, t.multiplier, t.multiplier where traded_side = 'sell' and t.settlement = 'spot'
    union all
    select null, 1, 1 where traded_side = 'sell' and t.settlement = 'full'
    union all
    select terms ->> 'currency', 0, 0 where terms ->> 'currency' <> t.quote_currency
  ) need
  cross join lateral (select case when need.currency = terms ->> 'currency' then terms end as charged) c
  left join funds(account, replaced_order) f on f.currency = need.currency,
  lateral (
    select case when need.currency is null
             then least((select e.held - e.selling from exposure(account, traded, replaced_order) e), closable - filled)
             else coalesce(f.balance - f.reserved, 0) end as available
    offset 0
  ) a,
  -- A replacement may always keep what its order has reserved.
  lateral (select greatest(available, need.old_unit * old_quantity + case when charged is null then 0 else old_commission end) as usable,
                  need.unit * pending + coalesce(pending_commission(charged, filled, pending, new_cost), 0) as required) u
  where (need.unit is distinct from 0 or charged is not null) and (required <= usable) is not true
  order by room
  limit 1;
  if not found or short.room = 'Infinity' then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', short.currency, 'required', trim_scale(short.required)::text,
    'available', trim_scale(short.available)::text,
    'allowedQuantity', trim_scale(greatest(
      case when short.room >= old_quantity then tradable_quantity(traded, filled + short.room) else 0 end,
      case when reducible > filled then reducible end))::text);
end
$body$;

-- The margin check. Returns null if an order only reduces a position, or if the equity covers the used margin with it. Otherwise returns
-- the facts of the refusal. Without a quantity, returns what limits it most. `terms` are those of its commission, at `new_cost`.
--
-- Call it after taking the account's lock. Like lacking_funds, it reads everything in one snapshot, and its plan is made once.
create or replace function lacking_margin(
  account text, traded text, traded_side text, new_quantity numeric, new_cost numeric, replaced_order text, filled numeric,
  closable numeric, terms jsonb, closes_out boolean
) returns jsonb language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  old_quantity numeric := 0;
  pending numeric;
  own record;
  commission numeric := 0;
  exchange numeric;
  free numeric;
  required numeric;
  reducible numeric;
  room numeric;
begin
  if replaced_order is not null then
    if keeps_closing(account, replaced_order, new_quantity - filled) then
      return null;
    end if;
    select c.quantity into old_quantity from commitments(account) c where c.client_order_id = replaced_order;
  end if;
  if closes_out and exists (select from margin_levels where account_id = account and level = 'CLOSE_OUT') then
    return '{"code": "REDUCE_ONLY", "reason": "the account is being closed out, so an order needs reduceOnly", "allowedQuantity": "0"}';
  end if;
  -- Until the venue has answered a replacement, the larger quantity counts.
  pending := case when new_quantity is not null then greatest(new_quantity - filled, old_quantity) end;

  select v.currency, v.equity - v.used_margin as available, nullif(o.unit, 'NaN') as unit, o.currency is not null as has_rate,
         coalesce(o.missing, v.missing) as missing
  into own
  from value_account(account, true, replaced_order) v left join order_margin(account, traded, traded_side, replaced_order) o on true;
  if terms is not null then
    select nullif(converted(1, x.price, x.divides), 'NaN'), coalesce(own.missing, 'a good price of ' || x.symbol,
             format('an instrument that pairs %s with %s', terms ->> 'currency', own.currency))
    into exchange, own.missing
    from (select) always left join exchange_rate(terms ->> 'currency', own.currency) x on true;
    commission := pending_commission(terms, filled, pending, new_cost) * exchange;
  end if;
  -- Most orders fit even if nothing offsets them, and the other orders needn't be read again.
  if own.unit * pending + commission <= own.available then
    return null;
  end if;

  reducible := least((account_figures(true, account, traded, traded_side, replaced_order, filled)).reducible, closable);
  if new_quantity <= reducible then
    return null;
  end if;
  if not own.has_rate then
    return jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', 'marginRate', 'expected', 'profit',
                              'allowedQuantity', trim_scale(nullif(reducible, 0))::text);
  end if;
  if own.available is null or own.unit is null or terms is not null and exchange is null then
    return jsonb_build_object('code', 'NO_QUOTE', 'reason', own.missing, 'allowedQuantity', trim_scale(reducible)::text);
  end if;
  select o.free into free from order_margin(account, traded, traded_side, replaced_order) o;
  required := case when pending is not null then own.unit * greatest(pending - free, 0) + commission end;
  if required <= own.available then
    return null;
  end if;
  room := affordable_quantity(own.available, own.unit, free, terms, exchange, filled, new_cost);
  if room = 'Infinity' then
    return null;
  end if;
  return jsonb_build_object(
    'code', 'INSUFFICIENT_FUNDS', 'currency', own.currency, 'required', trim_scale(required)::text,
    'available', trim_scale(own.available)::text, 'allowedQuantity',
    trim_scale(greatest(reducible, case when room >= old_quantity then tradable_quantity(traded, filled + room) end))::text);
end
$body$;

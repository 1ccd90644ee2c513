-- The highest (`direction` 1) or lowest (-1) price of an account's fills since a time, in its present units. Null without any.
-- With `unsplit_drift`, the symbol has no price. The quote from before its split then counts, too, moved by that share. Without such a
-- quote, there is no bound.
create or replace function position_bound(account text, traded text, since timestamptz, direction numeric, unsplit_drift numeric)
returns numeric language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  bound numeric;
  step record;
begin
  if unsplit_drift is not null then
    bound := (select case direction when 1 then unsplit_high else -unsplit_low end from stored_price(traded) where unsplit_at = since);
    if bound is null then
      return null;
    end if;
    bound := bound + abs(bound) * unsplit_drift;
  end if;
  for step in
    -- A venue's clock may be ahead.
    select executed_at, effective_price as price, null::numeric as old_units, null::numeric as new_units from fills
    where account_id = account and executed_at > since and booked_at > since and effective_quantity > 0
      and counted_symbol(account, client_order_id, symbol) = traded
    union all
    select effective_at, null, old_units, new_units from position_adjustments
    where account_id = account and symbol = traded and new_units is not null and effective_at > since
    order by 1, 2 nulls first
  loop
    bound := case when step.price is null then round(round(bound * step.old_units, 36) / step.new_units, 18)
                  else greatest(bound, direction * step.price) end;
  end loop;
  return direction * bound;
end
$body$;

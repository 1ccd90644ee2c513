-- The `CommissionTerms` of a new order: those of its group's earlier orders, or else the most specific schedule. Null if it is free.
-- Those of the account come first, then those of its plan.
create or replace function commission_terms(account text, traded text, own_group text default null) returns jsonb
language plpgsql stable set plan_cache_mode = force_generic_plan set enable_seqscan = off set jit = off as $body$
declare
  terms jsonb;
begin
  if own_group is not null then
    select commission into terms from orders where account_id = account and group_id = own_group and status <> 'REFUSED' limit 1;
    if found then
      return terms;
    end if;
  end if;
  return (
    select jsonb_build_object(
             'perUnit', trim_scale(s.per_unit)::text, 'percent', trim_scale(s.percent)::text, 'minimum', trim_scale(s.minimum)::text,
             'multiplier', trim_scale(t.multiplier)::text, 'currency', coalesce(s.currency, t.quote_currency),
             'decimals', coalesce(s.decimals, t.money_decimals))
    from (select case account_id when '' then 3 else 1 end as place, symbol, per_unit, percent, minimum, currency, decimals
          from commission_schedules where account_id in ('', account) and symbol in ('', traded)
          union all
          select 2, symbol, per_unit, percent, minimum, currency, decimals from plan_commissions
          where plan = (select plan from trading_rules where account_id = account and symbol = '') and symbol in ('', traded)
          order by place, symbol desc limit 1) s
    join instrument_terms t on t.symbol = traded and t.settlement is not null
    where s.per_unit + s.percent + s.minimum > 0);
end
$body$;

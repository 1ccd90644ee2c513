-- When version 0.7.0 copies a plan, it leaves an account's own terms alone but forgets that they are, except for a stop of withdrawals.
create or replace function keep_own_terms() returns trigger language plpgsql as $body$
begin
  select new.plan_terms || coalesce(jsonb_object_agg(term.key, 'own'::text), '{}') into new.plan_terms
  from jsonb_each(jsonb_build_object(
    'reservePercent', trim_scale(old.reserve_percent)::text, 'closeOut', old.close_out is true,
    'marginPrice', old.margin_price, 'marginCheck', old.margin_check)) term
  where term.value <> old.plan_terms -> term.key;
  return new;
end
$body$;

-- An account keeps its own terms, also while its plan has the same values.

-- Up Migration

-- The locks of the migrations up to 0092, which share a transaction. Orders and fills lock orders first, and so wait here with nothing
-- that is needed below. A transfer reads prices before it is stored.
lock table orders in exclusive mode;
lock table trading_rules, api_keys in access exclusive mode;
lock table nights, night_marks, money_entries, margin_prices, margin_levels in access exclusive mode;
lock table transfers in share mode;

comment on column trading_rules.plan_terms is
  'For each term, "own" or the value of the plan when it was last copied. See Sources in src/domain/plans.ts';

-- When version 0.7.0 copies a plan, it leaves an account's own terms alone but forgets that they are, except for a stop of withdrawals.
create function keep_own_terms() returns trigger language plpgsql as $body$
begin
  select new.plan_terms || coalesce(jsonb_object_agg(term.key, 'own'::text), '{}') into new.plan_terms
  from jsonb_each(jsonb_build_object(
    'reservePercent', trim_scale(old.reserve_percent)::text, 'closeOut', old.close_out is true,
    'marginPrice', old.margin_price, 'marginCheck', old.margin_check)) term
  where term.value <> old.plan_terms -> term.key;
  return new;
end
$body$;

-- Only a copy sets plan_terms and changed_at in one statement.
create trigger trading_rules_keep_own_terms before update of plan_terms on trading_rules
for each row when (old.plan = new.plan and old.changed_at <> new.changed_at) execute function keep_own_terms();

-- A recovery of version 0.7.0 has noted in each waiting change of a plan which accounts it must not reach.
with waiting as materialized (
  select entry::jsonb -> 'input' as input from lost_actions where state = 'waiting' and action = 'change plan'
), spared as (
  select p.name as plan, account_id, jsonb_object_agg(term.key, 'own'::text) as sources
  from waiting join plans p on p.name = input ->> 'plan',
       jsonb_each(input -> 'spared') term, jsonb_array_elements_text(term.value) account_id
  where input -> term.key <> p.terms -> term.key
  group by p.name, account_id
)
update trading_rules r set plan_terms = r.plan_terms || s.sources
from spared s where r.account_id = s.account_id and r.plan = s.plan;

import type { PlanLimits } from '../../contracts/plans';
import { ALL_SYMBOLS, type LimitsBySymbol } from '../../domain/plan-limits';
import type { ComparedRule } from '../../domain/rule-precedence';
import { PLAN_LIMITS } from '../../domain/trading-rules';
import { allRows, type Queryable } from '../pool';
import { columnOf } from './rule-members';

/** The limits of plans. Each row is stored as the trading rule that `matching_rules` makes of it. */

const LIMITS = `jsonb_strip_nulls(jsonb_build_object(${PLAN_LIMITS.map((name) => `'${name}', rule -> '${columnOf(name)}'`).join(', ')}))`;

/** SQL for the `PlanLimits` of a plan. */
export const limitsOfPlan = (plan: string): string => `array(
  select jsonb_build_object('symbol', nullif(symbol, '')) || ${LIMITS} from plan_limits where plan = ${plan} order by symbol)`;

/** Replaces the limits of some symbols. */
export async function storePlanLimits(
  queryable: Queryable,
  plan: string,
  limits: LimitsBySymbol,
): Promise<void> {
  const rules = Object.entries(limits).map(([key, row]) => {
    const symbol = key === ALL_SYMBOLS ? '' : key;
    const given = PLAN_LIMITS.flatMap((name) =>
      row[name] == null ? [] : [[columnOf(name), row[name]] as const],
    );
    const rule = { account_id: '', symbol, exceptions: [], ...Object.fromEntries(given) };
    return { symbol, rule: given.length === 0 ? null : rule };
  });
  await queryable.query({
    text: `
      with given as (select * from jsonb_to_recordset($2::jsonb) g (symbol text, rule jsonb)), removed as (
        delete from plan_limits where plan = $1::text and symbol in (select symbol from given where rule is null))
      insert into plan_limits (plan, symbol, rule) select $1::text, symbol, rule from given where rule is not null
      on conflict on constraint plan_limits_pkey do update set rule = excluded.rule`,
    values: [plan, JSON.stringify(rules)],
  });
}

type PlanRule = ComparedRule & { readonly reason: string; readonly stateReason: null };

function ruleOfPlan(plan: string, limits: PlanLimits): PlanRule {
  const rule = { ...limits, valueCurrency: limits.valueCurrency ?? null, reason: `the plan ${plan}` };
  return { ...rule, accountId: null, state: 'ACTIVE', stateReason: null, exceptions: [] };
}

/** Lists the limits of an account's plan as rules for all accounts. */
export async function listPlanRules(queryable: Queryable, accountId: string): Promise<PlanRule[]> {
  const rows = await allRows<{ plan: string; limits: PlanLimits[] }>(queryable, {
    text: `select r.plan as "plan", ${limitsOfPlan('r.plan')} as "limits" from trading_rules r where account_id = $1::text and r.symbol = ''`,
    values: [accountId],
  });
  return rows.flatMap(({ plan, limits }) => limits.map((each) => ruleOfPlan(plan, each)));
}

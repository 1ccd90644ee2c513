import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import {
  FIXED_TERMS,
  joinedTerms,
  joinPlan,
  NO_TERMS,
  sourcesAfter,
  termsIn,
  UNCHECKED,
  withCloseOut,
  type AccountTerms,
  type Membership,
  type Sources,
} from '../../domain/plans';
import { SAMPLES_AUTHOR } from '../audit-log';
import { FieldRefusedError, UnknownNameError } from '../known-names';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';

/** What a plan means for the rule of an account. */

/** Returns the terms of a plan. `isBinding` is false for the built-in one, and for the sample unless it is the default. @throws {UnknownNameError} */
export async function requirePlan(
  queryable: Queryable,
  plan: string,
  field = 'plan',
): Promise<{ readonly terms: AccountTerms; readonly isBinding: boolean }> {
  const stored = await allRows<{ name: string; terms: AccountTerms; isBinding: boolean }>(queryable, {
    text: `
      select name as "name", terms as "terms",
             changed_by <> $1::text or exists (select from trading_rules where account_id = '' and default_plan = name) as "isBinding"
      from plans order by name`,
    values: [SAMPLES_AUTHOR],
  });
  const plans = [...stored, { name: UNCHECKED, terms: NO_TERMS, isBinding: false }];
  const found = plans.find(({ name }) => name === plan);
  if (found !== undefined) return { ...found, terms: termsIn(found.terms) };
  throw new UnknownNameError(field, `must be one of the plans: ${plans.map(({ name }) => name).join(', ')}`);
}

/**
 * Adds the terms of the plan that a change joins, or the close-out of its own new margin. Its own members count instead of them.
 * @throws {FieldRefusedError}
 */
export async function withPlanTerms(
  queryable: Queryable,
  change: TradingRuleChange,
  findCurrent: () => Promise<TradingRule | undefined>,
): Promise<TradingRuleChange> {
  const given = FIXED_TERMS.filter((name) => change[name] !== undefined);
  if (change.plan === undefined && given.length === 0) return change;
  const current = await findCurrent();
  const { plan } = { ...current, ...change };
  if (plan == null) return withCloseOut(change, current);
  const { terms, isBinding } = await requirePlan(queryable, plan);
  const other = given.find((name) => change[name] !== terms[name]);
  if (other === undefined)
    return change.plan === undefined ? change : { ...joinedTerms(termsIn(current), terms), ...change };
  if (!isBinding && change.plan === undefined) return { ...withCloseOut(change, current), plan: null };
  throw new FieldRefusedError(
    other,
    `is ${terms[other] ?? 'not set'} in the plan ${plan}; choose another plan, or none, in the same change`,
  );
}

/** Decides the sources of an account's terms after a change, from those before it and the terms of its plan after it. */
export type DecideSources = (before: Membership, plan: AccountTerms) => Sources;

/** @param request what the operator has sent, without the terms of a plan that it joins */
export function asRequested(request: TradingRuleChange): DecideSources {
  return (before, plan) =>
    sourcesAfter(request.plan == null ? before : joinPlan(before, plan), request, plan);
}

/** Stores which terms of a changed rule are the account's own. */
export async function storeSources(
  connection: PoolClient,
  accountId: string,
  before: Membership,
  decide: DecideSources,
): Promise<Sources> {
  const plan = await firstRow<{ terms: object }>(connection, {
    text: `
      select terms as "terms" from plans
      where name = (select plan from trading_rules where account_id = $1::text and symbol = '')`,
    values: [accountId],
  });
  const sources = decide(before, termsIn(plan?.terms));
  await connection.query({
    text: `update trading_rules set plan_terms = $2::jsonb where account_id = $1::text and symbol = ''`,
    values: [accountId, sources],
  });
  return sources;
}

/** Records a change of an account's plan, and returns its time for the audit entry. */
export async function storeMembership(
  connection: PoolClient,
  change: TradingRuleChange,
  { accountId, symbol, plan }: TradingRule,
): Promise<{ readonly joinedAt: string } | undefined> {
  if (accountId === null || symbol !== null || change.plan === undefined) return undefined;
  return firstRow(connection, {
    text: `
      insert into plan_members (account_id, plan, joined_at) select $1::text, $2::text, clock_timestamp()
      where $2::text <> coalesce((select plan from plan_members where account_id = $1::text order by joined_at desc limit 1), '')
      returning ${rfc3339('joined_at')} as "joinedAt"`,
    values: [accountId, plan ?? ''],
  });
}

import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import {
  FIXED_TERMS,
  joinedTerms,
  NO_TERMS,
  TERM_NAMES,
  termsIn,
  UNCHECKED,
  type AccountTerms,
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

/** Adds the terms of the plan that a change joins. Its own members count instead of them. @throws {FieldRefusedError} */
export async function withPlanTerms(
  queryable: Queryable,
  change: TradingRuleChange,
  findCurrent: () => Promise<TradingRule | undefined>,
): Promise<TradingRuleChange> {
  const given = FIXED_TERMS.filter((name) => change[name] !== undefined);
  if (change.plan === undefined && given.length === 0) return change;
  const current = await findCurrent();
  const { plan } = { ...current, ...change };
  if (plan == null) return change;
  const { terms, isBinding } = await requirePlan(queryable, plan);
  const other = given.find((name) => change[name] !== terms[name]);
  if (other === undefined)
    return change.plan === undefined ? change : { ...joinedTerms(termsIn(current), terms), ...change };
  if (!isBinding && change.plan === undefined) return { ...change, plan: null };
  throw new FieldRefusedError(
    other,
    `is ${terms[other] ?? 'not set'} in the plan ${plan}; choose another plan, or none, in the same change`,
  );
}

/**
 * Records what a stored change means for the account's plan.
 * @returns the time from which it has another plan, for the audit entry
 */
export async function storeMembership(
  connection: PoolClient,
  change: TradingRuleChange,
  { accountId, plan }: TradingRule,
): Promise<{ readonly joinedAt: string } | undefined> {
  const names = TERM_NAMES.filter((name) => change.plan !== undefined || name in change);
  if (accountId === null || names.length === 0) return undefined;
  if (plan !== undefined) await markAsCopied(connection, plan, [accountId], names);
  if (change.plan === undefined) return undefined;
  return firstRow(connection, {
    text: `
      insert into plan_members (account_id, plan, joined_at) select $1::text, $2::text, clock_timestamp()
      where $2::text <> coalesce((select plan from plan_members where account_id = $1::text order by joined_at desc limit 1), '')
      returning ${rfc3339('joined_at')} as "joinedAt"`,
    values: [accountId, plan ?? ''],
  });
}

/** Keeps a change of the plan that is still being copied from overwriting what was set after it. */
export async function markAsCopied(
  connection: PoolClient,
  plan: string,
  accountIds: readonly string[],
  names: readonly string[],
): Promise<void> {
  await connection.query({
    text: `
      update trading_rules r
      set plan_terms = coalesce(plan_terms, '{}') || (select jsonb_object_agg(term, p.terms -> term) from unnest($2::text[]) term)
      from plans p where r.account_id = any ($1::text[]) and r.symbol = '' and r.plan = $3::text and p.name = r.plan`,
    values: [accountIds, names, plan],
  });
}

import type { DefaultPlanRequest } from '../../contracts/plans';
import { followsPlan, joinPlan, membershipOf, termsIn, UNCHECKED } from '../../domain/plans';
import { namesOf } from '../../domain/names-of';
import { recordAction, subjectOfScope, type Author } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { requireExpected } from '../expected-values';
import { FieldRefusedError, type Noted } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { Once } from '../once';
import { type Consent } from '../valuation/guard';
import { firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { judgeJoining } from '../trading/joining';
import { ruleOf, type RuleRow } from '../trading/rule-members';
import { applyWithPlan, findRule, listRuleRows, termsOfRule } from '../trading/trading-rules';
import { BATCH_ACCOUNTS, inBatch, storeMembers } from './members';
import { requirePlan, withPlanTerms } from '../money/plan-terms';
import { hasTerms, listWithoutTerms } from './without-terms';

const MAX_NAMED = 10;

export async function findDefaultPlan(queryable: Queryable): Promise<string | null> {
  const text = `select default_plan as "plan" from trading_rules where account_id = '' and symbol = ''`;
  return (await firstRow<{ plan: string | null }>(queryable, { text }))?.plan ?? null;
}

/** Names the accounts without terms, and the command that covers them all. */
export async function noteAllWithoutTerms(queryable: Queryable): Promise<string[]> {
  const accounts = await listWithoutTerms(queryable);
  if (accounts.length === 0) return [];
  const command = `tekil plan default ${(await findDefaultPlan(queryable)) ?? 'PLAN'} --existing PLAN --reason TEXT`;
  return [
    `accounts without terms can only reduce their positions, and can't withdraw: ${namesOf(accounts, MAX_NAMED)}. "${command}" gives them a plan; "${UNCHECKED}" is unlimited credit`,
  ];
}

export async function noteWithoutTerms(queryable: Queryable, accountId: string): Promise<string[]> {
  if (hasTerms(await findRule(queryable, { accountId }))) return [];
  return [
    `${accountId} has no terms, so it can't open a position or withdraw. Choose them with "tekil trading set --account ${accountId} --plan PLAN --reason TEXT"`,
  ];
}

/**
 * Chooses the plan of new accounts. The existing ones join theirs first, and a repeat after an interruption goes on.
 * @throws {FieldRefusedError | ChangedMeanwhileError}
 */
export async function setDefaultPlan(
  pool: Pool,
  { plan, existing, allowCloseOut = false, expected, reason }: DefaultPlanRequest,
  by: string,
  once = new Once(),
): Promise<Noted<{ readonly defaultPlan: string | null; readonly joined: number }>> {
  const requireDefault = (queryable: Queryable, done?: string): Promise<void> =>
    requireExpected(expected, async () => ({ defaultPlan: await findDefaultPlan(queryable) }), done);
  const { joined, notes } = await once.runSteps(pool, {
    async prepare() {
      await requireCheckedBooks(pool);
      await requireDefault(pool);
      if (plan !== null) await requirePlan(pool, plan);
      const accounts = await listWithoutTerms(pool);
      if (existing === undefined && plan !== null && accounts.length > 0)
        throw new FieldRefusedError(
          'existing',
          `must name a plan for the accounts without terms: ${namesOf(accounts, MAX_NAMED)}. With "unchecked", they have unlimited credit`,
        );
      return existing === undefined
        ? { joined: 0, notes: [] as string[] }
        : joinAll(pool, accounts, existing, { by, reason, allowCloseOut }, once);
    },
    async change(connection, joining) {
      await connection.query(`select ${exclusive(LOCKS.rules)}`);
      const done = `the default stays, although ${joining.joined} accounts have joined the plan ${existing}`;
      await requireDefault(connection, joining.joined > 0 ? done : undefined);
      await storeDefaultPlan(connection, plan, { by, reason });
      return joining;
    },
  });
  const late = plan === null ? [] : await listWithoutTerms(pool);
  if (late.length > 0)
    notes.push(
      `accounts that came meanwhile have no terms: ${namesOf(late, MAX_NAMED)}. Repeat this for them`,
    );
  return { defaultPlan: plan, joined, notes };
}

async function joinAll(
  pool: Pool,
  accounts: readonly string[],
  plan: string,
  { allowCloseOut, ...author }: Author & { readonly allowCloseOut: boolean },
  { isDryRun }: Once,
): Promise<Noted<{ readonly joined: number }>> {
  const { terms } = await requirePlan(pool, plan, 'existing');
  const notes = await judgeJoining(pool, accounts, { ...terms, plan, allowCloseOut, reason: author.reason });
  if (isDryRun) return { joined: 0, notes };
  let joined = 0;
  for (let start = 0; start < accounts.length; start += BATCH_ACCOUNTS) {
    const batch = accounts.slice(start, start + BATCH_ACCOUNTS);
    joined += await inBatch(pool, (connection) => joinBatch(connection, batch, plan, author));
  }
  return { joined, notes };
}

export async function storeDefaultPlan(
  connection: PoolClient,
  plan: string | null,
  author: Author,
): Promise<void> {
  await connection.query(`select ${exclusive(LOCKS.rules)}`);
  const before = { plan: await findDefaultPlan(connection) };
  await connection.query({
    text: `
      insert into trading_rules (default_plan, reason, changed_by) values ($1::text, $2::text, $3::text)
      on conflict on constraint trading_rules_pkey do update set default_plan = excluded.default_plan`,
    values: [plan, author.reason, author.by],
  });
  const values = { before, after: { plan }, input: { plan } };
  await recordAction(connection, {
    ...author,
    action: 'set default plan',
    subject: plan ?? 'none',
    ...values,
  });
}

/** Each account that still has no terms gets the audit entry that it would get alone. Returns their number. */
export async function joinBatch(
  connection: PoolClient,
  accounts: readonly string[],
  plan: string,
  author: Author,
): Promise<number> {
  const read = (accountIds: readonly string[]): Promise<RuleRow[]> =>
    listRuleRows(connection, { accountIds, only: 'own' });
  const { terms } = await requirePlan(connection, plan);
  const earlier = new Map((await read(accounts)).map((rule) => [rule.accountId, rule]));
  const joining = accounts.filter((id) => !hasTerms(earlier.get(id)));
  const members = joining.map((accountId) => ({
    accountId,
    ...joinPlan(membershipOf(earlier.get(accountId)), terms),
  }));
  await storeMembers(connection, plan, members, author);
  const entries = (await read(joining)).map((row) => {
    const rule = ruleOf(row);
    const { accountId, state, changedAt: at } = rule;
    const before = earlier.get(accountId);
    const subject = `${subjectOfScope({ accountId: accountId ?? undefined })} ${state}`;
    const owned = followsPlan(row) ? { sources: row.sources } : {};
    const input = { accountId, plan, ...termsIn(rule), joinedAt: at, ...owned };
    return { at, subject, before: before && termsOfRule(ruleOf(before)), after: termsOfRule(rule), input };
  });
  await connection.query({
    text: `
      with entries as (
        select * from jsonb_to_recordset($1::jsonb) e (at timestamptz, subject text, before jsonb, after jsonb, input jsonb)
      ), joined as (insert into plan_members (account_id, plan, joined_at) select input ->> 'accountId', input ->> 'plan', at from entries)
      insert into audit_log (done_at, action, subject, reason, done_by, old_value, new_value, input)
      select at, 'change trading rule', subject, $2::text, $3::text, before, after, input from entries`,
    values: [JSON.stringify(entries), author.reason, author.by],
  });
  return entries.length;
}

/**
 * Puts the account of a new key on the chosen plan or, if it has no terms, on the default. Orders wait from here to the commit.
 * @returns notes for the operator
 * @throws {FieldRefusedError}
 */
export async function joinWithKey(
  connection: PoolClient,
  accountId: string,
  chosen: string | undefined,
  { by, reason, allowCloseOut = false }: Author & Consent,
): Promise<string[]> {
  const plan = chosen ?? (await findDefaultPlan(connection));
  const isDue = async (): Promise<boolean> => {
    const rule = await findRule(connection, { accountId });
    return !hasTerms(rule) || (chosen !== undefined && rule?.plan !== chosen);
  };
  if (plan === null) return noteWithoutTerms(connection, accountId);
  if (!(await isDue())) return [];
  if (chosen !== undefined) await requireCheckedBooks(connection);
  const request = { accountId, plan, reason };
  const current = await findRule(connection, request);
  const change = await withPlanTerms(connection, request, () => Promise.resolve(current));
  const notes = await judgeJoining(connection, [accountId], { ...change, allowCloseOut }, current);
  await connection.query(`select ${exclusive(LOCKS.rules)}`);
  if (!(await isDue())) return [];
  await applyWithPlan(connection, request, by);
  if (current?.plan !== undefined)
    notes.unshift(`${accountId} has left the plan ${current.plan} for ${plan}`);
  return chosen === undefined ? [`${accountId} has joined the default plan ${plan}`, ...notes] : notes;
}

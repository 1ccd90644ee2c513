import { z } from 'zod';
import { termChanges } from '../../contracts/plans';
import type { PublishedAction } from '../../contracts/published';
import { FIXED_TERMS, followPlan, TERM_NAMES, termsIn, type AccountTerms } from '../../domain/plans';
import { reviseNightsSince } from '../nights/revisions';
import { findDefaultPlan, storeDefaultPlan } from '../plans/default-plan';
import { copyPlans, lockPlans } from '../plans/members';
import { markAsCopied } from '../money/plan-terms';
import { applyPlanEdit, floorsOf, listPlans, storeConversion } from '../plans/plans';
import type { Pool, PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import type { Setting, Values } from './setting';
import { stricterTerm, type RuleTerm } from './stricter';

const publishedChange = z.looseObject({
  plan: z.string(),
  floors: z.record(z.string(), z.string().nullable()),
  convertsFrom: z.string().optional(),
  /** By term, the accounts that were given another value of their own. `withCopiedTerms` adds it. */
  spared: z.record(z.string(), z.array(z.string())).default({}),
});
const publishedConversion = z.object({
  margin: z.string(),
  convert: z.string().nullable(),
  decimals: z.int(),
});
const publishedJoin = z.object({ accountId: z.string(), plan: z.string().nullable(), joinedAt: z.string() });

/** Restores what nights go by, with its own times: new plans, conversions and each account's changes of plan. Safe to repeat. */
export async function restorePlanHistory(pool: Pool, entries: readonly PublishedAction[]): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const times: string[] = [];
    for (const entry of entries) times.push(...(await restoreRows(connection, entry)));
    const [first] = times.toSorted();
    if (first !== undefined) await reviseNightsSince(connection, first);
  });
  // The backup may be from the middle of a change.
  await copyPlans(pool);
}

/** Returns the time from which nights can differ. */
async function restoreRows(connection: PoolClient, entry: PublishedAction): Promise<string[]> {
  const { action, at, by, reason, before, after, input } = entry;
  const join = action === 'change trading rule' ? publishedJoin.safeParse(input).data : undefined;
  if (join !== undefined) {
    await connection.query({
      text: 'insert into plan_members (account_id, plan, joined_at) values ($1::text, $2::text, $3::timestamptz) on conflict do nothing',
      values: [join.accountId, join.plan ?? '', join.joinedAt],
    });
    return [join.joinedAt];
  }
  const change = action === 'change plan' ? publishedChange.safeParse(input).data : undefined;
  if (change === undefined) return [];
  // A plan that the backup lacks has no accounts there, so its first terms affect nobody.
  await connection.query({
    text: `
      insert into plans (name, terms, created_at, changed_at, reason, changed_by)
      values ($1::text, $2::jsonb, $3::timestamptz, $3::timestamptz, $4::text, $5::text)
      on conflict (name) do update set created_at = least(plans.created_at, excluded.created_at)`,
    values: [change.plan, termsIn({ ...(before ?? after) }), at, reason, by],
  });
  if (change.convertsFrom === undefined) return [];
  await storeConversion(connection, change.plan, publishedConversion.parse(after), change.convertsFrom);
  return [change.convertsFrom];
}

/**
 * Copies have no audit entries. So this gives each lost change of an account what later changes of its plan have made of it, and
 * tells each lost change of a plan which accounts ended with another value. They can then be applied in any order.
 */
export function withCopiedTerms(entries: readonly PublishedAction[]): PublishedAction[] {
  const isOfPlan = ({ action, input }: PublishedAction): boolean =>
    action === 'change plan' && input !== undefined;
  const changes = [...entries.entries()].filter(([, entry]) => isOfPlan(entry) && entry.repeats == null);
  const lastValues = new Map(TERM_NAMES.map((name) => [name, new Map<unknown, unknown>()]));
  const followed = entries.map((entry, index) => {
    const { action, after, input = {} } = entry;
    if (action !== 'change trading rule' || after?.['symbol'] !== null) return entry;
    const later = changes.flatMap(([place, change]) =>
      place > index && change.subject === after['plan'] ? change : [],
    );
    const own = termsAfter(after, later);
    if (entry.repeats == null && after['accountId'] !== null)
      for (const [name, values] of lastValues) if (name in input) values.set(after['accountId'], own[name]);
    const terms = TERM_NAMES.map(
      (name) => [name, own[name] === false ? undefined : (own[name] ?? undefined)] as const,
    );
    return later.length === 0 ? entry : { ...entry, after: { ...after, ...Object.fromEntries(terms) } };
  });
  return followed.map((entry) => {
    if (!isOfPlan(entry)) return entry;
    const spared = [...lastValues].map(
      ([name, values]) =>
        [name, [...values.keys()].filter((id) => values.get(id) !== entry.after?.[name])] as const,
    );
    return { ...entry, input: { ...entry.input, spared: Object.fromEntries(spared) } };
  });
}

function termsAfter(rule: object, later: readonly PublishedAction[]): AccountTerms {
  let member = { own: termsIn(rule), copied: termsIn({ ...later[0]?.before }) };
  for (const change of later) member = followPlan(member, termsIn({ ...change.after }));
  return member.own;
}

const FLOOR = 'minMarginRate ';
const UNSET: RuleTerm = { value: null, isException: false, currency: null };

function valuesOf(terms: object, floors: Iterable<readonly [string, string | null]>): Values<RuleTerm> {
  const all = [
    ...Object.entries(termChanges.parse(terms)).filter(
      ([name]) => !FIXED_TERMS.some((fixed) => fixed === name),
    ),
    ...[...floors].map(([symbol, rate]) => [FLOOR + symbol, rate] as const),
  ];
  return new Map(
    all.map(([name, value]) => [name, value === null || value === false ? undefined : { ...UNSET, value }]),
  );
}

/** The terms and floors of a plan come back like those of a rule. */
export function planTerms({ input }: PublishedAction): Setting<RuleTerm> {
  const { plan, floors, spared, ...terms } = publishedChange.parse(input);
  return {
    name: `plan ${plan}`,
    values: valuesOf(terms, Object.entries(floors)),
    read: async (connection) => {
      await lockPlans(connection);
      const [stored] = await listPlans(connection, plan);
      return valuesOf(termsIn(stored), floorsOf(stored));
    },
    write: async (connection, changes, author) => {
      const names = TERM_NAMES.filter((name) => changes.has(name));
      const rates = [...changes].filter(([name]) => name.startsWith(FLOOR));
      const edit = {
        plan,
        ...Object.fromEntries(names.map((name) => [name, changes.get(name)?.value ?? termsIn()[name]])),
        floors: Object.fromEntries(
          rates.map(([name, rate]) => [name.slice(FLOOR.length), rate?.value?.toString() ?? null]),
        ),
      };
      await applyPlanEdit(connection, edit, author);
      for (const name of names) await markAsCopied(connection, plan, spared[name] ?? [], [name]);
    },
    spread: copyPlans,
    restrict: (current, lost) =>
      new Map(
        [...lost].map(([name, term = UNSET]) => {
          const stricter = stricterTerm(name.replace(/ .*/, ''), current.get(name) ?? UNSET, term);
          return [name, stricter.value === null ? undefined : stricter];
        }),
      ),
  };
}

/** A default comes back at once. Its removal waits. */
export function defaultPlan({ input }: PublishedAction): Setting<string> {
  const { plan } = publishedJoin.pick({ plan: true }).parse(input);
  return {
    name: 'default plan',
    values: new Map([['', plan ?? undefined]]),
    read: async (connection) => new Map([['', (await findDefaultPlan(connection)) ?? undefined]]),
    write: (connection, _, author) => storeDefaultPlan(connection, plan, author),
    restrict: (current, lost) => (plan === null ? current : lost),
  };
}

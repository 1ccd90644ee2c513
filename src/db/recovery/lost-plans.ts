import { z } from 'zod';
import { limitChanges, termChanges } from '../../contracts/plans';
import type { PublishedAction } from '../../contracts/published';
import { limitsBySymbol, type LimitsBySymbol } from '../../domain/plan-limits';
import {
  FIXED_TERMS,
  followPlan,
  followsPlan,
  membershipOf,
  OWN,
  TERM_NAMES,
  termsIn,
} from '../../domain/plans';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { reviseNightsSince } from '../nights/revisions';
import { findDefaultPlan, storeDefaultPlan } from '../plans/default-plan';
import { copyPlans, lockPlans } from '../plans/members';
import { applyPlanEdit, floorsOf, listPlans, storeConversion, storeProtection } from '../plans/plans';
import { checkAccountsSince } from '../plans/write-offs';
import { allRows, type Pool, type PoolClient } from '../pool';
import { inTransaction } from '../transaction';
import type { Setting, Values } from './setting';
import { stricterTerm, type RuleTerm } from './stricter';

const publishedChange = z.looseObject({
  plan: z.string(),
  floors: z.record(z.string(), z.string().nullable()),
  limits: z.record(z.string(), limitChanges).default({}),
  convertsFrom: z.string().optional(),
  protectsFrom: z.string().optional(),
});
const publishedConversion = z.object({
  margin: z.string(),
  convert: z.string().nullable(),
  decimals: z.int(),
});
const publishedJoin = z.object({ accountId: z.string(), plan: z.string().nullable(), joinedAt: z.string() });

/** Restores what nights and write-offs go by, with its own times: new plans, conversions, protection and each account's changes of plan. Safe to repeat. */
export async function restorePlanHistory(pool: Pool, entries: readonly PublishedAction[]): Promise<void> {
  await inTransaction(pool, async (connection) => {
    const times: string[] = [];
    for (const entry of entries) times.push(...(await restoreRows(connection, entry)));
    const [first] = times.toSorted();
    if (first === undefined) return;
    await reviseNightsSince(connection, first);
    await checkAccountsSince(connection, first);
  });
  // The backup may be from the middle of a change.
  await copyPlans(pool);
}

/** Returns the times from which nights or write-offs can differ. */
async function restoreRows(connection: PoolClient, entry: PublishedAction): Promise<string[]> {
  const { action, at, by, reason, before, after, input } = entry;
  const join = action === 'change trading rule' ? publishedJoin.safeParse(input).data : undefined;
  if (join !== undefined) {
    await connection.query({
      text: 'insert into plan_members (account_id, plan, joined_at) values ($1::text, $2::text, $3::timestamptz) on conflict (account_id, joined_at) do nothing',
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
  await endLiftedStops(connection, change.plan, entry);
  const { plan, convertsFrom, protectsFrom } = change;
  if (convertsFrom !== undefined)
    await storeConversion(connection, plan, publishedConversion.parse(after), convertsFrom);
  if (protectsFrom !== undefined)
    await storeProtection(connection, plan, after?.['negativeBalance'] != null, protectsFrom);
  return [convertsFrom, protectsFrom].filter((time) => time !== undefined);
}

/** A plan's new stop has reached the accounts whose stop was lifted, even if the plan has ended with the stop of the backup. */
async function endLiftedStops(
  connection: PoolClient,
  plan: string,
  { before, after }: PublishedAction,
): Promise<void> {
  const stop = termsIn({ ...after }).stopWithdrawals;
  if (stop === null || stop === termsIn({ ...before }).stopWithdrawals) return;
  await connection.query({
    text: `
      update trading_rules set stop_withdrawals = $2::text
      where plan = $1::text and stop_withdrawals is null and plan_terms ->> 'stopWithdrawals' = $2::text`,
    values: [plan, stop],
  });
}

/**
 * Copies have no audit entries. So this gives each lost change of an account the terms and sources that later changes of its plan have
 * made of it. Changes of plans and accounts can then be applied in any order.
 */
export async function withCopiedTerms(
  pool: Pool,
  entries: readonly PublishedAction[],
): Promise<PublishedAction[]> {
  const stored = await allRows<{ name: string; terms: object }>(pool, {
    text: 'select name as "name", terms as "terms" from plans',
  });
  const plans = new Map<unknown, object>(stored.map(({ name, terms }) => [name, terms]));
  const changes = [...entries.entries()].filter(
    ([, { action, input, repeats }]) => action === 'change plan' && input !== undefined && repeats == null,
  );
  for (const [, { subject, after }] of changes) plans.set(subject, { ...after });
  return entries.map((entry, index) => {
    const { action, after, input } = entry;
    if (action !== 'change trading rule' || after == null || input === undefined || !followsPlan(after))
      return entry;
    const later = changes.flatMap(([place, change]) =>
      place > index && change.subject === after['plan'] ? change : [],
    );
    const sources = sourcesOf(input, later[0]?.before ?? plans.get(after['plan']));
    let member = membershipOf({ ...after, sources });
    for (const change of later) member = followPlan(member, termsIn({ ...change.after }));
    const terms = TERM_NAMES.map(
      (name) => [name, member.terms[name] === false ? undefined : (member.terms[name] ?? undefined)] as const,
    );
    return {
      ...entry,
      after: { ...after, ...Object.fromEntries(terms) },
      input: { ...input, sources: member.sources },
    };
  });
}

/** An entry of version 0.7.0 has no sources. It gets the terms that its plan had then. */
function sourcesOf(input: Readonly<Record<string, unknown>>, plan: object | undefined): object {
  const setsStop = input['stopWithdrawals'] != null && !('plan' in input);
  return input['sources'] ?? { ...plan, ...(setsStop && { stopWithdrawals: OWN }) };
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

/** Each limit is named like `maxPosition EURUSD`. */
function limitValues(limits: LimitsBySymbol): [string, RuleTerm | undefined][] {
  return Object.entries(limits).flatMap(([symbol, row]) =>
    ORDER_LIMITS.filter((name) => name in row).map((name): [string, RuleTerm | undefined] => {
      const currency = name === 'maxOrderValue' ? (row.valueCurrency?.toString() ?? null) : null;
      return [`${name} ${symbol}`, row[name] == null ? undefined : { ...UNSET, value: row[name], currency }];
    }),
  );
}

function limitsOf(changes: Values<RuleTerm>): LimitsBySymbol {
  const limits = new Map<string, object>();
  for (const [key, term] of changes) {
    const name = ORDER_LIMITS.find((each) => key.startsWith(`${each} `));
    if (name === undefined) continue;
    const symbol = key.slice(name.length + 1);
    const currency = name === 'maxOrderValue' ? { valueCurrency: term?.currency ?? null } : {};
    limits.set(symbol, { ...limits.get(symbol), [name]: term?.value ?? null, ...currency });
  }
  return Object.fromEntries(limits);
}

/** The terms, floors and limits of a plan come back like those of a rule. */
export function planTerms({ input }: PublishedAction): Setting<RuleTerm> {
  const { plan, floors, limits, ...terms } = publishedChange.parse(input);
  return {
    name: `plan ${plan}`,
    values: new Map([...valuesOf(terms, Object.entries(floors)), ...limitValues(limits)]),
    read: async (connection) => {
      await lockPlans(connection);
      const [stored] = await listPlans(connection, plan);
      return new Map([
        ...valuesOf(termsIn(stored), floorsOf(stored)),
        ...limitValues(limitsBySymbol(stored?.limits)),
      ]);
    },
    write: async (connection, changes, author) => {
      const names = TERM_NAMES.filter((name) => changes.has(name));
      const rates = [...changes].filter(([name]) => name.startsWith(FLOOR));
      const edit = {
        plan,
        ...Object.fromEntries(names.map((name) => [name, changes.get(name)?.value ?? termsIn()[name]])),
        limits: limitsOf(changes),
        floors: Object.fromEntries(
          rates.map(([name, rate]) => [name.slice(FLOOR.length), rate?.value?.toString() ?? null]),
        ),
      };
      await applyPlanEdit(connection, edit, author);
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

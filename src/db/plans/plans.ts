import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_DECIMALS } from '../../contracts/commissions';
import { termChanges, type Plan, type PlanChange } from '../../contracts/plans';
import { assert } from '../../domain/assert';
import {
  ALL_SYMBOLS,
  limitsBySymbol,
  limitsIn,
  valuesFor,
  type LimitsBySymbol,
} from '../../domain/plan-limits';
import {
  FIXED_TERMS,
  followPlan,
  termsIn,
  UNCHECKED,
  withCloseOut,
  type AccountTerms,
} from '../../domain/plans';
import type { PlanLimit } from '../../domain/trading-rules';
import { recordAction, type Author } from '../audit-log';
import { requireExpected } from '../expected-values';
import { FieldRefusedError, findMisspelt, noteUnknownSymbols, type Noted } from '../known-names';
import { Once } from '../once';
import { judgeAccounts } from '../valuation/change-checks';
import { listSchedules } from '../money/commission-schedules';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { noteReplacedChanges } from '../replaced-changes';
import { limitsOfPlan, storePlanLimits } from '../trading/plan-limits';
import { checkCurrency, noteTerms } from '../trading/rule-checks';
import { inTransaction } from '../transaction';
import { findDecimals, noteDecimals } from '../trading/plan-decimals';
import {
  BATCH_ACCOUNTS,
  copyPlans,
  listMembers,
  lockPlans,
  noteWeakerStops,
  PLAN_FOR_BATCHES,
  noteFailedMembers,
} from './members';

/** Floors by their symbols. Null: none. */
type Floors = Readonly<Record<string, string | null>>;

/** A change as it is stored. */
type PlanEdit = Omit<PlanChange, 'symbols' | 'minMarginRate' | 'expected' | 'reason' | PlanLimit> & {
  readonly floors?: Floors;
  readonly limits?: LimitsBySymbol;
};

/** Lists all plans, or one. The built-in plan is the last. */
export async function listPlans(queryable: Queryable, only?: string): Promise<Plan[]> {
  const rows = await allRows<Pick<Plan, 'minMarginRates' | 'limits'> & { head: Plan }>(queryable, {
    text: `
      select jsonb_strip_nulls(coalesce(terms, '{}') || jsonb_build_object(
               'plan', name, 'isDefault', exists (select from trading_rules where account_id = '' and default_plan = name),
               'accounts', (select count(*) from trading_rules where plan = name), 'closeOut', nullif(terms -> 'closeOut', 'false'),
               'convert', trim_scale(c.fee_percent)::text, 'decimals', c.decimals, 'isCopying', copied_to is not null,
               'negativeBalance', (
                 select case when is_on then 'write-off' end from plan_write_offs where plan = name order by set_at desc limit 1),
               'reason', reason, 'changedBy', changed_by, 'changedAt', ${rfc3339('changed_at')})) as "head",
             array(select json_build_object('symbol', nullif(symbol, ''), 'minMarginRate', trim_scale(min_margin_rate)::text)
                   from plan_margin_rates where plan = name order by symbol) as "minMarginRates",
             ${limitsOfPlan('name')} as "limits"
      from plans full join (select $2::text as name) built_in using (name)
      left join lateral (select fee_percent, decimals from plan_conversions where plan = name order by set_at desc limit 1) c on true
      where $1::text is null or name = $1::text order by name = $2::text, name`,
    values: [only, UNCHECKED],
  });
  const schedules = await listSchedules(queryable, 'plans');
  return rows.map(({ head, minMarginRates, limits = [] }) => ({
    ...head,
    ...(limits.length > 0 && { limits }),
    minMarginRates,
    commissions: schedules.filter(({ plan }) => plan === head.plan),
  }));
}

export function floorsOf(plan: Plan | undefined): Map<string, string> {
  return new Map(plan?.minMarginRates.map((row) => [row.symbol ?? ALL_SYMBOLS, row.minMarginRate]));
}

/**
 * Creates or changes a plan, and returns when its accounts have the change. If it is interrupted, order-worker finishes it.
 * @throws {FieldRefusedError | ChangedMeanwhileError}
 */
export async function setPlan(
  pool: Pool,
  change: PlanChange,
  by: string,
  once = new Once(),
): Promise<Noted<Plan>> {
  const { symbols, minMarginRate, expected, reason, ...others } = change;
  const floors =
    minMarginRate === undefined ? [] : (symbols ?? [ALL_SYMBOLS]).map((key) => [key, minMarginRate] as const);
  const given = limitsIn(change);
  const limits =
    Object.keys(given).length === 0 ? [] : (symbols ?? [ALL_SYMBOLS]).map((key) => [key, given] as const);
  const edit = { ...others, floors: Object.fromEntries(floors), limits: Object.fromEntries(limits) };
  const changed = await once.runSteps(pool, {
    async prepare() {
      const [current] = await listPlans(pool, change.plan);
      await requireExpected(expected, () => Promise.resolve(current));
      const terms = checkedTerms(current, edit);
      // An account whose stop was lifted must not miss that the plan's one has gone and come back.
      if (current?.isCopying === true && change.stopWithdrawals !== undefined) await copyPlans(pool);
      const notes = await noteTerms(pool, change);
      if (symbols !== undefined && [minMarginRate, ...Object.values(given)].some((value) => value != null))
        notes.push(...(await checkSymbols(pool, symbols)));
      if (change.valueCurrency != null) notes.push(...(await checkCurrency(pool, change.valueCurrency)));
      if (current !== undefined) notes.push(...(await judgePlan(pool, current, terms, edit)));
      return notes;
    },
    async change(connection, notes) {
      await lockPlans(connection);
      await requireExpected(expected, async () => (await listPlans(connection, change.plan))[0]);
      notes.push(...(await applyPlanEdit(connection, edit, { by, reason })));
      const [plan] = await listPlans(connection, change.plan);
      assert(plan !== undefined, 'it was just stored');
      return { ...plan, notes: [...notes, ...(await noteDecimals(connection, plan, change))] };
    },
  });
  await copyPlans(pool);
  const notes = [...changed.notes, ...(await noteFailedMembers(pool, change.plan))];
  if (change.stopWithdrawals != null) notes.push(...(await noteWeakerStops(pool, change.plan)));
  return { ...changed, notes, isCopying: false };
}

/** Returns the terms after a change. @throws {FieldRefusedError} */
function checkedTerms(current: Plan | undefined, edit: PlanEdit): AccountTerms {
  const terms = termsIn({ ...current, ...withCloseOut(edit, current) });
  for (const name of FIXED_TERMS) {
    if (current !== undefined && terms[name] !== (current[name] ?? null))
      throw new FieldRefusedError(
        name,
        `is ${current[name] ?? 'not set'} in this plan, and never changes; create another plan`,
      );
  }
  if ((terms.margin === null) === (terms.funds === null))
    throw new FieldRefusedError(
      'margin',
      `or the cash check is required, but not both, because ${edit.plan} is a new plan`,
    );
  refuseMisplaced(edit, terms);
  return terms;
}

function refuseMisplaced(edit: PlanEdit, terms: AccountTerms): void {
  const given = { ...edit, minMarginRate: Object.values(edit.floors ?? {})[0] };
  const ofMargin = [
    'closeOut',
    'marginPrice',
    'marginCheck',
    'minMarginRate',
    'convert',
    'decimals',
    'negativeBalance',
  ] as const;
  for (const name of terms.margin === null ? ofMargin : (['reservePercent'] as const)) {
    if ((given[name] ?? false) !== false)
      throw new FieldRefusedError(
        name,
        `needs a plan with ${terms.margin === null ? 'margin' : 'the cash check'}`,
      );
  }
}

async function checkSymbols(queryable: Queryable, symbols: readonly string[]): Promise<string[]> {
  const misspelt = await findMisspelt(queryable, 'symbol', symbols);
  if (misspelt === undefined) return noteUnknownSymbols(queryable, symbols);
  throw new FieldRefusedError(
    'symbols',
    `has the unknown ${misspelt.unknown}; did you mean ${misspelt.similar}?`,
  );
}

/** Values the accounts whose close-out a change can bring about. */
async function judgePlan(
  pool: Pool,
  current: Plan,
  terms: AccountTerms,
  { floors = {}, allowCloseOut }: PlanEdit,
): Promise<string[]> {
  const { plan } = current;
  const stored = floorsOf(current);
  const hasNewFloor = Object.entries(floors).some(([key, rate]) => rate !== (stored.get(key) ?? null));
  const isTurnedOn = (name: 'closeOut' | 'marginPrice') =>
    Boolean(terms[name]) && current[name] === undefined;
  if (!hasNewFloor && !isTurnedOn('closeOut') && !isTurnedOn('marginPrice')) return [];
  const changes = new Map<string, object>();
  await inTransaction(pool, async (connection) => {
    await connection.query(PLAN_FOR_BATCHES);
    for (let after: string | undefined = ''; after !== undefined;) {
      const members = await listMembers(connection, plan, after);
      for (const member of members) {
        const next = followPlan(member, terms).terms;
        if (next.closeOut) changes.set(member.accountId, { ...next, plan });
      }
      after = members[BATCH_ACCOUNTS - 1]?.accountId;
    }
  });
  return judgeAccounts(pool, changes, (connection) => storeFloors(connection, plan, floors), {
    allowCloseOut,
  });
}

/** Stores a change without judging it, and returns notes. `copyPlans` takes it to the accounts. @throws {FieldRefusedError} */
export async function applyPlanEdit(
  connection: PoolClient,
  edit: PlanEdit,
  author: Author,
): Promise<string[]> {
  const { plan, floors = {} } = edit;
  await lockPlans(connection);
  const [current] = await listPlans(connection, plan);
  const terms = checkedTerms(current, edit);
  await connection.query({
    text: `
      insert into plans (name, terms, reason, changed_by) values ($1::text, $2::jsonb, $3::text, $4::text)
      on conflict (name) do update
      set terms = excluded.terms, reason = excluded.reason, changed_by = excluded.changed_by, changed_at = now(),
          copied_to = case when plans.terms = excluded.terms then plans.copied_to else '' end`,
    values: [plan, terms, author.reason, author.by],
  });
  await storeFloors(connection, plan, floors);
  const usual =
    terms.margin === null ? undefined : (await findDecimals(connection, terms.margin))[terms.margin];
  const [before, after] = [conversionOf({ ...current }, usual), conversionOf({ ...current, ...edit }, usual)];
  const convertsFrom = isDeepStrictEqual(before, after)
    ? undefined
    : await storeConversion(connection, plan, { ...terms, ...after });
  const [oldLimits, limits] = await changeLimits(connection, current, edit);
  const [oldProtection, negativeBalance] = [
    protectionOf({ ...current }),
    protectionOf({ ...current, ...edit }),
  ];
  const protectsFrom =
    oldProtection === negativeBalance
      ? undefined
      : await storeProtection(connection, plan, negativeBalance !== null);
  const oldFloors = Object.fromEntries([...floorsOf(current)].filter(([key]) => key in floors));
  const entry = {
    ...author,
    action: 'change plan',
    subject: plan,
    before: current && {
      ...termsIn(current),
      ...before,
      minMarginRates: oldFloors,
      limits: oldLimits,
      negativeBalance: oldProtection,
    },
    after: { ...terms, ...after, minMarginRates: floors, limits, negativeBalance },
    input: {
      plan,
      ...termChanges.parse(edit),
      floors,
      limits,
      convertsFrom,
      protectsFrom,
      allowCloseOut: edit.allowCloseOut,
    },
  } as const;
  const notes = await noteReplacedChanges(connection, entry);
  await recordAction(connection, entry);
  return notes;
}

/** Returns the values of the given limits before and after. */
async function changeLimits(
  connection: PoolClient,
  current: Plan | undefined,
  { plan, limits: given = {} }: PlanEdit,
): Promise<[LimitsBySymbol, LimitsBySymbol]> {
  const stored = limitsBySymbol(current?.limits);
  const whole = Object.keys(given).map((key) => [key, { ...stored[key], ...given[key] }] as const);
  await storePlanLimits(connection, plan, Object.fromEntries(whole));
  return [valuesFor(given, stored), valuesFor(given, stored, given)];
}

function protectionOf({
  negativeBalance = null,
}: {
  readonly negativeBalance?: string | null | undefined;
}): string | null {
  return negativeBalance;
}

interface Conversion {
  readonly convert?: string | null | undefined;
  readonly decimals?: number | undefined;
}

function conversionOf({ convert = null, decimals }: Conversion, usual = DEFAULT_DECIMALS): Conversion {
  return { convert, decimals: decimals ?? usual };
}

/** Returns the time from which it applies, unless it was stored already. */
export async function storeConversion(
  connection: PoolClient,
  plan: string,
  { margin, convert, decimals }: Conversion & Pick<AccountTerms, 'margin'>,
  at?: string,
): Promise<string | undefined> {
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      insert into plan_conversions (plan, currency, fee_percent, decimals, set_at)
      values ($1::text, $2::text, $3::numeric, $4::integer, coalesce($5::timestamptz, clock_timestamp()))
      on conflict (plan, set_at) do nothing returning ${rfc3339('set_at')} as "at"`,
    values: [plan, margin, convert, decimals, at],
  });
  return row?.at;
}

/** Turns negative balance protection on or off. Returns the time from which that applies, unless it was stored already. */
export async function storeProtection(
  connection: PoolClient,
  plan: string,
  isOn: boolean,
  at?: string,
): Promise<string | undefined> {
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      insert into plan_write_offs (plan, is_on, set_at) values ($1::text, $2::boolean, coalesce($3::timestamptz, clock_timestamp()))
      on conflict (plan, set_at) do nothing returning ${rfc3339('set_at')} as "at"`,
    values: [plan, isOn, at],
  });
  return row?.at;
}

async function storeFloors(connection: PoolClient, plan: string, floors: Floors): Promise<void> {
  await connection.query({
    text: `
      with given as (select replace(key, $3::text, '') as symbol, value::numeric as rate from jsonb_each_text($2::jsonb)), removed as (
        delete from plan_margin_rates where plan = $1::text and symbol in (select symbol from given where rate is null))
      insert into plan_margin_rates (symbol, plan, min_margin_rate) select symbol, $1::text, rate from given where rate is not null
      on conflict on constraint plan_margin_rates_pkey do update set min_margin_rate = excluded.min_margin_rate`,
    values: [plan, floors, ALL_SYMBOLS],
  });
}

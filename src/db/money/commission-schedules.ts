import {
  pricesOf,
  schedulePrices,
  type CommissionSchedule,
  type SchedulePrices,
  type ScheduleRemoval,
  type ScheduleRequest,
  type ScheduleScope,
} from '../../contracts/commissions';
import { assert } from '../../domain/assert';
import { lockSubject, recordAction, subjectOfAll, subjectOfScope, type Author } from '../audit-log';
import { requireExpected } from '../expected-values';
import { didYouMean, FieldRefusedError, refuseMisspeltNames, type Noted } from '../known-names';
import { requirePlan } from './plan-terms';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { findTerms } from './terms';

/** The schedules of accounts and of plans each have their own table and action. */
const OWNERS = {
  accounts: {
    table: 'commission_schedules',
    key: 'account_id',
    columns: `nullif(account_id, '') as "accountId"`,
    action: 'change commission',
  },
  plans: {
    table: 'plan_commissions',
    key: 'plan',
    columns: 'null as "accountId", plan as "plan"',
    action: 'change plan commission',
  },
} as const;

function placeOf({ plan, accountId = '', symbol = '' }: ScheduleScope) {
  return { ...OWNERS[plan === undefined ? 'accounts' : 'plans'], values: [plan ?? accountId, symbol] };
}

export function subjectOfSchedule({ plan, accountId, symbol }: ScheduleScope): string {
  return subjectOfScope({ accountId: plan === undefined ? accountId : `plan ${plan}`, symbol });
}

const COLUMNS = `
  nullif(symbol, '') as "symbol", trim_scale(per_unit)::text as "perUnit",
  trim_scale(percent)::text as "percent", trim_scale(minimum)::text as "minimum", currency as "currency", decimals as "decimals",
  reason as "reason", changed_by as "changedBy", ${rfc3339('changed_at')} as "changedAt"`;

/** Lists all schedules, the most general first. */
export function listSchedules(
  queryable: Queryable,
  of: keyof typeof OWNERS = 'accounts',
  owner?: string,
  { after = [], limit }: { readonly after?: string[] | undefined; readonly limit?: number | undefined } = {},
): Promise<CommissionSchedule[]> {
  const { table, key, columns } = OWNERS[of];
  return allRows(queryable, {
    text: `
      select ${columns}, ${COLUMNS} from ${table} s
      where ($1::text is null or s.${key} in ('', $1::text)) and ($2::text is null or (s.${key}, s.symbol) > ($2::text, $3::text))
      order by s.${key}, s.symbol limit $4::integer`,
    values: [owner, after[0], after[1], limit],
  });
}

/**
 * Replaces the schedule of an account and a symbol. Orders that are accepted already keep theirs.
 * @throws {FieldRefusedError | ChangedMeanwhileError}
 */
export function setSchedule(
  database: Database,
  request: ScheduleRequest,
  by: string,
): Promise<Noted<CommissionSchedule>> {
  const { accountId, symbol, currency, reason } = request;
  const prices = pricesOf(request);
  return atomically(database, async (connection) => {
    await checkPlan(connection, request);
    if (currency !== undefined) await requireCurrency(connection, currency);
    if (symbol !== undefined) await requireSettlement(connection, symbol);
    const notes = await refuseMisspeltNames(connection, { accountId });
    if (symbol === undefined) notes.push(...(await noteSymbols(connection, prices)));
    if (currency !== undefined) notes.push(...(await noteMissingPairs(connection, currency, accountId)));
    await requireExpected(request.expected, () => lockSchedule(connection, request));
    await changeSchedule(connection, request, prices, { by, reason });
    const schedule = await findSchedule(connection, request);
    assert(schedule !== undefined, 'it was just stored');
    return { ...schedule, notes };
  });
}

/**
 * Removes a schedule, so that a more general one applies. A repeat changes nothing.
 * @throws {FieldRefusedError | ChangedMeanwhileError}
 */
export function removeSchedule(
  database: Database,
  { reason, expected, ...scope }: ScheduleRemoval,
  by: string,
): Promise<Noted<{ readonly removed: boolean }>> {
  return atomically(database, async (connection) => {
    await checkPlan(connection, scope);
    await requireExpected(expected, () => lockSchedule(connection, scope));
    const removed = (await changeSchedule(connection, scope, undefined, { by, reason })) !== undefined;
    return { removed, notes: removed ? [] : await refuseMisspeltNames(connection, scope) };
  });
}

/** Reads what a schedule charges. Other changes of it wait until the transaction ends. */
export async function lockSchedule(
  connection: PoolClient,
  scope: ScheduleScope,
): Promise<SchedulePrices | undefined> {
  await lockSubject(connection, `commission ${subjectOfSchedule(scope)}`);
  return schedulePrices.optional().parse(await findSchedule(connection, scope));
}

/** Stores a schedule or, without prices, removes it. Returns the old prices. */
export async function changeSchedule(
  connection: PoolClient,
  { plan, accountId, symbol }: ScheduleScope,
  after: SchedulePrices | undefined,
  author: Author,
): Promise<SchedulePrices | undefined> {
  const scope = { plan, accountId, symbol };
  const before = await lockSchedule(connection, scope);
  if ((before ?? after) === undefined) return undefined;
  await deleteSchedule(connection, scope);
  if (after !== undefined) await insertSchedule(connection, { ...scope, ...after, ...author });
  const subject = subjectOfSchedule(scope);
  await recordAction(connection, {
    ...author,
    action: placeOf(scope).action,
    subject,
    before,
    after,
    input: scope,
  });
  return before;
}

function findSchedule(queryable: Queryable, scope: ScheduleScope): Promise<CommissionSchedule | undefined> {
  const { table, key, columns, values } = placeOf(scope);
  return firstRow(queryable, {
    text: `select ${columns}, ${COLUMNS} from ${table} where ${key} = $1::text and symbol = $2::text`,
    values,
  });
}

async function deleteSchedule(connection: PoolClient, scope: ScheduleScope): Promise<void> {
  const { table, key, values } = placeOf(scope);
  await connection.query({
    text: `delete from ${table} where ${key} = $1::text and symbol = $2::text`,
    values,
  });
}

async function insertSchedule(
  connection: PoolClient,
  row: ScheduleScope & SchedulePrices & Author,
): Promise<void> {
  const { table, key, values } = placeOf(row);
  await connection.query({
    text: `
      insert into ${table} (${key}, symbol, per_unit, percent, minimum, currency, decimals, reason, changed_by)
      values ($1::text, $2::text, $3::numeric, $4::numeric, $5::numeric, $6::text, $7::integer, $8::text, $9::text)`,
    values: [
      ...values,
      row.perUnit,
      row.percent,
      row.minimum,
      row.currency,
      row.decimals,
      row.reason,
      row.by,
    ],
  });
}

async function checkPlan(queryable: Queryable, { plan, accountId }: ScheduleScope): Promise<void> {
  if (plan === undefined) return;
  if (accountId !== undefined)
    throw new FieldRefusedError('plan', 'excludes an account; name one of the two');
  await requirePlan(queryable, plan);
}

async function requireSettlement(queryable: Queryable, symbol: string): Promise<void> {
  const terms = await findTerms(queryable);
  if ((terms.get(symbol)?.settlement ?? 'none') !== 'none') return;
  const hint = terms.has(symbol) ? '' : didYouMean(symbol, [...terms.keys()]);
  throw new FieldRefusedError('symbol', `must have an instrument with a settlement other than "none"${hint}`);
}

/** Orders keep their currency for good, so a mistyped one is refused. */
async function requireCurrency(queryable: Queryable, currency: string): Promise<void> {
  const row = await firstRow(queryable, {
    text: `
      select from instruments where $1::text in (base_currency, quote_currency)
      union all select from balances where currency = $1::text
      limit 1`,
    values: [currency],
  });
  if (row === undefined)
    throw new FieldRefusedError('currency', 'is not a currency of any instrument or balance');
}

/** A margin account that owes a currency which it can't convert has no level. */
async function noteMissingPairs(
  queryable: Queryable,
  currency: string,
  accountId?: string,
): Promise<string[]> {
  const rows = await allRows<{ own: string }>(queryable, {
    text: `
      select own as "own" from (
        select distinct margin_currency as own from trading_rules
        where margin_currency is not null and ($2::text is null or account_id = $2::text)) accounts
      where not exists (select from exchange_rate($1::text, own)) order by own`,
    values: [currency, accountId],
  });
  return rows.map(
    ({ own }) =>
      `import an instrument that pairs ${currency} with ${own}. Without it, a margin account in ${own} can open nothing, and has no margin call or close-out once it is charged`,
  );
}

/** Returns what an operator may not expect of a schedule for all symbols. */
async function noteSymbols(
  queryable: Queryable,
  { perUnit, minimum, currency }: SchedulePrices,
): Promise<string[]> {
  const rows = await allRows<{ symbol: string; currency: string | null }>(queryable, {
    text: `
      select symbol as "symbol", case when t.settlement is not null then t.quote_currency end as "currency"
      from instruments left join instrument_terms t using (symbol) order by symbol`,
  });
  const free = rows.filter((row) => row.currency === null).map(({ symbol }) => symbol);
  const currencies = [...new Set(rows.flatMap((row) => row.currency ?? []))].toSorted();
  const hasAmounts = currency === null && (perUnit !== '0' || minimum !== '0');
  const unsettled = currencies.length === 0 ? 'all symbols' : subjectOfAll(free, 'symbols');
  return [
    ...(currencies.length === 0 || free.length > 0
      ? [`a commission needs a settlement, so orders in ${unsettled} stay free`]
      : []),
    ...(hasAmounts && currencies.length > 1
      ? [`the amounts are in the quote currency of each symbol: ${subjectOfAll(currencies, 'currencies')}`]
      : []),
  ];
}

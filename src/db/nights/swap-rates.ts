import { randomUUID } from 'node:crypto';
import type { SwapChange, SwapImport } from '../../contracts/nights';
import { doubtOfRate, type KnownOfSymbol } from '../../domain/nights/doubts';
import { REVISED_NIGHTS } from '../../domain/nights/night';
import { rateFinder, type SwapRate, type SwapTerms } from '../../domain/nights/swap';
import { nextDay } from '../../domain/trading-day';
import { recordAction, subjectOfAll } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { requireExpected } from '../expected-values';
import { didYouMean, FieldRefusedError, valuesOf, type Noted } from '../known-names';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { noteReplacedChanges } from '../replaced-changes';
import { atomically, type Database } from '../transaction';
import { knownPrice, openNights, todayOf, type Calendar } from './nights';
import { refuseRows, refuseUnknownSymbols } from './refusals';
import { lockNights, reviseNightsFrom } from './revisions';
import { noteEndedSwaps, noteSwaps, WEEK_DAYS } from './swap-notes';

/** Lists the rates that are in force on any day of a span. Default: all symbols, and no last day. */
export async function listSwapRates(
  queryable: Queryable,
  { from, to = 'infinity', symbols }: { from: string; to?: string; symbols?: readonly string[] },
): Promise<SwapRate[]> {
  const rows = await allRows<{ rate: SwapRate }>(queryable, {
    text: `
      select json_strip_nulls(json_build_object(
        'plan', nullif(r.plan, ''), 'symbol', nullif(r.symbol, ''), 'from', from_day, 'long', long::text, 'short', short::text,
        'pointSize', point_size::text, 'daysPerYear', days_per_year, 'tripleDay', triple_day)) as "rate"
      from ${valuesOf('plan', 'swap_rates')} p (plan), unnest(coalesce($3::text[], array${valuesOf('symbol', 'swap_rates')})) s (symbol),
      lateral (
        (select * from swap_rates where plan = p.plan and symbol = s.symbol and from_day <= $1::date order by from_day desc limit 1)
        union all
        select * from swap_rates where plan = p.plan and symbol = s.symbol and from_day > $1::date and from_day <= $2::date) r
      order by r.plan, r.symbol, from_day`,
    values: [from, to, symbols && [...new Set(['', ...symbols])]],
  });
  return rows.map(({ rate }) => rate);
}

/** Sets the rates of some symbols from a day on. The same rates again change nothing. @throws {FieldRefusedError} */
export function importSwaps(
  database: Database,
  request: SwapImport,
  by: string,
  calendar: Calendar,
): Promise<Noted<{ rates: SwapRate[] }>> {
  const earliest = nextDay(todayOf(calendar), -REVISED_NIGHTS);
  const { plan, from = todayOf(calendar), rates, reason } = request;
  return atomically(database, async (connection) => {
    if (from < earliest)
      throw new FieldRefusedError(
        'from',
        `must be ${earliest} or later: only the last ${REVISED_NIGHTS} nights are revised`,
      );
    await requireCheckedBooks(connection);
    await requireScope(connection, request);
    await lockNights(connection);
    const stored = await listSwapRates(connection, { from, symbols: rates.map(({ symbol = '' }) => symbol) });
    const own = stored.filter((rate) => rate.plan === plan);
    await requireExpected(request.expected, () =>
      Promise.resolve(own.find((rate) => rate.from <= from && rate.symbol === rates[0]?.symbol)),
    );
    const ofDay = textsOf(own.filter((rate) => rate.from === from));
    const changed = rates.filter((rate) => ofDay[nameOf(rate)] !== textOf(rate));
    const notes = await checkRates(connection, { ...request, from, rates: changed }, stored);
    notes.push(...noteEndedSwaps({ plan, from, rates }, stored));
    const later = [...new Set(own.filter((rate) => rate.from > from).map(nameOf))];
    if (later.length > 0) notes.push(`the rates of later days stay for ${subjectOfAll(later, 'symbols')}`);
    if (changed.length > 0) {
      const [id, input, after] = [randomUUID(), { plan, from, rates: changed }, textsOf(changed)];
      const before = textsOf(own.filter((rate) => rate.from <= from && nameOf(rate) in after));
      const subject = `${subjectOfAll(changed.map(nameOf), 'symbols')} of ${plan ?? 'all plans'} from ${from}`;
      const entry = { id, action: 'import swap rates', subject, by, reason, before, after, input } as const;
      notes.push(...(await noteReplacedChanges(connection, entry)));
      await recordAction(connection, entry);
      await storeSwaps(connection, input, id);
      await openNights(connection, calendar);
    }
    const recent = await listSwapRates(connection, { from: nextDay(from, -WEEK_DAYS) });
    notes.push(...(await noteSwaps(connection, { plan, from, rates }, recent)));
    return { rates: rates.map((rate) => ({ ...rate, plan, from })), notes };
  });
}

const nameOf = ({ symbol = 'all symbols' }: SwapTerms): string => symbol;

const textsOf = (rates: readonly SwapTerms[]): Record<string, string> =>
  Object.fromEntries(rates.map((rate) => [nameOf(rate), textOf(rate)]));

export function textOf({ long, short, pointSize, daysPerYear, tripleDay }: SwapTerms): string {
  return [
    `${long}/${short}`,
    pointSize === undefined ? '' : ` points of ${pointSize}`,
    daysPerYear === undefined ? '' : ` % of ${daysPerYear} days`,
    tripleDay === undefined ? '' : `, triple on ${tripleDay}`,
  ].join('');
}

async function requireScope(queryable: Queryable, { plan, rates }: SwapImport): Promise<void> {
  if (plan === undefined) {
    if (rates.every(({ symbol }) => symbol !== undefined)) return;
    throw new FieldRefusedError('plan', 'is required for a row without a symbol');
  }
  const rows = await allRows<{ name: string }>(queryable, { text: 'select name as "name" from plans' });
  const names = rows.map(({ name }) => name);
  if (!names.includes(plan)) throw new FieldRefusedError('plan', `does not exist${didYouMean(plan, names)}`);
}

/** Returns notes. @throws {FieldRefusedError} */
async function checkRates(
  queryable: Queryable,
  { plan, from, rates, allowHigh }: SwapImport & SwapChange,
  stored: readonly SwapRate[],
): Promise<string[]> {
  const rows = await allRows<KnownOfSymbol & { symbol: string; settlement: string | null }>(queryable, {
    text: `
      select symbol as "symbol", settlement as "settlement", tick_size::text as "tickSize", ${knownPrice('s.symbol', '$2::date')} as "price"
      from (instruments full join instrument_terms using (symbol)) s where symbol = any ($1::text[]) order by 1`,
    values: [rates.map(({ symbol }) => symbol), from],
  });
  const found = new Map(rows.map((row) => [row.symbol, row]));
  await refuseUnknownSymbols(queryable, 'rates', rates, found);
  const presentOf = rateFinder(stored);
  if (allowHigh !== true)
    refuseRows('allowHigh', 'is needed if these rates are right', rates, (rate) => {
      const known = found.get(rate.symbol ?? '');
      return known && doubtOfRate(rate, presentOf(from, plan, known.symbol), known);
    });
  const paid = rows.filter(({ settlement }) => settlement !== 'profit').map(({ symbol }) => symbol);
  return paid.length === 0
    ? []
    : [`no swap is booked for ${subjectOfAll(paid, 'symbols')}, whose settlement is not "profit"`];
}

/** Applies an audit entry. A recovery does so in the order in which they were published. */
export async function storeSwaps(
  connection: PoolClient,
  { plan = '', from, rates }: SwapChange,
  entryId: string,
): Promise<void> {
  await connection.query({
    text: `
      insert into swap_rates (plan, from_day, symbol, long, short, point_size, days_per_year, triple_day)
      select $1::text, $2::date, coalesce(symbol, ''), long, short, "pointSize", "daysPerYear", "tripleDay"
      from json_to_recordset($3::json)
        as (symbol text, long numeric, short numeric, "pointSize" numeric, "daysPerYear" integer, "tripleDay" text)
      on conflict on constraint swap_rates_pkey do update
      set long = excluded.long, short = excluded.short, point_size = excluded.point_size, days_per_year = excluded.days_per_year,
          triple_day = excluded.triple_day`,
    values: [plan, from, JSON.stringify(rates)],
  });
  await reviseNightsFrom(connection, from, entryId);
}

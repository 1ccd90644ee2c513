import type { DayBalance } from '../../contracts/balances';
import type { DayReport, MonthReport } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import { decimal, decimalText, MAX_FRACTION_DIGITS, type Decimal } from '../../domain/decimal';
import { lastDayOf, nextDay, type TradingDays } from '../../domain/trading-day';
import { listEnds } from '../nights/nights';
import type { Pool, PoolClient } from '../pool';
import { findTradingDays } from '../trading-days';
import { balanceOf, commissionsOf } from './day-balances';
import { profitsByCurrency, type ClosedDay, type Place, type Span } from './day-entries';
import { findCover, findLastClosed, inSnapshot, listStored, readDay } from './day-reports';
import { itemised } from './day-valuation';
import { findLateArrivals } from './late-arrivals';
import { makeReport, type MadeReport } from './make-reports';

export interface MonthKey {
  readonly accountId: string;
  /** Such as `2026-03`. */
  readonly month: string;
}

/** Adds up the closed reports of a month and its open days, so that it agrees with the daily statements that a client has. */
export function findMonthReport(pool: Pool, key: MonthKey, end: TradingDayEnd): Promise<MonthReport> {
  return inSnapshot(pool, async (connection) => {
    const days = await findTradingDays(connection, end);
    const report = { ...itemised((await findParts(connection, key, days)).reduce(joined)), month: key.month };
    const isRunning =
      report.closed === null && report.coveredBy === undefined && report.valuation === undefined;
    return isRunning ? withLastValuation(connection, report, days) : report;
  });
}

/** On the first day of a month, the last night is that of the month before. */
async function withLastValuation(
  connection: PoolClient,
  report: MonthReport,
  days: TradingDays,
): Promise<MonthReport> {
  const { accountId, month } = report;
  const day = (await listEnds(connection, nextDay(`${month}-01`, -1), report.day)).at(-1)?.day;
  if (day === undefined) return report;
  const { valuation } = await readDay(connection, { accountId, day }, days);
  return valuation === undefined ? report : { ...report, lastEnded: { day, valuation } };
}

/** Returns at least one report. Each begins where the one before has ended. */
async function findParts(
  connection: PoolClient,
  { accountId, month }: MonthKey,
  days: TradingDays,
): Promise<DayReport[]> {
  const [firstDay, lastDay] = [`${month}-01`, lastDayOf(month)];
  const closedBefore = (before: string) => findLastClosed(connection, { accountId, before });
  const make = (day: string, previous?: ClosedDay, knownBy?: Span['knownBy']): Promise<MadeReport> =>
    makeReport(connection, { accountId, day, firstDay, previous, knownBy }, days);
  const parts = await listStored(connection, { accountId, firstDay, lastDay });
  const earlier = await closedBefore(firstDay);
  const [first] = parts;
  if (first === undefined) return [await makeUnclosed(connection, { accountId, month }, earlier, days)];
  if (earlier === undefined && first.day > firstDay) {
    // An account's first closed report has only its own day.
    const knownBy = await findKnownBy(connection, accountId, first.day);
    const before = await make(nextDay(first.day, -1), undefined, knownBy);
    parts.unshift(endingAt({ report: first, places: knownBy?.places ?? {} }, before));
  }
  // If a day of a later month is closed, its report has the days that were skipped.
  const latest = await closedBefore('9999-12-31');
  if (latest !== undefined && latest.day < lastDay) parts.push((await make(lastDay, latest)).report);
  return parts;
}

/** Makes the report of a month without a closed day. Between two closed days it is empty, because the later one has its entries. */
async function makeUnclosed(
  connection: PoolClient,
  { accountId, month }: MonthKey,
  earlier: ClosedDay | undefined,
  days: TradingDays,
): Promise<DayReport> {
  const [firstDay, day] = [`${month}-01`, lastDayOf(month)];
  const cover = await findCover(connection, { accountId, day });
  if (earlier !== undefined && cover !== undefined)
    return { ...emptyAfter(await readDay(connection, { accountId, day: earlier.day }, days), day), ...cover };
  const previous = earlier?.day === nextDay(firstDay, -1) ? earlier : undefined;
  const knownBy = cover && (await findKnownBy(connection, accountId, cover.coveredBy));
  const { report } = await makeReport(connection, { accountId, day, firstDay, previous, knownBy }, days);
  return { ...report, ...cover };
}

async function findKnownBy(
  connection: PoolClient,
  accountId: string,
  closedDay: string,
): Promise<Span['knownBy']> {
  const closed = await findLastClosed(connection, { accountId, before: nextDay(closedDay) });
  return closed && { ...closed, ...(await findLateArrivals(connection, accountId, closed)) };
}

/** A report that begins and ends where another one has ended. */
function emptyAfter(
  { accountId, to, balances, positions, openOrders = [] }: DayReport,
  day: string,
): DayReport {
  const unchanged = balances?.map((balance) => balanceOf({ ...balance, entries: [] }, []));
  return {
    accountId,
    day,
    from: to,
    to,
    closed: null,
    realisedProfits: [],
    ...(unchanged === undefined ? {} : { balances: unchanged }),
    positions: positions
      .filter(({ closing }) => closing.quantity !== '0')
      .map(({ symbol, currency, closing }) => ({
        symbol,
        currency,
        opening: closing,
        closing,
        realisedProfit: '0',
        broker: [],
      })),
    trades: [],
    changes: [],
    openOrders,
    open: { orders: [], differences: [], adjustments: 0 },
  };
}

const FLAT = { quantity: '0', averagePrice: null };

/** Lets the days before a closed one end exactly as its stored report begins. */
function endingAt(closed: MadeReport, { report, places }: MadeReport): DayReport {
  const total = ({ realisedProfit = '0', multiplier = '1' }: Partial<Place>): Decimal =>
    decimal(realisedProfit).times(multiplier);
  const positions = report.positions.map((position) => {
    const { symbol } = position;
    const next = closed.report.positions.find((each) => each.symbol === symbol);
    const now = { ...places[symbol] };
    const then = total({ ...now, realisedProfit: '0', ...closed.places[symbol] }).minus(
      next?.realisedProfit ?? '0',
    );
    const realisedProfit = decimalText(
      then.minus(total(now)).plus(position.realisedProfit).round(MAX_FRACTION_DIGITS),
    );
    return { ...position, closing: next?.opening ?? FLAT, realisedProfit };
  });
  const realisedProfits = profitsByCurrency(positions);
  return {
    ...report,
    positions,
    realisedProfits,
    balances: (report.balances ?? []).flatMap(({ currency, entries }) => {
      const next = closed.report.balances?.find((each) => each.currency === currency);
      if (next === undefined) return [];
      const { opening: closing, lastSequence } = next;
      return balanceOf({ currency, closing, entries, lastSequence }, realisedProfits);
    }),
  };
}

function joined(first: DayReport, next: DayReport): DayReport {
  const balances = merged('currency', first.balances ?? [], next.balances ?? [], joinedBalance);
  return {
    ...next,
    from: first.from,
    ...(first.replaces === undefined ? {} : { replaces: first.replaces.concat(next.replaces ?? []) }),
    realisedProfits: merged('currency', first.realisedProfits, next.realisedProfits, (a, b) => ({
      ...b,
      realisedProfit: sum(a.realisedProfit, b.realisedProfit),
    })),
    ...(balances.length === 0 ? {} : { balances }),
    positions: merged(
      'symbol',
      // What a broker has said and what a night adds are about the end of their own day.
      first.positions.map(
        ({ symbol, currency, opening, closing, realisedProfit }): DayReport['positions'][number] => ({
          symbol,
          currency,
          opening,
          closing,
          realisedProfit,
          broker: [],
        }),
      ),
      next.positions,
      (a, b) => ({ ...b, opening: a.opening, realisedProfit: sum(a.realisedProfit, b.realisedProfit) }),
    ),
    trades: first.trades.concat(next.trades),
    changes: first.changes.concat(next.changes),
  };
}

function joinedBalance(a: DayBalance, b: DayBalance): DayBalance {
  const entries = a.entries.concat(b.entries);
  return {
    ...b,
    opening: a.opening,
    realisedProfit: sum(a.realisedProfit, b.realisedProfit),
    fees: sum(a.fees, b.fees),
    ...commissionsOf(entries),
    income: sum(a.income, b.income),
    netProfit: sum(a.netProfit, b.netProfit),
    entries,
  };
}

/** Joins the rows of two lists that have the same key, and sorts all by it. */
function merged<Key extends string, Row extends Readonly<Record<Key, string>>>(
  key: Key,
  first: readonly Row[],
  next: readonly Row[],
  join: (first: Row, next: Row) => Row,
): Row[] {
  const rows = new Map<string, Row>(first.map((row) => [row[key], row]));
  for (const row of next) {
    const earlier = rows.get(row[key]);
    rows.set(row[key], earlier === undefined ? row : join(earlier, row));
  }
  return [...rows.values()].toSorted((a, b) => (a[key] < b[key] ? -1 : 1));
}

function sum(a: string, b: string): string {
  return decimalText(decimal(a).plus(b));
}

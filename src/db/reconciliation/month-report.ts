import type { DayBalance } from '../../contracts/balances';
import type { DayReport, MonthReport } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import { decimal, decimalText, MAX_FRACTION_DIGITS, type Decimal } from '../../domain/decimal';
import { lastDayOf, nextDay } from '../../domain/trading-day';
import type { Pool, PoolClient } from '../pool';
import { balanceOf, commissionsOf } from './day-balances';
import { profitsByCurrency, type ClosedDay, type Place } from './day-entries';
import { findLastClosed, inSnapshot, listStored, makeReport, type MadeReport } from './day-reports';
import { itemised } from './day-valuation';

export interface MonthKey {
  readonly accountId: string;
  /** Such as `2026-03`. */
  readonly month: string;
}

/** Adds up the closed reports of a month and its open days, so that it agrees with the daily statements that a client has. */
export function findMonthReport(pool: Pool, key: MonthKey, end: TradingDayEnd): Promise<MonthReport> {
  return inSnapshot(pool, async (connection) => ({
    ...itemised((await findParts(connection, key, end)).reduce(joined)),
    month: key.month,
  }));
}

/** Returns at least one report. Each begins where the one before has ended. */
async function findParts(
  connection: PoolClient,
  { accountId, month }: MonthKey,
  end: TradingDayEnd,
): Promise<DayReport[]> {
  const [firstDay, lastDay] = [`${month}-01`, lastDayOf(month)];
  const closedBefore = (before: string) => findLastClosed(connection, { accountId, before });
  const make = (day: string, previous?: ClosedDay): Promise<MadeReport> =>
    makeReport(connection, { accountId, day, firstDay, previous }, end);
  const parts = await listStored(connection, { accountId, firstDay, lastDay });
  const earlier = await closedBefore(firstDay);
  const [first] = parts;
  if (first === undefined)
    return [(await make(lastDay, earlier?.day === nextDay(firstDay, -1) ? earlier : undefined)).report];
  if (earlier === undefined && first.day > firstDay) {
    // An account's first closed report has only its own day.
    const places = (await closedBefore(nextDay(first.day)))?.places ?? {};
    parts.unshift(asKnownAt({ report: first, places }, await make(nextDay(first.day, -1))));
  }
  // If a day of a later month is closed, its report has the days that were skipped.
  const latest = await closedBefore('9999-12-31');
  if (latest !== undefined && latest.day < lastDay) parts.push((await make(lastDay, latest)).report);
  return parts;
}

const FLAT = { quantity: '0', averagePrice: null };

/** Takes out of the days before a closed one what has arrived since it was closed, because later reports have that. */
function asKnownAt(closed: MadeReport, { report, places }: MadeReport): DayReport {
  const closedAtMs = Date.parse(closed.report.closed?.at ?? '');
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
    trades: report.trades.filter(({ bookedAt }) => Date.parse(bookedAt) <= closedAtMs),
    balances: (report.balances ?? []).flatMap(({ currency, entries }) => {
      const next = closed.report.balances?.find((each) => each.currency === currency);
      if (next === undefined) return [];
      const { opening: closing, lastSequence } = next;
      const known = entries.filter(({ sequence }) => sequence <= lastSequence);
      return balanceOf({ currency, closing, entries: known, lastSequence }, realisedProfits);
    }),
  };
}

function joined(first: DayReport, next: DayReport): DayReport {
  const balances = merged('currency', first.balances ?? [], next.balances ?? [], joinedBalance);
  return {
    ...next,
    from: first.from,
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

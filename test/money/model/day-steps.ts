import type { DayReport } from '../../../src/contracts/day-report';
import { UTC_DAYS } from '../../../src/db/positions/profits';
import { closeDay, findDayReport } from '../../../src/db/reconciliation/day-reports';
import { importInstruments } from '../../../src/db/trading/instruments';
import { TESTER } from '../../support/author';
import { anInstrument, FULL, PROFIT } from '../funded-account';
import { sum, textOf } from './arithmetic';
import { QUOTE, type Step, type World } from './world';

/** Day ends, and what reaches back across them. */

const DAY_MS = 86_400_000;
const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
const keyOf = ({ account }: World, day: string) => ({ accountId: account.accountId, day });
const restate = ({ pool }: World, symbols: readonly string[], terms: object) =>
  importInstruments(
    pool,
    symbols.map((symbol) => anInstrument(symbol, terms)),
    TESTER,
    { restate: true },
  );

export const endDay: Step = (world) => {
  world.nowMs += DAY_MS;
  return Promise.resolve();
};

/** Gives the option another multiplier, under each symbol that it has had. */
export const restateOption: Step = async (world) => {
  const option = world.books.assets[1]!;
  option.multiplier = option.multiplier === 100 ? 10 : 100;
  const symbols = Array.from({ length: option.symbol.length - 3 }, (_, more) =>
    option.symbol.slice(0, 4 + more),
  );
  await restate(world, symbols, { ...FULL, multiplier: String(option.multiplier) });
};

export const restateFuture: Step = async (world) => {
  const { future } = world.books;
  future.multiplier = future.multiplier === 50 ? 20 : 50;
  await restate(world, ['FUT'], { ...PROFIT, quoteCurrency: 'EUR', multiplier: String(future.multiplier) });
};

/** Reports a trade of today or of an earlier day, or busts one. The cash check allows no futures. */
export const tradeFuture: Step = async (world) => {
  const { account, books, isChecked } = world;
  if (isChecked || books.halted.size > 0) return;
  const { trades } = books.future;
  if (trades.length === 0) await restateFuture(world);
  const busted =
    world.upTo(4) === 1 ? world.pick(trades.filter(({ quantity }) => quantity !== 0)) : undefined;
  if (busted !== undefined) {
    await account.bust(busted.traded);
    busted.quantity = 0;
    return;
  }
  const [quantity, price] = [world.pick([-2, -1, 1, 2])!, world.upTo(20)];
  const executedAt = new Date(Date.parse(world.tick()) - world.pick([0, 1, 2])! * DAY_MS).toISOString();
  const traded = await account.trade('FUT', String(quantity), String(price), { executedAt });
  account.quoteAt(QUOTE);
  trades.push({ traded, quantity, price: price * 1_000 });
};

/** Closes yesterday or the day before, so that some amendments find their day open and others closed. */
export const closeEarlierDay: Step = async (world) => {
  const day = dayOf(world.nowMs - world.upTo(2) * DAY_MS);
  const { closed } = world.books;
  if (closed.some((report) => report.day >= day)) return;
  // The first report has nothing before it.
  for (const each of closed.length === 0 ? ['2026-01-01', day] : [day]) {
    const { notes, ...report } = await closeDay(world.pool, keyOf(world, each), UTC_DAYS, TESTER);
    checkReport(world, report);
    closed.push(report);
  }
};

/** No closed report has changed, and the rest of time completes them to the whole. */
export const checkDays: Step = async (world) => {
  const { pool, books } = world;
  for (const report of books.closed)
    expect(await findDayReport(pool, keyOf(world, report.day), UTC_DAYS)).toEqual(report);
  if (books.closed.length > 0)
    checkReport(world, await findDayReport(pool, keyOf(world, '2999-01-01'), UTC_DAYS));
};

const figuresOf = (report: DayReport | undefined, currency: string) =>
  report?.balances?.find((each) => each.currency === currency) ?? {
    ...{ opening: '0', closing: '0', realisedProfit: '0' },
    entries: [],
  };

function checkReport({ books }: World, report: DayReport): void {
  const endMs = Date.parse(report.to);
  for (const currency of ['USD', 'USDT', 'BTC', 'EUR']) {
    const { opening, closing, entries } = figuresOf(report, currency);
    expect({ currency, opening, closing }).toEqual({
      currency,
      opening: figuresOf(books.closed.at(-1), currency).closing,
      closing: textOf(books.balance(currency, endMs)),
    });
    expect(sum([opening, ...entries.map(({ amount }) => amount)].map(Number))).toBeCloseTo(
      Number(closing),
      6,
    );
  }
  const profitIn = (currency: string): number =>
    sum([...books.closed, report].map((each) => Number(figuresOf(each, currency).realisedProfit)));
  // The P&L of all days is the cash of a future. For shares, it is that of their trades plus the cost of what is still held.
  expect(profitIn('EUR')).toBeCloseTo(books.balance('EUR', endMs) / 1_000, 1);
  const costs = report.positions.map(({ symbol, closing: { quantity, averagePrice } }) => {
    const asset = books.assets.find((each) => each.currency === 'USD' && each.symbol.startsWith(symbol));
    return Number(quantity) * Number(averagePrice) * (asset?.multiplier ?? 0);
  });
  expect(profitIn('USD')).toBeCloseTo(books.traded('USD', endMs) / 1_000 + sum(costs), 0);
}

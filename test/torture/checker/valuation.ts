import Big from 'big.js';
import type { Evidence, Row } from './evidence';
import type { Case } from './judge';
import { MARGIN } from './money';
import { fold, type Trade } from './positions';
import { narrowestBand, pricesOf, readingsOf, type Market, type Period } from './readings';

/**
 * Values a margin account, whose money is all in USD. Tekil learns of trades late, so a decision may rest on any state that its books
 * can have had by then. Other rules compare those books with the venue's ledger.
 */

export interface MarginAccount {
  readonly accountId: string;
  /** USD, or EUR, which EURUSD converts. */
  readonly currency: string;
  readonly closesOut: boolean;
}

export interface MarginRun extends Market {
  readonly accounts: readonly MarginAccount[];
}

/** The time in which something about an account was decided. */
export interface Moment extends Period {
  readonly accountId: string;
  /** The orders of the account that were accepted before. */
  readonly earlier: readonly Case[];
  readonly evidence: Evidence;
  readonly run: MarginRun;
}

export interface Position {
  readonly held: Big | string;
  readonly average: Big | string;
}

/** A position after some of its fills. */
export interface Holding extends Position {
  readonly fills: readonly Row[];
  /** The same fills after their busts and corrections. */
  readonly amended: readonly Row[];
  readonly held: Big;
}

/** No transaction takes longer, so what was booked this long ago is known. */
export const MAX_BOOKING_MS = 30_000;
/** Quotients are rounded to 18 places. */
export const TOLERANCE = '1e-12';
export const ZERO = Big('0');

export const sumOf = (values: readonly (Big | string)[]): Big =>
  values.reduce<Big>((sum, value) => sum.plus(value), ZERO);
export const highestOf = (values: readonly Big[]): Big => values.reduce((a, b) => (a.gt(b) ? a : b));
export const lowestOf = (values: readonly Big[]): Big => values.reduce((a, b) => (a.lt(b) ? a : b));
export const signOf = (side: string | undefined): string => (side === 'buy' ? '1' : '-1');
export const marginOf = (quantity: Big | string, price: Big | string, rate: Big | string): Big =>
  Big(quantity).abs().times(price).times(MARGIN.multiplier).times(rate);
export const profitOf = ({ held, average }: Position, price: Big | string): Big =>
  Big(price).minus(average).times(held).times(MARGIN.multiplier);
/** The P&L of a position less its margin. */
export const surplusOf = (position: Position, price: Big | string, rate: Big | string): Big =>
  profitOf(position, price).minus(marginOf(position.held, price, rate));

/** The balances that it can have had, with each swap from when it was posted. It does nothing before its deposit, which is its first entry. */
export function balancesOf({ evidence, accountId, fromMs, toMs }: Moment): Big[] {
  const own = evidence.entries.filter(
    ({ account, recordedMs }) => account === accountId && Number(recordedMs) <= toMs,
  );
  const known = own.filter(({ recordedMs }) => Number(recordedMs) < fromMs - MAX_BOOKING_MS).length;
  const balances = own.map((_, index) => sumOf(own.slice(0, index + 1).map(({ amount = '' }) => amount)));
  return own.length === 0 ? [ZERO] : balances.slice(Math.max(known - 1, 0));
}

/** The position after each fill, with and without each bust and correction. */
export function holdingsOf({ evidence, accountId, fromMs, toMs }: Moment, symbol: string): Holding[] {
  const own = evidence.fills.filter(
    ({ position, bookedMs }) => position === `${accountId}/${symbol}` && Number(bookedMs) <= toMs,
  );
  let histories: Row[][] = [[]];
  const holdings: Holding[] = [{ fills: [], amended: [], held: ZERO, average: ZERO }];
  for (const [index, fill] of own.entries()) {
    const versions = [fill, ...evidence.amendments.filter(({ id }) => id === fill['id'])];
    histories = histories.flatMap((before) =>
      versions.map((version) => [...before, { ...fill, ...version }]),
    );
    for (const history of histories) {
      const { quantity, average = 0n } = fold(
        history.filter((each) => each['quantity'] !== '0') as (Row & Trade)[],
      );
      const [held, price] = [Big(`${quantity}e-18`), Big(`${average}e-18`)];
      holdings.push({ fills: own.slice(0, index + 1), amended: history, held, average: price });
    }
  }
  const known = own.filter(({ bookedMs }) => Number(bookedMs) < fromMs - MAX_BOOKING_MS).length;
  return holdings.filter(({ fills }) => fills.length >= known);
}

/** The part of these orders that a holding doesn't have yet. */
export function unfilledOf(orders: readonly Case[], { fills }: Pick<Holding, 'fills'>): Big {
  return sumOf(
    orders.map(({ row: { order, quantity = '' } }) => {
      const filled = sumOf(
        fills.filter((fill) => fill['order'] === order).map((fill) => fill['quantity'] ?? ''),
      );
      return highestOf([Big(quantity).minus(filled), ZERO]);
    }),
  );
}

/** How far the earlier orders can take a holding to one side, if the venue had them and had not ended them yet. */
export function reachOf({ earlier, toMs }: Moment, symbol: string, side: string, holding: Holding): Big {
  const open = earlier.filter(
    ({ row, entries: [entry] }) =>
      row['symbol'] === symbol && entry?.terms.side === side && (entry.endedAtMs ?? Infinity) > toMs,
  );
  return holding.held.times(signOf(side)).plus(unfilledOf(open, holding));
}

/** The most by which the equity can have exceeded a margin at the price, with the earlier orders and this one. */
export function mostSurplus(moment: Moment, rate: string, order: Row = {}): Big {
  const parts = MARGIN.symbols.map((symbol) => {
    const prices = pricesOf(readingsOf(moment.run, symbol, moment));
    const added = (side: string) =>
      order['symbol'] === symbol && order['side'] === side ? order['quantity']! : ZERO;
    const surpluses = holdingsOf(moment, symbol).flatMap((holding) => {
      const size = highestOf(
        ['buy', 'sell'].map((side) => reachOf(moment, symbol, side, holding).plus(added(side))),
      );
      return prices.map((price) => profitOf(holding, price).minus(marginOf(size, price, rate)));
    });
    return surpluses.length === 0 ? ZERO : highestOf(surpluses);
  });
  return sumOf([highestOf(balancesOf(moment)), ...parts]);
}

type BandOf = (symbol: string) => Readonly<Record<'low' | 'high', Big | string>> | undefined;

/**
 * The least by which the equity can have exceeded a margin in the best case.
 * @param bandOf returns undefined for a doubtful symbol, which has no loss and no margin. Default: the narrowest that the tape supports
 */
export function leastBestSurplus(
  moment: Moment,
  rate: string,
  bandOf: BandOf = (symbol) => narrowestBand(readingsOf(moment.run, symbol, moment)),
): Big {
  const parts = MARGIN.symbols.map((symbol) => {
    const band = bandOf(symbol);
    if (band === undefined) return ZERO;
    return lowestOf(
      holdingsOf(moment, symbol).map((each) =>
        surplusOf(each, each.held.gt(ZERO) ? band.high : band.low, rate),
      ),
    );
  });
  return sumOf([lowestOf(balancesOf(moment)), ...parts]);
}

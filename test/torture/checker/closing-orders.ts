import Big from 'big.js';
import type { LedgerOrder } from '../venue/ledger';
import type { Row } from './evidence';
import type { Case } from './judge';
import { MARGIN } from './money';
import { midOf, narrowestBand, opensGate, readingsOf, recentQuotes } from './readings';
import {
  balancesOf,
  holdingsOf,
  leastBestSurplus,
  marginOf,
  profitOf,
  signOf,
  sumOf,
  TOLERANCE,
  ZERO,
  type MarginAccount,
  type Moment,
} from './valuation';

/** The rules that each closing order must keep. */

type Figures = Readonly<Record<'equity' | 'initialMargin' | 'maintenanceMargin', string>>;

interface Band {
  readonly low: string;
  readonly high: string;
  readonly isDoubtful: boolean;
}

/** The new value of a closing order's audit entry. */
export interface Audit
  extends Figures, Readonly<Record<'symbol' | 'side' | 'quantity' | 'currency', string>> {
  readonly prices: Readonly<Record<string, string | null>>;
  readonly bestCase?: Figures;
  readonly bands?: Readonly<Record<string, Band>>;
}

/** An order that Tekil has accepted, and what is known about its account. */
export interface Decision extends Moment {
  readonly row: Row;
  readonly account: MarginAccount | undefined;
  readonly audits: readonly Audit[];
  readonly isRequested: boolean;
}

/** Each rule returns how an order breaks it, or undefined. */
export type Rules = Readonly<Record<string, (decision: Decision) => string | undefined>>;

export const AUDITED = 'an order that no client has sent is a close-out with one audit entry';

/** A sample is good for three seconds. The rest is for the way of a quote to the database on a busy machine. */
const MAX_PRICE_AGE_MS = 8_000;

export const CLOSING_RULES: Rules = {
  [AUDITED]: ({ row, audits: [audit, ...others] }) => {
    if (audit === undefined || others.length > 0) return 'it has no audit entry, or several';
    const isSame =
      new RegExp(`/close-out:${audit.symbol}:\\d+$`).test(row['order'] ?? '') &&
      audit.symbol === row['symbol'] &&
      audit.side === row['side'] &&
      Big(audit.quantity).eq(row['quantity'] ?? '');
    return isSame ? undefined : `its audit entry says ${JSON.stringify(audit)}`;
  },

  'only an account that has opted in is closed out': ({ account }) =>
    account?.closesOut === true ? undefined : 'this one has not',

  'a halt stops a close-out': (decision) => {
    const { run, row, fromMs, toMs } = decision;
    const halt = run.halts
      .filter((each) => each.fromMs < fromMs && each.toMs > toMs)
      .find(
        ({ symbol }) =>
          symbol === row['symbol'] || holdingsOf(decision, symbol).every(({ held }) => !held.eq(ZERO)),
      );
    return halt === undefined ? undefined : `${halt.symbol} was halted`;
  },

  'a close-out has good prices': (decision) => {
    const { run, row, audits, fromMs } = decision;
    const isFresh = readingsOf(run, row['symbol']!, decision).some(
      ({ untilMs = Infinity }) => untilMs >= fromMs - MAX_PRICE_AGE_MS,
    );
    if (!isFresh) return `the gate of ${row['symbol']} was closed`;
    const bad = Object.entries(audits[0]?.prices ?? {}).find(
      ([symbol, price]) =>
        price !== null && !readingsOf(run, symbol, decision).some((quote) => midOf(quote).eq(price)),
    );
    return bad === undefined ? undefined : `${bad[0]} was not at ${bad[1]} behind an open gate`;
  },

  'a close-out needs a best case that fails': (decision) => {
    const least = leastBestSurplus(decision, MARGIN.maintenanceRate);
    return least.lt(TOLERANCE) ? undefined : `by the tape, it had at least ${least.toFixed()} to spare`;
  },

  'a close-out keeps the bands at which it fails': (decision) => {
    const [audit] = decision.audits;
    if (audit === undefined) return undefined;
    const { bands = {}, bestCase } = audit;
    const firm = new Map(Object.entries(bands).filter(([, band]) => !band.isDoubtful));
    const isTrue =
      bestCase !== undefined &&
      Big(bestCase.equity).lt(bestCase.maintenanceMargin) &&
      firm.has(audit.symbol) &&
      [...firm].every(([symbol, band]) => isSupported(decision, symbol, band)) &&
      leastBestSurplus(decision, MARGIN.maintenanceRate, (symbol) => firm.get(symbol)).lt(TOLERANCE);
    return isTrue ? undefined : `its audit entry says ${JSON.stringify(audit)}`;
  },

  'the figures of a close-out follow from the books': (decision) => {
    const [audit] = decision.audits;
    if (audit === undefined) return undefined;
    const isAtPrice = Object.values(audit.bands ?? {}).every(({ isDoubtful }) => !isDoubtful);
    return !isAtPrice || hadFigures(decision, audit)
      ? undefined
      : `the account never had these figures and this much to close: ${JSON.stringify(audit)}`;
  },

  'a holding has one unfinished closing order': ({ row, earlier, toMs }) => {
    const other = earlier
      .filter((each) => ['closesOut', 'symbol', 'venue'].every((name) => each.row[name] === row[name]))
      .find(({ entries }) => entries.some((entry) => endOf(entry) > toMs));
    return other === undefined ? undefined : `the venue had not finished ${other.row['order']}`;
  },

  'a close-out reverses no position': ({ row, earlier, toMs }) => {
    const leftBy = (orders: readonly Case[], countsResting: boolean): Big =>
      sumOf(
        orders
          .flatMap(({ entries }) => entries)
          .map((entry) => {
            // Tekil may not know yet that an opening trade is busted.
            if (entry.terms.side !== row['side']) return entry.traded;
            const couldFill = countsResting && entry.traded === '0' && endOf(entry) > toMs;
            return sumOf((couldFill ? [entry.terms] : entry.trades).map(({ quantity }) => quantity)).neg();
          }),
      );
    const own = earlier.filter((each) => each.row['symbol'] === row['symbol']);
    const there = own.filter((each) => each.row['venue'] === row['venue']);
    const left = [leftBy(there, false), leftBy(own, true)].find((each) => each.lt(row['quantity'] ?? ''));
    return left === undefined
      ? undefined
      : `it closes ${row['quantity']}, and the ledger leaves at most ${left.toFixed()}`;
  },
};

function endOf({ status, trades, endedAtMs = Infinity }: LedgerOrder): number {
  return status === 'FILLED' ? (trades.at(-1)?.atMs ?? 0) : endedAtMs;
}

/** True if the feed has sent both ends of a band, and it spans two readings. */
function isSupported(decision: Decision, symbol: string, { low, high }: Band): boolean {
  const quotes = recentQuotes(decision.run, symbol, decision).filter(opensGate);
  const least = narrowestBand(readingsOf(decision.run, symbol, decision));
  const isSent = quotes.some(({ bid }) => Big(bid).eq(low)) && quotes.some(({ ask }) => Big(ask).eq(high));
  return isSent && least !== undefined && least.low.gte(low) && least.high.lte(high);
}

function hadFigures(decision: Decision, audit: Audit): boolean {
  const rate = audit.currency === 'EUR' ? (audit.prices['EURUSD'] ?? '0') : '1';
  const isStated = (stated: string, inUsd: Big): boolean =>
    Big(stated).times(rate).minus(inUsd).abs().lt(TOLERANCE);
  let states = [{ profit: ZERO, worth: ZERO }];
  for (const symbol of MARGIN.symbols) {
    const price = audit.prices[symbol] ?? '0';
    const holdings = holdingsOf(decision, symbol).filter(
      ({ held }) => symbol !== audit.symbol || held.times(signOf(audit.side)).neg().gte(audit.quantity),
    );
    states = states.flatMap(({ profit, worth }) =>
      holdings.map((each) => ({
        profit: profit.plus(profitOf(each, price)),
        worth: worth.plus(marginOf(each.held, price, '1')),
      })),
    );
  }
  return states.some(
    ({ profit, worth }) =>
      isStated(audit.initialMargin, worth.times(MARGIN.initialRate)) &&
      isStated(audit.maintenanceMargin, worth.times(MARGIN.maintenanceRate)) &&
      balancesOf(decision).some((balance) => isStated(audit.equity, balance.plus(profit))),
  );
}

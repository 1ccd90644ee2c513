import Big from 'big.js';
import type { Trace } from './trace';

/** Derives from the quote tape which readings a decision can have rested on. */

export interface Quote {
  readonly bid: string;
  readonly ask: string;
}

export interface SentQuote extends Quote {
  readonly symbol: string;
  readonly atMs: number;
  /** When another quote was sent. */
  untilMs?: number;
  /** It was sent once, and the gate had a later quote within two seconds. */
  isLone?: boolean;
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The symbol was halted throughout the period, and at most from `askedMs` to `resumedMs`. */
export interface Halt extends Period {
  readonly symbol: string;
  readonly askedMs: number;
  readonly resumedMs: number;
}

export interface Market {
  /** Oldest first. */
  readonly quotes: readonly SentQuote[];
  readonly halts: readonly Halt[];
  readonly trace: Trace;
}

/** A price rests on three readings. The other samples may have replaced a reading, or have been stored during the decision. */
const SAMPLES_PER_PRICE = 7;
/** The gate may answer before it has read its next datagrams. */
const MAX_GATE_LAG_MS = 1_000;

export const midOf = ({ bid, ask }: Quote): Big => Big(bid).plus(ask).div('2');
export const opensGate = ({ bid, ask }: Quote): boolean => bid !== '0' && Big(bid).lte(ask);

/** The quotes since the oldest sample that can still count. Samples are the clock, so a stall only makes the list longer. */
export function recentQuotes(
  { quotes, halts, trace }: Market,
  symbol: string,
  { fromMs, toMs }: Period,
): SentQuote[] {
  const ownHalts = halts.filter((halt) => halt.symbol === symbol);
  const oldest = trace.samples
    .filter((sample) => sample.symbol === symbol && sample.toMs < fromMs)
    .filter(
      (sample) => !ownHalts.some((halt) => sample.toMs >= halt.askedMs && sample.fromMs <= halt.resumedMs),
    )
    .at(-SAMPLES_PER_PRICE);
  const sinceMs = (oldest?.fromMs ?? 0) - MAX_GATE_LAG_MS;
  return quotes.filter(
    (quote) => quote.symbol === symbol && quote.atMs <= toMs && (quote.untilMs ?? toMs) >= sinceMs,
  );
}

/** True if every sample that can have seen the quote was stored during a halt. */
function isHalted({ halts, trace }: Market, { symbol, atMs, untilMs = Infinity }: SentQuote): boolean {
  return halts.some(
    (halt) =>
      halt.symbol === symbol &&
      halt.fromMs <= atMs &&
      trace.samples.some(({ fromMs, toMs }) => fromMs > untilMs + MAX_GATE_LAG_MS && toMs < halt.toMs),
  );
}

/** The possible readings. A lone tick is listed once, and any other quote twice. */
export function readingsOf(market: Market, symbol: string, period: Period): SentQuote[] {
  return recentQuotes(market, symbol, period)
    .filter((quote) => opensGate(quote) && !isHalted(market, quote))
    .flatMap((quote) => (quote.isLone === true ? [quote] : [quote, quote]));
}

/** The possible medians, the lowest first. */
export function pricesOf(readings: readonly Quote[]): Big[] {
  const mids = readings.map(midOf).toSorted((a, b) => a.cmp(b));
  return mids.length > 2 ? mids.slice(1, -1) : mids;
}

/** Each band spans two readings, so it reaches at least down to `low` and up to `high`. */
export function narrowestBand(readings: readonly Quote[]): { low: Big; high: Big } | undefined {
  const [, low] = readings.map(({ bid }) => Big(bid)).toSorted((a, b) => b.cmp(a));
  const [, high] = readings.map(({ ask }) => Big(ask)).toSorted((a, b) => a.cmp(b));
  return low === undefined || high === undefined ? undefined : { low, high };
}

/** The number of lone ticks that a sample has met after an account had traded their symbol. */
export function countLoneTicks({ quotes, trace }: Market): number {
  const filled = trace.present.flatMap(({ orders }) => orders).filter(({ status }) => status === 'FILLED');
  return quotes.filter(
    ({ symbol, isLone, atMs, untilMs = 0 }) =>
      isLone === true &&
      filled.some((order) => order.symbol === symbol && order.changedMs < atMs) &&
      trace.samples.some(
        (sample) => sample.symbol === symbol && sample.fromMs > atMs && sample.fromMs < untilMs,
      ),
  ).length;
}

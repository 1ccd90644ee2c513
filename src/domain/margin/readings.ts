import { decimal, decimalText, largest, smallest } from '../decimal';
import { quoteText } from '../price';
import { quoteOf, type GateVerdict } from '../quote-gate';
import {
  adoptInherited,
  doubtedWith,
  hasOnlyWidened,
  midOf,
  possibleMids,
  remember,
  wideSpreadOf,
  type Certainties,
  type Sides,
} from './certainty';
import {
  DOUBT_MS,
  followJumps,
  isTooOld,
  largestJumpFrom,
  settleAt,
  type Jumps,
  type JumpSettings,
  type JumpTerms,
  type VenuePrice,
} from './jumps';

/** No single quote is a price. A symbol's price is the median of its readings, and its band is what else may be true. */

const KEPT_READINGS = 15;
const PRICE_READINGS = 3;
const BAND_READINGS = 2;
/** Quotes that are made closer together than this are one reading. */
const APART_MS = 500;
/** A quote that has lasted longer than this confirms itself. */
const LASTING_MS = 2_000;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** `close` is the median of the market's last minute. `afterHours` is a later quote, if that minute had none. */
export const PRICE_SOURCES = ['feed', 'close', 'afterHours', 'operator'] as const;

export type PriceSource = (typeof PRICE_SOURCES)[number];

export interface Reading {
  readonly bid: string;
  readonly ask: string;
  readonly takenMs: number;
  readonly source: PriceSource;
}

/** All that is remembered of a symbol. Times are those of the database, except for `madeMs`. */
export interface PriceHistory extends Certainties, Jumps {
  /** The oldest first. */
  readonly readings: readonly Reading[];
  readonly sampledMs: number;
  /** When the quote of the last reading was made, by the gate's clock. */
  readonly madeMs?: number | undefined;
  /** The last sample with an open gate. */
  readonly quotedMs?: number | undefined;
  /** The last sample in a halt. The readings before it may be its cause. */
  readonly haltedMs?: number | undefined;
  /** Only in a halt: the last quote within the trading hours. */
  readonly haltedQuote?: Sides | undefined;
  /** Only while the market is closed: what was sampled before this time doesn't count. */
  readonly countsFromMs?: number | undefined;
}

/** A symbol at the time of a sample. */
export interface SampledSymbol {
  readonly nowMs: number;
  readonly history: PriceHistory;
  readonly isClosed: boolean;
  /** True if a rule that names the symbol and no account halts it. */
  readonly isHalted: boolean;
  /** True after a split, until the symbol trades: a feed may repeat the old price so long. */
  readonly awaitsOpen: boolean;
  /** A time after the minute of the last sample at which the market was open; the earliest that is known. */
  readonly openMs: number | null;
  readonly jumpTerms: JumpTerms;
  readonly fills?: readonly VenuePrice[] | undefined;
}

export interface BandedPrice extends Reading {
  readonly price: string;
  readonly low: string;
  readonly high: string;
  readonly lowMid: string;
  readonly highMid: string;
  readonly isGood: boolean;
  readonly isDoubtful: boolean;
  /** True unless the price and its band are from present trading. */
  readonly isKept: boolean;
}

export interface Sample {
  readonly history: PriceHistory;
  readonly awaitsOpen: boolean;
  readonly price: BandedPrice | undefined;
}

type ClosingPrice = Pick<BandedPrice, 'price' | 'source' | 'takenMs'>;

interface TimedQuote extends Sides {
  readonly madeMs: number;
  readonly ageMs: number;
}

/** Adds what the gate says to a symbol's history, and returns the price that follows. */
export function takeSample(
  symbol: SampledSymbol,
  verdict?: GateVerdict,
  jumps: JumpSettings = { doubtMs: DOUBT_MS },
): Sample {
  const { nowMs, isClosed, isHalted } = symbol;
  const quote = timedQuoteOf(verdict);
  const awaitsOpen = symbol.awaitsOpen && !trades(symbol);
  const before = {
    ...symbol.history,
    sampledMs: nowMs,
    jumpPercent: jumps.percent,
    quotedMs: quote === undefined ? symbol.history.quotedMs : nowMs,
    haltedQuote: undefined,
    ...(isHalted && { haltedMs: nowMs, haltedQuote: lastQuoteInHours(symbol, quote) }),
    countsFromMs: isClosed ? countsFrom(symbol) : undefined,
  };
  const read = isClosed ? readClosedMarket : readOpenMarket;
  const after = isHalted || awaitsOpen ? before : read(before, freshQuote(symbol, quote));
  const history = withLargestJump(withJumps({ ...symbol, history: after }, jumps), symbol.jumpTerms);
  const price = priceOf({ ...symbol, history }, quote);
  return { history: withCertainties({ ...symbol, history }, price), awaitsOpen, price };
}

/** Samples without a quote, in a process that may lack the sampler's settings. */
function sampleAgain(symbol: SampledSymbol): Sample {
  return takeSample(symbol, undefined, { percent: symbol.history.jumpPercent, doubtMs: DOUBT_MS });
}

function freshQuote(
  { history, nowMs }: SampledSymbol,
  quote: TimedQuote | undefined,
): TimedQuote | undefined {
  return quote === undefined || isTooOld(history, quote.ageMs, nowMs) ? undefined : quote;
}

function withJumps(symbol: SampledSymbol, { doubtMs }: JumpSettings): PriceHistory {
  const { history, nowMs, jumpTerms: terms, fills = [] } = symbol;
  const { middle } = decidingReadings(symbol);
  if (middle === undefined || !isConfirmed(history.readings) || isKeptByHalt(symbol)) return history;
  if (middle.source === 'operator') return { ...history, ...settleAt(middle) };
  const readMs = history.readings
    .filter((each) => each.source !== 'close' && followsHalt(history, each))
    .map(({ takenMs }) => takenMs);
  const jumps = followJumps(history, middle, { nowMs, terms, doubtMs, readMs, fills });
  // The readings on the other side of a jump must not become the price of a close.
  const hasEnded = history.hasJumped === true && jumps.hasJumped === undefined && middle.source === 'feed';
  return { ...history, ...jumps, ...(hasEnded && { readings: history.readings.slice(-PRICE_READINGS) }) };
}

function withLargestJump(history: PriceHistory, terms: JumpTerms): PriceHistory {
  if (history.steadyPrice === undefined) return history;
  return { ...history, largestJump: decimalText(largestJumpFrom(history.steadyPrice, history, terms)) };
}

function withCertainties(symbol: SampledSymbol, price: BandedPrice | undefined): PriceHistory {
  const { nowMs } = symbol;
  const { middle, latest } = decidingReadings(symbol);
  if (middle === undefined || price === undefined) return symbol.history;
  const history = { ...symbol.history, ...adoptInherited(symbol.history, nowMs) };
  const isNew = price.takenMs === nowMs && price.source !== 'operator' && followsHalt(history, middle);
  const known = isNew && !price.isDoubtful ? { ...history, ...remember(history, middle, latest) } : history;
  const sides = price.isDoubtful ? { bid: price.low, ask: price.high } : middle;
  const doubted = price.isDoubtful ? doubtedWith(known, price) : undefined;
  return { ...known, doubted, wideSpread: wideSpreadOf(known, sides) };
}

/** Puts an operator's price in the place of each reading. */
export function withOperatorPrice(symbol: SampledSymbol, price: string): Sample {
  const reading = { bid: price, ask: price, takenMs: symbol.nowMs, source: 'operator' } as const;
  // It replaces the earlier prices, but says nothing about spreads.
  const history = {
    ...symbol.history,
    ...remember({}, reading, []),
    inherited: undefined,
    spreadLimit: symbol.history.spreadLimit,
  };
  return sampleAgain({ ...symbol, awaitsOpen: false, history: filledWith(history, reading) });
}

/** The certain price at the end of a trading day that has ended since the last sample, if there is one. */
export function priceAtDayEnd(symbol: SampledSymbol, endMs: number): ClosingPrice | undefined {
  const { history } = symbol;
  const isClosed = isClosedAt(symbol, endMs);
  const { price } = sampleAgain({ ...symbol, nowMs: endMs, isClosed, openMs: null });
  if (price === undefined || price.isDoubtful || history.hasJumped === true) return undefined;
  // Without samples, it isn't known if an operator's price would have lasted through a session.
  const isWatched = isClosed || endMs - history.sampledMs <= HOUR_MS;
  return isWatched && price.isGood ? keptPrice(history, price) : tradedPrice(history, endMs - HOUR_MS);
}

function isClosedAt({ history, openMs }: SampledSymbol, endMs: number): boolean {
  const hadClosed = history.countsFromMs !== undefined || nextMinute(history.sampledMs) < endMs;
  return hadClosed && (openMs ?? endMs) >= endMs;
}

/** A market's close and an operator's price are certain, so they also count without a narrow quote. */
function keptPrice(history: PriceHistory, price: BandedPrice): ClosingPrice {
  if (price.source === 'operator' || !hasOnlyWidened(history, price)) return price;
  return narrowPriceSince(history, price.takenMs - HOUR_MS) ?? price;
}

function tradedPrice(history: PriceHistory, fromMs: number): ClosingPrice | undefined {
  const readings = history.readings.filter((each) => each.takenMs >= fromMs && followsHalt(history, each));
  const reading = median(readings);
  if (reading === undefined || !isConfirmed(readings)) return undefined;
  if (hasOnlyWidened(history, reading)) return narrowPriceSince(history, fromMs);
  return { ...reading, price: decimalText(midOf(reading)) };
}

function narrowPriceSince(history: PriceHistory, fromMs: number): ClosingPrice | undefined {
  const { narrowPrice: price, narrowMs: takenMs = -Infinity } = history;
  if (price === undefined || takenMs < fromMs || !followsHalt(history, { takenMs })) return undefined;
  return { price, takenMs, source: 'feed' };
}

function followsHalt({ haltedMs = -Infinity }: PriceHistory, { takenMs }: Pick<Reading, 'takenMs'>): boolean {
  return takenMs > haltedMs;
}

function timedQuoteOf(verdict: GateVerdict | undefined): TimedQuote | undefined {
  const quote = quoteOf(verdict);
  if (verdict === undefined || quote === undefined) return undefined;
  const ageMs = verdict.sourceAgeMs ?? 0;
  return { ...quoteText(quote), ageMs, madeMs: Date.parse(verdict.decidedAt) - ageMs };
}

function lastQuoteInHours({ isClosed, history }: SampledSymbol, quote: Sides | undefined): Sides | undefined {
  return isClosed || quote === undefined ? history.haltedQuote : { bid: quote.bid, ask: quote.ask };
}

/** Markets close at whole minutes. If one was open after the minute of the last sample, no reading is from its last minute. */
function countsFrom({ nowMs, openMs, history }: SampledSymbol): number {
  if (openMs !== null) return nowMs;
  const closeMs = Math.min(nowMs, nextMinute(history.sampledMs));
  return Math.min(nowMs, history.countsFromMs ?? closeMs - MINUTE_MS);
}

function nextMinute(ms: number): number {
  return ms - (ms % MINUTE_MS) + MINUTE_MS;
}

function readOpenMarket(history: PriceHistory, quote: TimedQuote | undefined): PriceHistory {
  return quote === undefined ? history : withReading(history, quote, 'feed');
}

function readClosedMarket(history: PriceHistory, quote: TimedQuote | undefined): PriceHistory {
  if (operatorReading(history) !== undefined) return history;
  const usable = history.readings.filter(
    (each) => each.source !== 'operator' && !mayHaveCausedHalt(history, each),
  );
  const readings = usable.filter(({ takenMs }) => counts(history, takenMs));
  const lastMinute = readings.filter(({ source }) => source !== 'afterHours');
  const close = median(lastMinute);
  if (close !== undefined)
    return filledWith(history, { ...close, source: 'close' }, isConfirmed(lastMinute) ? PRICE_READINGS : 1);
  return quote === undefined ? history : withReading({ ...history, readings }, quote, 'afterHours');
}

function withReading(history: PriceHistory, quote: TimedQuote, source: PriceSource): PriceHistory {
  const { bid, ask, madeMs, ageMs } = quote;
  const { sampledMs } = history;
  const replaces = madeMs - (history.madeMs ?? -Infinity) < APART_MS && ageMs <= LASTING_MS;
  // A reading is in the future if the database's clock has gone back.
  const earlier = history.readings
    .slice(0, replaces ? -1 : undefined)
    .filter(({ takenMs }) => takenMs <= sampledMs);
  const readings = [...earlier, { bid, ask, takenMs: sampledMs, source }].slice(-KEPT_READINGS);
  return { ...history, readings, madeMs };
}

function filledWith(history: PriceHistory, reading: Reading, length = PRICE_READINGS): PriceHistory {
  return { ...history, readings: Array.from({ length }, () => reading), madeMs: undefined };
}

function priceOf(symbol: SampledSymbol, quote: Sides | undefined): BandedPrice | undefined {
  const { middle, latest } = decidingReadings(symbol);
  const last = latest.at(-1);
  if (middle === undefined || last === undefined) return undefined;
  const isGiven = operatorReading(symbol.history) !== undefined;
  const isFrozen = symbol.isHalted && !isGiven;
  return {
    ...last,
    ...bandOf(symbol.history, [
      ...latest,
      ...(isFrozen ? unreadQuotes(symbol, quote) : []),
      ...quoteBeforeJump(symbol.history),
    ]),
    source: middle.source,
    price: decimalText(midOf(middle)),
    isGood: isGiven || isQuoted(symbol, quote),
    isDoubtful: isKeptByHalt(symbol) || !isSteady(symbol.history),
    isKept: !trades(symbol) || quote === undefined || latest.some(({ source }) => source !== 'feed'),
  };
}

/** A price that may have caused a halt stays doubtful until the feed is read again. */
function isKeptByHalt({ history, isHalted }: SampledSymbol): boolean {
  if (operatorReading(history) !== undefined) return false;
  return isHalted || mayHaveCausedHalt(history, history.readings.at(-1));
}

function mayHaveCausedHalt(history: PriceHistory, reading: Reading | undefined): boolean {
  return reading?.source === 'feed' && !followsHalt(history, reading);
}

function isSteady({ readings, hasJumped }: PriceHistory): boolean {
  return hasJumped === undefined && isConfirmed(readings);
}

function quoteBeforeJump({ hasJumped, steadyPrice }: PriceHistory): Sides[] {
  return hasJumped === true && steadyPrice !== undefined ? [{ bid: steadyPrice, ask: steadyPrice }] : [];
}

/** What a halt has kept out of the readings. The quote before the close keeps the price good all night, so it stays in the band. */
function unreadQuotes({ isClosed, history }: SampledSymbol, quote: Sides | undefined): Sides[] {
  return [quote, isClosed ? history.haltedQuote : undefined].filter((each) => each !== undefined);
}

/** The reading that gives the price, and those that give the band. */
function decidingReadings(symbol: SampledSymbol): { middle: Reading | undefined; latest: Reading[] } {
  const { readings } = symbol.history;
  const given = operatorReading(symbol.history);
  const isAfterHours = readings.at(-1)?.source === 'afterHours';
  const middle = given ?? median(isAfterHours ? readings : readings.slice(-PRICE_READINGS));
  const isSettled = isAfterHours || (given !== undefined && !trades(symbol));
  return { middle, latest: isSettled && middle !== undefined ? [middle] : readings.slice(-BAND_READINGS) };
}

function trades({ isClosed, isHalted }: SampledSymbol): boolean {
  return !isClosed && !isHalted;
}

/** A halt takes no readings, so the quotes that would have been readings count. */
function isQuoted({ history, isClosed, isHalted }: SampledSymbol, quote: Sides | undefined): boolean {
  if (!isClosed) return quote !== undefined;
  return counts(history, isHalted ? history.quotedMs : history.readings.at(-1)?.takenMs);
}

/** Returns true if the market is closed, and the time is in its last minute or later. */
function counts({ countsFromMs = Infinity }: PriceHistory, atMs = -Infinity): boolean {
  return atMs >= countsFromMs;
}

/** An operator's price is in force until two readings have followed it. */
function operatorReading({ readings }: PriceHistory): Reading | undefined {
  return readings.slice(-BAND_READINGS).find(({ source }) => source === 'operator');
}

/** Returns false if the median rests on a single reading. That of two which differ does. */
function isConfirmed([first, second, third]: readonly Reading[]): boolean {
  return (
    third !== undefined || (first !== undefined && second !== undefined && midOf(first).eq(midOf(second)))
  );
}

/** The reading with the middle mid. Of two, it is the earlier. */
function median(readings: readonly Reading[]): Reading | undefined {
  const sorted = readings
    .map((each, index) => ({ index, mid: midOf(each) }))
    .sort((a, b) => a.mid.cmp(b.mid));
  const half = (sorted.length - 1) / 2;
  return readings[Math.min(...sorted.slice(Math.floor(half), Math.ceil(half) + 1).map(({ index }) => index))];
}

function bandOf(
  known: Certainties,
  quotes: readonly Sides[],
): Pick<BandedPrice, 'low' | 'high' | 'lowMid' | 'highMid'> {
  const mids = quotes.flatMap((quote) => possibleMids(known, quote));
  return {
    low: decimalText(smallest(...quotes.map(({ bid }) => decimal(bid)))),
    high: decimalText(largest(...quotes.map(({ ask }) => decimal(ask)))),
    lowMid: decimalText(smallest(...mids)),
    highMid: decimalText(largest(...mids)),
  };
}

import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';

/** What a symbol remembers of its certain prices. It stands in for a price that is doubtful, or whose spread is unusual. */

/** A spread is unusual beyond this multiple of the narrowest recent one, and beyond `NARROW_SHARE` of the price. */
const UNUSUAL_FACTOR = '5';
const NARROW_SHARE = '0.001';
/** The limit grows by this factor with each reading, or 36 times in an hour, so a spread that lasts becomes usual. */
const GROWTH = '1.001';
const LIMIT_DIGITS = 6;
/** A spread beyond this share of the price is wide even if it is usual. */
const WIDE_SHARE = '0.01';
/** A side within this share of an unusual spread from the last narrow price may be the one that follows the market. */
const NEAR_SIDE_SHARE = '0.3';
const DAY_MS = 86_400_000;

export type Sides = Readonly<Record<'bid' | 'ask', string>>;

/** The extremes of the last two days that had prices, and those of the later one. `symbol_price` reads the former. */
interface RecentPrices extends Readonly<Record<'low' | 'high' | 'dayLow' | 'dayHigh', string>> {
  readonly day: number;
}

export type PriceRange = Readonly<Record<'low' | 'high', string>>;

export interface Certainties {
  readonly recent?: RecentPrices | undefined;
  /** Only in a doubt that follows recent prices: the extremes of its mids. Any of them may be the true one. */
  readonly doubted?: PriceRange | undefined;
  /** The prices from before a split or renaming, until the symbol has one of its own. So long, they bound no gain. */
  readonly inherited?: PriceRange | undefined;
  /** The widest spread that is usual. */
  readonly spreadLimit?: string | undefined;
  /** The last price with a usual spread, and its time. */
  readonly narrowPrice?: string | undefined;
  readonly narrowMs?: number | undefined;
  /**
   * Only while the spread, or the band of a doubtful price, is wide: a bound that is less than twice as large. Each change has all
   * holders valued again.
   */
  readonly wideSpread?: string | undefined;
}

export function midOf({ bid, ask }: Sides): Decimal {
  return decimal(bid).plus(ask).times('0.5');
}

/** Remembers a certain price: the reading that gives it, and those of its band. */
export function remember(
  known: Certainties,
  middle: Sides & { readonly takenMs: number },
  latest: readonly Sides[],
): Certainties {
  const price = midOf(middle);
  const spread = largest(...[middle, ...latest].map(spreadOf));
  const grown = known.spreadLimit === undefined ? [] : [decimal(known.spreadLimit).times(GROWTH)];
  const limit = largest(price.abs().times(NARROW_SHARE), smallest(spread.times(UNUSUAL_FACTOR), ...grown));
  return {
    recent: withPrice(known.recent, price, Math.floor(middle.takenMs / DAY_MS)),
    // A limit of zero would never grow.
    spreadLimit: limit.eq(ZERO) ? undefined : decimalText(limit.prec(LIMIT_DIGITS)),
    ...(spread.lte(limit) && { narrowPrice: decimalText(price), narrowMs: middle.takenMs }),
  };
}

/** Returns the members that change when inherited prices become recent ones. */
export function adoptInherited({ recent, inherited }: Certainties, nowMs: number): Certainties {
  if (inherited === undefined) return {};
  const day = Math.floor(nowMs / DAY_MS);
  const withLow = withPrice(recent, decimal(inherited.low), day);
  return { recent: withPrice(withLow, decimal(inherited.high), day), inherited: undefined };
}

/** Adds the mids of a doubtful price to those of its doubt. */
export function doubtedWith(
  { recent, doubted }: Certainties,
  { lowMid, highMid }: Readonly<Record<'lowMid' | 'highMid', string>>,
): Certainties['doubted'] {
  if (recent === undefined) return undefined;
  return {
    low: decimalText(smallest(decimal(lowMid), decimal(doubted?.low ?? lowMid))),
    high: decimalText(largest(decimal(highMid), decimal(doubted?.high ?? highMid))),
  };
}

function isUnusual({ spreadLimit }: Certainties, quote: Sides): boolean {
  return spreadLimit !== undefined && spreadOf(quote).gt(spreadLimit);
}

export function wideSpreadOf(known: Certainties, quote: Sides): string | undefined {
  const spread = spreadOf(quote);
  if (known.wideSpread !== undefined && spread.times('2').gt(known.wideSpread))
    return decimalText(largest(spread, decimal(known.wideSpread)));
  const isWide = isUnusual(known, quote) || spread.gt(midOf(quote).abs().times(WIDE_SHARE));
  return isWide ? decimalText(spread) : undefined;
}

/** Returns true if a quote's spread is unusual, and one of its sides has stayed near the last narrow price. Otherwise the market has moved. */
export function hasOnlyWidened(known: Certainties, quote: Sides): boolean {
  const { narrowPrice } = known;
  if (narrowPrice === undefined || !isUnusual(known, quote)) return false;
  return nearestIn(quote, narrowPrice).minus(narrowPrice).abs().lt(spreadOf(quote));
}

export function nearestIn({ bid, ask }: Sides, price: string): Decimal {
  return smallest(largest(decimal(price), decimal(bid)), decimal(ask));
}

/** The mids that a quote may stand for. */
export function possibleMids(known: Certainties, quote: Sides): Decimal[] {
  if (known.narrowPrice === undefined || !hasOnlyWidened(known, quote)) return [midOf(quote)];
  const nearest = nearestIn(quote, known.narrowPrice);
  const sides = [decimal(quote.bid), decimal(quote.ask)];
  const live = sides.filter((side) => side.minus(nearest).abs().lt(spreadOf(quote).times(NEAR_SIDE_SHARE)));
  return [midOf(quote), nearest, ...live];
}

function withPrice(recent: RecentPrices | undefined, price: Decimal, day: number): RecentPrices {
  const lower = (other?: string): string => decimalText(other ? smallest(price, decimal(other)) : price);
  const higher = (other?: string): string => decimalText(other ? largest(price, decimal(other)) : price);
  const before: Partial<RecentPrices> | undefined =
    recent === undefined || day <= recent.day ? recent : { low: recent.dayLow, high: recent.dayHigh };
  const { low, high, dayLow, dayHigh, day: latestDay = day } = before ?? {};
  return {
    day: latestDay,
    low: lower(low),
    high: higher(high),
    dayLow: lower(dayLow),
    dayHigh: higher(dayHigh),
  };
}

function spreadOf({ bid, ask }: Sides): Decimal {
  return decimal(ask).minus(bid);
}

import { decimal, decimalOfDouble, largest, smallest, ZERO, type Decimal } from './decimal';
import type { Side } from './order';
import type { GateVerdict } from './quote-gate';

/**
 * Decides if a fill can have had its price. Adapters report zero for a price that is missing, or misplace the decimal point. Such a
 * fill is booked, because its quantity is real, but its account's money is uncertain until the price is settled.
 */

/** A price is impossible from this factor on. It is below ten, so that a misplaced point also shows after the market has moved. */
const FAR_FACTOR = '5';
/** A price that may be wrong itself confirms only a fill within this share of it. */
const NEAR_SHARE = '0.2';
/** A venue's rounding may pass a limit by this share, or to the next price with the decimals of the fill. */
const ROUNDING_SHARE = '0.0005';
const MIN_ROUNDED_PLACES = 2;

export type QuoteEvidence = Pick<GateVerdict, 'bid' | 'ask' | 'allowsZero'>;

export interface PriceEvidence {
  readonly side: Side;
  /** Every limit that the order has had or asked for, so that it doesn't matter when the venue's answers arrive. Empty if unknown. */
  readonly limits: readonly string[];
  /** The quote with which the order was accepted, if it is known. */
  readonly quotes: readonly QuoteEvidence[];
  /** Its stop prices, and the steady price of its symbol. */
  readonly others: readonly string[];
  /** What else the feed has shown. */
  readonly uncertain: readonly string[];
}

export function isPossiblePrice(price: Decimal, evidence: PriceEvidence): boolean {
  const { side, limits, quotes } = evidence;
  if (limits.length > 0 && !limits.some((limit) => isWithinLimit(side, price, decimal(limit)))) return false;
  // Near zero, a factor means nothing.
  if (quotes.some(({ allowsZero }) => allowsZero === true)) return true;
  return (
    isNear(price, knownPrices(evidence)) || evidence.uncertain.some((each) => confirms(decimal(each), price))
  );
}

function confirms(uncertain: Decimal, price: Decimal): boolean {
  return price.minus(uncertain).abs().lte(uncertain.abs().times(NEAR_SHARE));
}

function isWithinLimit(side: Side, price: Decimal, limit: Decimal): boolean {
  const excess = side === 'buy' ? price.minus(limit) : limit.minus(price);
  const [, decimals = ''] = price.toFixed().split('.');
  const lastPlace = decimal('0.1').pow(Math.max(decimals.length, MIN_ROUNDED_PLACES));
  return excess.lt(lastPlace) || excess.lte(limit.abs().times(ROUNDING_SHARE));
}

/** A limit beyond the market says nothing about the price, because the order trades at once. */
function knownPrices({ side, limits, quotes, others }: PriceEvidence): Decimal[] {
  const quoted = quotes
    .flatMap(({ bid, ask }) => [bid, ask])
    .flatMap((each) => (each === null ? [] : [decimalOfDouble(each)]));
  const awaited = limits
    .map((each) => decimal(each))
    .filter((limit) => quoted.every((each) => (side === 'buy' ? limit.lt(each) : limit.gt(each))));
  return [...quoted, ...awaited, ...others.map((each) => decimal(each))];
}

function isNear(price: Decimal, known: readonly Decimal[]): boolean {
  if (known.length === 0) return price.gt(ZERO);
  if (price.eq(ZERO)) return known.some((each) => each.eq(ZERO));
  const isTooLarge = price.abs().gte(largest(...known.map((each) => each.abs())).times(FAR_FACTOR));
  const lowest = smallest(...known);
  return !isTooLarge && (lowest.lt(ZERO) || price.times(FAR_FACTOR).gt(lowest));
}

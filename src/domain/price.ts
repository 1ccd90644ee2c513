import { decimal, decimalOfDouble, decimalText, MAX_FRACTION_DIGITS, type Decimal } from './decimal';
import type { Side } from './order';

/** The best prices of a symbol. They are compared and displayed but never booked, so doubles are precise enough. */
export interface Quote {
  readonly bid: number;
  readonly ask: number;
}

/**
 * Says why nobody can trade at these prices, or returns undefined if one can. Feeds send zero for a price that is missing.
 * @param allowsZero true if a unit can really cost nothing, as that of a spread can
 */
export function faultOfQuote(
  { bid, ask }: Quote,
  allowsZero: boolean,
): 'no bid' | 'no ask' | 'crossed' | undefined {
  if (bid === 0 && !allowsZero) return 'no bid';
  if (ask === 0 && !allowsZero) return 'no ask';
  return bid > ask ? 'crossed' : undefined;
}

/** The price at which a market order trades. */
export function marketPrice(side: Side, { bid, ask }: Quote): Decimal {
  return decimalOfDouble(side === 'buy' ? ask : bid);
}

/** A quote as decimal text, within the digits that a price may have. */
export function quoteText({ bid, ask }: Quote): { readonly bid: string; readonly ask: string } {
  const textOf = (price: number): string => decimalText(decimalOfDouble(price).round(MAX_FRACTION_DIGITS));
  return { bid: textOf(bid), ask: textOf(ask) };
}

/** The price at which a position could be closed now. Undefined if nobody can trade at these prices. */
export function closingPrice(heldQuantity: string, quote: Quote, allowsZero: boolean): Decimal | undefined {
  if (faultOfQuote(quote, allowsZero) !== undefined) return undefined;
  return marketPrice(heldQuantity.startsWith('-') ? 'buy' : 'sell', quote);
}

/** The prices of an order. A market order has neither. */
export interface OrderPrices<Price> {
  readonly limitPrice?: Price;
  readonly stopPrice?: Price;
}

/**
 * What one unit of an order is worth: the largest amount among the prices at which it may trade. These are the limit and, if
 * the market is better, all prices between them. An order with a stop price meets the market there, or at once.
 */
export function unitValue(
  side: Side,
  { limitPrice, stopPrice }: OrderPrices<Decimal | undefined>,
  quote: Quote,
): Decimal {
  const now = valueAt(side, limitPrice, marketPrice(side, quote));
  const later = stopPrice === undefined ? now : valueAt(side, limitPrice, stopPrice);
  return later.gt(now) ? later : now;
}

function valueAt(side: Side, limitPrice: Decimal | undefined, market: Decimal): Decimal {
  if (limitPrice === undefined) return market.abs();
  const isBetter = side === 'buy' ? market.lt(limitPrice) : market.gt(limitPrice);
  return isBetter && market.abs().gt(limitPrice.abs()) ? market.abs() : limitPrice.abs();
}

/** The prices that limits depend on, as decimal text. */
export interface CheckedPrices {
  /** The price that is compared with the quote: the limit price or, without one, the stop price. Null for a market order. */
  readonly price: string | null;
  /** The price at which a market order would trade now; null if it isn't known. */
  readonly quotePrice: string | null;
  readonly unitValue: string | null;
  readonly spread: string | null;
}

export function checkedPrices(
  side: Side,
  prices: OrderPrices<string | null | undefined>,
  quote: Quote | undefined,
): CheckedPrices {
  const price = prices.limitPrice ?? prices.stopPrice ?? null;
  if (quote === undefined) return { price, quotePrice: price, unitValue: price, spread: null };
  const numbers = { limitPrice: numberOf(prices.limitPrice), stopPrice: numberOf(prices.stopPrice) };
  return {
    price,
    quotePrice: decimalText(marketPrice(side, quote)),
    unitValue: decimalText(unitValue(side, numbers, quote)),
    spread: decimalText(marketPrice('buy', quote).minus(marketPrice('sell', quote))),
  };
}

function numberOf(text: string | null | undefined): Decimal | undefined {
  return text == null ? undefined : decimal(text);
}

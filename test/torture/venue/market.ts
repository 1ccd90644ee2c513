import Big from 'big.js';
import { MARGIN_SYMBOLS, type Terms } from './ledger';

/** The prices at which the test venue trades. */

const MARKET_PRICE = '1.08';
/** The market reaches a price that is this near after some time. */
const NEAR = '0.05';

/** Margin symbols trade at an order's limit, so that a fill can confirm a gap of their feed. */
export function priceOf(terms: Terms, lastDigit: number): string {
  const own = MARGIN_SYMBOLS.includes(terms.symbol) ? terms.limitPrice : undefined;
  return own ?? withinLimit(terms, `${MARKET_PRICE}0${lastDigit}`);
}

/** The price, unless it is worse than the order's limit. */
export function withinLimit(
  { side, limitPrice }: { side: string; limitPrice?: string | undefined },
  price: string,
): string {
  if (limitPrice === undefined) return price;
  return (side === 'buy' ? Big(price).gt(limitPrice) : Big(price).lt(limitPrice)) ? limitPrice : price;
}

export function isMarketable({ side, limitPrice = MARKET_PRICE, stopPrice = MARKET_PRICE }: Terms): boolean {
  const [low, high] = side === 'buy' ? [stopPrice, limitPrice] : [limitPrice, stopPrice];
  return Big(low).lte(MARKET_PRICE) && Big(high).gte(MARKET_PRICE);
}

export function isNear({ limitPrice, stopPrice = limitPrice }: Terms): boolean {
  return stopPrice !== undefined && Big(stopPrice).minus(MARKET_PRICE).abs().lte(NEAR);
}

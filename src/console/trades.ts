import { isImmediate } from '../domain/order';
import { add, difference, isAmount, isNegative, isPrice, quantityText, type Instrument } from './figures';
import { marketPrice, marketText, type MarketQuote } from './market';
import type { Order } from './schemas';
import { countText, priceTerms, refusalText } from './words';

/** The terms of an order that somebody is about to send. What hasn't been chosen yet is empty. */
export interface Terms {
  readonly accountId: string;
  readonly symbol: string;
  readonly side: string;
  readonly quantity: string;
  /** Left out for an order at the market. */
  readonly limitPrice?: string;
  /** Left out for an order that doesn't wait. */
  readonly stopPrice?: string;
  /** Left out if Tekil chooses. */
  readonly venue?: string;
  readonly timeInForce: Order['timeInForce'];
}

/** What is known about the symbol and the position of the account. */
export interface Market {
  readonly instrument: Instrument | undefined;
  readonly quote: MarketQuote | undefined;
  readonly nowMs: number;
  readonly held: string;
  /** The other orders that can change the position, if their number is known. */
  readonly openOrders?: number;
}

/** What an order will do, before it is sent. */
export function effectText(terms: Terms, market: Market): string {
  const { accountId, symbol, side, quantity } = terms;
  const { instrument, held } = market;
  const fault = faultIn(terms, instrument);
  if (fault !== undefined) return fault;
  const [verb, change] = side === 'buy' ? ['Buys', quantity] : ['Sells', `-${quantity}`];
  return [
    `${verb} ${quantityText(quantity)} ${symbol} for ${accountId} ${priceTerms(terms, instrument)}${marketNow(terms, market)}.`,
    ...(terms.venue === undefined ? [] : [`It goes to the venue ${terms.venue}.`]),
    `Completely filled, it takes the position from ${quantityText(held)} to ${quantityText(add(held, change))}.`,
    ...cautionsAbout(terms, market),
  ].join(' ');
}

function marketNow({ side, limitPrice, stopPrice }: Terms, { quote, nowMs, instrument }: Market): string {
  const price = marketText(side, quote, nowMs, instrument) ?? 'unknown';
  return (limitPrice ?? stopPrice) === undefined ? `, now ${price}` : `; the market is at ${price}`;
}

/** What somebody who sends the order may have overlooked. */
function cautionsAbout(terms: Terms, { quote, openOrders = 0 }: Market): readonly string[] {
  const cautions = [];
  if (isReached(terms, quote)) {
    cautions.push('The market is beyond the stop price already, so the order would not wait.');
  }
  if (openOrders > 0) {
    cautions.push(`${countText(openOrders, 'open order')} in ${terms.symbol} can change it as well.`);
  }
  // Only a closed gate has a code.
  if (quote?.code !== undefined) {
    cautions.push(`No order in ${terms.symbol} is accepted now: ${refusalText(quote.code)}.`);
  }
  return cautions;
}

/** What is missing in the terms, or isn't possible. */
function faultIn(terms: Terms, instrument: Instrument | undefined): string | undefined {
  const { accountId, symbol, side, quantity, limitPrice = '0' } = terms;
  if ([accountId, symbol, side].includes('')) return 'Choose an account, a symbol and a side.';
  if (!isAmount(quantity)) return 'Type a quantity, such as 10,000 or 10k.';
  if (!isPrice(limitPrice)) return 'Type a limit price, or none for the market.';
  return faultInStop(terms, instrument);
}

function faultInStop(
  { symbol, limitPrice, stopPrice, timeInForce }: Terms,
  instrument: Instrument | undefined,
): string | undefined {
  if (stopPrice === undefined) return undefined;
  if (!isPrice(stopPrice)) return 'Type a stop price, or none if the order is not to wait.';
  if (isImmediate(timeInForce)) return 'An order with a stop price waits, so it cannot be filled at once.';
  const [kind, name] = limitPrice === undefined ? ['stop', 'without'] : ['stop_limit', 'with'];
  const isPossible = instrument?.stopOrders?.split(' ').includes(kind) === true;
  return isPossible ? undefined : `The venue takes no stop orders ${name} a limit price in ${symbol}.`;
}

/** True if the market is already where the order would wait for it. */
function isReached({ side, stopPrice }: Terms, quote: MarketQuote | undefined): boolean {
  const price = marketPrice(side, quote);
  if (stopPrice === undefined || price === undefined) return false;
  return !isNegative(side === 'buy' ? difference(price, stopPrice) : difference(stopPrice, price));
}

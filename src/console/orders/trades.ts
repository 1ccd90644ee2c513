import { isImmediate } from '../../domain/order';
import {
  add,
  difference,
  isAmount,
  isFurtherThan,
  isNegative,
  isPrice,
  isZero,
  quantityText,
  type Instrument,
} from '../format/figures';
import { marketPrice, marketText, type MarketQuote } from '../quotes/market';
import type { Order, Schemas } from '../api/schemas';
import { priceTerms, refusalText, sideName } from '../format/words';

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
  /** The stop price of the stop loss, if the order is the entry of a bracket. It isn't sent with the order. */
  readonly stopLoss?: string;
  /** The same for the limit price of the take profit. */
  readonly takeProfit?: string;
  /** Left out if Tekil chooses. */
  readonly venue?: string;
  readonly timeInForce: Order['timeInForce'];
}

/** What is known about the symbol and the position of the account. */
export interface Market {
  readonly instrument: Instrument | undefined;
  readonly quote: MarketQuote | undefined;
  readonly nowMs: number;
  /** Undefined until it has been read. */
  readonly held: string | undefined;
  /** The part of the order that is filled, and so is in the position already. */
  readonly filled?: string;
  readonly state?: Schemas['TradingRule']['state'];
}

/** What an order will do, before it is sent. */
export function effectText(terms: Terms, market: Market): string {
  const { accountId, symbol, side, quantity } = terms;
  const { instrument, held = '0', filled = '0' } = market;
  const fault = faultIn(terms, instrument);
  if (fault !== undefined) return fault;
  const rest = difference(quantity, filled);
  if (isNegative(rest)) return `${quantityText(filled)} is filled already, so the total cannot be less.`;
  const [verb, after] = side === 'buy' ? ['Buys', add(held, rest)] : ['Sells', difference(held, rest)];
  return [
    `${verb} ${quantityText(quantity)} ${symbol} for ${accountId} ${priceTerms(terms, instrument)}${marketNow(terms, market)}.`,
    ...(terms.venue === undefined ? [] : [`It goes to the venue ${terms.venue}.`]),
    market.held === undefined
      ? 'The position is not known yet.'
      : `Completely filled, it takes the position from ${quantityText(held)} to ${quantityText(after)}.`,
    ...cautionsAbout(terms, market),
  ].join(' ');
}

/** Like `effectText`, for a close of a position. Tekil refuses one that is larger than `whole`. */
export function closeText(terms: Terms, market: Market, whole: string): string {
  return isAmount(terms.quantity) && isNegative(difference(whole, terms.quantity))
    ? `Type at most ${quantityText(whole)}: a close never reverses the position.`
    : effectText(terms, market);
}

/** What a button trades. */
export interface Deal {
  readonly text: string;
  readonly side: string;
}

/** Such as `Buy 500 ACME`. Undefined until all three are given. */
export function dealOf({ side, quantity, symbol }: Terms): Deal | undefined {
  if (side === '' || symbol === '' || !isAmount(quantity)) return undefined;
  return { text: `${sideName(side)} ${quantityText(quantity)} ${symbol}`, side };
}

/** The price at which an order is expected to trade. A limit beyond the market, or a stop that it has passed, trades at the market. */
export function expectedPrice(
  { side, limitPrice, stopPrice }: Terms,
  market: string | undefined,
): string | undefined {
  const start = isBetter(side, stopPrice, market) ? market : (stopPrice ?? market);
  const price = start === undefined || isBetter(side, limitPrice, start) ? limitPrice : start;
  return isTyped(price) ? price : undefined;
}

function marketNow({ side, limitPrice, stopPrice }: Terms, { quote, nowMs, instrument }: Market): string {
  const price = marketText(side, quote, nowMs, instrument) ?? 'unknown';
  return (limitPrice ?? stopPrice) === undefined ? `, now ${price}` : `; the market is at ${price}`;
}

const STOP_REACHED = 'The market is beyond the stop price already, so the order would not wait.';

/** What somebody who sends the order may have overlooked. */
export function cautionsAbout(terms: Terms, market: Market): readonly string[] {
  const { quote, state } = market;
  return [
    isReached(terms, quote) && STOP_REACHED,
    ...stopDoubts(terms, quote),
    state === 'REDUCE_ONLY' &&
      `${terms.accountId} may only reduce, and its open orders on this side count first.`,
    obstacleTo(terms, market),
  ].filter((caution) => typeof caution === 'string');
}

/** Why a stop or an exit of the order can't do its work. Tekil accepts most of these, and then calls an operator. */
function stopDoubts(terms: Terms, quote: MarketQuote | undefined): string[] {
  const { side, limitPrice, stopPrice } = terms;
  const market = marketPrice(side, quote);
  const better = side === 'buy' ? 'below' : 'above';
  return [
    isBetter(side, limitPrice, stopPrice) &&
      `The limit price is ${better} the stop price, so the order cannot trade when it is triggered.`,
    side === 'sell' &&
      isOutOfReach(stopPrice, market) &&
      'The stop price is not above 0, so the market may never reach it.',
    stopLossDoubt(terms, market),
    takeProfitDoubt(terms, expectedPrice(terms, market), 'the price of the entry'),
  ].filter((doubt) => typeof doubt === 'string');
}

function stopLossDoubt(terms: Terms, market: string | undefined): string | undefined {
  const { side, stopLoss = '' } = terms;
  if (side === 'buy' && isOutOfReach(stopLoss, market))
    return 'The stop loss is not above 0, so it protects nothing.';
  const expected = expectedPrice(terms, market);
  // Tekil refuses a stop loss beyond the stop price of the entry, wherever the market is.
  const start = isBetter(side, terms.stopPrice, expected) ? terms.stopPrice : expected;
  if (![stopLoss, start].every(isTyped) || isBetter(side, stopLoss, start)) return undefined;
  return `The stop loss ${stopLoss} is not ${side === 'buy' ? 'below' : 'above'} the price of the entry, so it would trade at once.`;
}

/** `side` is that of the position, and `start` the price from which the take profit is to wait. */
export function takeProfitDoubt(
  { side, takeProfit = '' }: Pick<Terms, 'side' | 'takeProfit'>,
  start: string | undefined,
  startName: string,
): string | undefined {
  if (![takeProfit, start].every(isTyped) || isBetter(side, start, takeProfit)) return undefined;
  return `The take profit ${takeProfit} is not ${side === 'buy' ? 'above' : 'below'} ${startName}, so it would trade at once.`;
}

export function isTyped(price: string | undefined): price is string {
  return price !== undefined && isPrice(price);
}

/** True if an order on this side would rather trade at the first price than at the second. */
export function isBetter(side: string, one: string | undefined, other: string | undefined): boolean {
  return (
    isTyped(one) &&
    isTyped(other) &&
    isNegative(side === 'buy' ? difference(one, other) : difference(other, one))
  );
}

function isOutOfReach(price: string | undefined, market: string | undefined): boolean {
  return isTyped(price) && isTyped(market) && !isAbove0(price) && isAbove0(market);
}

function isAbove0(price: string): boolean {
  return !isNegative(price) && !isZero(price);
}

/** The reason why no order of the account in this symbol would be accepted now. */
export function obstacleTo(
  { accountId, symbol }: Pick<Terms, 'accountId' | 'symbol'>,
  { quote, state }: Market,
): string | undefined {
  if (state === 'HALTED')
    return `Trading is halted for ${accountId}, also for the desk. To close a position, first allow reducing orders in Controls.`;
  // Only a closed gate has a code.
  return quote?.code === undefined
    ? undefined
    : `No order in ${symbol} is accepted now: ${refusalText(quote.code)}.`;
}

const FAR_PERCENT = 10;

/** The question about prices that look like a typo. It doesn't name the market price, which changes while somebody answers. */
export function priceQuestion(
  terms: Terms,
  { quote }: Market,
  further: readonly string[] = [],
): string | undefined {
  const prices = Object.entries({ limit: terms.limitPrice, stop: terms.stopPrice }).flatMap(([name, price]) =>
    price === undefined ? [] : [{ name, price }],
  );
  const known = [...stopDoubts(terms, quote), ...further];
  if (prices.length === 0 && known.length === 0) return undefined;
  const market = marketPrice(terms.side, quote);
  if (market === undefined) return 'There is no market price to check this against. Send it anyway?';
  const doubts = [
    ...prices
      .filter(({ price }) => isFurtherThan(FAR_PERCENT, price, market))
      .map(({ name, price }) => `The ${name} price ${price} is more than ${FAR_PERCENT} % from the market.`),
    ...(isReached(terms, quote) ? [STOP_REACHED] : []),
    ...known,
  ];
  return doubts.length === 0 ? undefined : `${doubts.join(' ')} Send it anyway?`;
}

/** What is missing in the terms, or isn't possible. */
export function faultIn(terms: Terms, instrument: Instrument | undefined): string | undefined {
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

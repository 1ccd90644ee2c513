import { z } from 'zod';
import { quantityField } from '../../contracts/fields';
import { instrumentLine, type Instrument } from '../../contracts/instruments';
import { decimal, decimalText, largest, roundUpTo, ZERO, type Decimal } from '../../domain/decimal';
import { contentOf } from './http';
import { isCoin, type AlpacaSettings } from './settings';
import type { TradingApi } from './trading-api';

const IN_DOLLARS = { quoteCurrency: 'USD', moneyDecimals: '2', maxQuantity: '1000000000000' };
const SHARE = {
  ...IN_DOLLARS,
  baseCurrency: 'USD',
  settlement: 'full',
  lotSize: '1',
  minQuantity: '1',
  tradingHours: ['Mon', 'Tue', 'Wed', 'Thu', 'Fri'].map((day) => `${day} 09:30-16:00`).join(', '),
  timeZone: 'America/New_York',
};
const TRIAL_DOLLARS = '20';

const coinBody = z.object({
  min_order_size: quantityField,
  min_trade_increment: quantityField,
  price_increment: quantityField,
});

/** Alpaca takes four decimals below a dollar. */
function tickOfShare(bid: Decimal): string {
  return bid.gt(ZERO) && bid.lt('1') ? '0.0001' : '0.01';
}

/**
 * Describes a symbol as an instrument of Tekil's.
 * @param bid zero if it isn't known
 * @throws if Alpaca doesn't trade it
 */
export async function readInstrument({ http }: TradingApi, symbol: string, bid = ZERO): Promise<Instrument> {
  const answer = await http.request('GET', `/v2/assets/${encodeURIComponent(symbol)}`);
  if (answer.refusal?.status === 404 || !contentOf(answer, z.object({ tradable: z.boolean() })).tradable)
    throw new Error(`Alpaca does not trade ${symbol}; remove it from ALPACA_SYMBOLS`);
  if (!isCoin(symbol)) return instrumentLine.parse({ ...SHARE, symbol, tickSize: tickOfShare(bid) });
  const coin = contentOf(answer, coinBody);
  return instrumentLine.parse({
    ...IN_DOLLARS,
    symbol,
    baseCurrency: symbol.split('/')[0],
    settlement: 'spot',
    lotSize: coin.min_trade_increment,
    minQuantity: coin.min_order_size,
    tickSize: coin.price_increment,
  });
}

/** The symbol of a first order: a coin if there is one, because coins trade at any hour. */
export function trialSymbol({ ALPACA_SYMBOLS: symbols }: AlpacaSettings): string {
  return symbols.find((symbol) => isCoin(symbol)) ?? String(symbols[0]);
}

/** A quantity for about 20 dollars, or else the smallest one. */
export function trialQuantity({ lotSize, minQuantity }: Instrument, price: Decimal): string {
  const wanted = decimal(TRIAL_DOLLARS).div(price).prec(2);
  return decimalText(roundUpTo(largest(wanted, decimal(minQuantity)), lotSize));
}

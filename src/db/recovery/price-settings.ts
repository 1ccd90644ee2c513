import { z } from 'zod';
import { decimalField, symbolField } from '../../contracts/fields';
import type { PublishedAction } from '../../contracts/published';
import { lockPair, setPair } from '../valuation/currency-pairs';
import { listPrices, setPrice } from '../valuation/operator-prices';
import type { Setting } from './setting';

/** It comes back at once, unless the import of its instrument waits for an operator. */
export function convertingInstrument({ after }: PublishedAction): Setting<string> {
  const { symbol, currencies } = z.object({ symbol: symbolField, currencies: z.string() }).parse(after);
  return {
    name: `converting instrument of ${currencies}`,
    values: new Map([['', symbol]]),
    read: async (connection) => {
      const pair = await lockPair(connection, symbol);
      return new Map(pair?.currencies === currencies ? [['', pair.symbol]] : []);
    },
    write: (connection, _, { by, reason }) =>
      setPair(connection, { symbol, reason, allowCloseOut: true }, by),
    restrict: (current, lost) => (current.size === 0 ? current : lost),
  };
}

const publishedPrice = z.object({
  symbol: symbolField,
  price: decimalField,
  tradingDayEnd: z.object({ minuteOfDay: z.int(), timeZone: z.string() }),
});

/** It may be out of date, and it can cause a close-out, so it always waits. */
export function operatorPrice({ input }: PublishedAction): Setting<string> {
  const { symbol, price, ...terms } = publishedPrice.parse(input);
  return {
    name: `price of ${symbol}`,
    values: new Map([['', price]]),
    read: async (connection) => {
      const [stored] = await listPrices(connection, { symbol });
      return new Map(stored?.source === 'operator' ? [['', stored.price ?? undefined]] : []);
    },
    write: (connection, _, { by, reason }) =>
      setPrice(connection, { symbol, price, reason, allowCloseOut: true }, by, terms),
    restrict: (current) => current,
  };
}

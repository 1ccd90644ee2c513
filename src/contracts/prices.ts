import { z } from 'zod';
import { PRICE_SOURCES } from '../domain/margin/readings';
import {
  allowCloseOutField,
  amountField,
  decimalField,
  nextCursorField,
  pageQuery,
  reasonField,
  symbolField,
  utcField,
} from './fields';

/** The bodies of `/v1/operator/prices`. */

export const priceBody = z
  .strictObject({
    symbol: symbolField,
    price: amountField.nullable().meta({ description: 'The last known price. Null if there is none.' }),
    isGood: z.boolean().meta({ description: 'False: accounts that depend on it have no figures.' }),
    isDoubtful: z.boolean().meta({ description: 'True: nothing is done against a client because of it.' }),
    low: amountField.nullable().meta({ description: 'With `high`: the band, or what else may be true.' }),
    high: amountField.nullable(),
    source: z.enum(PRICE_SOURCES).nullable().meta({
      description:
        "`close`: the market's last minute. `afterHours`: quotes since the close, because that minute had none.",
    }),
    pricedAt: utcField.nullable().meta({ description: 'The time of its last reading.' }),
    converts: z
      .string()
      .nullable()
      .meta({ description: 'The currencies that it converts, such as `GBP/USD`.' }),
    jumpedAt: utcField.optional().meta({
      description: 'The time of a step beyond the largest jump: for five minutes, and while it is in doubt.',
    }),
  })
  .meta({ id: 'ValuationPrice' });

export type PriceBody = z.output<typeof priceBody>;

export const pricesQuery = pageQuery.extend({ symbol: symbolField.optional() });

export const pricesBody = z
  .strictObject({ prices: z.array(priceBody), nextCursor: nextCursorField })
  .meta({ id: 'ValuationPrices', description: 'The prices that value accounts, ordered by symbol.' });

const changeFields = { symbol: symbolField, allowCloseOut: allowCloseOutField, reason: reasonField };

export const priceRequestBody = z
  .strictObject({ ...changeFields, price: decimalField })
  .meta({ id: 'PriceRequest' });

export type PriceRequest = z.output<typeof priceRequestBody>;

export const pairRequestBody = z.strictObject(changeFields).meta({ id: 'PairRequest' });

export type PairRequest = z.output<typeof pairRequestBody>;

import { z } from 'zod';
import { GATE_CODES } from '../domain/quote-gate';
import { amountField, nextCursorField, pageQuery, symbolField } from './fields';
import { instrumentBody } from './operator-views';
import { tradingRuleBody } from './trading';

/** The queries and answers of `/v1/quotes`, `/v1/instruments`, `/v1/limits` and `/v1/unrealised-profits`. */

export const quoteBody = z
  .strictObject({
    symbol: symbolField,
    bid: amountField.nullable().meta({ description: 'Null while the quote gate is closed.' }),
    ask: amountField.nullable().meta({ description: 'Null while the quote gate is closed.' }),
    code: z.enum(GATE_CODES).nullable().meta({
      description:
        'Why the gate is closed: the code with which an order would be refused. Null if it is open.',
    }),
    ageMs: z.number().nullable().meta({ description: 'Age of the latest quote at its source.' }),
  })
  .meta({ id: 'Quote' });

export const instrumentQuery = pageQuery.extend({
  symbol: symbolField.optional().meta({ description: 'Only this symbol.' }),
});

export const instrumentPageBody = z
  .strictObject({
    instruments: z.array(instrumentBody.omit({ venueSymbol: true }).meta({ id: 'TradableInstrument' })),
    nextCursor: nextCursorField,
  })
  .meta({ id: 'InstrumentPage', description: 'Instruments, ordered by symbol.' });

export const accountLimitsBody = tradingRuleBody
  .pick({
    state: true,
    maxOrderQuantity: true,
    maxPriceDistance: true,
    maxPriceDifference: true,
    maxOpenQuantity: true,
    maxPosition: true,
  })
  .extend({
    symbol: symbolField,
    stateReason: z.string().nullable().meta({ description: 'Null if the state is `ACTIVE`.' }),
    maxOrderValues: z.array(z.strictObject({ amount: amountField, currency: z.string().nullable() })).meta({
      description: 'Largest notional of an order in each currency; all apply. Null is the quote currency.',
    }),
    maxOpenOrders: z.int().nullable().meta({ description: 'Largest number of open orders of the account.' }),
    maxOpenOrdersInSymbol: z.int().nullable(),
    reservePercent: amountField
      .nullable()
      .meta({ description: 'What the cash check adds to the price. Null: the account has no cash check.' }),
  })
  .meta({ id: 'AccountLimits', description: 'What all rules together allow. Null: no limit.' });

export type AccountLimits = z.output<typeof accountLimitsBody>;

const unrealisedProfitBody = z
  .strictObject({
    symbol: symbolField,
    quantity: amountField.meta({ description: 'Positive if long, negative if short.' }),
    averagePrice: amountField,
    multiplier: amountField,
    markPrice: amountField.nullable().meta({
      description:
        'The latest bid for a long position, the latest ask for a short one. Null if there is none.',
    }),
    isStale: z.boolean().meta({ description: 'True while the quote gate is closed.' }),
    unrealisedProfit: amountField.nullable().meta({
      description:
        '(`markPrice` − `averagePrice`) × `quantity` × `multiplier`, before fees. Null without a `markPrice`.',
    }),
    currency: z.string().nullable().meta({ description: 'The quote currency. Null without an instrument.' }),
  })
  .meta({ id: 'UnrealisedProfit' });

export type UnrealisedProfit = z.output<typeof unrealisedProfitBody>;

export const unrealisedProfitPageBody = z
  .strictObject({ profits: z.array(unrealisedProfitBody), nextCursor: nextCursorField })
  .meta({ id: 'UnrealisedProfitPage', description: 'The open positions, ordered by symbol.' });

import { z } from 'zod';
import { TRIPLE_DAYS } from '../domain/nights/swap';
import { SYMBOL } from '../domain/order';
import { GATE_CODES } from '../domain/quote-gate';
import { amountField, currencyField, nextCursorField, pageQuery, symbolField } from './fields';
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

export type QuoteBody = z.output<typeof quoteBody>;

const MAX_STREAMED_SYMBOLS = 100;
const SYMBOLS_MESSAGE = `must be 1 to ${MAX_STREAMED_SYMBOLS} symbols separated by commas, such as "EURUSD,BTC/USD"`;

export const quoteStreamQuery = z.strictObject({
  symbols: z
    .string({ error: SYMBOLS_MESSAGE })
    .refine((text) => {
      const symbols = text.split(',');
      return symbols.length <= MAX_STREAMED_SYMBOLS && symbols.every((symbol) => SYMBOL.test(symbol));
    }, SYMBOLS_MESSAGE)
    .meta({
      description: `Up to ${MAX_STREAMED_SYMBOLS}, separated by commas.`,
      examples: ['EURUSD,GBPUSD'],
    }),
});

export const instrumentQuery = pageQuery.extend({
  symbol: symbolField.optional().meta({ description: 'Only this symbol.' }),
});

export const instrumentPageBody = z
  .strictObject({
    instruments: z.array(instrumentBody.omit({ venueSymbol: true }).meta({ id: 'TradableInstrument' })),
    nextCursor: nextCursorField,
  })
  .meta({ id: 'InstrumentPage', description: 'Instruments, ordered by symbol.' });

const ownCommission = z.strictObject({
  perUnit: amountField,
  percent: amountField.meta({ description: 'Percent of the notional.' }),
  minimum: amountField.meta({ description: 'For each order that has a fill.' }),
  currency: currencyField,
});

const ownSwap = z.strictObject({
  long: amountField,
  short: amountField,
  pointSize: amountField
    .optional()
    .meta({ description: 'The rates are points of this size for each night.' }),
  daysPerYear: z.int().optional().meta({ description: 'The rates are in percent a year of this many days.' }),
  tripleDay: z.enum(TRIPLE_DAYS).optional().meta({ description: 'Its night also counts for the weekend.' }),
});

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
    marginRate: amountField.optional().meta({
      description: "The account's initial margin as a share of the notional. Absent if none applies.",
    }),
    commission: ownCommission
      .optional()
      .meta({ description: 'What a new order costs. Absent if it is free.' }),
    swap: ownSwap.optional().meta({
      description: 'The rates of the coming night. A cost is negative. Absent if no swap is booked.',
    }),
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

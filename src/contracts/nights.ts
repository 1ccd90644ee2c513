import { z } from 'zod';
import { TRIPLE_DAYS } from '../domain/nights/swap';
import { SETTLEMENTS } from '../domain/settlement';
import { autoCloseBody } from './closing-days';
import { expectedField } from './expected-values';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  choiceField,
  dayField,
  decimalField,
  planNameField,
  quantityField,
  reasonField,
  symbolField,
  utcField,
} from './fields';

/** The bodies of `/v1/operator/swaps` and `/v1/operator/nights`, and what the audit log publishes of them. */

/** Maximum rates or prices in one change. */
const MAX_ROWS = 20_000;
const ROWS_MESSAGE = `must have 1 to ${MAX_ROWS} rows`;
const YEAR_MESSAGE = 'must be a whole number from 250 to 366, such as 360';

const rowsOf = <T extends z.ZodType<{ symbol?: string | undefined }>>(row: T) =>
  z
    .array(row)
    .min(1, ROWS_MESSAGE)
    .max(MAX_ROWS, ROWS_MESSAGE)
    .refine((rows) => new Set(rows.map(({ symbol }) => symbol)).size === rows.length, {
      error: 'must name each symbol once',
    });

const swapFields = {
  symbol: symbolField.optional().meta({ description: 'Absent: all other symbols of a swap-free plan.' }),
  daysPerYear: z
    .int(YEAR_MESSAGE)
    .min(250, YEAR_MESSAGE)
    .max(366, YEAR_MESSAGE)
    .optional()
    .meta({ description: 'The rates are in percent a year of this many days.' }),
  tripleDay: choiceField(TRIPLE_DAYS)
    .optional()
    .meta({ description: 'It counts three days, and the weekend none. Absent: all seven days count once.' }),
};

export const swapTermsBody = z
  .strictObject({
    ...swapFields,
    long: decimalField,
    short: decimalField,
    pointSize: quantityField.optional(),
  })
  .superRefine(({ symbol, long, short, pointSize, daysPerYear }, context) => {
    const refuse = (field: string, message: string): void => {
      context.addIssue({ code: 'custom', path: [field], message });
    };
    if (long === '0' && short === '0') return;
    if (symbol === undefined) refuse('symbol', 'is required unless both rates are 0');
    if ((pointSize === undefined) === (daysPerYear === undefined))
      refuse(
        'pointSize',
        'is required for rates in points, and daysPerYear for percent a year; give one of them',
      );
  })
  .meta({
    id: 'SwapTerms',
    description: 'A cost is negative. With `pointSize`, the rates are points of that size for each night.',
  });

/** The `input` of the audit entry `import swap rates`. */
export const swapChange = z.object({
  plan: planNameField.optional().meta({ description: 'Default: all accounts.' }),
  from: dayField,
  rates: rowsOf(swapTermsBody),
});

export type SwapChange = z.output<typeof swapChange>;

const ONE_ROW = { path: ['expected'], error: 'needs a request with exactly one symbol' };

export const swapImportBody = z
  .strictObject({
    ...swapChange.shape,
    from: dayField.optional().meta({ description: 'Default: the present trading day.' }),
    allowHigh: z.boolean().optional().meta({ description: 'Accepts rates that seem to be in another unit.' }),
    allowCloseOut: allowCloseOutField,
    expected: expectedField('swapRate'),
    reason: reasonField,
  })
  .refine(({ expected, rates }) => expected === undefined || rates.length === 1, ONE_ROW)
  .meta({ id: 'SwapImport' });

export type SwapImport = z.output<typeof swapImportBody>;

const swapRatesField = z.array(
  z
    .strictObject({
      ...swapFields,
      plan: z.string().optional(),
      from: dayField,
      long: amountField,
      short: amountField,
      pointSize: amountField.optional(),
    })
    .meta({ id: 'SwapRate' }),
);

export const swapRatesQuery = z.strictObject({
  from: dayField.optional().meta({ description: 'Begins with the rates of this day. Default: today.' }),
});

export const swapRatesBody = z.strictObject({ rates: swapRatesField }).meta({ id: 'SwapRates' });

export const closingPriceBody = z
  .strictObject({ symbol: symbolField, price: decimalField })
  .meta({ id: 'GivenClosingPrice' });

export const closingPricesBody = z
  .strictObject({
    prices: rowsOf(closingPriceBody),
    allowFar: z
      .boolean()
      .optional()
      .meta({ description: 'Accepts prices that are far from the known ones.' }),
    allowCloseOut: allowCloseOutField,
    expected: expectedField('closingPrice'),
    reason: reasonField,
  })
  .refine(({ expected, prices }) => expected === undefined || prices.length === 1, ONE_ROW)
  .meta({ id: 'ClosingPricesRequest' });

export type ClosingPrices = z.output<typeof closingPricesBody>;

const priceFields = {
  symbol: symbolField,
  converts: z.boolean().meta({ description: 'True if it converts between its two currencies.' }),
  price: amountField.nullable(),
  source: z.string().nullable().meta({ description: 'As in a `ValuationPrice`.' }),
  pricedAt: utcField.nullable(),
};

/** The `input` of the audit entries `open night` and `set closing prices`. */
export const nightChange = z.object({
  day: dayField,
  endsAt: z.string(),
  /** The decimals that a plan needs to convert into each currency. Only `open night` has them. */
  decimals: z.record(z.string(), z.int()).optional(),
  symbols: z.array(
    z.object({
      ...priceFields,
      terms: z.object({
        baseCurrency: z.string(),
        quoteCurrency: z.string(),
        multiplier: z.string(),
        settlement: z.enum(SETTLEMENTS),
        moneyDecimals: z.int().optional(),
      }),
    }),
  ),
});

export type NightChange = z.output<typeof nightChange>;

export const nightPath = z.object({ day: dayField });

export const nightRunBody = z.strictObject({ accountId: accountIdField.optional() }).meta({ id: 'NightRun' });

export const nightStateBody = z
  .strictObject({
    lastDay: dayField.nullable().meta({ description: 'The last day that has a night.' }),
    waitingSince: utcField.nullable().meta({
      description:
        "Null if all is booked. After a day's end, a night waits up to five minutes for its schedule.",
    }),
    obstacle: z
      .string()
      .nullable()
      .meta({ description: 'What keeps amounts waiting apart from prices, as a sentence.' }),
    missingPrices: z
      .array(z.strictObject({ day: dayField, symbol: symbolField, accounts: z.int() }))
      .meta({ description: 'The first 100 closing prices for which amounts wait.' }),
    autoClose: autoCloseBody.optional(),
  })
  .meta({ id: 'NightState' });

export type NightState = z.output<typeof nightStateBody>;

export const nightBody = z
  .strictObject({
    day: dayField,
    endsAt: utcField,
    prices: z.array(z.strictObject(priceFields).meta({ id: 'ClosingPrice' })),
    doubtfulPrices: z
      .array(z.strictObject({ symbol: symbolField, price: amountField }))
      .optional()
      .meta({
        description:
          "The closing prices that don't count, because they were put in doubt after the day's end.",
      }),
    rates: swapRatesField,
    totals: z
      .array(
        z.strictObject({
          currency: z.string(),
          swaps: amountField,
          conversionFees: amountField,
          converted: amountField,
        }),
      )
      .meta({ description: 'Positive if the firm has received them.' }),
    withoutRate: z.array(symbolField).meta({
      description:
        'The first 100 symbols that are held now, and have no rate, or none in the plan of a holder.',
    }),
    financedTwice: z
      .array(z.strictObject({ accountId: accountIdField, symbol: symbolField }))
      .meta({ description: "The first 100 positions that got both a swap and a venue's `FINANCING`." }),
    unconverted: z
      .array(z.strictObject({ plan: z.string(), neededDecimals: z.int() }))
      .optional()
      .meta({
        description:
          'The plans that convert nothing in this night, because their `decimals` are too few for their currency.',
      }),
    unrevised: z.array(z.strictObject({ accountId: accountIdField, from: dayField })).meta({
      description: 'The first 100 accounts with a recent change of a night that was too old to revise.',
    }),
  })
  .meta({ id: 'Night' });

export type NightBody = z.output<typeof nightBody>;

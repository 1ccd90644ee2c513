import { z } from 'zod';
import { periodFields, spansAtMost } from './commissions';
import { accountIdField, amountField, currencyField, dayField, symbolField } from './fields';

/** What the firm has earned, and what it is exposed to. */

const MAX_INCOME_DAYS = 31;

export const incomeQuery = z.strictObject(periodFields).check(spansAtMost(MAX_INCOME_DAYS));

export const dayIncomeBody = z.strictObject({
  day: dayField,
  currency: currencyField,
  commissions: amountField,
  swaps: amountField,
  conversionFees: amountField,
  charges: amountField.meta({ description: 'Debits less credits.' }),
  total: amountField,
  writeOffs: amountField.optional().meta({
    description:
      'The automatic write-offs, and the corrections whose id begins with `write-off`: negative, and not a part of `total`. Absent if that is nothing.',
  }),
});

export type DayIncome = z.output<typeof dayIncomeBody>;

export const incomeBody = z.strictObject({ days: z.array(dayIncomeBody) }).meta({
  id: 'Income',
  description:
    'By trading day and currency, and positive if the firm has earned it. A late amount counts on the day to which it belongs.',
});

const debtorBody = z.strictObject({
  accountId: accountIdField,
  currency: currencyField.nullable(),
  equity: amountField.nullable().meta({ description: 'Null if it cannot be valued.' }),
});

export type Debtor = z.output<typeof debtorBody>;

export const exposureBody = z
  .strictObject({
    symbols: z.array(
      z.strictObject({
        symbol: symbolField,
        venue: z.string(),
        long: amountField.meta({ description: 'The sum of the long positions.' }),
        short: amountField.meta({ description: 'The sum of the short positions, without a sign.' }),
        net: amountField.meta({ description: 'Long less short.' }),
        notional: amountField
          .nullable()
          .meta({ description: 'Net × price × multiplier. Null without a good price.' }),
        currency: z
          .string()
          .nullable()
          .meta({ description: 'That of the notional. Null without an instrument.' }),
      }),
    ),
    currencies: z.array(
      z.strictObject({
        currency: currencyField,
        positiveBalances: amountField,
        negativeBalances: amountField,
        negativeEquities: amountField.meta({
          description: 'The sum of the equities below zero, of the accounts in this currency.',
        }),
        converted: amountField.meta({
          description: 'What the firm has received in all conversions; negative if it has paid.',
        }),
      }),
    ),
    debtors: z
      .array(debtorBody)
      .meta({ description: 'Up to 100 accounts: the lowest equities, and then those that lack a price.' }),
    unvaluedAccounts: z.int().meta({
      description:
        'Accounts that may be in debt, and are missing from `negativeEquities`: they lack a price, or there are too many.',
    }),
  })
  .meta({ id: 'Exposure', description: 'The positions and the money of all accounts, now.' });

export type Exposure = z.output<typeof exposureBody>;

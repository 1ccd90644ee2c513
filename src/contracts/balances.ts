import { z } from 'zod';
import { ENTRY_KINDS } from '../domain/money';
import { accountIdField, amountField, currencyField, nextCursorField, symbolField, utcField } from './fields';

/** The answers of `/v1/balances`, and the balances of a day's report. */

const profitFields = {
  realisedProfit: amountField.meta({
    description: 'Gross P&L: realised in the symbols with this quote currency.',
  }),
  fees: amountField.meta({ description: 'Fees and rebates in this currency. Negative if charged.' }),
  commissions: amountField.optional().meta({
    description: 'The part of `fees` that the firm has charged as commissions. Absent without such entries.',
  }),
  income: amountField.meta({
    description: 'Financing, dividends, taxes and other movements. Negative if charged.',
  }),
  netProfit: amountField.meta({ description: 'Net P&L: the sum of `realisedProfit`, `fees` and `income`.' }),
};

export const balanceBody = z
  .strictObject({
    accountId: accountIdField,
    currency: currencyField,
    balance: amountField.meta({ description: 'The sum of all entries.' }),
    reserved: amountField.meta({ description: 'What open orders may still pay.' }),
    available: amountField.meta({ description: 'The balance less what is reserved. It can be negative.' }),
    ...profitFields,
  })
  .meta({ id: 'Balance' });

export type BalanceBody = z.output<typeof balanceBody>;

export const balancePageBody = z
  .strictObject({ balances: z.array(balanceBody), nextCursor: nextCursorField })
  .meta({ id: 'BalancePage', description: 'Balances, ordered by account and currency.' });

export const fundsBody = balanceBody
  .pick({ balance: true, reserved: true, available: true })
  .extend({
    payable: amountField.meta({
      description: "What can be withdrawn, rounded down to the currency's smallest unit.",
    }),
    stopped: z
      .string()
      .optional()
      .meta({ description: 'Why no money may leave the account. Left out if it may.' }),
    missing: z
      .string()
      .nullable()
      .meta({ description: 'What prevents the valuation. Then nothing can be withdrawn.' }),
  })
  .meta({ id: 'Funds' });

const entryBody = z
  .strictObject({
    sequence: z.int().positive().meta({ description: '1, 2, 3 … for each balance, without gaps.' }),
    amount: amountField.meta({ description: 'Positive if the account has received it.' }),
    balance: amountField.meta({ description: 'The balance after this entry.' }),
    kind: z.enum(ENTRY_KINDS).meta({
      description:
        '`CORRECT` is a corrected fill, `CORRECTION` a transfer, and `RESTATEMENT` a change of the terms of an instrument.',
    }),
    source: z.string().nullable().meta({
      description:
        'The source of the execution or movement; `tekil-commission` for a commission, and `tekil-firm` for a swap, conversion, charge or automatic write-off.',
    }),
    reference: z.string().meta({
      description: 'The id of the execution, adjustment, movement or transfer, or the restated symbol.',
    }),
    symbol: symbolField.nullable(),
    occurredAt: utcField,
    recordedAt: utcField,
  })
  .meta({ id: 'MoneyEntry', description: 'A change of a balance. Entries never change.' });

export type EntryBody = z.output<typeof entryBody>;

export const moneyEvent = z
  .strictObject({
    number: z.int().positive().meta({
      description: 'Place in the stream. There are gaps, and no number is used twice, even after a restore.',
    }),
    accountId: accountIdField,
    currency: currencyField,
    ...entryBody.shape,
  })
  .meta({
    id: 'MoneyEvent',
    description: 'An entry in the stream. Those of a balance come in their sequence.',
  });

export type MoneyEvent = z.output<typeof moneyEvent>;

export const entryPageBody = z
  .strictObject({ entries: z.array(entryBody), nextCursor: nextCursorField })
  .meta({ id: 'MoneyEntryPage', description: 'The entries of a balance, newest first.' });

const dayEntryBody = entryBody.omit({ balance: true }).extend({
  runningBalance: amountField.optional().meta({
    description: '`opening` plus the entries up to this one. Only in a report with a night or a charge.',
  }),
  description: z.string().optional().meta({
    description:
      'In such a report, what an entry of the firm is: Swap, Conversion, Conversion fee, Commission or Charge.',
  }),
});

export const dayBalanceBody = z
  .strictObject({
    currency: currencyField,
    opening: amountField,
    closing: amountField,
    ...profitFields,
    swaps: amountField
      .optional()
      .meta({ description: "The part of `income` that is the firm's swaps. Absent without such entries." }),
    entries: z.array(dayEntryBody).meta({
      description:
        'What belongs to this day, and what belongs to a closed day and arrived later. Oldest first. A `RESTATEMENT` is the share of this day in entries that are for several days; its `sequence` may be that of another entry.',
    }),
    lastSequence: z.int().meta({ description: 'The latest entry of the balance when the report was made.' }),
  })
  .meta({ id: 'DayBalance' });

export type DayBalance = z.output<typeof dayBalanceBody>;

import { z } from 'zod';
import { decimal, MAX_FRACTION_DIGITS } from '../domain/decimal';
import { nextDay } from '../domain/trading-day';
import { expectedField } from './expected-values';
import {
  accountIdField,
  amountField,
  currencyField,
  cursorField,
  dayField,
  decimalField,
  nextCursorField,
  pageQuery,
  limitField,
  planNameField,
  reasonField,
  symbolField,
  utcField,
} from './fields';

/** The bodies of `/v1/operator/commissions`. */

export const DEFAULT_DECIMALS = 2;
const DECIMALS_MESSAGE = `must be a whole number from 0 to ${MAX_FRACTION_DIGITS}`;
const MAX_REPORT_DAYS = 366;

const priceField = decimalField.refine((text) => !text.startsWith('-'), { error: 'must not be negative' });

export const decimalsField = z
  .int({ error: DECIMALS_MESSAGE })
  .min(0, DECIMALS_MESSAGE)
  .max(MAX_FRACTION_DIGITS, DECIMALS_MESSAGE);

const scopeFields = {
  plan: planNameField.optional().meta({ description: 'The accounts of this plan. Excludes `accountId`.' }),
  accountId: accountIdField.optional().meta({ description: 'Default: all accounts.' }),
  symbol: symbolField.optional().meta({ description: 'Default: all symbols.' }),
};

export const scheduleScope = z.object(scopeFields);

export type ScheduleScope = z.output<typeof scheduleScope>;

export const scheduleRequestBody = z
  .strictObject({
    ...scopeFields,
    perUnit: priceField.optional().meta({ description: 'For each unit of the quantity. Default: 0.' }),
    percent: priceField
      .refine((text) => decimal(text).lte('100'), { error: 'must be at most 100' })
      .optional()
      .meta({ description: 'Percent of the notional. Default: 0.' }),
    minimum: priceField.optional().meta({ description: 'For each order that has a fill. Default: 0.' }),
    currency: currencyField
      .optional()
      .meta({ description: 'Only without `percent`. Default: the quote currency of each symbol.' }),
    decimals: decimalsField
      .optional()
      .meta({ description: `The decimal places of \`currency\`. Default: ${DEFAULT_DECIMALS}.` }),
    expected: expectedField('commission'),
    reason: reasonField,
  })
  .superRefine(({ perUnit, percent, minimum, currency, decimals }, context) => {
    const refuse = (field: string, message: string): void => {
      context.addIssue({ code: 'custom', path: [field], message });
    };
    if ((perUnit ?? percent ?? minimum) === undefined)
      refuse('perUnit', 'is required without a percentage and a minimum; 0 makes orders free');
    if (currency !== undefined && (percent ?? '0') !== '0')
      refuse('currency', 'is only allowed without a percentage, because nothing is converted');
    if (currency === undefined && decimals !== undefined)
      refuse('decimals', 'is only allowed with a currency; otherwise the moneyDecimals of each symbol apply');
  })
  .meta({ id: 'CommissionScheduleRequest' });

export type ScheduleRequest = z.output<typeof scheduleRequestBody>;

/** What a schedule charges. The audit log has it as the old and the new value. */
export const schedulePrices = z.object({
  perUnit: amountField,
  percent: amountField,
  minimum: amountField,
  currency: currencyField.nullable().meta({ description: 'Null: the quote currency of each symbol.' }),
  decimals: z.int().nullable().meta({ description: 'Null: the `moneyDecimals` of each symbol.' }),
});

export type SchedulePrices = z.output<typeof schedulePrices>;

/** Fills in the defaults of a request. */
export function pricesOf(request: ScheduleRequest): SchedulePrices {
  const { perUnit = '0', percent = '0', minimum = '0', currency, decimals = DEFAULT_DECIMALS } = request;
  const unit = currency === undefined ? { currency: null, decimals: null } : { currency, decimals };
  return { perUnit, percent, minimum, ...unit };
}

export const scheduleBody = z
  .strictObject({
    accountId: accountIdField.nullable().meta({ description: 'Null: all accounts.' }),
    symbol: symbolField.nullable().meta({ description: 'Null: all symbols.' }),
    plan: planNameField.optional().meta({ description: 'Only for the accounts of this plan.' }),
    ...schedulePrices.shape,
    reason: z.string(),
    changedBy: z.string(),
    changedAt: utcField,
  })
  .meta({ id: 'CommissionSchedule' });

export type CommissionSchedule = z.output<typeof scheduleBody>;

export const schedulesQuery = z.strictObject({
  accountId: accountIdField
    .optional()
    .meta({ description: 'Only the schedules of this account, and the general ones.' }),
  cursor: cursorField,
  limit: limitField.unwrap().optional().meta({
    type: 'integer',
    description:
      'Maximum number of results, up to 200. Without it, the answer has all schedules and no `nextCursor`.',
  }),
});

export const schedulesBody = z
  .strictObject({ schedules: z.array(scheduleBody), nextCursor: nextCursorField.optional() })
  .meta({
    id: 'CommissionSchedules',
    description: 'By account and symbol. The last one that matches an order applies.',
  });

export const scheduleRemovalBody = z
  .strictObject({ ...scopeFields, expected: expectedField('commission'), reason: reasonField })
  .meta({ id: 'CommissionRemovalRequest' });

export type ScheduleRemoval = z.output<typeof scheduleRemovalBody>;

export const removedScheduleBody = z
  .strictObject({ removed: z.boolean().meta({ description: 'False if there was no such schedule.' }) })
  .meta({ id: 'CommissionRemoval' });

const reportDay = dayField.refine((day) => day >= '1970', 'must be in 1970 or later');

export const periodFields = {
  from: reportDay.meta({ description: 'The first trading day.' }),
  to: reportDay.meta({ description: 'The last trading day.' }),
};

export function spansAtMost(days: number): z.core.$ZodCheck<Record<'from' | 'to', string>> {
  return z.refine<Record<'from' | 'to', string>>(({ from, to }) => from <= to && nextDay(to, -days) < from, {
    path: ['to'],
    error: `must be the first day or a later one, for at most ${days} days in all`,
    when: ({ issues }) => issues.length === 0,
  });
}

export const commissionReportQuery = pageQuery
  .extend({ ...periodFields, accountId: scopeFields.accountId })
  .check(spansAtMost(MAX_REPORT_DAYS));

export type ReportPeriod = Pick<z.output<typeof commissionReportQuery>, 'from' | 'to' | 'accountId'>;

export const dayCommissionsBody = z.strictObject({
  accountId: accountIdField,
  currency: currencyField,
  day: dayField,
  commissions: amountField.meta({
    description: 'What the trades of the day cost now. Negative, as in the ledger.',
  }),
});

export type DayCommissions = z.output<typeof dayCommissionsBody>;

export const commissionReportBody = z
  .strictObject({ days: z.array(dayCommissionsBody), nextCursor: nextCursorField })
  .meta({
    id: 'CommissionReport',
    description: 'Commissions, ordered by account, currency and trading day.',
  });

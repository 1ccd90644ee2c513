import { z } from 'zod';
import { TERM_NAMES, UNCHECKED } from '../domain/plans';
import { decimalsField, scheduleBody } from './commissions';
import { expectedField } from './expected-values';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  decimalField,
  planNameField,
  rateField,
  reasonField,
  symbolField,
  utcField,
} from './fields';
import { tradingRuleBody, tradingRuleChangeBody } from './trading';

/** The bodies of `/v1/operator/plans` and `/v1/operator/accounts-without-terms`. */

const MAX_SYMBOLS = 1_000;
const SYMBOLS_MESSAGE = `must be a list of 1 to ${MAX_SYMBOLS} symbols`;

const TERMS = {
  margin: true,
  closeOut: true,
  marginPrice: true,
  marginCheck: true,
  funds: true,
  reservePercent: true,
  stopWithdrawals: true,
} as const;

export const termChanges = z.object(tradingRuleChangeBody.shape).pick(TERMS);

const CONVERT = 'Each night converts other balances into the currency of the plan, for this fee in percent.';

export const planChangeBody = z
  .strictObject({
    plan: planNameField.refine(
      (name) => name !== UNCHECKED,
      'is built in and has no terms; choose another name',
    ),
    ...termChanges.shape,
    symbols: z
      .array(symbolField, SYMBOLS_MESSAGE)
      .min(1, SYMBOLS_MESSAGE)
      .max(MAX_SYMBOLS, SYMBOLS_MESSAGE)
      .exactOptional()
      .meta({ description: 'The symbols of `minMarginRate`. Left out: all that have none of their own.' }),
    minMarginRate: rateField.nullable().exactOptional(),
    convert: decimalField
      .refine((text) => /^\d\d?(\.\d+)?$/.test(text), 'must be a percentage from 0 to below 100')
      .nullable()
      .exactOptional()
      .meta({ description: CONVERT }),
    decimals: decimalsField.exactOptional().meta({
      description:
        'Decimal places of a conversion. Default: those that the plan has, or else those of its currency.',
    }),
    allowCloseOut: allowCloseOutField,
    expected: expectedField('plan'),
    reason: reasonField,
  })
  .superRefine((change, context) => {
    if (change.symbols === undefined) return;
    const other = [...TERM_NAMES, 'convert', 'decimals'].find((name) => name in change);
    if (other !== undefined)
      context.addIssue({
        code: 'custom',
        path: [other],
        message: 'is for the whole plan; set it without symbols',
      });
    else if (change.minMarginRate === undefined)
      context.addIssue({ code: 'custom', path: ['minMarginRate'], message: 'is required with symbols' });
  })
  .meta({
    id: 'PlanChange',
    description:
      'A new plan needs `margin` or `funds`, which never change. Members that are left out stay as they are, and null removes one.',
  });

export type PlanChange = z.output<typeof planChangeBody>;

export const planBody = z
  .strictObject({
    plan: planNameField,
    isDefault: z.boolean(),
    accounts: z.int(),
    ...tradingRuleBody.pick(TERMS).shape,
    convert: amountField.optional().meta({ description: CONVERT }),
    decimals: z.int().optional(),
    minMarginRates: z
      .array(z.strictObject({ symbol: symbolField.nullable(), minMarginRate: amountField }))
      .meta({ description: 'Floors for margin rates. That of a symbol counts, or else the one without.' }),
    commissions: z.array(scheduleBody),
    isCopying: z.boolean().meta({ description: 'True until its last change has reached all its accounts.' }),
    reason: z.string().optional(),
    changedBy: z.string().optional(),
    changedAt: utcField.optional(),
  })
  .meta({ id: 'Plan', description: 'Terms that many accounts share. Those that are not set are left out.' });

export type Plan = z.output<typeof planBody>;

const defaultField = planNameField.nullable().meta({
  description: 'The plan of new accounts. Null: they can only reduce positions until they are given terms.',
});

export const plansBody = z
  .strictObject({ plans: z.array(planBody), defaultPlan: defaultField })
  .meta({ id: 'Plans', description: `By name, and then the built-in plan \`${UNCHECKED}\`.` });

export const defaultPlanRequestBody = z
  .strictObject({
    plan: defaultField,
    existing: planNameField
      .exactOptional()
      .meta({ description: 'The plan for the accounts without terms. Required if there are any.' }),
    allowCloseOut: allowCloseOutField,
    expected: expectedField('defaultPlan'),
    reason: reasonField,
  })
  .meta({ id: 'DefaultPlanRequest' });

export type DefaultPlanRequest = z.output<typeof defaultPlanRequestBody>;

export const defaultPlanBody = z
  .strictObject({
    defaultPlan: defaultField,
    joined: z.int().meta({ description: 'How many accounts have joined `existing`.' }),
  })
  .meta({ id: 'DefaultPlan' });

export const withoutTermsBody = z
  .strictObject({
    count: z.int(),
    accountIds: z.array(accountIdField).meta({ description: 'The first 100.' }),
    defaultPlan: defaultField,
  })
  .meta({
    id: 'AccountsWithoutTerms',
    description: `The accounts that hold positions, and have neither margin, the cash check nor the plan \`${UNCHECKED}\`.`,
  });

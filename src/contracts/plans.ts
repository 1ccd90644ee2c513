import { z } from 'zod';
import { TERM_NAMES, UNCHECKED } from '../domain/plans';
import { PLAN_LIMITS, type PlanLimit } from '../domain/trading-rules';
import { decimalsField, scheduleBody } from './commissions';
import { expectedField } from './expected-values';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  choiceField,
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

const LIMITS = Object.fromEntries(PLAN_LIMITS.map((name) => [name, true])) as Record<PlanLimit, true>;

export const limitChanges = z.object(tradingRuleChangeBody.shape).pick(LIMITS);

const planLimitsBody = z
  .strictObject({ symbol: tradingRuleBody.shape.symbol, ...tradingRuleBody.pick(LIMITS).partial().shape })
  .meta({ id: 'PlanLimits', description: 'Limits that are not set are left out.' });

export type PlanLimits = z.output<typeof planLimitsBody>;

const NEGATIVE_BALANCE =
  '`write-off`: negative balance protection. A debt from trading is written off once the account is flat.';

const CONVERT = 'Each night converts other balances into the currency of the plan, for this fee in percent.';

export const planChangeBody = z
  .strictObject({
    plan: planNameField.refine(
      (name) => name !== UNCHECKED,
      'is built in and has no terms; choose another name',
    ),
    ...termChanges.shape,
    ...limitChanges.shape,
    negativeBalance: choiceField(['write-off'])
      .nullable()
      .exactOptional()
      .meta({ description: NEGATIVE_BALANCE }),
    symbols: z
      .array(symbolField, SYMBOLS_MESSAGE)
      .min(1, SYMBOLS_MESSAGE)
      .max(MAX_SYMBOLS, SYMBOLS_MESSAGE)
      .exactOptional()
      .meta({ description: 'The symbols of `minMarginRate` and of the limits. Left out: all symbols.' }),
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
    if (change.symbols === undefined && change.maxPriceDifference != null)
      context.addIssue({
        code: 'custom',
        path: ['maxPriceDifference'],
        message: 'needs symbols, because each has prices of its own',
      });
    if (change.symbols === undefined) return;
    const other = [...TERM_NAMES, 'convert', 'decimals', 'negativeBalance'].find((name) => name in change);
    if (other !== undefined)
      context.addIssue({
        code: 'custom',
        path: [other],
        message: 'is for the whole plan; set it without symbols',
      });
    else if (!['minMarginRate', ...PLAN_LIMITS].some((name) => name in change))
      context.addIssue({
        code: 'custom',
        path: ['minMarginRate'],
        message: 'or a limit is required with symbols',
      });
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
    negativeBalance: z.enum(['write-off']).optional().meta({ description: NEGATIVE_BALANCE }),
    limits: z.array(planLimitsBody).optional().meta({
      description:
        'They count like trading rules for all accounts: the strictest applies, unless an account has an exception.',
    }),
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

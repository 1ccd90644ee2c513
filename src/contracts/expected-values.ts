import { z } from 'zod';
import { TERM_NAMES } from '../domain/plans';
import { ORDER_LIMITS } from '../domain/trading-rules';

/** The member `expected`, which makes a change depend on the values that its sender has read. */

/** The values that a change of each subject can expect. */
const EXPECTED = {
  order: ['quantity', 'limitPrice', 'stopPrice'],
  exits: ['stopLoss', 'stopLimit', 'trailingDistance', 'trailingStep', 'takeProfit'],
  rule: [
    'state',
    'stateReason',
    ...ORDER_LIMITS,
    'valueCurrency',
    'venues',
    'exceptions',
    'plan',
    ...TERM_NAMES,
    'marginRate',
    'minMarginRate',
    'changedAt',
  ],
  venue: ['state', 'stateReason', 'stopOrders'],
  plan: [...TERM_NAMES, 'convert', 'decimals', 'negativeBalance', 'minMarginRates', 'limits'],
  defaultPlan: ['defaultPlan'],
  account: ['displayName'],
  commission: ['perUnit', 'percent', 'minimum', 'currency', 'decimals'],
  swapRate: ['long', 'short', 'pointSize', 'daysPerYear', 'tripleDay'],
  closingPrice: ['price'],
  instrument: [
    'baseCurrency',
    'quoteCurrency',
    'lotSize',
    'tickSize',
    'minQuantity',
    'maxQuantity',
    'tradingHours',
    'timeZone',
    'venueSymbol',
    'calendar',
    'stopOrders',
    'multiplier',
    'settlement',
    'moneyDecimals',
    'marginRate',
    'maintenanceRate',
    'minMargin',
  ],
} as const;

const scalar = z.union([z.string(), z.number(), z.boolean(), z.null()]);

const shownValue = z.union([scalar, z.array(z.union([scalar, z.record(z.string(), scalar)]))]);

export function expectedField(
  subject: keyof typeof EXPECTED,
): z.ZodExactOptional<z.ZodRecord<z.ZodString, z.ZodUnknown>> {
  const names: readonly string[] = EXPECTED[subject];
  return z
    .record(z.string(), z.unknown(), { error: 'must be an object with the values that you have read' })
    .superRefine((values, context) => {
      for (const [name, value] of Object.entries(values)) {
        const refuse = (message: string): void => {
          context.addIssue({ code: 'custom', path: [name], message });
        };
        if (!names.includes(name)) refuse(`is not known; use ${names.join(', ')}`);
        else if (!shownValue.safeParse(value).success)
          refuse('must be the value as the API shows it, or null');
      }
    })
    .exactOptional()
    .meta({
      description: `The values that you have read, with null for those that were not set: any of ${names.map((name) => `\`${name}\``).join(', ')}. If one has changed, the answer is CHANGED_MEANWHILE.`,
    });
}

export const changedValuesField = z
  .array(z.strictObject({ name: z.string(), expected: z.unknown(), present: z.unknown() }))
  .optional()
  .meta({ description: 'CHANGED_MEANWHILE: each value of `expected` that differs from the stored one.' });

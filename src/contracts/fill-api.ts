import { z } from 'zod';
import { FILL_CAUSES } from '../domain/fill-outcome';
import { SIDES } from '../domain/order';
import {
  accountIdField,
  amountField,
  byField,
  clientOrderIdField,
  cursorField,
  dayField,
  groupIdField,
  limitField,
  NEEDS_DAY,
  nextCursorField,
  pageQuery,
  symbolField,
  timestampField,
  utcField,
} from './fields';

/** The queries and answers of `GET /v1/fills` and `GET /v1/operator/fills`. */

export const fillListQuery = z
  .strictObject({
    symbol: symbolField.optional(),
    clientOrderId: clientOrderIdField.optional(),
    from: timestampField
      .optional()
      .meta({ description: 'Only fills that were executed at this time or later.' }),
    to: timestampField.optional().meta({ description: 'Only fills that were executed before this time.' }),
    day: dayField.optional().meta({ description: 'Only fills of this trading day.' }),
    by: byField,
    cursor: cursorField,
    limit: limitField,
  })
  .refine(({ day, by }) => by === undefined || day !== undefined, { path: ['day'], error: NEEDS_DAY });

export const feesField = z
  .array(z.strictObject({ currency: z.string(), amount: amountField }))
  .optional()
  .meta({
    description:
      'The sum of its fees in each currency: negative if the account pays. Absent until a fee is reported.',
  });

export const commissionField = z.strictObject({ currency: z.string(), amount: amountField }).optional().meta({
  description:
    'What the firm charges for it now: negative, and not a part of `fees`. Absent if the order has no commission.',
});

export const fillBody = z
  .strictObject({
    source: z.string().meta({ description: 'The source that reported the fill.', examples: ['SIM'] }),
    executionId: z.string(),
    clientOrderId: clientOrderIdField,
    symbol: symbolField,
    side: z.enum(SIDES),
    quantity: amountField.meta({ description: 'As first reported.' }),
    price: amountField.meta({ description: 'As first reported.' }),
    effectiveQuantity: amountField.meta({
      description: 'What counts in the position: the corrected quantity after a correction, 0 after a bust.',
    }),
    effectivePrice: amountField,
    amendedBy: z.string().nullable().meta({
      description: 'The execution id of the latest bust or correction. Null if there is none.',
    }),
    executedAt: utcField,
    bookedAt: utcField,
    fees: feesField,
    commission: commissionField,
    cause: z.enum(FILL_CAUSES).optional().meta({
      description:
        "What its order was for: a role in a group, a close, a close-out, or else a client's or an operator's `order`. Absent only in days that an earlier release has closed.",
    }),
    groupId: groupIdField.optional().meta({ description: 'The order group that has placed its order.' }),
    realisedProfit: amountField.optional().meta({
      description:
        'What it adds to the P&L of its position, before fees. A bust or correction of an earlier fill can change it. Absent if it closes nothing.',
    }),
    profitCurrency: z.string().optional().meta({
      description:
        'That of `realisedProfit`: the quote currency. Absent without it, or without an instrument.',
    }),
    displayProfit: z.strictObject({ amount: amountField, currency: z.string() }).optional().meta({
      description:
        '`realisedProfit` for a message to the client: rounded, and in the currency of a margin account if there was a rate. It is not booked.',
    }),
  })
  .meta({ id: 'Fill' });

export type FillBody = z.output<typeof fillBody>;

export const fillPageBody = z
  .strictObject({ fills: z.array(fillBody), nextCursor: nextCursorField })
  .meta({ id: 'FillPage', description: 'Fills, the latest execution first.' });

export const allFillsQuery = pageQuery.extend({
  accountId: accountIdField.optional(),
  symbol: fillListQuery.shape.symbol,
  clientOrderId: fillListQuery.shape.clientOrderId,
  from: fillListQuery.shape.from,
  to: fillListQuery.shape.to,
});

const accountFillBody = fillBody
  .extend({
    accountId: accountIdField,
    notional: amountField.meta({ description: 'Effective quantity × effective price × multiplier.' }),
    currency: z
      .string()
      .nullable()
      .meta({ description: 'That of the notional. Null without an instrument.' }),
  })
  .meta({ id: 'AccountFill' });

export type AccountFill = z.output<typeof accountFillBody>;

export const allFillsBody = z
  .strictObject({ fills: z.array(accountFillBody), nextCursor: nextCursorField })
  .meta({ id: 'AllFillsPage', description: 'Fills of all accounts, the latest execution first.' });

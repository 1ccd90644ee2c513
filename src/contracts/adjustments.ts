import { z } from 'zod';
import { ADJUSTMENT_KINDS, type AdjustmentKind } from '../domain/adjustment';
import {
  accountIdField,
  amountField,
  choiceField,
  cursorField,
  decimalField,
  foreignIdField,
  limitField,
  nextCursorField,
  quantityField,
  reasonField,
  symbolField,
  timestampField,
  utcField,
} from './fields';

/** Changes of positions without a trade: the bodies and queries of `/v1/operator/adjustments`. */

const ID_MESSAGE = 'must be 1 to 128 letters, digits or . _ : -, starting with a letter or digit';

export const adjustmentIdField = z
  .string({ error: ID_MESSAGE })
  .regex(/^[A-Za-z0-9][A-Za-z0-9._:-]{0,127}$/, ID_MESSAGE)
  .meta({ examples: ['split-2026-03-14'] });

const RATIO_MESSAGE = 'must be the new and the old number of units, such as "2:1"';

export const ratioField = z
  .string({ error: RATIO_MESSAGE })
  .regex(/^[1-9]\d{0,8}:[1-9]\d{0,8}$/, RATIO_MESSAGE)
  .meta({ examples: ['2:1'] });

type Term = 'quantity' | 'price' | 'ratio' | 'lotSize' | 'newSymbol' | 'source' | 'at';

/** What each kind needs and may have. */
const TERMS: Readonly<
  Record<AdjustmentKind, { readonly needs: readonly Term[]; readonly allows: readonly Term[] }>
> = {
  OPENING_BALANCE: { needs: ['quantity', 'price'], allows: ['source', 'at'] },
  TRANSFER: { needs: ['quantity'], allows: ['price', 'source', 'at'] },
  FEE: { needs: ['quantity'], allows: ['source', 'at'] },
  SPLIT: { needs: ['ratio'], allows: ['lotSize', 'price', 'at'] },
  RENAMING: { needs: ['newSymbol'], allows: [] },
  OTHER: { needs: ['quantity'], allows: ['price', 'source', 'at'] },
};
const ALL_TERMS: readonly Term[] = ['quantity', 'price', 'ratio', 'lotSize', 'newSymbol', 'source', 'at'];

export const adjustmentRequestBody = z
  .strictObject({
    id: adjustmentIdField.meta({ description: 'Chosen by you, so that it is entered only once.' }),
    accountId: accountIdField,
    symbol: symbolField,
    kind: choiceField(ADJUSTMENT_KINDS),
    quantity: decimalField
      .refine((text) => text !== '0', { error: 'must not be zero' })
      .exactOptional()
      .meta({ description: 'What is added to the position; negative if something is taken away.' }),
    price: decimalField.exactOptional().meta({
      description:
        'At which the quantity counts. Left out: the average price, and no profit. For a `SPLIT`, the price at which the rest is paid out.',
    }),
    ratio: ratioField.exactOptional(),
    lotSize: quantityField.exactOptional().meta({
      description: 'After a `SPLIT`, only whole lots stay. The rest is an adjustment of its own.',
    }),
    newSymbol: symbolField.exactOptional(),
    source: foreignIdField.exactOptional().meta({
      description:
        'The source whose statements contain the quantity. Left out: those of all sources of the venue `main`.',
    }),
    at: timestampField.exactOptional().meta({
      description:
        'When it takes effect: before the fills that were executed then or later. Left out: now, or before all fills for an `OPENING_BALANCE`.',
    }),
    reason: reasonField,
  })
  .superRefine((body, context) => {
    const { needs, allows } = TERMS[body.kind];
    const refuse = (field: Term, message: string): void => {
      context.addIssue({ code: 'custom', path: [field], message });
    };
    for (const term of ALL_TERMS) {
      if (needs.includes(term) && body[term] === undefined) refuse(term, `is required for ${body.kind}`);
      if (![...needs, ...allows].includes(term) && body[term] !== undefined)
        refuse(term, `must be left out for ${body.kind}`);
    }
    if (body.kind === 'FEE' && body.quantity?.startsWith('-') === false)
      refuse('quantity', 'must be below zero, because a fee is taken away');
    if (body.newSymbol === body.symbol) refuse('newSymbol', 'must be another symbol');
  })
  .meta({ id: 'AdjustmentRequest' });

export type AdjustmentRequest = z.output<typeof adjustmentRequestBody>;

export const adjustmentBody = z
  .strictObject({
    id: adjustmentIdField,
    accountId: accountIdField,
    symbol: symbolField,
    kind: z.enum(ADJUSTMENT_KINDS),
    quantity: amountField.optional(),
    price: amountField.optional(),
    ratio: ratioField.optional(),
    lotSize: amountField.optional(),
    newSymbol: symbolField.optional(),
    source: z.string().optional(),
    at: utcField.optional().meta({ description: 'When it takes effect.' }),
    reason: z.string(),
    proposedBy: z.string(),
    proposedAt: utcField,
    decision: z
      .strictObject({ isBooked: z.boolean(), by: z.string(), reason: z.string(), at: utcField })
      .nullable()
      .meta({ description: 'What a second operator has decided. Null: nothing yet.' }),
  })
  .meta({
    id: 'Adjustment',
    description: 'A change of a position without a trade. Two people decide about it.',
  });

export type AdjustmentBody = z.output<typeof adjustmentBody>;

export const adjustmentPageBody = z
  .strictObject({ adjustments: z.array(adjustmentBody), nextCursor: nextCursorField })
  .meta({ id: 'AdjustmentPage', description: 'Adjustments, the latest proposal first.' });

export const adjustmentListQuery = z.strictObject({
  accountId: accountIdField.optional(),
  symbol: symbolField.optional(),
  open: z
    .literal('true', { error: 'must be true or left out' })
    .optional()
    .meta({ description: 'Only those that nobody has decided about.' }),
  cursor: cursorField,
  limit: limitField,
});

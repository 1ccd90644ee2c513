import { z } from 'zod';
import { CHARGE_KINDS } from '../domain/money';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  choiceField,
  clientOrderIdField,
  currencyField,
  quantityField,
  reasonField,
  utcField,
} from './fields';

/** The bodies of `/v1/operator/charges`. */

const terms = {
  chargeId: clientOrderIdField.meta({
    description:
      'Your idempotency key for this charge. It is unique within the account and never expires. The client sees it.',
  }),
  kind: choiceField(CHARGE_KINDS),
  accountId: accountIdField,
  currency: currencyField,
};

export const chargeRequestBody = z
  .strictObject({
    ...terms,
    debit: quantityField.exactOptional().meta({ description: 'What the account pays to the firm.' }),
    credit: quantityField.exactOptional().meta({ description: 'What the firm pays to the account.' }),
    allowCloseOut: allowCloseOutField,
    reason: reasonField,
  })
  .refine(({ debit, credit }) => (debit === undefined) !== (credit === undefined), {
    path: ['debit'],
    error: 'or a credit is required, but not both',
  })
  .meta({ id: 'ChargeRequest' });

export type ChargeRequest = z.output<typeof chargeRequestBody>;

export const chargeBody = z
  .strictObject({
    ...terms,
    debit: amountField.exactOptional(),
    credit: amountField.exactOptional(),
    reason: z.string(),
    by: z.string(),
    at: utcField,
  })
  .meta({ id: 'Charge' });

export type ChargeBody = z.output<typeof chargeBody>;

export const pendingChargeBody = z
  .strictObject({ chargeId: clientOrderIdField, outcome: z.literal('pending'), detail: z.string() })
  .meta({ id: 'PendingCharge' });

import { z } from 'zod';
import { TRANSFER_KINDS } from '../domain/money';
import {
  accountIdField,
  allowCloseOutField,
  amountField,
  choiceField,
  clientOrderIdField,
  currencyField,
  decimalField,
  reasonField,
  utcField,
} from './fields';

/** The bodies of `/v1/operator/transfers`. */

const terms = {
  transferId: clientOrderIdField.meta({
    description: 'Your idempotency key for this transfer. It is unique within the account and never expires.',
  }),
  kind: choiceField(TRANSFER_KINDS).meta({
    description:
      'A `WITHDRAWAL` and a `TRANSFER` are limited to what is available, and a trading rule can stop them. A `CORRECTION` is not checked.',
  }),
  accountId: accountIdField,
  toAccountId: accountIdField
    .exactOptional()
    .meta({ description: 'The account that receives a `TRANSFER`.' }),
  currency: currencyField,
};

export const transferRequestBody = z
  .strictObject({
    ...terms,
    amount: decimalField.meta({
      description:
        "Above zero, and a multiple of the currency's smallest unit. That of a `CORRECTION` can be negative.",
    }),
    allowCloseOut: allowCloseOutField,
    refuseDuplicate: z.boolean({ error: 'must be true or false' }).exactOptional().meta({
      description:
        'True: refuses it if another account has a booked transfer with the same `transferId`, `kind`, `currency` and `amount`. An ending such as `~2` does not count. That refusal does not use up the id.',
    }),
    reason: reasonField,
  })
  .superRefine(({ kind, accountId, toAccountId, amount }, context) => {
    const refuse = (field: string, message: string): void => {
      context.addIssue({ code: 'custom', path: [field], message });
    };
    if (amount === '0') refuse('amount', 'must not be zero');
    if (amount.startsWith('-') && kind !== 'CORRECTION')
      refuse('amount', 'must be above zero; only that of a CORRECTION can be negative');
    if (kind === 'TRANSFER' && [undefined, accountId].includes(toAccountId))
      refuse('toAccountId', 'must be the other account, which receives the TRANSFER');
    if (kind !== 'TRANSFER' && toAccountId !== undefined)
      refuse('toAccountId', 'is only allowed in a TRANSFER');
  })
  .meta({ id: 'TransferRequest' });

export type TransferRequest = z.output<typeof transferRequestBody>;

export const transferBody = z
  .strictObject({ ...terms, amount: amountField, reason: z.string(), by: z.string(), at: utcField })
  .meta({ id: 'Transfer' });

export type TransferBody = z.output<typeof transferBody>;

export const pendingTransferBody = z
  .strictObject({ transferId: clientOrderIdField, outcome: z.literal('pending'), detail: z.string() })
  .meta({ id: 'PendingTransfer' });

/** The `input` of a transfer's audit entry, from which a recovery restores it. */
export const transferDecision = z.object({
  request: transferRequestBody,
  /** What was available when it was refused. Null if it was booked. */
  refusedAvailable: z
    .string()
    .regex(/^-?\d+(\.\d+)?$/)
    .nullable(),
  /** Why nothing was available, if a trading rule has refused it. */
  stopped: z.string().exactOptional(),
  /** The symbols whose doubtful prices have limited what was available. */
  doubtful: z.string().exactOptional(),
  /** True if the receiving account was closed. `stopped` then has the reason. */
  isClosed: z.boolean().exactOptional(),
});

export type TransferDecision = z.output<typeof transferDecision>;

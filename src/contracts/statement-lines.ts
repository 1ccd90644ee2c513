import { z } from 'zod';
import { SIDES } from '../domain/order';
import type { ClockChange } from '../domain/time-zone';
import {
  accountIdField,
  choiceField,
  clientOrderIdField,
  currencyField,
  decimalField,
  foreignIdField,
  quantityField,
  timestampField,
} from './fields';

/** The lines of a statement after reading. Symbols and quantities are still those of the source. */

const BUSTED_MESSAGE = 'must be true or false';

/** A line of a statement that describes a trade. One without an id is matched by its content. */
export const statementTrade = z.strictObject({
  executionId: foreignIdField.exactOptional(),
  accountId: accountIdField.exactOptional(),
  clientOrderId: clientOrderIdField.exactOptional(),
  symbol: foreignIdField,
  side: choiceField(SIDES),
  quantity: quantityField,
  price: decimalField,
  executedAt: timestampField,
  busted: z
    .union([z.boolean(), z.literal('true'), z.literal('false')], { error: BUSTED_MESSAGE })
    .transform((value) => value === true || value === 'true')
    .default(false),
});

export type StatementTrade = z.output<typeof statementTrade>;

/** A line that describes a position at the end of the statement. */
export const statementPosition = z.strictObject({
  accountId: accountIdField,
  symbol: foreignIdField,
  position: decimalField,
});

export type StatementPosition = z.output<typeof statementPosition>;

export interface StatementContent {
  readonly trades: readonly StatementTrade[];
  readonly positions: readonly StatementPosition[];
}

/** A fee of a trade. Negative amounts are charged, positive ones are rebates. */
export const statementFee = z.strictObject({ amount: decimalField, currency: currencyField.exactOptional() });

export type StatementFee = z.output<typeof statementFee>;

export const CASH_KINDS = [
  'FEE',
  'FINANCING',
  'DIVIDEND',
  'TAX',
  'CONVERSION',
  'OTHER',
  'DEPOSIT',
  'WITHDRAWAL',
  'TRANSFER',
] as const;

/** A line that moves money without a trade. A positive amount raises the balance. */
export const statementCash = statementFee.extend({
  kind: choiceField(CASH_KINDS),
  movementId: foreignIdField.exactOptional(),
  accountId: accountIdField.exactOptional(),
  occurredAt: timestampField,
});

export type StatementCash = z.output<typeof statementCash>;

/** A running balance, or the closing balance if it has no time. */
export const statementBalance = statementFee.extend({
  accountId: accountIdField.exactOptional(),
  at: timestampField.exactOptional(),
});

export type StatementBalance = z.output<typeof statementBalance>;

export interface TradeEntry {
  readonly trade: StatementTrade;
  /** True if the same trade may follow again, as in a drop copy. */
  readonly mayRepeat?: true;
  /** True if `executedAt` is the beginning of a day, because the file has no time of day. */
  readonly isDateOnly?: true;
  /** Present if its time is local, and the clocks change within a day. `executedAt` is then the first moment that it can mean. */
  readonly clockChange?: ClockChange;
  /** True if it cancels or corrects a trade of an earlier statement. */
  readonly isCancellation?: true;
  /** Absent if the file doesn't say. */
  readonly fees?: readonly StatementFee[];
}

export type StatementEntry =
  | TradeEntry
  | { readonly position: StatementPosition }
  | { readonly cash: StatementCash }
  | { readonly balance: StatementBalance };

/** The settings of a source that decide how its money is compared. */
export const moneySettings = {
  compareMoney: z.boolean().exactOptional().meta({
    description: 'If `true`, fees, cash rows and closing balances are compared with the books.',
  }),
  currency: currencyField.exactOptional().meta({
    description:
      "The currency of amounts that don't name one. `QUOTE` is the second currency of each row's pair.",
  }),
  balanceTolerance: z
    .string()
    .regex(/^\d{1,20}(?:\.\d{1,18})?$/, 'must be a decimal string of at least zero, such as "0.05"')
    .exactOptional()
    .meta({ description: 'How far a closing balance may differ from the books. Default: 0.' }),
};

import { z } from 'zod';
import { SETTLEMENTS } from '../domain/settlement';
import { balanceBody } from './balances';
import { POSITION_EXIT_FIELDS } from './exit-changes';
import { accountIdField, amountField, symbolField, utcField } from './fields';
import { marginBody } from './margin';

/** The answer of `/v1/account`. */

const snapshotBalance = z
  .strictObject({
    ...balanceBody.shape,
    payable: amountField.meta({
      description:
        "What can be withdrawn, rounded down to the currency's smallest unit. 0 while withdrawals are stopped. A position without a good price counts as lost.",
    }),
    lastSequence: z
      .int()
      .meta({ description: 'The `sequence` of the latest entry that `balance` includes.' }),
  })
  .meta({ id: 'SnapshotBalance' });

const snapshotPosition = z
  .strictObject({
    symbol: symbolField,
    quantity: amountField.meta({ description: 'Positive if long, negative if short.' }),
    averagePrice: amountField,
    multiplier: amountField,
    currency: z.string().nullable().meta({ description: 'The quote currency. Null without an instrument.' }),
    settlement: z.enum(SETTLEMENTS).nullable().meta({
      description:
        'What the equity counts: the unrealised P&L (`profit`), the whole value (`full`), or only the balances (`spot`).',
    }),
    price: amountField.nullable().meta({
      description: 'The mid price that the equity uses. Null if there is none, and for `spot`.',
    }),
    unrealisedProfit: amountField
      .nullable()
      .meta({ description: 'At `price`, in `currency`, before fees. Null without a price.' }),
    ...POSITION_EXIT_FIELDS,
  })
  .meta({ id: 'SnapshotPosition' });

export const accountSnapshotBody = z
  .strictObject({
    accountId: accountIdField,
    plan: z.string().nullable(),
    closedAt: utcField.nullable(),
    margin: marginBody,
    balances: z.array(snapshotBalance).meta({ description: 'Ordered by currency.' }),
    positions: z.array(snapshotPosition).meta({ description: 'The open ones, ordered by symbol.' }),
    lastMoneyEvent: z.int().meta({
      description:
        'The `Last-Event-ID` from which `GET /v1/money/events` misses nothing. Skip its events up to the `lastSequence` of their balance.',
    }),
  })
  .meta({ id: 'AccountSnapshot' });

export type AccountSnapshot = z.output<typeof accountSnapshotBody>;

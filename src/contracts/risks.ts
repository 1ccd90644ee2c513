import { z } from 'zod';
import { SIDES } from '../domain/order';
import {
  accountIdField,
  amountField,
  choiceField,
  currencyField,
  decimalField,
  symbolField,
  utcField,
} from './fields';

/** The accounts that may cost the firm money, and how much more an account may trade. */

const RISK_KINDS = [
  'CLOSING',
  'UNCOVERED',
  'UNKNOWN',
  'MARGIN_CALL',
  'DEBT',
  'UNVALUED',
  'NO_TERMS',
  'NO_STOP',
  'CLOSED_OUT',
] as const;

export const riskQuery = z.strictObject({
  accountId: accountIdField.optional(),
  symbol: symbolField.optional().meta({ description: 'Only accounts that hold this symbol.' }),
  only: choiceField(['levels']).optional().meta({
    description: 'Only the first four kinds, which are quick to find. The other parameters imply it.',
  }),
});

export type RiskQuery = z.output<typeof riskQuery>;

const riskBody = z
  .strictObject({
    kind: z.enum(RISK_KINDS).meta({
      description:
        '`CLOSING` and `UNCOVERED`: below the maintenance margin, with and without the close-out. `UNKNOWN` and `MARGIN_CALL`: that level. ' +
        '`UNKNOWN` also has the accounts that only a doubt about a price keeps at `OK`. ' +
        '`DEBT`: a negative equity. `UNVALUED`: an account without margin may be in debt, but lacks a price, or there are too many. ' +
        '`NO_TERMS`: positions without a plan, margin or the cash check. ' +
        '`NO_STOP`: a stop loss does not protect its position. `CLOSED_OUT`: a closing order of this trading day.',
    }),
    count: z.int().meta({ description: 'Orders for the last two kinds, otherwise accounts.' }),
    first: z
      .array(
        z.strictObject({
          accountId: accountIdField,
          displayName: z.string().nullable(),
          clientOrderId: z.string().nullable(),
          detail: z
            .string()
            .nullable()
            .meta({ description: 'What a close-out waits for or has traded, or what is wrong with a stop.' }),
          since: utcField.nullable(),
          currency: currencyField.nullable(),
          equity: amountField.nullable().meta({ description: 'The present one.' }),
          initialMargin: amountField.nullable(),
          maintenanceMargin: amountField.nullable(),
        }),
      )
      .meta({ description: 'The three worst or latest.' }),
  })
  .meta({ id: 'Risk' });

export type Risk = z.output<typeof riskBody>;

const closedHoldersBody = z
  .strictObject({
    count: z.int(),
    first: z
      .array(z.strictObject({ accountId: accountIdField, holds: z.array(z.string()) }))
      .meta({ description: 'The three that were closed last, with their balances and positions in words.' }),
  })
  .meta({
    id: 'ClosedHolders',
    description:
      'Closed accounts that hold something. Left out if there is none, or the request has a parameter.',
  });

export type ClosedHolders = z.output<typeof closedHoldersBody>;

export const riskListBody = z
  .strictObject({ risks: z.array(riskBody), closedAccounts: closedHoldersBody.exactOptional() })
  .meta({ id: 'RiskList', description: 'The most urgent kind first. Kinds without a case are left out.' });

export const allowedQuantityQuery = z.strictObject({
  accountId: accountIdField,
  symbol: symbolField,
  side: choiceField(SIDES),
  limitPrice: decimalField.optional(),
});

export const allowedQuantityBody = z
  .strictObject({
    allowedQuantity: amountField.nullable().meta({ description: 'Null if nothing limits it.' }),
    code: z.string().nullable().meta({
      description:
        'The refusal of a larger order. `OVERLOADED`: fills are booked late, so an order needs `reduceOnly`.',
    }),
  })
  .meta({ id: 'AllowedQuantity' });

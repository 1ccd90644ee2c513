import { z } from 'zod';
import { LEVELS } from '../domain/margin/level';
import { SIDES } from '../domain/order';
import { accountQuery } from './accounts';
import {
  accountIdField,
  amountField,
  choiceField,
  currencyField,
  decimalField,
  nextCursorField,
  pageQuery,
  quantityField,
  symbolField,
  utcField,
} from './fields';

/** The equity and margin of accounts, and what an order would add. */

const figure = (description: string): z.ZodNullable<z.ZodString> =>
  amountField.nullable().meta({ description });

const missingField = z
  .string()
  .optional()
  .meta({
    description: 'Only if a figure is not known: one thing that it lacks.',
    examples: ['a good price of ES'],
  });

const marginFields = {
  currency: currencyField.nullable().meta({
    description: 'The currency of all figures. For an account without margin: that of its first entry.',
  }),
  equity: figure('The balances and the value of the positions, at mid prices.'),
  initialMargin: figure('The margin of the positions. Below it, the account gets a margin call.'),
  maintenanceMargin: figure('Below it, the account is due to be closed out.'),
  usedMargin: figure('The initial margin, and what open orders and their commissions may add.'),
  available: figure('The equity less the used margin. It can be negative.'),
  level: z.enum(['OK', 'MARGIN_CALL', 'CLOSE_OUT', 'UNKNOWN']).nullable().meta({
    description:
      'It follows the figures within about a second. Null for an account without margin, which has only its equity.',
  }),
  closeOut: z.boolean().meta({ description: 'True if Tekil closes positions at the level `CLOSE_OUT`.' }),
  missing: missingField,
};

export const marginBody = z.strictObject(marginFields).meta({ id: 'Margin' });

const accountMarginBody = z
  .strictObject({
    accountId: accountIdField,
    ...marginFields,
    obstacle: z.string().optional().meta({
      description:
        'Why its close-out waits. At any level, it can instead name a task that fails for the account, or the doubtful price or spread that alone saves it.',
    }),
  })
  .meta({ id: 'AccountMargin' });

export type AccountMargin = z.output<typeof accountMarginBody>;

export const marginPageBody = z
  .strictObject({ accounts: z.array(accountMarginBody), nextCursor: nextCursorField })
  .meta({
    id: 'AccountMarginPage',
    description:
      'Worst first: `CLOSE_OUT` and `UNKNOWN`, then by equity divided by maintenance margin. Among more than 1,000 accounts, that is the ratio at their last valuation. Prices can move an account to another page.',
  });

export const marginWarningBody = z.strictObject({
  kind: z.enum(['CLOSE_OUT', 'UNKNOWN', 'NEGATIVE']).meta({
    description: '`NEGATIVE`: the equity is negative at another level, such as after a close-out.',
  }),
  count: z.int(),
  accountIds: z.array(accountIdField).meta({ description: 'The first four.' }),
  oldestAt: utcField.nullable(),
});

export type MarginWarning = z.output<typeof marginWarningBody>;

export const marginQuery = pageQuery.extend({
  accountId: accountIdField.optional().meta({ description: 'Only this account, even if it has no margin.' }),
  accountIds: accountQuery.shape.accountId,
  equity: choiceField(['negative']).optional().meta({ description: 'Only accounts that owe money.' }),
});

const entryFields = {
  number: z.int().positive().meta({ description: 'A later entry has a higher one. There are gaps.' }),
  accountId: accountIdField,
  recordedAt: utcField,
};

const judgedFigures = {
  equity: figure('At the prices. If one of them was not good, all figures are those of the best case.'),
  initialMargin: marginFields.initialMargin,
  maintenanceMargin: marginFields.maintenanceMargin,
};

export const marginEvent = z
  .strictObject({
    ...entryFields,
    type: z.literal('MARGIN_CHANGED'),
    detail: z.strictObject({
      level: z.enum(LEVELS),
      previousLevel: z.enum(LEVELS),
      currency: currencyField,
      ...judgedFigures,
    }),
  })
  .meta({ id: 'MarginEvent' });

export type MarginEvent = z.output<typeof marginEvent>;

const closingEvidence = z
  .looseObject({
    clientOrderId: z.string(),
    symbol: symbolField,
    side: z.enum(SIDES),
    quantity: amountField,
    currency: currencyField,
    ...judgedFigures,
    prices: z.record(z.string(), amountField.nullable()),
    bestCase: z
      .looseObject({ equity: amountField, initialMargin: amountField, maintenanceMargin: amountField })
      .optional(),
    bands: z
      .record(
        z.string(),
        z.looseObject({ low: amountField.nullable(), high: amountField.nullable(), isDoubtful: z.boolean() }),
      )
      .optional(),
    profits: z.record(z.string(), amountField).optional().meta({
      description: 'The unrealised P&L of each position in the best case. The lowest is closed first.',
    }),
    cancelled: z.array(z.string()).optional().meta({ description: 'The orders that were cancelled for it.' }),
    passedOver: z
      .array(z.looseObject({ symbol: symbolField, venue: z.string(), obstacle: z.string() }))
      .optional()
      .meta({ description: 'Only for operators: the holdings that could not be closed.' }),
  })
  .meta({ description: 'The order and its cause. An entry of 0.6.0 lacks the optional members.' });

const historyEntry = z
  .union([
    marginEvent,
    z.strictObject({ ...entryFields, type: z.literal('CLOSING_ORDER'), detail: closingEvidence }),
  ])
  .meta({ id: 'MarginHistoryEntry' });

export type MarginHistoryEntry = z.output<typeof historyEntry>;

export const marginHistoryBody = z
  .strictObject({ entries: z.array(historyEntry), nextCursor: nextCursorField })
  .meta({ id: 'MarginHistory' });

export const marginHistoryQuery = pageQuery.extend({ accountId: accountIdField });

export const closeOutPriceQuery = z.strictObject({ accountId: accountIdField, symbol: symbolField });

export const closeOutPriceBody = z
  .strictObject({
    price: figure('A mid price. Null if there is none between a tenth and ten times the present one.'),
    isKnown: z.boolean().meta({ description: 'False if the account has no margin or cannot be valued.' }),
    isReached: z.boolean().optional().meta({
      description: 'True if the equity is below the maintenance margin already, so there is no price.',
    }),
  })
  .meta({ id: 'CloseOutPrice' });

export type CloseOutPrice = z.output<typeof closeOutPriceBody>;

export const orderCostQuery = z.strictObject({
  accountId: accountIdField,
  symbol: symbolField,
  side: choiceField(SIDES),
  quantity: quantityField,
  price: decimalField
    .optional()
    .meta({ description: 'The expected price. Only a commission in percent needs it.' }),
});

export type OrderCostQuery = z.output<typeof orderCostQuery>;

export const orderCostBody = z
  .strictObject({
    margin: z
      .strictObject({
        currency: currencyField,
        required: figure('What the order adds to the used margin, with its commission.'),
        available: figure('The equity less the used margin, without the order.'),
        missing: missingField,
      })
      .nullable()
      .meta({ description: 'Null for an account without margin.' }),
    commission: z
      .strictObject({
        currency: currencyField,
        amount: figure('What the whole quantity costs, as a positive amount. Null if it needs a `price`.'),
      })
      .nullable()
      .meta({ description: 'Null if the order is free.' }),
  })
  .meta({ id: 'OrderCost' });

export type OrderCost = z.output<typeof orderCostBody>;

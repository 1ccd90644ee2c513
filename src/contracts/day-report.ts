import { z } from 'zod';
import { ADJUSTMENT_KINDS } from '../domain/adjustment';
import { dayBalanceBody } from './balances';
import {
  accountIdField,
  amountField,
  choiceField,
  dayField,
  monthField,
  nextCursorField,
  pageQuery,
  symbolField,
  utcField,
} from './fields';
import { fillBody } from './fill-api';
import { orderBody } from './order-api';
import { differenceBody } from './differences';

/** The end of a trading day: what the books of an account say about it. */

const heldBody = z.strictObject({ quantity: amountField, averagePrice: amountField.nullable() });

const positionOfDay = z.strictObject({
  symbol: symbolField,
  currency: z.string().nullable().meta({ description: 'That of the prices. Null without an instrument.' }),
  opening: heldBody,
  closing: heldBody,
  realisedProfit: amountField,
  closingPrice: amountField
    .nullable()
    .optional()
    .meta({ description: 'With `valuation`, if the position is open. Null if it is missing.' }),
  unrealisedProfit: amountField
    .nullable()
    .optional()
    .meta({ description: 'At `closingPrice`. Absent for `spot`, whose coins are a balance.' }),
  swap: z
    .strictObject({
      rate: amountField.meta({ description: 'Negative if the account pays.' }),
      unit: z.enum(['points', 'percent']).meta({ description: 'Points for each day, or percent a year.' }),
      days: z.int(),
    })
    .optional()
    .meta({ description: 'The terms of the night that ends the report.' }),
  broker: z
    .array(z.strictObject({ source: z.string(), quantity: amountField, at: utcField }))
    .meta({ description: 'What the statements of the day say.' }),
});

/** Something that belongs to an earlier day if it arrived after that day was closed. */
const ownDay = {
  day: dayField.meta({
    description:
      'The trading day to which it belongs. Before that of the report: it arrived after that day was closed.',
  }),
};

const tradeOfDay = fillBody.omit({ displayProfit: true }).extend({
  ...ownDay,
  closeOut: z
    .boolean()
    .optional()
    .meta({ description: 'True if a close-out has placed its order; otherwise absent.' }),
});

const orderOfDay = orderBody.pick({
  ...{ clientOrderId: true, symbol: true, side: true, quantity: true, type: true },
  ...{ limitPrice: true, stopPrice: true, timeInForce: true, expireAt: true },
  ...{ status: true, cumulativeQuantity: true, acceptedAt: true },
});

export type OrderOfDay = z.output<typeof orderOfDay>;

const changeOfDay = z.strictObject({
  ...ownDay,
  symbol: symbolField,
  type: z.enum(['BUST', 'CORRECT', ...ADJUSTMENT_KINDS]),
  id: z.string().meta({ description: 'Of the execution or the adjustment.' }),
  refExecutionId: z.string().nullable().meta({ description: 'The fill that was busted or corrected.' }),
  quantity: amountField.nullable(),
  price: amountField.nullable(),
  reason: z.string().nullable(),
  at: utcField,
});

const closedBody = z
  .strictObject({ by: z.string(), reason: z.string(), at: utcField })
  .nullable()
  .meta({ description: 'Null: the day is open, and the report can still change.' });

const valuationBody = z
  .strictObject({
    currency: z.string(),
    balance: amountField
      .nullable()
      .meta({ description: 'All closing balances, converted at the closing prices.' }),
    positionCost: amountField.optional().meta({
      description: 'What the positions with the settlement `full` have cost. Absent if that is nothing.',
    }),
    unrealisedProfit: amountField.nullable(),
    equity: amountField
      .nullable()
      .meta({ description: 'The sum of `balance`, `positionCost` and `unrealisedProfit`.' }),
    initialMargin: amountField
      .nullable()
      .meta({ description: 'Without open orders. Null in an account without margin.' }),
    freeMargin: amountField.nullable().meta({ description: '`equity` less `initialMargin`.' }),
    missing: z.string().optional().meta({ description: 'One thing for lack of which all figures are null.' }),
  })
  .meta({
    id: 'DayValuation',
    description: 'The account at the closing prices. Only for a day that has a night.',
  });

export type DayValuation = z.output<typeof valuationBody>;

export const dayReportBody = z
  .strictObject({
    accountId: accountIdField,
    day: dayField,
    from: utcField,
    to: utcField,
    closed: closedBody,
    coveredBy: dayField.optional().meta({ description: 'The later day that was closed instead.' }),
    replaces: z
      .array(z.strictObject({ day: dayField, closedAt: utcField }))
      .optional()
      .meta({
        description: 'Closed reports that were lost in a restore, and from which this one may differ.',
      }),
    valuation: valuationBody.optional(),
    exchangeRates: z
      .array(z.strictObject({ symbol: z.string(), price: amountField }))
      .optional()
      .meta({
        description:
          'The closing prices that convert its other currencies in the night that ends the report.',
      }),
    realisedProfits: z
      .array(z.strictObject({ currency: z.string(), realisedProfit: amountField }))
      .meta({ description: 'Of the symbols whose currency is known.' }),
    balances: z.array(dayBalanceBody).optional().meta({ description: 'Left out if the account has none.' }),
    positions: z.array(positionOfDay),
    trades: z.array(tradeOfDay),
    changes: z
      .array(changeOfDay)
      .meta({ description: 'Adjustments, and busts and corrections of what earlier reports contain.' }),
    openOrders: z.array(orderOfDay).optional().meta({
      description:
        'The orders that were open at `to`, as they were then; oldest first. Absent if a release before 0.6.0 has closed the day.',
    }),
    open: z
      .strictObject({
        orders: z.array(orderBody),
        differences: z.array(differenceBody),
        adjustments: z.int().meta({ description: 'Proposed and not yet booked.' }),
      })
      .meta({ description: 'What was open when the report was made, up to 200 each.' }),
  })
  .meta({ id: 'DayReport', description: 'The end of a trading day of an account.' });

export type DayReport = z.output<typeof dayReportBody>;

const monthMembers = {
  month: monthField,
  lastEnded: z.strictObject({ day: dayField, valuation: valuationBody }).optional().meta({
    description: 'The last day that has a night, until the month has its own `valuation`.',
  }),
};

export const monthReportBody = dayReportBody.extend(monthMembers).meta({
  id: 'MonthReport',
  description:
    'The reports of the trading days of a month, added up. `day`, `closed`, `valuation`, `openOrders` and `open` are those of the last one.',
});

export type MonthReport = z.output<typeof monthReportBody>;

export type Report = DayReport & Partial<Pick<MonthReport, keyof typeof monthMembers>>;

export const clientDayBody = dayReportBody
  .omit({ open: true })
  .extend({
    closed: z
      .strictObject({ at: utcField })
      .nullable()
      .meta({ description: 'Null: the day is open, and the report can still change.' }),
    positions: z.array(positionOfDay.omit({ broker: true })),
    changes: z.array(changeOfDay.omit({ reason: true })),
  })
  .meta({ id: 'ClientDayReport', description: 'Your statement of a trading day.' });

export const clientMonthBody = clientDayBody.extend(monthMembers).meta({
  id: 'ClientMonthReport',
  description:
    'Your statements of a month, added up. `day`, `closed`, `valuation` and `openOrders` are those of the last one.',
});

type Without<T, Name extends keyof T> = Omit<T, Name> & Partial<Pick<T, Name>>;

/** A report as an operator or a client gets it. */
export interface ShownReport extends Omit<Without<Report, 'open'>, 'closed' | 'positions' | 'changes'> {
  readonly closed: Without<NonNullable<Report['closed']>, 'by' | 'reason'> | null;
  readonly positions: Without<Report['positions'][number], 'broker'>[];
  readonly changes: Without<Report['changes'][number], 'reason'>[];
}

/** Takes out what only the firm may know. All of a client's formats are made from the result. */
export function clientReport({ open: _open, ...report }: Report): ShownReport {
  return {
    ...report,
    closed: report.closed === null ? null : { at: report.closed.at },
    positions: report.positions.map(({ broker: _broker, ...position }) => position),
    changes: report.changes.map(({ reason: _reason, ...change }) => change),
  };
}

export const unresolvedBody = z
  .strictObject({
    accounts: z.array(
      z.strictObject({
        accountId: z.string().nullable().meta({ description: 'Null for what names no account.' }),
        breaks: z.int().meta({ description: 'Open differences with statements.' }),
        reports: z.int().meta({ description: 'Quarantined and unmatched reports without a decision.' }),
        adjustments: z.int().meta({ description: 'Proposed and not yet decided.' }),
        orders: z.int().meta({ description: 'Orders that need attention.' }),
      }),
    ),
  })
  .meta({
    id: 'Unresolved',
    description: 'What may still change the books. Up to 10,000 of each kind count.',
  });

export type Unresolved = z.output<typeof unresolvedBody>['accounts'][number];

export const dayListQuery = pageQuery.extend({ day: dayField });

export const dayListBody = z
  .strictObject({
    accounts: z.array(
      z.strictObject({
        accountId: accountIdField,
        closed: closedBody,
        coveredBy: dayField
          .optional()
          .meta({ description: 'The later day that was closed instead of this one.' }),
      }),
    ),
    nextCursor: nextCursorField,
  })
  .meta({
    id: 'DayList',
    description: 'The accounts that have ever traded or held money, and who has closed the day.',
  });

export type DayOfAccount = z.output<typeof dayListBody>['accounts'][number];

export const openDaysBody = z
  .strictObject({
    days: z.array(
      z.strictObject({
        day: dayField,
        accounts: z.int().meta({ description: 'Accounts with trades on that day for which it is open.' }),
      }),
    ),
  })
  .meta({ id: 'OpenDays' });

export type OpenDay = z.output<typeof openDaysBody>['days'][number];

export const dayReportQuery = z.strictObject({
  format: choiceField(['json', 'csv', 'page']).default('json').meta({
    description: '`csv`: the trades and changes. `page`: a page to print.',
  }),
});

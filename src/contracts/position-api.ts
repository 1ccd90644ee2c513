import { z } from 'zod';
import { ADJUSTMENT_KINDS } from '../domain/adjustment';
import { POSITION_EXIT_FIELDS } from './exit-changes';
import {
  accountIdField,
  amountField,
  byField,
  clientOrderIdField,
  dayField,
  NEEDS_DAY,
  nextCursorField,
  pageQuery,
  symbolField,
  timestampField,
  utcField,
} from './fields';

/** The queries and answers of `/v1/positions` and `/v1/profits`. The tests validate every answer against these schemas. */

export const positionBody = z.strictObject({
  accountId: accountIdField,
  symbol: symbolField,
  quantity: amountField.meta({ description: 'Positive if long, negative if short.' }),
  averagePrice: amountField.nullable().meta({
    description:
      'The average price of the open quantity, rounded to 18 decimal places (half to even). Null if the position is flat.',
  }),
  realisedProfit: amountField.meta({
    description: 'In the quote currency, with the multiplier and before fees.',
  }),
  multiplier: amountField.optional().meta({ description: 'The contract multiplier. Left out if it is 1.' }),
  updatedAt: utcField,
});

export const positionWithExitsBody = positionBody.extend(POSITION_EXIT_FIELDS).meta({ id: 'Position' });

export const positionPageBody = z
  .strictObject({ positions: z.array(positionWithExitsBody), nextCursor: nextCursorField })
  .meta({ id: 'PositionPage', description: 'Positions, ordered by symbol.' });

/** The query of `GET /v1/positions`. */
export const positionListQuery = pageQuery
  .extend({
    at: timestampField
      .optional()
      .meta({ description: 'The positions as they were known at this time, instead of the present ones.' }),
    day: dayField.optional().meta({ description: 'The positions at the end of this trading day.' }),
    by: byField,
  })
  .refine(({ at, day }) => at === undefined || day === undefined, {
    path: ['day'],
    error: 'must be left out if there is an "at"',
  })
  .refine(({ day, by }) => by === undefined || day !== undefined, { path: ['day'], error: NEEDS_DAY });

/** The query of `GET /v1/profits`. */
export const profitListQuery = pageQuery.extend({
  from: dayField.optional().meta({ description: 'The first day. In UTC, unless there is a `by`.' }),
  to: dayField.optional().meta({ description: 'The last day. In UTC, unless there is a `by`.' }),
  by: byField,
});

export const dailyProfitBody = z
  .strictObject({
    day: dayField.meta({
      description: 'In UTC, by the time at which Tekil booked the fills, unless the query has a `by`.',
    }),
    symbol: symbolField,
    realisedProfit: amountField.meta({
      description:
        'Realised on that day, in the quote currency. A bust or correction counts on the day it is booked.',
    }),
  })
  .meta({ id: 'DailyProfit' });

export type DailyProfit = z.output<typeof dailyProfitBody>;

export const profitPageBody = z
  .strictObject({ profits: z.array(dailyProfitBody), nextCursor: nextCursorField })
  .meta({ id: 'ProfitPage', description: 'Realised profits by day and symbol, the latest day first.' });

export const positionChangeBody = z
  .strictObject({
    sequence: z
      .int()
      .positive()
      .meta({ description: 'The number of this change: 1, 2, 3 … for each position, without gaps.' }),
    type: z.enum(['FILL', 'BUST', 'CORRECT']),
    source: z.string().meta({ description: 'The source that reported the execution.', examples: ['SIM'] }),
    executionId: z.string(),
    clientOrderId: clientOrderIdField,
    adjustment: z
      .strictObject({ kind: z.enum(ADJUSTMENT_KINDS), reason: z.string() })
      .optional()
      .meta({
        description:
          'Present if the position was adjusted without a trade. `type` is then `CORRECT`, `source` is empty, and the two ids are that of the adjustment.',
      }),
    quantity: amountField.meta({ description: 'The position after this change.' }),
    averagePrice: amountField
      .nullable()
      .meta({ description: 'The average price after this change. Null if the position is flat.' }),
    realisedProfit: amountField.meta({ description: 'The total realised profit after this change.' }),
    recordedAt: utcField,
  })
  .meta({ id: 'PositionChange', description: 'An execution and the position after it.' });

export const positionHistoryPageBody = z
  .strictObject({ changes: z.array(positionChangeBody), nextCursor: nextCursorField })
  .meta({ id: 'PositionHistoryPage', description: 'The changes of a position, newest first.' });

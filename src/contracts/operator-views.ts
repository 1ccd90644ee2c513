import { z } from 'zod';
import { SETTLEMENTS } from '../domain/settlement';
import { ORDER_STATUSES } from '../domain/order';
import { logEntryBody } from './audit-log';
import { REFUSAL_CODES } from './error-codes';
import { expectedField } from './expected-values';
import { setAsideBody } from './operator-api';
import {
  accountIdField,
  amountField,
  choiceField,
  clientOrderIdField,
  cursorField,
  foreignIdField,
  limitField,
  nextCursorField,
  pageQuery,
  noteField,
  reasonField,
  symbolField,
  timestampField,
  utcField,
} from './fields';
import { commissionField, feesField, fillBody } from './fill-api';
import { marginWarningBody } from './margin';
import { orderBody, orderEventBody, orderRequestBody, replaceRequestBody } from './order-api';
import { positionWithExitsBody, positionChangeBody } from './position-api';
import { venueQuantity } from './venues';
import { orderCheckBody } from './venues';

/** The queries and answers with which operators look at all accounts. */

const SEARCH_MESSAGE = 'must be 1 to 128 characters';
const searchField = z
  .string()
  .trim()
  .min(1, SEARCH_MESSAGE)
  .max(128, SEARCH_MESSAGE)
  .refine((text) => !text.includes('\0'), 'must not contain a NUL character')
  .optional();

export const orderSearchQuery = z.strictObject({
  accountId: accountIdField.optional(),
  symbol: symbolField.optional(),
  status: choiceField([...ORDER_STATUSES, 'open']).optional(),
  attention: z
    .literal('true', { error: 'must be true or left out' })
    .optional()
    .meta({ description: 'Only orders that need attention.' }),
  clientOrderId: clientOrderIdField.optional(),
  text: searchField.meta({
    description:
      'A part of the client order id, the account or the symbol, in upper or lower case. Looks through the latest million orders.',
  }),
  refusalCode: choiceField(REFUSAL_CODES).optional(),
  executionId: foreignIdField.optional().meta({ description: 'The id of a fill of the order.' }),
  requestId: foreignIdField
    .optional()
    .meta({ description: 'The `X-Request-Id` of a request about the order.' }),
  from: timestampField
    .optional()
    .meta({ description: 'Only orders accepted or refused at this time or later.' }),
  to: timestampField.optional().meta({ description: 'Only orders accepted or refused before this time.' }),
  cursor: cursorField,
  limit: limitField,
});

export const foundOrdersBody = z
  .strictObject({
    orders: z.array(
      orderBody.extend({ fees: feesField, commission: commissionField }).meta({ id: 'OrderWithFees' }),
    ),
    nextCursor: nextCursorField,
  })
  .meta({ id: 'FoundOrders', description: 'Orders, newest first.' });

/** The query of `GET /v1/operator/order-count`. */
export const orderCountQuery = orderSearchQuery.omit({ cursor: true, limit: true });

export const orderCountBody = z
  .strictObject({
    orders: z.int().meta({ description: 'The orders that match; at most 10,000 are counted.' }),
    openOrders: z.int().meta({ description: 'All orders that match and have not ended.' }),
    cancelsRequested: z
      .int()
      .meta({ description: 'Open orders for which the venue has not answered a cancel yet.' }),
    accounts: z.int().meta({ description: 'The accounts of the open orders.' }),
    accountIds: z.array(accountIdField).meta({ description: 'The first ten of these accounts.' }),
    protectiveStops: z
      .int()
      .exactOptional()
      .meta({ description: 'The open stops that protect a position. Left out if there is none.' }),
  })
  .meta({ id: 'OrderCount' });

export type OrderCount = z.output<typeof orderCountBody>;

const AFTER_MESSAGE = 'must be the sequence of an event, or 0';

/** The query of `GET /v1/operator/orders/{accountId}/{clientOrderId}/events`. */
export const orderEventQuery = z.strictObject({
  after: z
    .string({ error: AFTER_MESSAGE })
    .regex(/^\d{1,9}$/, AFTER_MESSAGE)
    .transform(Number)
    .default(0)
    .meta({ type: 'integer', minimum: 0, default: 0, description: 'Only events with a higher `sequence`.' }),
  limit: limitField,
});

export const orderEventListBody = z
  .strictObject({ events: z.array(orderEventBody) })
  .meta({ id: 'OrderEventList', description: 'Events of an order, oldest first.' });

const duplicateBody = z
  .strictObject({
    source: z.string().nullable().meta({ description: 'Null for a request of the client.' }),
    type: z.string().meta({
      description:
        'The type of the execution. For a request, `RETRY`, or `KEY_REUSED` if its content differed.',
    }),
    executionId: z.string().nullable(),
    count: z.int(),
    lastAt: utcField,
  })
  .meta({ id: 'Duplicate', description: 'What arrived again and changed nothing.' });

export type DuplicateBody = z.output<typeof duplicateBody>;

export const orderLifeBody = z
  .strictObject({
    order: orderBody,
    answer: z
      .strictObject({
        statusCode: z.int(),
        body: z.string().meta({ description: 'The exact text that every retry gets.' }),
        requestHash: z.string().meta({ description: 'SHA-256 of the normalised request, hexadecimal.' }),
        receivedAt: utcField.nullable(),
        answeredAt: utcField,
      })
      .nullable()
      .meta({ description: 'The first answer. Null if its row was deleted after the dedup window.' }),
    quote: z
      .record(z.string(), z.unknown())
      .nullable()
      .meta({ description: "The quote gate's verdict on the order, with the data behind it." }),
    events: z.array(orderEventBody).meta({
      description: 'The first 500 events. Each request has `askedBy` in its detail, if that is known.',
    }),
    duplicates: z
      .array(duplicateBody)
      .meta({ description: 'The latest 200, oldest first. Each minute has its own.' }),
    setAside: z.array(setAsideBody).meta({ description: 'Executions that were not applied.' }),
    actions: z.array(logEntryBody).meta({ description: 'What operators have done about it, newest first.' }),
    attention: z
      .array(z.string())
      .meta({ description: 'Every reason why the order needs attention, oldest first.' }),
    check: orderCheckBody.exactOptional(),
    unresolved: z
      .boolean()
      .meta({ description: 'True if the venue has failed to resolve the order, so an operator may end it.' }),
  })
  .meta({ id: 'OrderLife', description: 'Everything that the database knows about an order.' });

const runBody = z
  .strictObject({
    workflowId: z.string(),
    runId: z.string(),
    status: z.string().meta({ examples: ['RUNNING'] }),
    startedAt: utcField,
    closedAt: utcField.nullable(),
    activities: z.array(
      z.strictObject({
        name: z.string(),
        attempt: z.int(),
        lastFailure: z.string().nullable(),
        nextAttemptAt: utcField.nullable(),
      }),
    ),
  })
  .meta({
    id: 'WorkflowRun',
    description: 'The latest run of a workflow, and the activities that it waits for.',
  });

export type RunBody = z.output<typeof runBody>;

export const runListBody = z.strictObject({ runs: z.array(runBody) }).meta({ id: 'WorkflowRunList' });

const sentMessageBody = z.strictObject({ sentAt: utcField, raw: z.string() });

export const venueMessagesBody = z
  .strictObject({
    commands: z
      .array(
        z.strictObject({
          sentAt: utcField,
          content: z
            .record(z.string(), z.unknown())
            .meta({ description: 'The command, as the adapter got it.' }),
        }),
      )
      .meta({ description: 'What the venue was told.' }),
    reports: z
      .array(
        z.strictObject({
          receivedAt: utcField,
          raw: z.string().meta({ description: 'The message of the venue, as it came.' }),
          fault: z.string().nullable().meta({ description: 'Why it is set aside. Null if it is not.' }),
        }),
      )
      .meta({ description: 'What the venue has sent.' }),
    sent: z
      .array(sentMessageBody)
      .exactOptional()
      .meta({ description: 'Orders, changes and cancels as fix-adapter has sent them.' }),
    duplicates: z
      .array(duplicateBody)
      .exactOptional()
      .meta({ description: 'What the venue has sent again, and its adapter has dropped.' }),
  })
  .meta({
    id: 'VenueMessages',
    description: 'What venue adapters have stored about an order, oldest first, up to 1,000 of each.',
  });

export type VenueMessages = z.output<typeof venueMessagesBody>;

export const operatorActionBody = z.strictObject({ reason: reasonField }).meta({ id: 'OperatorAction' });

/** An order that an operator sends for an account. */
export const operatorOrderBody = orderRequestBody
  .safeExtend({ accountId: accountIdField, reason: reasonField })
  .meta({ id: 'OperatorOrderRequest' });

export const operatorReplaceBody = replaceRequestBody
  .safeExtend({ expected: expectedField('order'), reason: reasonField })
  .meta({ id: 'OperatorReplaceRequest' });

export const allPositionsQuery = pageQuery.extend({ accountId: accountIdField.optional() });

export const allProfitsQuery = allPositionsQuery.extend({
  from: timestampField.meta({ description: 'The beginning of the time in which the profit was realised.' }),
  to: timestampField.optional().meta({ description: 'Its end. If it is left out: now.' }),
  by: choiceField(['trade', 'booking'])
    .optional()
    .meta({ description: 'Which time of a fill counts. Default: `booking`.' }),
});

const periodProfitBody = z
  .strictObject({
    accountId: accountIdField,
    symbol: symbolField,
    realisedProfit: amountField.meta({ description: 'In the quote currency of the symbol.' }),
  })
  .meta({ id: 'PeriodProfit' });

export type PeriodProfit = z.output<typeof periodProfitBody>;

export const allProfitsBody = z
  .strictObject({ profits: z.array(periodProfitBody), nextCursor: nextCursorField })
  .meta({ id: 'AllProfitsPage', description: 'The positions that have changed, by account and symbol.' });

export const positionFillQuery = pageQuery.extend({
  from: timestampField
    .optional()
    .meta({ description: 'Only fills that were executed at this time or later.' }),
  to: timestampField.optional().meta({ description: 'Only fills that were executed before this time.' }),
});

export const sourceListBody = z
  .strictObject({ sources: z.array(z.string()) })
  .meta({ id: 'SourceList', description: 'The sources that have reported fills.' });

export const instrumentBody = z
  .strictObject({
    symbol: symbolField,
    baseCurrency: z.string(),
    quoteCurrency: z.string(),
    lotSize: amountField,
    tickSize: amountField,
    minQuantity: amountField,
    maxQuantity: amountField,
    tradingHours: z.string().nullable(),
    timeZone: z.string().nullable(),
    venueSymbol: z.string().nullable(),
    calendar: z.string().nullable(),
    stopOrders: z.string().nullable().meta({
      description: 'The stop orders that the venue takes: `stop`, `stop_limit` or both.',
    }),
    multiplier: amountField.optional().meta({ description: 'The contract multiplier. Left out: 1.' }),
    settlement: z
      .enum(SETTLEMENTS)
      .optional()
      .meta({ description: 'How trades move money. Left out: `none`.' }),
    moneyDecimals: z
      .int()
      .optional()
      .meta({ description: 'Decimal places of amounts in the quote currency.' }),
    marginRate: amountField.optional().meta({
      description:
        "The initial margin, as a fraction of a position's notional. A trading rule can replace it.",
    }),
    maintenanceRate: amountField.optional().meta({ description: 'The same for the maintenance margin.' }),
    minMargin: amountField
      .optional()
      .meta({ description: 'The least initial margin of one unit of quantity, in the quote currency.' }),
  })
  .meta({ id: 'Instrument' });

export type InstrumentBody = z.output<typeof instrumentBody>;

export const instrumentListBody = z
  .strictObject({ instruments: z.array(instrumentBody) })
  .meta({ id: 'InstrumentList', description: 'What `tekil instruments import` has stored.' });

export const positionLifeBody = z
  .strictObject({
    position: positionWithExitsBody,
    venues: z.array(venueQuantity).optional().meta({ description: 'Left out if there is only one venue.' }),
    changes: z.array(positionChangeBody).meta({ description: 'The latest 200 changes, newest first.' }),
    fills: z.array(fillBody).meta({ description: 'The latest 200 fills.' }),
  })
  .meta({ id: 'PositionLife' });

export const TASK_KINDS = ['quarantined', 'parked', 'attention', 'unacknowledged', 'differences'] as const;

const taskBody = z.strictObject({
  kind: z.enum(TASK_KINDS),
  count: z.int().meta({ description: 'At most 10,000.' }),
  oldestAt: utcField.nullable(),
});

export type TaskBody = z.output<typeof taskBody>;

const minuteBody = z.strictObject({
  minute: utcField,
  accepted: z.int(),
  refused: z.record(z.string(), z.int()).meta({ description: 'Refused orders by error code.' }),
  fills: z.int(),
  duplicates: z
    .record(z.string(), z.int())
    .meta({ description: 'Executions that arrived again, by source, and retries of `clients`.' }),
  answerMs: z
    .int()
    .nullable()
    .meta({ description: 'The median time between an order and its answer. Null if there was none.' }),
});

export type MinuteBody = z.output<typeof minuteBody>;

const checkBody = z.strictObject({
  name: z.string().meta({ examples: ['fill-bridge'] }),
  isGood: z.boolean(),
  detail: z.string(),
});

export const overviewBody = z
  .strictObject({
    tasks: z.array(taskBody).meta({ description: 'What needs attention.' }),
    checks: z.array(checkBody).meta({ description: 'The state of the system.' }),
    margin: z.array(marginWarningBody).optional().meta({
      description: 'The margin accounts that need attention. Left out if there is no margin account.',
    }),
    minutes: z
      .array(minuteBody)
      .meta({ description: 'The last hour, without minutes in which nothing happened.' }),
    slowAnswerMs: z.int().nullable().meta({
      description:
        'The time within which 99 of 100 orders were answered in the last hour. Null if there were none.',
    }),
  })
  .meta({ id: 'Overview' });

export const operatorLogBody = z
  .strictObject({ entries: z.array(logEntryBody), nextCursor: nextCursorField })
  .meta({ id: 'OperatorLog', description: 'What operators have done, newest first.' });

export const operatorLogQuery = pageQuery.extend({
  accountId: accountIdField.optional().meta({ description: 'Only what concerns this account or its keys.' }),
  by: searchField.meta({ description: "A part of the person's name, or of the account of their key." }),
  action: searchField.meta({ description: 'A part of the action, such as `transfer`.' }),
});

export const allPositionsBody = z
  .strictObject({ positions: z.array(positionWithExitsBody), nextCursor: nextCursorField })
  .meta({ id: 'AllPositionsPage', description: 'Positions of all accounts, ordered by account and symbol.' });

export const orderSeenBody = operatorActionBody
  .extend({
    attention: noteField.optional().meta({
      description:
        "The reason for attention that was seen. Default: the order's `attention`. Name it, so that a retry doesn't remove the next one.",
    }),
  })
  .meta({ id: 'OrderSeen' });

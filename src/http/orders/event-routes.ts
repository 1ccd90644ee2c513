import type { Request, Response } from 'express';
import { z } from 'zod';
import { moneyEvent } from '../../contracts/balances';
import { dayEvent } from '../../contracts/closing-days';
import { operatorEventQuery, streamedEvent } from '../../contracts/event-stream';
import { marginEvent } from '../../contracts/margin';
import { accountOf, releaseRequest } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { operation } from '../operation';
import { invalidRequest } from '../parse-request';
import type { FeedName } from './event-streams';

const EXAMPLE_EVENT = {
  number: 4711,
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  side: 'buy',
  sequence: 1,
  type: 'ACCEPTED',
  detail: {},
  recordedAt: '2026-03-14T09:26:53.589793Z',
};

const position = z.object({
  'Last-Event-ID': z.string().optional().meta({
    description:
      'The last event that was received, or 0 for all. If it is left out, only new events are sent',
  }),
});

const STREAM = {
  description:
    'Sends server-sent events. The `data` of each is a `StreamedEvent`. After a lost connection, send the last `id` as `Last-Event-ID`: the stream continues without a gap or a repeat.',
  headers: position,
  answer: {
    description: 'The stream. The schema is that of the `data` of each event',
    schema: streamedEvent,
    example: EXAMPLE_EVENT,
    isStream: true,
  },
};

const MARGIN_STREAM = {
  description:
    'Like `GET /v1/events`, but the `data` is a `MarginEvent`, which needs no order. The two streams have different numbers.',
  headers: position,
  answer: {
    ...STREAM.answer,
    schema: marginEvent,
    example: {
      number: 815,
      accountId: 'acme',
      type: 'MARGIN_CHANGED',
      detail: {
        level: 'MARGIN_CALL',
        previousLevel: 'OK',
        currency: 'USD',
        equity: '8600',
        initialMargin: '8744',
        maintenanceMargin: '4372',
      },
      recordedAt: EXAMPLE_EVENT.recordedAt,
    },
  },
};

const MONEY_STREAM = {
  description:
    'Like `GET /v1/events`, but the `data` is a `MoneyEvent`, with numbers of its own. After a restore, a `Last-Event-ID` that was lost is refused with `resumeAfter`.',
  headers: position,
  answer: {
    ...STREAM.answer,
    schema: moneyEvent,
    example: {
      number: 177_348_041_358_901,
      accountId: 'acme',
      currency: 'USD',
      sequence: 1,
      amount: '1000',
      balance: '1000',
      kind: 'DEPOSIT',
      source: null,
      reference: 'wire-1',
      symbol: null,
      occurredAt: EXAMPLE_EVENT.recordedAt,
      recordedAt: EXAMPLE_EVENT.recordedAt,
    },
  },
};

const DAY_STREAM = {
  description:
    'Like `GET /v1/events`, but the `data` is a `DayEvent`, with numbers of its own. After a restore, the stream goes on, and repeats the days that are closed again.',
  headers: position,
  answer: {
    ...STREAM.answer,
    schema: dayEvent,
    example: {
      number: 177_499_800_000_001,
      accountId: 'acme',
      day: '2026-03-31',
      statementId: '5d41402abc4b2a76b9719d911017c592',
      month: '2026-03',
    },
  },
};

export const EVENT_OPERATIONS = {
  streamEvents: operation({
    route: 'GET /v1/events',
    permission: 'read',
    summary: 'Receive the events of all orders as they happen',
    ...STREAM,
    respond: (deps, { request, response }) => stream(deps, accountOf(response), request, response),
  }),
  streamMarginEvents: operation({
    route: 'GET /v1/margin/events',
    permission: 'read',
    summary: 'Receive the changes of the margin level as they happen',
    ...MARGIN_STREAM,
    respond: (deps, { request, response }) => stream(deps, accountOf(response), request, response, 'margin'),
  }),
  streamMoneyEvents: operation({
    route: 'GET /v1/money/events',
    permission: 'read',
    summary: 'Receive the entries of all balances as they are booked',
    ...MONEY_STREAM,
    respond: (deps, { request, response }) => stream(deps, accountOf(response), request, response, 'money'),
  }),
  streamDayEvents: operation({
    route: 'GET /v1/day-events',
    permission: 'read',
    summary: 'Receive an event for each statement that becomes final',
    ...DAY_STREAM,
    respond: (deps, { request, response }) => stream(deps, accountOf(response), request, response, 'days'),
  }),
};

export const OPERATOR_EVENT_OPERATIONS = {
  streamAllEvents: operation({
    route: 'GET /v1/operator/events',
    permission: 'observe',
    backend: 'events',
    summary: 'Receive the events of all accounts as they happen',
    query: operatorEventQuery,
    ...STREAM,
    respond: (deps, { query, request, response }) => stream(deps, query.accountId, request, response),
  }),
  streamAllMarginEvents: operation({
    route: 'GET /v1/operator/margin/events',
    permission: 'observe',
    backend: 'events',
    summary: 'Receive the changes of all margin levels as they happen',
    query: operatorEventQuery,
    ...MARGIN_STREAM,
    respond: (deps, { query, request, response }) =>
      stream(deps, query.accountId, request, response, 'margin'),
  }),
  streamAllMoneyEvents: operation({
    route: 'GET /v1/operator/money/events',
    permission: 'observe',
    backend: 'events',
    summary: 'Receive the entries of all accounts as they are booked',
    query: operatorEventQuery,
    ...MONEY_STREAM,
    respond: (deps, { query, request, response }) =>
      stream(deps, query.accountId, request, response, 'money'),
  }),
  streamAllDayEvents: operation({
    route: 'GET /v1/operator/day-events',
    permission: 'observe',
    backend: 'events',
    summary: 'Receive an event for each statement of any account that becomes final',
    query: operatorEventQuery,
    ...DAY_STREAM,
    respond: (deps, { query, request, response }) => stream(deps, query.accountId, request, response, 'days'),
  }),
};

/** @param accountId undefined for the events of all accounts */
async function stream(
  { eventStreams }: OperatorDeps,
  accountId: string | undefined,
  request: Request,
  response: Response,
  feed: FeedName = 'orders',
): Promise<void> {
  const lastNumber = lastEventId(request);
  releaseRequest(response);
  await eventStreams.serve(response, accountId, lastNumber, feed);
}

/** The last event that the client has received; undefined if it has received none. */
function lastEventId({ headers }: Request): number | undefined {
  const text = headers['last-event-id'];
  if (text === undefined || text === '') return undefined;
  if (typeof text === 'string' && /^\d{1,15}$/.test(text)) return Number(text);
  throw invalidRequest([
    { field: 'Last-Event-ID', message: 'must be the id of an event, or 0 for all events' },
  ]);
}

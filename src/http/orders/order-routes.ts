import type { Response } from 'express';
import { z } from 'zod';
import { REFUSAL_CODES } from '../../contracts/error-codes';
import { clientOrderIdField, pageQuery } from '../../contracts/fields';
import {
  orderBody,
  orderEventPageBody,
  orderListQuery,
  orderPageBody,
  orderRequestBody,
  orderResource,
  pendingOrderBody,
  replacementBody,
  replaceRequestBody,
} from '../../contracts/order-api';
import { listOrderEvents, listOrders, type OrderRow } from '../../db/orders/orders';
import { isCancellable } from '../../domain/old-reports';
import { LIVE_STATUSES, type OrderKey } from '../../domain/order';
import { accountOf, senderOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { ANSWER_HEADERS, PENDING_HEADERS } from '../openapi-responses';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { notCancellable, send } from '../responses';
import { cancelOrder, forCancels } from './cancel-order';
import { answerOrder, requestOf } from './order-answers';
import { replaceOrder } from './replace-order';
import { requireOrder } from './require-order';

export const EXAMPLE_REQUEST = {
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '10',
  type: 'limit',
  limitPrice: '1.0845',
  timeInForce: 'day',
};

const EXAMPLE_ORDER = {
  accountId: 'acme',
  ...EXAMPLE_REQUEST,
  status: 'NEW',
  cumulativeQuantity: '0',
  averagePrice: null,
  overfilled: false,
  attention: null,
  acceptedAt: '2026-03-14T09:26:53.589793Z',
  updatedAt: '2026-03-14T09:26:53.611042Z',
};

const EXAMPLE_PENDING = {
  clientOrderId: EXAMPLE_REQUEST.clientOrderId,
  outcome: 'pending',
  detail: 'the outcome is not known yet; send the same request again to get it',
};

const EXAMPLE_EVENT = {
  sequence: 1,
  type: 'ACCEPTED',
  detail: {},
  recordedAt: '2026-03-14T09:26:53.589793Z',
};

export const EXAMPLE_REPLACE = { replaceId: 'replace-1', quantity: '12', limitPrice: '1.085' };

const orderPath = z.object({
  clientOrderId: clientOrderIdField.meta({ description: 'Percent-encode it as one path segment' }),
});

/** The answers to a new order. */
export const SUBMIT_ANSWERS = {
  answer: {
    status: 201,
    description: 'The order was accepted',
    schema: orderBody,
    example: { ...EXAMPLE_ORDER, status: 'PENDING_NEW' },
    headers: ANSWER_HEADERS,
  },
  otherAnswer: {
    status: 202,
    description: 'The outcome is not known yet. Send the same request again',
    schema: pendingOrderBody,
    example: EXAMPLE_PENDING,
    headers: PENDING_HEADERS,
  },
  errors: [
    'IDEMPOTENCY_KEY_MISMATCH',
    ...REFUSAL_CODES,
    'IDEMPOTENCY_KEY_REUSED',
    'OVERLOADED',
    'ORDERS_MISSING',
    'TEMPORAL_UNAVAILABLE',
  ],
} as const;

/** The answers to a replacement. */
export const REPLACE_ANSWERS = {
  answer: {
    status: 202,
    description: 'The replacement was requested',
    schema: replacementBody,
    example: { ...EXAMPLE_REPLACE, status: 'PENDING' },
  },
  errors: [
    'ORDER_NOT_FOUND',
    'REPLACE_REFUSED',
    'REPLACE_PENDING',
    'REPLACE_ID_REUSED',
    'OVERLOADED',
    'GATE_UNAVAILABLE',
    'TEMPORAL_UNAVAILABLE',
  ],
} as const;

export const ORDER_OPERATIONS = {
  submitOrder: operation({
    route: 'POST /v1/orders',
    retry: 'id',
    idMember: 'clientOrderId',
    permission: 'trade',
    summary: 'Submit an order',
    description:
      'It is safe to send the same request again: the order is accepted only once, and each retry gets the first answer, even if the order has been filled since. `GET /v1/orders/{clientOrderId}` returns the current status. A different order with the same `clientOrderId` is refused. `limitPrice` is required if `type` is `limit` and not allowed otherwise. An order with a `stopPrice` waits for that price before it becomes the market or limit order that `type` says. `expireAt` is required if `timeInForce` is `gtd` and not allowed otherwise.',
    body: { schema: orderRequestBody, example: EXAMPLE_REQUEST },
    ...SUBMIT_ANSWERS,
    async respond(deps, { body, response }) {
      send(
        response,
        await answerOrder(deps, { accountId: accountOf(response), ...body }, requestOf(response)),
      );
    },
  }),
  listOrders: operation({
    route: 'GET /v1/orders',
    permission: 'read',
    summary: 'List orders, newest first',
    query: orderListQuery,
    answer: {
      description: 'A page of orders',
      schema: orderPageBody,
      example: { orders: [EXAMPLE_ORDER], nextCursor: null },
    },
    async handle(deps, { query: { status, cursor, limit }, response }) {
      const rows = await listOrders(deps.pool, {
        accountId: accountOf(response),
        ...(status === undefined ? {} : { statuses: status === 'open' ? LIVE_STATUSES : [status] }),
        ...(cursor === undefined ? {} : { beforeId: decodeCursor(cursor, /^\d{1,18}$/) }),
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.id);
      return { orders: items.map(orderResource), nextCursor };
    },
  }),
  getOrder: operation({
    route: 'GET /v1/orders/{clientOrderId}',
    permission: 'read',
    summary: 'Get an order',
    params: orderPath,
    answer: { description: 'The order', schema: orderBody, example: EXAMPLE_ORDER },
    errors: ['ORDER_NOT_FOUND', 'ORDERS_MISSING'],
    handle: async (deps, { params, response }) =>
      orderResource(await requireOwnOrder(deps, params, response)),
  }),
  cancelOrder: operation({
    route: 'POST /v1/orders/{clientOrderId}/cancel',
    retry: 'harmless',
    permission: 'cancel',
    summary: 'Ask the venue to cancel an order',
    description:
      'The order is cancelled when the venue confirms it. Until then it can still be filled. The cancel of an ended order is sent if its `attention` says that it may be live. It is safe to send the same request again.',
    params: orderPath,
    answer: {
      description: 'The order is already cancelled',
      schema: orderBody,
      example: { ...EXAMPLE_ORDER, status: 'CANCELLED' },
    },
    otherAnswer: {
      status: 202,
      description: 'The cancel was requested',
      schema: orderBody,
      example: { ...EXAMPLE_ORDER, cancelRequestedAt: '2026-03-14T09:27:01.204117Z' },
    },
    errors: ['ORDER_NOT_FOUND', 'ORDER_NOT_CANCELLABLE', 'ORDERS_MISSING'],
    statusOf: (order) => (isCancellable(order) ? 202 : 200),
    async handle(all, { params, response }) {
      const deps = forCancels(all);
      const found = await requireOwnOrder(deps, params, response);
      if (found.closeOut && isCancellable(found))
        throw notCancellable(found, 'only an operator can cancel the order of a close-out');
      await cancelOrder(deps, found, senderOf(response));
      // Read the order again: it shows the cancel request, or the status in which the order ended in the meantime.
      const order = await requireOwnOrder(deps, params, response);
      if (!isCancellable(order) && order.status !== 'CANCELLED') throw notCancellable(order);
      return orderResource(order);
    },
  }),
  replaceOrder: operation({
    route: 'POST /v1/orders/{clientOrderId}/replace',
    retry: 'id',
    idMember: 'replaceId',
    permission: 'trade',
    summary: 'Ask the venue to replace an order',
    description:
      'Changes the total quantity, the prices or both. An order gets no kind of price that it does not have. The order has its new values when the venue confirms them. Until then it can still be filled, and such fills count. It is safe to send the same request again: each retry gets the first answer. `replacement` in the order shows what has become of it.',
    params: orderPath,
    body: { schema: replaceRequestBody, example: EXAMPLE_REPLACE },
    answer: REPLACE_ANSWERS.answer,
    errors: [...REPLACE_ANSWERS.errors, 'ORDERS_MISSING'],
    async handle(deps, { params, body: replacement, response }) {
      const order = await requireOwnOrder(deps, params, response);
      return replaceOrder(deps, order, replacement, senderOf(response));
    },
  }),
  listOrderEvents: operation({
    route: 'GET /v1/orders/{clientOrderId}/events',
    permission: 'read',
    summary: 'List the events of an order, oldest first',
    params: orderPath,
    query: pageQuery,
    answer: {
      description: 'A page of events',
      schema: orderEventPageBody,
      example: { events: [EXAMPLE_EVENT], nextCursor: null },
    },
    errors: ['ORDER_NOT_FOUND', 'ORDERS_MISSING'],
    async handle(deps, { params, query: { cursor, limit }, response }) {
      const afterSequence = cursor === undefined ? 0 : Number(decodeCursor(cursor, /^\d{1,9}$/));
      const order = await requireOwnOrder(deps, params, response);
      const rows = await listOrderEvents(deps.pool, order, { afterSequence, limit: limit + 1 });
      const { items, nextCursor } = pageOf(rows, limit, (row) => String(row.sequence));
      return { events: items, nextCursor };
    },
  }),
};

/** Finds the order in the path. Another account's order gives the same error as one that doesn't exist. */
function requireOwnOrder(
  deps: OperatorDeps,
  { clientOrderId }: Pick<OrderKey, 'clientOrderId'>,
  response: Response,
): Promise<OrderRow> {
  return requireOrder(deps, { accountId: accountOf(response), clientOrderId }, 'client');
}

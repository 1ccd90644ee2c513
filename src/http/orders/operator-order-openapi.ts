import { z } from 'zod';
import type { ZodOpenApiOperationObject, ZodOpenApiPathsObject } from 'zod-openapi';
import { accountIdField, clientOrderIdField } from '../../contracts/fields';
import {
  operatorOrderBody,
  operatorReplaceBody,
  orderCountBody,
  orderCountQuery,
  orderEventListBody,
  orderEventQuery,
  orderLifeBody,
  orderSearchQuery,
  orderSeenBody,
  runListBody,
  venueMessagesBody,
} from '../../contracts/operator-views';
import { orderBody, orderPageBody } from '../../contracts/order-api';
import { EXAMPLE_REPLACE, EXAMPLE_REQUEST, replaceAnswers, submitAnswers } from './order-openapi';
import { action, view } from '../operators/operator-operations';

const orderPath = z.object({ accountId: accountIdField, clientOrderId: clientOrderIdField });

const ORDER = { params: { path: orderPath }, codes: ['INVALID_PATH', 'ORDER_NOT_FOUND'] } as const;

const EXAMPLE_REASON = { reason: 'asked by phone' };

const submitOrder: ZodOpenApiOperationObject = {
  operationId: 'submitOrderAsOperator',
  tags: ['Operator'],
  summary: 'Submit an order for an account',
  description:
    'The order is the same as if the account had sent it: the same quote gate and limits apply, and the same `clientOrderId` is the same order. It is safe to send the same request again. The reason is recorded in the log of the operators.',
  requestBody: {
    required: true,
    content: {
      'application/json': {
        schema: operatorOrderBody,
        example: { accountId: 'acme', ...EXAMPLE_REQUEST, ...EXAMPLE_REASON },
      },
    },
  },
  responses: submitAnswers('OPERATOR_ONLY'),
};

const replaceOrder: ZodOpenApiOperationObject = {
  operationId: 'replaceOrderAsOperator',
  tags: ['Operator'],
  summary: 'Ask the venue to replace an order',
  description:
    'Works as `POST /v1/orders/{clientOrderId}/replace`. The reason is recorded in the log of the operators.',
  requestParams: { path: orderPath },
  requestBody: {
    required: true,
    content: {
      'application/json': { schema: operatorReplaceBody, example: { ...EXAMPLE_REPLACE, ...EXAMPLE_REASON } },
    },
  },
  responses: replaceAnswers('OPERATOR_ONLY'),
};

export const OPERATOR_ORDER_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/orders': {
    ...view({
      operationId: 'searchOrders',
      summary: 'Search the orders of all accounts, newest first',
      schema: orderPageBody,
      params: { query: orderSearchQuery },
    }),
    post: submitOrder,
  },
  '/v1/operator/orders/{accountId}/{clientOrderId}': view({
    operationId: 'getOrderLife',
    summary: 'Everything about an order',
    schema: orderLifeBody,
    ...ORDER,
  }),
  '/v1/operator/order-count': view({
    operationId: 'countOrders',
    summary: 'Count the orders that a search would find',
    schema: orderCountBody,
    params: { query: orderCountQuery },
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/events': view({
    operationId: 'listOrderTimeline',
    summary: 'List the events of an order, oldest first',
    schema: orderEventListBody,
    params: { ...ORDER.params, query: orderEventQuery },
    codes: ORDER.codes,
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/runs': view({
    operationId: 'listOrderRuns',
    summary: 'The workflows of an order, and what they wait for',
    schema: runListBody,
    ...ORDER,
    codes: [...ORDER.codes, 'TEMPORAL_UNAVAILABLE'],
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/messages': view({
    operationId: 'listVenueMessages',
    summary: 'What was sent to the venue about an order, and what the venue has sent',
    schema: venueMessagesBody,
    ...ORDER,
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/cancel': action({
    operationId: 'cancelOrderAsOperator',
    summary: 'Ask the venue to cancel an order',
    schema: orderBody,
    status: '202',
    params: ORDER.params,
    codes: ['ORDER_NOT_FOUND', 'ORDER_NOT_CANCELLABLE', 'TEMPORAL_UNAVAILABLE'],
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/replace': { post: replaceOrder },
  '/v1/operator/orders/{accountId}/{clientOrderId}/ask': action({
    operationId: 'askVenue',
    summary: 'Ask the venue to report everything about an order again',
    schema: orderBody,
    status: '202',
    params: ORDER.params,
    codes: ['ORDER_NOT_FOUND', 'TEMPORAL_UNAVAILABLE'],
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/end': action({
    operationId: 'endOrder',
    summary: 'End an order that the venue has failed to resolve; nothing is sent to the venue',
    schema: orderBody,
    status: '200',
    params: ORDER.params,
    codes: ['ORDER_NOT_FOUND', 'DECISION_IMPOSSIBLE', 'TEMPORAL_UNAVAILABLE'],
  }),
  '/v1/operator/orders/{accountId}/{clientOrderId}/seen': action({
    operationId: 'markOrderSeen',
    summary: 'Say that the reason why an order needs attention was seen',
    body: orderSeenBody,
    schema: orderBody,
    status: '200',
    params: ORDER.params,
    codes: ['ORDER_NOT_FOUND'],
  }),
};

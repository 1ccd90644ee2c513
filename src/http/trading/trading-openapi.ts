import type { ZodOpenApiPathsObject } from 'zod-openapi';
import {
  cancelAllRequestBody,
  openOrderCountBody,
  openOrderQuery,
  changedRuleBody,
  tradingRuleChangeBody,
  tradingRulesBody,
} from '../../contracts/trading';
import { json, problems } from '../openapi-responses';

const EXAMPLE_CHANGE = { accountId: 'acme', maxOrderQuantity: '5000000', reason: 'agreed with acme' };

const EXAMPLE_RULE = {
  ...EXAMPLE_CHANGE,
  symbol: null,
  state: 'ACTIVE',
  stateReason: null,
  maxOrderValue: null,
  valueCurrency: null,
  maxPriceDistance: null,
  maxPriceDifference: null,
  maxOpenQuantity: null,
  maxPosition: null,
  maxOpenOrders: 200,
  exceptions: [],
  changedBy: 'api-key:0123456789abcdef',
  changedAt: '2026-03-14T11:02:10.118204Z',
};

const EXAMPLE_ANSWER = {
  ...EXAMPLE_RULE,
  otherRules: [
    {
      accountId: null,
      symbol: 'USDCHF',
      name: 'maxOrderQuantity',
      value: '1000000',
      reason: 'a thin market',
    },
  ],
  notes: [],
};

const EXAMPLE_COUNT = { openOrders: 12, cancelsRequested: 3 };

export const TRADING_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/cancel-all': {
    get: {
      operationId: 'countOpenOrders',
      tags: ['Operator'],
      summary: 'Count open orders, for example while they are being cancelled',
      requestParams: { query: openOrderQuery },
      responses: {
        '200': json({ description: 'The orders', schema: openOrderCountBody, example: EXAMPLE_COUNT }),
        ...problems('OPERATOR_ONLY'),
      },
    },
    post: {
      operationId: 'cancelAll',
      tags: ['Operator'],
      summary: 'Cancel all open orders, or those of an account or a symbol',
      description:
        'Starts a workflow that requests cancels until no order is open. Sending the request again is harmless. New orders are cancelled as well, so halt trading first.',
      requestBody: {
        required: true,
        content: {
          'application/json': {
            schema: cancelAllRequestBody,
            example: { accountId: 'acme', reason: 'asked for by phone' },
          },
        },
      },
      responses: {
        '202': json({
          description: 'The orders that are still open',
          schema: openOrderCountBody,
          example: EXAMPLE_COUNT,
        }),
        ...problems(
          'MALFORMED_JSON',
          'OPERATOR_ONLY',
          'PAYLOAD_TOO_LARGE',
          'UNSUPPORTED_MEDIA_TYPE',
          'TEMPORAL_UNAVAILABLE',
        ),
      },
    },
  },
  '/v1/operator/trading-rules': {
    get: {
      operationId: 'listTradingRules',
      tags: ['Operator'],
      summary: 'List the limits and trading states',
      responses: {
        '200': json({
          description: 'All rules',
          schema: tradingRulesBody,
          example: { rules: [EXAMPLE_RULE] },
        }),
        ...problems('OPERATOR_ONLY'),
      },
    },
    patch: {
      operationId: 'changeTradingRule',
      tags: ['Operator'],
      summary: 'Change limits, or halt and resume trading',
      description:
        'Concerns everything, or only the account and symbol in the request. Every order that is accepted after the answer has been checked against the new rule. Open orders stay open.',
      requestBody: {
        required: true,
        content: { 'application/json': { schema: tradingRuleChangeBody, example: EXAMPLE_CHANGE } },
      },
      responses: {
        '200': json({ description: 'The rule', schema: changedRuleBody, example: EXAMPLE_ANSWER }),
        ...problems('MALFORMED_JSON', 'OPERATOR_ONLY', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'),
      },
    },
  },
};

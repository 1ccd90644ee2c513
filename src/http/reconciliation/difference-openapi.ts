import { z } from 'zod';
import type { ZodOpenApiOperationObject, ZodOpenApiPathsObject } from 'zod-openapi';
import {
  decidedDifferencesBody,
  differenceBody,
  differenceDecisionBody,
  differenceGroupListBody,
  differenceGroupQuery,
  differenceListQuery,
  differencePageBody,
  differencesDecisionBody,
} from '../../contracts/differences';
import { json, problems } from '../openapi-responses';

const EXAMPLE_TRADE = {
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '2.5',
  price: '1.0845',
  busted: false,
  executedAt: '2026-03-14T09:26:53.589793Z',
} as const;

const EXAMPLE_DIFFERENCE = {
  id: '17',
  source: 'LMAX-1',
  kind: 'MISSING_HERE',
  executionId: 'E-20260314-000117',
  accountId: 'acme',
  clientOrderId: '2026-03-14-0001',
  symbol: 'EURUSD',
  theirs: EXAMPLE_TRADE,
  ours: null,
  foundAt: '2026-03-14T22:00:03.589793Z',
  proposal: null,
  decision: null,
  settledAt: null,
};

const EXAMPLE_GROUP = {
  source: 'LMAX-1',
  kind: 'MISSING_HERE',
  bookedAs: null,
  isAdoptable: true,
  proposal: { decision: 'adopt', by: 'api-key:bbdb0f9ac2d14b1c' },
  foundAt: '2026-03-14T22:00:03.589793Z',
  ids: ['18', '17'],
} as const;

const EXAMPLE_REASON = { reason: 'confirmed by the broker' };

function decisionOfOne(operationId: string, summary: string): { readonly post: ZodOpenApiOperationObject } {
  return {
    post: {
      operationId,
      tags: ['Operator'],
      summary,
      description:
        'The first request is a proposal. It is carried out when a second operator, with another API key, sends the same decision. Repeating a request changes nothing.',
      requestParams: {
        path: z.object({ differenceId: z.string().meta({ description: 'The `id` of the difference' }) }),
      },
      requestBody: {
        required: true,
        content: { 'application/json': { schema: differenceDecisionBody, example: EXAMPLE_REASON } },
      },
      responses: {
        '200': json({ description: 'The difference', schema: differenceBody, example: EXAMPLE_DIFFERENCE }),
        ...problems(
          'MALFORMED_JSON',
          'INVALID_PATH',
          'OPERATOR_ONLY',
          'DIFFERENCE_NOT_FOUND',
          'DECISION_IMPOSSIBLE',
          'PAYLOAD_TOO_LARGE',
          'UNSUPPORTED_MEDIA_TYPE',
          'TEMPORAL_UNAVAILABLE',
        ),
      },
    },
  };
}

function decisionOfMany(operationId: string, summary: string): { readonly post: ZodOpenApiOperationObject } {
  return {
    post: {
      operationId,
      tags: ['Operator'],
      summary,
      description:
        'As for a single difference: the second operator decides. A refusal keeps none of the others from being decided. Repeating a request changes nothing.',
      requestBody: {
        required: true,
        content: {
          'application/json': {
            schema: differencesDecisionBody,
            example: { ids: ['17', '18'], ...EXAMPLE_REASON },
          },
        },
      },
      responses: {
        '200': json({
          description: 'The differences, and what was refused',
          schema: decidedDifferencesBody,
          example: {
            differences: [EXAMPLE_DIFFERENCE],
            refusals: [{ id: '18', detail: 'the difference was settled at 2026-03-14T22:04:11.201938Z' }],
          },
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
  };
}

export const DIFFERENCE_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/differences': {
    get: {
      operationId: 'listDifferences',
      tags: ['Operator'],
      summary: 'List the differences between statements and fills, newest first',
      requestParams: { query: differenceListQuery },
      responses: {
        '200': json({
          description: 'A page of differences',
          schema: differencePageBody,
          example: { differences: [EXAMPLE_DIFFERENCE], nextCursor: null },
        }),
        ...problems('OPERATOR_ONLY'),
      },
    },
  },
  '/v1/operator/difference-groups': {
    get: {
      operationId: 'groupDifferences',
      tags: ['Operator'],
      summary: 'Group the differences that nobody has decided yet by their cause',
      description: 'The latest 10,000 are grouped.',
      requestParams: { query: differenceGroupQuery },
      responses: {
        '200': json({
          description: 'The groups, the largest first',
          schema: differenceGroupListBody,
          example: { groups: [EXAMPLE_GROUP] },
        }),
        ...problems('OPERATOR_ONLY'),
      },
    },
  },
  '/v1/operator/differences/adopt': decisionOfMany('adoptDifferences', 'Adopt up to 100 differences'),
  '/v1/operator/differences/accept': decisionOfMany('acceptDifferences', 'Accept up to 100 differences'),
  '/v1/operator/differences/{differenceId}/adopt': decisionOfOne(
    'adoptDifference',
    'Book the trade as the statement shows it',
  ),
  '/v1/operator/differences/{differenceId}/accept': decisionOfOne(
    'acceptDifference',
    'Close a difference without a change',
  ),
};

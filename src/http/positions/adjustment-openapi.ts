import { z } from 'zod';
import type { ZodOpenApiPathsObject } from 'zod-openapi';
import {
  adjustmentBody,
  adjustmentIdField,
  adjustmentListQuery,
  adjustmentPageBody,
  adjustmentRequestBody,
} from '../../contracts/adjustments';
import { json, problems } from '../openapi-responses';
import { action, view } from '../operators/operator-operations';

const EXAMPLE_REQUEST = {
  id: 'split-2026-03-14',
  accountId: 'acme',
  symbol: 'ACME',
  kind: 'SPLIT',
  ratio: '2:1',
  lotSize: '1',
  at: '2026-03-14T00:00:00Z',
  reason: 'announced on 2 March',
};

const EXAMPLE = {
  ...EXAMPLE_REQUEST,
  at: '2026-03-14T00:00:00.000000Z',
  proposedBy: 'api-key:0123456789abcdef',
  proposedAt: '2026-03-14T07:26:53.589793Z',
  decision: null,
};

const DECISION = {
  schema: adjustmentBody,
  status: '200',
  params: { path: z.object({ adjustmentId: adjustmentIdField }) },
  codes: ['ADJUSTMENT_NOT_FOUND', 'DECISION_IMPOSSIBLE'],
} as const;

export const ADJUSTMENT_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/adjustments': {
    ...view({
      operationId: 'listAdjustments',
      summary: 'List the adjustments of positions, the latest first',
      schema: adjustmentPageBody,
      params: { query: adjustmentListQuery },
    }),
    post: {
      operationId: 'proposeAdjustment',
      tags: ['Operator'],
      summary: 'Propose to change a position without a trade',
      description:
        'Nothing changes until another operator books it. Sending the request again is harmless, because the `id` is used only once.',
      requestBody: {
        required: true,
        content: { 'application/json': { schema: adjustmentRequestBody, example: EXAMPLE_REQUEST } },
      },
      responses: {
        '200': json({ description: 'The adjustment', schema: adjustmentBody, example: EXAMPLE }),
        ...problems('MALFORMED_JSON', 'OPERATOR_ONLY', 'PAYLOAD_TOO_LARGE', 'UNSUPPORTED_MEDIA_TYPE'),
      },
    },
  },
  '/v1/operator/adjustments/{adjustmentId}/book': action({
    operationId: 'bookAdjustment',
    summary: 'Book what another operator has proposed',
    ...DECISION,
  }),
  '/v1/operator/adjustments/{adjustmentId}/discard': action({
    operationId: 'discardAdjustment',
    summary: 'Discard a proposed adjustment',
    ...DECISION,
  }),
};

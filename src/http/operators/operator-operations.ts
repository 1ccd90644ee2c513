import type { z } from 'zod';
import type { ZodOpenApiOperationObject, ZodOpenApiPathItemObject } from 'zod-openapi';
import type { ErrorCode } from '../../contracts/error-codes';
import { operatorActionBody } from '../../contracts/operator-views';
import { json, problems } from '../openapi-responses';

interface View {
  readonly operationId: string;
  readonly summary: string;
  readonly schema: z.ZodType;
  readonly params?: ZodOpenApiOperationObject['requestParams'];
  readonly codes?: readonly ErrorCode[];
}

/** Describes a route that shows something to operators. */
export function view({
  operationId,
  summary,
  schema,
  params = {},
  codes = [],
}: View): ZodOpenApiPathItemObject {
  return {
    get: {
      operationId,
      tags: ['Operator'],
      summary,
      requestParams: params,
      responses: { '200': json({ description: summary, schema }), ...problems('OPERATOR_ONLY', ...codes) },
    },
  };
}

interface Action extends View {
  /** The request, if it has more than a reason. */
  readonly body?: z.ZodType;
  readonly status: '200' | '202';
}

/** Describes a route that does something for a reason. */
export function action({
  operationId,
  summary,
  schema,
  params = {},
  codes = [],
  status,
  body = operatorActionBody,
}: Action): ZodOpenApiPathItemObject {
  return {
    post: {
      operationId,
      tags: ['Operator'],
      summary,
      description: 'The reason is recorded in the log of the operators.',
      requestParams: params,
      requestBody: {
        required: true,
        content: {
          'application/json': { schema: body, example: { reason: 'asked by phone' } },
        },
      },
      responses: {
        [status]: json({ description: summary, schema }),
        ...problems(
          'MALFORMED_JSON',
          'INVALID_PATH',
          'OPERATOR_ONLY',
          'PAYLOAD_TOO_LARGE',
          'UNSUPPORTED_MEDIA_TYPE',
          ...codes,
        ),
      },
    },
  };
}

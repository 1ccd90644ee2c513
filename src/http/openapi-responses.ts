import type { ZodOpenApiResponseObject, ZodOpenApiResponsesObject } from 'zod-openapi';
import { ERROR_CODES, problemOf, REFUSAL_CODES, type ErrorCode } from '../contracts/error-codes';

export type DocumentedHeaders = Record<
  string,
  { description: string; schema: { type: 'string' | 'integer' } }
>;

export const REQUEST_ID: DocumentedHeaders = {
  'X-Request-Id': {
    description:
      'The id of the request. It is the `X-Request-Id` that you sent if that has 1 to 64 letters, digits or . _ -',
    schema: { type: 'string' },
  },
};

export const RETRY_AFTER: DocumentedHeaders = {
  'Retry-After': {
    description: 'How many seconds to wait before sending the request again',
    schema: { type: 'integer' },
  },
};

const RATE_LIMIT: DocumentedHeaders = {
  'RateLimit-Policy': {
    description: 'The limit that was reached, e.g. `"account";q=200;w=1`: 200 requests within 1 second',
    schema: { type: 'string' },
  },
  RateLimit: {
    description: 'How many requests are left, and for how many seconds',
    schema: { type: 'string' },
  },
};

const LOCATION: DocumentedHeaders = {
  Location: { description: 'The path of the order', schema: { type: 'string' } },
};

export const REPLAYED: DocumentedHeaders = {
  'Idempotency-Replayed': {
    description: '`true` if this is the stored answer to an earlier request, otherwise absent',
    schema: { type: 'string' },
  },
};

/** The headers of an answer to a new order and of its replays. */
export const ANSWER_HEADERS: DocumentedHeaders = {
  ...REQUEST_ID,
  ...LOCATION,
  ...REPLAYED,
};

export const PENDING_HEADERS: DocumentedHeaders = { ...REQUEST_ID, ...LOCATION, ...RETRY_AFTER };

/** Any operation can answer with these. */
const COMMON_CODES = [
  'INVALID_REQUEST',
  'UNAUTHENTICATED',
  'NOT_PERMITTED',
  'RATE_LIMITED',
  'INTERNAL',
  'DATABASE_UNAVAILABLE',
  'DEADLINE_EXCEEDED',
] as const satisfies readonly ErrorCode[];

/** The error responses of an operation: one per HTTP status, with an example of each code. */
export function problems(...codes: readonly ErrorCode[]): ZodOpenApiResponsesObject {
  const all = [...codes, ...COMMON_CODES];
  const statuses = new Set(all.map((code) => ERROR_CODES[code].status));
  return Object.fromEntries(
    [...statuses].map((status) => [
      String(status),
      problem(all.filter((code) => ERROR_CODES[code].status === status)),
    ]),
  );
}

const REFUSALS: ReadonlySet<ErrorCode> = new Set(REFUSAL_CODES);

function problem(codes: readonly ErrorCode[]): ZodOpenApiResponseObject {
  return {
    description: codes.map((code) => `- \`${code}\`: ${ERROR_CODES[code].title}.`).join('\n'),
    headers: {
      ...(codes.some((code) => REFUSALS.has(code)) ? ANSWER_HEADERS : REQUEST_ID),
      ...(codes.some((code) => ERROR_CODES[code].retry === 'later') ? RETRY_AFTER : {}),
      ...(codes.includes('RATE_LIMITED') ? RATE_LIMIT : {}),
    },
    content: {
      'application/problem+json': {
        schema: {
          allOf: [{ $ref: '#/components/schemas/Problem' }],
          properties: { code: { enum: [...codes] } },
        },
        examples: Object.fromEntries(codes.map((code) => [code, { value: problemOf(code) }])),
      },
    },
  };
}

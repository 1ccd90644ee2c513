import { z } from 'zod';
import { ORDER_STATUSES } from '../domain/order';
import { GATE_CODES, type GateCode } from '../domain/quote-gate';
import { changedValuesField } from './expected-values';
import { clientOrderIdField, groupIdField } from './fields';
import { venueQuantity } from './venues';

interface ErrorEntry {
  readonly status: number;
  readonly title: string;
  /** `later` if the same request, sent again unchanged, may succeed. */
  readonly retry: 'never' | 'later';
}

/** Every error code of the HTTP APIs. docs/errors.md says what a client should do about each. */
export const ERROR_CODES = {
  MALFORMED_JSON: { status: 400, title: 'The request body is not valid JSON', retry: 'never' },
  INVALID_REQUEST: {
    status: 400,
    title: 'A field or query parameter is missing or not valid',
    retry: 'never',
  },
  INVALID_PATH: { status: 400, title: 'The path is not correctly percent-encoded', retry: 'never' },
  IDEMPOTENCY_KEY_MISMATCH: {
    status: 400,
    title: 'The Idempotency-Key header differs from clientOrderId',
    retry: 'never',
  },
  UNAUTHENTICATED: { status: 401, title: 'The API key is missing or not valid', retry: 'never' },
  OPERATOR_ONLY: { status: 403, title: 'The API key does not have the operator scope', retry: 'never' },
  NOT_PERMITTED: { status: 403, title: 'The API key does not allow this', retry: 'never' },
  NOT_FOUND: { status: 404, title: 'The path does not exist', retry: 'never' },
  ORDER_NOT_FOUND: { status: 404, title: 'The order does not exist', retry: 'never' },
  POSITION_NOT_FOUND: { status: 404, title: 'The position does not exist', retry: 'never' },
  EXECUTION_NOT_FOUND: { status: 404, title: 'No execution is set aside under this id', retry: 'never' },
  API_KEY_NOT_FOUND: { status: 404, title: 'The API key does not exist', retry: 'never' },
  DIFFERENCE_NOT_FOUND: { status: 404, title: 'The difference does not exist', retry: 'never' },
  ADJUSTMENT_NOT_FOUND: { status: 404, title: 'The adjustment does not exist', retry: 'never' },
  STATEMENT_NOT_FOUND: { status: 404, title: 'The statement does not exist', retry: 'never' },
  METHOD_NOT_ALLOWED: { status: 405, title: 'The path does not support this method', retry: 'never' },
  PAYLOAD_TOO_LARGE: { status: 413, title: 'The request body is too large', retry: 'never' },
  UNSUPPORTED_MEDIA_TYPE: {
    status: 415,
    title: 'The request body must be uncompressed application/json in UTF-8',
    retry: 'never',
  },
  IDEMPOTENCY_KEY_REUSED: {
    status: 422,
    title: 'The clientOrderId was already used for a different request',
    retry: 'never',
  },
  REPLACE_ID_REUSED: {
    status: 422,
    title: 'The replaceId was already used for a different replacement',
    retry: 'never',
  },
  TRANSFER_ID_REUSED: {
    status: 422,
    title: 'The transferId was already used for a different transfer',
    retry: 'never',
  },
  ORDER_NOT_CANCELLABLE: { status: 409, title: 'The order can no longer be cancelled', retry: 'never' },
  REPLACE_REFUSED: { status: 409, title: 'The order cannot be replaced like this', retry: 'never' },
  REPLACE_PENDING: {
    status: 409,
    title: 'The venue has not answered the previous replacement',
    retry: 'later',
  },
  CHANGED_MEANWHILE: { status: 409, title: 'The values were changed meanwhile', retry: 'never' },
  ALREADY_DECIDED: {
    status: 409,
    title: 'A different decision about this execution was made before',
    retry: 'never',
  },
  DECISION_IMPOSSIBLE: {
    status: 409,
    title: 'This decision is not possible',
    retry: 'never',
  },

  NO_QUOTE: { status: 409, title: 'There is no quote for this symbol', retry: 'never' },
  STALE_QUOTE: { status: 409, title: 'The quote feed has been silent for too long', retry: 'never' },
  STALE_AT_SOURCE: { status: 409, title: 'The latest quote is too old', retry: 'never' },
  SUSPECT_QUOTE: { status: 409, title: 'The latest price may be wrong', retry: 'never' },
  CLOCK_OFFSET: { status: 409, title: 'The clock of the quote feed is too far off', retry: 'never' },
  EXPIRED: { status: 409, title: 'The order was not accepted in time', retry: 'never' },
  EXPIRE_AT_PASSED: { status: 409, title: 'The order had expired when it arrived', retry: 'never' },
  ABANDONED: { status: 409, title: 'Processing ended before the order was accepted', retry: 'never' },
  INVALID_FOR_SYMBOL: { status: 409, title: 'The symbol cannot be traded like this', retry: 'never' },
  LIMIT_EXCEEDED: { status: 409, title: 'The order would exceed a limit', retry: 'never' },
  INSUFFICIENT_FUNDS: { status: 409, title: 'The account does not have enough money', retry: 'never' },
  REDUCE_ONLY: { status: 409, title: 'Only orders that reduce a position are accepted', retry: 'never' },
  TRADING_HALTED: { status: 409, title: 'Trading is halted', retry: 'never' },
  VENUE_UNAVAILABLE: { status: 409, title: 'No venue can take the order', retry: 'never' },
  VENUE_REQUIRED: { status: 409, title: 'The position is held at several venues', retry: 'never' },

  RATE_LIMITED: { status: 429, title: 'Too many requests', retry: 'later' },
  OVERLOADED: { status: 503, title: 'Too many new orders are in progress', retry: 'later' },
  ORDERS_MISSING: {
    status: 503,
    title: 'The database has lost orders, which are being restored',
    retry: 'later',
  },
  GATE_UNAVAILABLE: { status: 503, title: 'The quote gate is not available', retry: 'later' },
  TEMPORAL_UNAVAILABLE: { status: 503, title: 'The workflow engine is not available', retry: 'later' },
  DATABASE_UNAVAILABLE: { status: 503, title: 'The database is not available', retry: 'later' },
  DEADLINE_EXCEEDED: { status: 503, title: 'The request took too long', retry: 'later' },
  INTERNAL: { status: 500, title: 'Internal error', retry: 'later' },
} as const satisfies Readonly<Record<string, ErrorEntry>> & Readonly<Record<GateCode, ErrorEntry>>;

export type ErrorCode = keyof typeof ERROR_CODES;

/** The codes with which a new order can be refused. Such a refusal is stored and replayed. */
export const REFUSAL_CODES = [
  ...GATE_CODES,
  'EXPIRED',
  'EXPIRE_AT_PASSED',
  'ABANDONED',
  'INVALID_FOR_SYMBOL',
  'LIMIT_EXCEEDED',
  'REDUCE_ONLY',
  'TRADING_HALTED',
  'VENUE_UNAVAILABLE',
  'VENUE_REQUIRED',
  'INSUFFICIENT_FUNDS',
] as const;

export type RefusalCode = (typeof REFUSAL_CODES)[number];

/** A problem document (RFC 9457) with `code` and further members that depend on it. */
export interface Problem {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly code: ErrorCode;
  readonly detail?: string;
  readonly [fact: string]: unknown;
}

/**
 * The `type` of a problem document: a relative link to the section of docs/errors.md about the code. The fragment is
 * the anchor of the section's heading.
 */
export function errorDocumentation(code: ErrorCode): string {
  return `/docs/errors#${code.toLowerCase()}`;
}

export function problemOf(code: ErrorCode, detail?: string, facts: Record<string, unknown> = {}): Problem {
  const { status, title } = ERROR_CODES[code];
  return {
    type: errorDocumentation(code),
    title,
    status,
    code,
    ...(detail === undefined ? {} : { detail }),
    ...facts,
  };
}

/** RFC 9457. Which of the optional members are present depends on `code`. */
export const problemBody = z
  .looseObject({
    type: z.string().meta({ description: 'Link to the section of docs/errors.md about this code.' }),
    title: z.string(),
    status: z.int(),
    code: z.enum(Object.keys(ERROR_CODES) as [ErrorCode, ...ErrorCode[]]),
    detail: z.string().optional().meta({ description: 'What exactly went wrong. For people, not programs.' }),
    requestId: z
      .string()
      .optional()
      .meta({ description: 'The `X-Request-Id`. Absent if a stored refusal of an order is returned.' }),
    clientOrderId: clientOrderIdField.optional(),
    errors: z
      .array(z.strictObject({ field: z.string(), message: z.string() }))
      .optional()
      .meta({
        description: 'INVALID_REQUEST, and INVALID_FOR_SYMBOL of an order group: each invalid field.',
      }),
    fields: z.array(z.string()).optional().meta({
      description:
        'IDEMPOTENCY_KEY_REUSED, REPLACE_ID_REUSED and TRANSFER_ID_REUSED: the fields that differ from the first request.',
    }),
    changes: changedValuesField,
    wasRefused: z.boolean().optional().meta({
      description: 'TRANSFER_ID_REUSED: true if the first request was refused for good, and moved no money.',
    }),
    resumeAfter: z.int().optional().meta({
      description:
        'INVALID_REQUEST of a stream of money events, after a restore: discard the events above this number, and continue after the last one that you keep.',
    }),
    undecided: z.boolean().optional().meta({
      description:
        'ORDER_NOT_FOUND: true if the order may be in progress, and may still be accepted. Ask again.',
    }),
    lastFailure: z
      .string()
      .optional()
      .meta({ description: 'With `undecided`, for operators: the error that delays the decision.' }),
    orderStatus: z
      .enum(ORDER_STATUSES)
      .optional()
      .meta({ description: 'ORDER_NOT_CANCELLABLE: the status of the order.' }),
    limit: z.string().optional().meta({
      description:
        'LIMIT_EXCEEDED: the name of the limit. `maximum` and `value` are its value and what the order would make of it.',
    }),
    venues: z
      .array(venueQuantity)
      .optional()
      .meta({ description: 'VENUE_REQUIRED: what an order can close at each venue.' }),
    replaceId: clientOrderIdField.optional().meta({ description: 'An error of a replacement: its id.' }),
    groupId: groupIdField.optional().meta({ description: 'An error of an order group: its id.' }),
    changeId: z.string().optional().meta({ description: 'An error of a change of exits: its id.' }),
    closeId: z
      .string()
      .optional()
      .meta({ description: 'DECISION_IMPOSSIBLE: the close that is still open.' }),
    inTheWay: z.array(z.string()).optional().meta({
      description: 'REDUCE_ONLY of a close: the first 20 orders and groups that `cancelOrders` would cancel.',
    }),
    keyId: z
      .string()
      .optional()
      .meta({ description: 'ALREADY_DECIDED: the API key that an earlier attempt has created.' }),
  })
  .meta({ id: 'Problem' });

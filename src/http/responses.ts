import type { ErrorRequestHandler, Request, RequestHandler, Response } from 'express';
import { ERROR_CODES, problemOf, type ErrorCode } from '../contracts/error-codes';
import { IncompleteBooksError } from '../db/books';
import { databaseFault, HeldUpError, isLockTimeout } from '../db/errors';
import { ChangedMeanwhileError } from '../db/expected-values';
import type { KeyHolder } from '../db/operators/api-keys';
import type { OrderRow } from '../db/orders/orders';
import { requireWritable, type Pool } from '../db/pool';
import { outageDetail } from '../domain/outage-detail';
import { LineBudget } from '../platform/line-budget';
import type { Logger } from '../platform/logger';
import { CAUSES, faultOfError } from '../platform/probe/findings';
import { TemporalNotReadyError, TemporalUnavailableError } from '../temporal/interfaces';

/** Set for each request before any route runs. */
export interface RequestContext {
  readonly requestId: string;
  /** Monotonic clock. */
  readonly receivedAtMs: number;
}

export function setContext(response: Response, context: RequestContext): void {
  response.locals['context'] = context;
}

export function contextOf(response: Response): RequestContext {
  return response.locals['context'] as RequestContext;
}

export interface JsonResponse extends TextResponse {
  readonly contentType: 'application/json' | 'application/problem+json';
}

export interface TextResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Alternating names and values, as `writeHead` expects them. Browsers must not run, frame, sniff or cache a response.
 */
const SECURITY_HEADERS: readonly string[] = [
  ...['Content-Security-Policy', "default-src 'none';frame-ancestors 'none'"],
  ...['Cross-Origin-Resource-Policy', 'same-origin'],
  ...['Referrer-Policy', 'no-referrer'],
  ...['Strict-Transport-Security', 'max-age=31536000; includeSubDomains'],
  ...['X-Content-Type-Options', 'nosniff'],
  ...['X-Frame-Options', 'DENY'],
  ...['Cache-Control', 'no-store'],
];

/**
 * Sends a response. Every response of the API uses this instead of Express's `send`, which is slower and adds an ETag.
 * Does nothing if the request was already answered because it exceeded its deadline.
 */
export function send(response: Response, { status, contentType, body, headers = {} }: TextResponse): void {
  if (response.headersSent) return;
  const fields = headersOf(response, contentType).concat(['Content-Length', String(Buffer.byteLength(body))]);
  for (const name in headers) fields.push(name, headers[name] ?? '');
  response.writeHead(status, fields).end(body);
}

function headersOf(response: Response, contentType: string): string[] {
  return SECURITY_HEADERS.concat(
    ['Content-Type', contentType],
    ['X-Request-Id', contextOf(response).requestId],
  );
}

/** Begins a response with server-sent events. `X-Accel-Buffering` tells nginx not to hold them back. */
export function openEventStream(response: Response): void {
  response.writeHead(200, headersOf(response, 'text/event-stream').concat(['X-Accel-Buffering', 'no']));
}

export function sendJson(
  response: Response,
  status: number,
  value: unknown,
  headers: Readonly<Record<string, string>> = {},
): void {
  send(response, { status, contentType: 'application/json', body: JSON.stringify(value), headers });
}

/** The value of `Retry-After` in answers that ask the client to send the request again. */
export const RETRY_AFTER_SECONDS = 1;

/** The header that asks a client to wait this long, in whole seconds and for at least `RETRY_AFTER_SECONDS`. */
export function retryAfterHeader(waitMs: number): Readonly<Record<string, string>> {
  return { 'Retry-After': String(Math.max(RETRY_AFTER_SECONDS, Math.ceil(waitMs / 1_000))) };
}

export interface ProblemOptions extends ErrorOptions {
  /** Further members of the problem document. */
  readonly facts?: Readonly<Record<string, unknown>>;
  readonly headers?: Readonly<Record<string, string>>;
}

/** An error that is answered with a problem document. Its message is the document's `detail`. */
export class ProblemError extends Error {
  override readonly name = 'ProblemError';
  readonly code: ErrorCode;
  readonly facts: Readonly<Record<string, unknown>>;
  readonly headers: Readonly<Record<string, string>>;

  constructor(code: ErrorCode, detail: string, options: ProblemOptions = {}) {
    super(detail, options);
    this.code = code;
    this.facts = options.facts ?? {};
    this.headers = options.headers ?? {};
  }
}

export function sendProblem(response: Response, problem: ProblemError): void {
  send(response, problemAnswer(problem, contextOf(response).requestId));
}

function problemAnswer({ code, message, facts, headers }: ProblemError, requestId: string): JsonResponse {
  const { status, retry } = ERROR_CODES[code];
  return {
    status,
    contentType: 'application/problem+json',
    body: JSON.stringify(problemOf(code, message, { ...facts, requestId })),
    headers: { ...(retry === 'later' ? { 'Retry-After': String(RETRY_AFTER_SECONDS) } : {}), ...headers },
  };
}

/** The answer to a cancel that can't have an effect. */
export function notCancellable(
  { clientOrderId, status }: OrderRow,
  detail = `the order is ${status}`,
): ProblemError {
  return new ProblemError('ORDER_NOT_CANCELLABLE', detail, {
    facts: { clientOrderId, orderStatus: status },
  });
}

export const notFound: RequestHandler = (request) => {
  throw new ProblemError('NOT_FOUND', `the API has no path ${request.path}`);
};

/**
 * Returns a function that turns an error into an answer, and logs it with the API key that was used. The client of an
 * unexpected error only gets its request id.
 */
export function errorAnswers(
  logger: Logger,
): (error: unknown, request: Request, response: Response) => JsonResponse {
  const budget = new LineBudget();
  return (error, { method, path }, response) => {
    const problem =
      knownProblem(error, path) ??
      new ProblemError('INTERNAL', 'the error was logged with the requestId', { cause: error });
    const { requestId } = contextOf(response);
    if (problem.code === 'INTERNAL' || budget.take(problem.code)) {
      const { keyId, accountId } = (response.locals['holder'] ?? {}) as Partial<KeyHolder>;
      const facts = { code: problem.code, requestId, method, path, keyId, accountId };
      if (ERROR_CODES[problem.code].status < 500) logger.info(facts, problem.message);
      else logger[problem.code === 'INTERNAL' ? 'error' : 'warn']({ ...facts, err: error }, 'request failed');
    }
    return problemAnswer(problem, requestId);
  };
}

/** Answers every error that a handler throws. */
export function problemHandler(logger: Logger, pool: Pool): ErrorRequestHandler {
  const answerError = errorAnswers(logger);
  // Express recognises an error handler by its four parameters.
  // eslint-disable-next-line @typescript-eslint/no-unused-vars
  return async (error: unknown, request, response, _next) => {
    send(response, answerError(await findCause(error, pool), request, response));
  };
}

/** An order's workflow waits for the database. If that can't be written to, Temporal isn't to blame for a missing answer. */
async function findCause(error: unknown, pool: Pool): Promise<unknown> {
  if (!(error instanceof TemporalUnavailableError)) return error;
  return requireWritable(pool).then(
    () => error,
    (cause: unknown) => cause,
  );
}

function knownProblem(error: unknown, path: string): ProblemError | undefined {
  if (error instanceof ProblemError) return error;
  if (error instanceof IncompleteBooksError) return new ProblemError('ORDERS_MISSING', error.message);
  if (error instanceof ChangedMeanwhileError)
    return new ProblemError('CHANGED_MEANWHILE', error.message, { facts: { changes: error.changes } });
  if (error instanceof TemporalNotReadyError) return new ProblemError('TEMPORAL_UNAVAILABLE', error.message);
  if (error instanceof TemporalUnavailableError) {
    const detail = 'the request may or may not have had an effect; it is safe to send it again';
    return new ProblemError('TEMPORAL_UNAVAILABLE', detail);
  }
  if (error instanceof URIError) {
    return new ProblemError(
      'INVALID_PATH',
      'every % in the path must begin a percent-encoded UTF-8 character',
    );
  }
  if (databaseFault(error) !== 'permanent') {
    const reason = path.startsWith('/v1/operator/') ? reasonOfOutage(error) : undefined;
    return new ProblemError('DATABASE_UNAVAILABLE', outageDetail(reason));
  }
  return bodyProblem(error);
}

/** The overview needs the database, too, so this may be all that an operator gets. */
function reasonOfOutage(error: unknown): string | undefined {
  if (error instanceof HeldUpError) return error.message;
  if (isLockTimeout(error)) return CAUSES.lock;
  const { cause } = faultOfError(error);
  return ['unreachable', 'slow', 'other'].includes(cause) ? undefined : CAUSES[cause];
}

/** Translates the errors of Express's body parser. */
function bodyProblem(error: unknown): ProblemError | undefined {
  if (!(error instanceof Error) || !('type' in error)) return undefined;
  switch (error.type) {
    case 'entity.too.large': {
      const limit = 'limit' in error ? ` of ${String(error.limit)} bytes` : '';
      return new ProblemError('PAYLOAD_TOO_LARGE', `the request body is larger than the limit${limit}`);
    }
    case 'encoding.unsupported':
      return new ProblemError('UNSUPPORTED_MEDIA_TYPE', 'the request body must not be compressed');
    case 'request.aborted':
    case 'request.size.invalid':
      return new ProblemError('MALFORMED_JSON', 'the request body is shorter than its Content-Length');
    default:
      return undefined;
  }
}

import type { Request, Response } from 'express';
import type { z } from 'zod';
import type { ErrorCode } from '../contracts/error-codes';
import { operatorActionBody } from '../contracts/operator-views';
import type { Once } from '../db/once';
import type { BackendRight } from '../domain/api-key-scopes';
import type { ApiDeps, OperatorDeps } from './dependencies';
import type { DocumentedHeaders } from './openapi-responses';
import { checkPath, parseBody, parseQuery } from './parse-request';
import { sendJson, type JsonResponse } from './responses';
import { admitKey, markReplay, throwKeyProblem, type RetryRules } from './retries';

export const OPERATOR_PREFIX = '/v1/operator';

type Method = 'GET' | 'POST' | 'PATCH' | 'DELETE';

/** A successful answer. */
export interface Answer<Result = unknown> {
  /** Default: 200. */
  readonly status?: number;
  /** Default: the summary of the operation. */
  readonly description?: string;
  readonly schema: z.ZodType<Result>;
  readonly example?: unknown;
  readonly headers?: DocumentedHeaders;
  /** Server-sent events. The schema describes the data of one event, because OpenAPI 3.1 can't describe a stream. */
  readonly isStream?: boolean;
  /** Content types of text that a client can ask for instead of JSON. */
  readonly textTypes?: readonly string[];
}

interface Declaration<
  Deps,
  Path = unknown,
  Query = unknown,
  Body = unknown,
  Result = unknown,
> extends RetryRules<Deps, Input<NoInfer<Path>, NoInfer<Query>, NoInfer<Body>>> {
  readonly route: `${Method} /v1/${string}`;
  /** The right with which a backend's key may call an operator's route. Default: it may not. */
  readonly backend?: Exclude<BackendRight, 'trade'>;
  readonly summary: string;
  readonly description?: string;
  /** A value that doesn't fit gets the 404 among `errors`, or else INVALID_REQUEST. */
  readonly params?: z.ZodObject & z.ZodType<Path>;
  /** Default: every query parameter is refused. */
  readonly query?: z.ZodType<Query, Record<string, unknown>>;
  /** Documents the headers that the handler reads. */
  readonly headers?: z.ZodObject;
  readonly body?: {
    readonly schema: z.ZodType<Body>;
    readonly example: unknown;
    readonly limitBytes?: (deps: Deps) => number;
  };
  readonly answer: Answer<Result>;
  readonly otherAnswer?: Answer;
  /** The handler's own error codes. Those of the key, the path and the body are added. */
  readonly errors?: readonly ErrorCode[];
}

interface Exchange {
  readonly request: Request;
  readonly response: Response;
  /** Logs an error and returns its answer, for a handler that goes on after a part has failed. */
  readonly answerError: (error: unknown, request: Request, response: Response) => JsonResponse;
}

interface Input<Path, Query, Body> extends Exchange {
  readonly params: Readonly<Record<keyof Path, string>>;
  readonly query: Query;
  readonly body: Body;
}

interface Call<Path, Query, Body> extends Input<Path, Query, Body> {
  /** It has a key only with `retry: 'key'`. */
  readonly once: Once;
}

/** A value that becomes a `T` in JSON. */
type Sendable<T> = T extends object
  ? { readonly [Key in keyof T]: Sendable<T[Key]> }
  : string extends T
    ? T | Date
    : T;

/** `handle` returns the result. `respond` writes the response itself: a stored answer, a stream or a file. */
type Handler<Deps, Given, Result> =
  | {
      readonly handle: (deps: Deps, call: Given) => Result | Promise<Result>;
      /** Chooses between the statuses of `answer` and `otherAnswer`. */
      readonly statusOf?: (result: Result) => number;
    }
  | { readonly respond: (deps: Deps, call: Given) => Promise<void> };

export interface Operation<Deps> extends Declaration<Deps> {
  readonly method: Lowercase<Method>;
  readonly path: string;
  /** Parses the request, runs the handler and sends its result. */
  readonly run: (deps: Deps, exchange: Exchange, dryRun?: Once) => Promise<void>;
}

/** Operations by their `operationId`. */
export type Operations<Deps> = Readonly<Record<string, Operation<Deps>>>;

/** Declares an operation. router.ts serves it, and openapi.ts describes it. */
export function operation<Path, Query, Body, Result, Deps extends ApiDeps = ApiDeps & OperatorDeps>(
  declared: Declaration<Deps, Path, Query, Body, Result> & {
    readonly idMember?: keyof NoInfer<Body>;
  } & Handler<Deps, Call<Path, Query, Body>, Sendable<NoInfer<Result>>>,
): Operation<NoInfer<Deps>> {
  const [method, path] = declared.route.split(' ') as [Method, string];
  const run = async (deps: Deps, exchange: Exchange, dryRun?: Once): Promise<void> => {
    const { request, response } = exchange;
    const query = parseQuery(declared.query, request);
    const body = declared.body === undefined ? undefined : parseBody(declared.body.schema, request);
    checkPath(declared.params, request, declared.errors);
    const input = { ...exchange, params: request.params, query, body } as Input<Path, Query, Body>;
    const call = { ...input, once: dryRun ?? (await admitKey(declared, deps, input)) };
    if ('respond' in declared) return declared.respond(deps, call).catch(throwKeyProblem);
    const result = await Promise.resolve(declared.handle(deps, call)).catch(throwKeyProblem);
    markReplay(response, call.once);
    sendJson(response, declared.statusOf?.(result) ?? declared.answer.status ?? 200, result);
  };
  return { ...declared, method: method.toLowerCase() as Lowercase<Method>, path, run };
}

/** The right that a backend's key needs; undefined if none is enough. */
export function backendRightOf({ path, backend }: Operation<never>): BackendRight | undefined {
  return path.startsWith(OPERATOR_PREFIX) ? backend : 'trade';
}

/** The common part of operators' actions that take only a reason. */
export const OPERATOR_ACTION = {
  permission: 'operate',
  description: 'The reason is recorded in the audit log.',
  body: { schema: operatorActionBody, example: { reason: 'asked by phone' } },
} as const;

import express, { type Express, type RequestHandler } from 'express';
import { withCaller } from '../platform/tracing';
import { holderOf, isBackend, requirePermission } from './authentication';
import { requireRight } from './backend-keys';
import type { ApiDeps } from './dependencies';
import { fundsNeedOf } from './funds-rule';
import { noteNamesInUrl } from './notes';
import { backendRightOf, OPERATOR_PREFIX, type Operation, type Operations } from './operation';
import { refusingUnknownNames } from './parse-request';
import { errorAnswers, ProblemError } from './responses';

/** Adds a route for each operation, and answers 405 to the other methods of their paths. */
export function addRoutes<Deps extends ApiDeps>(
  app: Express,
  deps: Deps,
  subjects: readonly Operations<Deps>[],
): void {
  const operations = subjects.flatMap((subject) => Object.values(subject));
  const answerError = errorAnswers(deps.logger);
  app.use(OPERATOR_PREFIX, guardOperatorPaths(operations));
  for (const [id, operation] of subjects.flatMap((subject) => Object.entries(subject))) {
    const { method, path, permission, body, answer, run } = operation;
    const needsFunds = fundsNeedOf(id, operation) === 'always';
    const route = app.route(patternOf(path));
    // Express would answer HEAD with the whole stream.
    if (answer.isStream === true) route.head(refuseMethod(operations, path));
    if (body !== undefined) {
      const limit = body.limitBytes?.(deps) ?? deps.bodyLimitBytes;
      route[method](express.raw({ type: () => true, limit, inflate: false }));
    }
    route[method](async (request, response) => {
      if (isBackend(response)) {
        requireRight(holderOf(response), backendRightOf(operation));
      } else {
        requirePermission(response, permission);
        if (needsFunds) requirePermission(response, 'funds');
        if (path.startsWith(OPERATOR_PREFIX)) await noteNamesInUrl(deps.pool, request, response);
      }
      const exchange = { request, response, answerError };
      await refusingUnknownNames(withCaller(request.get('traceparent'), () => run(deps, exchange)));
    });
  }
  // These come last, because two paths can match one request: `batch` is also a possible id of an order.
  for (const path of new Set(operations.map((each) => each.path))) {
    app.route(patternOf(path)).all(refuseMethod(operations, path));
  }
}

function patternOf(path: string): string {
  return path.replaceAll(/\{(\w+)\}/g, ':$1');
}

/** True if the path of a request is one of the operation's. */
export function hasPath({ path }: Operation<never>, requested: string): boolean {
  return new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`).test(requested);
}

/** Refuses a key before its body is read, and before it learns which paths and methods exist. */
function guardOperatorPaths(operations: readonly Operation<never>[]): RequestHandler {
  const harmless = operations.filter(
    ({ method, permission }) => method !== 'get' && permission === 'observe',
  );
  const payments = operations.filter(({ permission }) => permission === 'funds');
  const reads = operations.filter(({ method }) => method === 'get');
  const ofBackends = operations.filter(({ backend }) => backend !== undefined);
  return ({ method, baseUrl, path }, response, next) => {
    const isRequested = (operation: Operation<never>): boolean => hasPath(operation, baseUrl + path);
    const isReading = method === 'GET' || method === 'HEAD';
    if (isBackend(response)) {
      const requested = ofBackends.find((each) => each.method === method.toLowerCase() && isRequested(each));
      requireRight(holderOf(response), requested?.backend);
    } else if (payments.some(isRequested) && !(isReading && reads.some(isRequested))) {
      requirePermission(response, 'funds');
    } else {
      requirePermission(response, 'observe');
      const isHarmless = isReading || harmless.some(isRequested);
      if (!isHarmless) requirePermission(response, 'operate');
    }
    next();
  };
}

function refuseMethod(operations: readonly Operation<never>[], path: string): RequestHandler {
  const allowed: string[] = [];
  for (const { method, answer } of operations.filter((each) => each.path === path)) {
    if (method === 'get' && answer.isStream !== true) allowed.unshift('GET', 'HEAD');
    else allowed.push(method.toUpperCase());
  }
  return (request) => {
    const detail = `${request.method} is not supported here; use ${allowed.join(' or ')}`;
    throw new ProblemError('METHOD_NOT_ALLOWED', detail, { headers: { Allow: allowed.join(', ') } });
  };
}

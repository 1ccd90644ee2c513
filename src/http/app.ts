import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import express, { type Express, type Request, type RequestHandler, type Response } from 'express';
import { ERROR_PAGE_HEADERS, ERROR_PAGE_PATH, readErrorPage } from '../platform/error-page';
import { packageRoot } from '../platform/package-root';
import { hasEnded, whenEnded } from '../platform/request-end';
import { SUBJECTS } from './api';
import { authenticate, isCancel } from './authentication';
import type { ApiDeps, AppDeps } from './dependencies';
import type { Operations } from './operation';
import { contextOf, notFound, ProblemError, problemHandler, sendProblem, setContext } from './responses';
import { addRoutes } from './router';
import { watchStreams } from './stream-access';

const RULES_PATH = '/v1/operator/trading-rules';

/** The public HTTP API, and its OpenAPI document, which needs no key. */
export function createApp(deps: AppDeps): Express {
  const document = readFileSync(join(packageRoot(), 'docs', 'openapi.json'));
  const serveDocument = express
    .Router({ strict: true, caseSensitive: true })
    .get('/openapi.json', (_request, response) => {
      response
        .writeHead(200, { 'content-type': 'application/json', 'content-length': document.length })
        .end(document);
    });
  return createApi(deps, [waitInLine(deps), serveDocument], SUBJECTS);
}

/** Cancels pass the line. So do the operators' changes of trading rules, because one of them is the kill switch. */
function waitInLine({ requestLine }: AppDeps): RequestHandler {
  return (request, response, next) => {
    if (isCancel(request) || (request.method === 'PATCH' && request.path === RULES_PATH)) {
      next();
      return;
    }
    requestLine.enter(() => {
      if (!response.headersSent && !hasEnded(response)) next();
    });
  };
}

/**
 * An API whose routes all require an API key, and the page about its errors, which doesn't.
 * @param beforeAuthentication may answer a request, or change how it is authenticated
 */
export function createApi<Deps extends ApiDeps>(
  deps: Deps,
  beforeAuthentication: readonly RequestHandler[],
  subjects: readonly Operations<Deps>[],
): Express {
  const app = express();
  app.disable('x-powered-by');
  app.enable('strict routing');
  app.enable('case sensitive routing');
  app.set('query parser', 'simple');
  app.set('trust proxy', [...deps.trustedProxies]);
  app.use(beginRequest(deps));
  const errorPage = readErrorPage();
  app.get(ERROR_PAGE_PATH, (_request, response) => {
    response.writeHead(200, ERROR_PAGE_HEADERS).end(errorPage);
  });
  app.use(...beforeAuthentication, authenticate(deps.keyPool, deps.requestLimits));
  app.use(watchStreams(deps, subjects));
  addRoutes(app, deps, subjects);
  app.use(notFound);
  app.use(problemHandler(deps.logger, deps.keyPool));
  return app;
}

/** Sets the request's id and deadline, and records its duration when it ends. */
function beginRequest(deps: ApiDeps): RequestHandler {
  const { requestDeadlineMs: deadlineMs } = deps;
  return (request, response, next) => {
    setContext(response, { requestId: requestIdOf(request), receivedAtMs: performance.now() });
    const timer = setTimeout(() => {
      const detail = `the request took longer than ${deadlineMs} ms; it is safe to send it again`;
      sendProblem(response, new ProblemError('DEADLINE_EXCEEDED', detail));
    }, deadlineMs);
    whenEnded(response, () => {
      clearTimeout(timer);
      recordRequest(deps, request, response);
    });
    next();
  };
}

const REQUEST_ID = /^[A-Za-z0-9._-]{1,64}$/;

/** The client's `X-Request-Id` if it is valid, otherwise a new id. */
function requestIdOf(request: Request): string {
  const given = request.headers['x-request-id'];
  return typeof given === 'string' && REQUEST_ID.test(given) ? given : randomUUID();
}

function recordRequest({ metrics, logger }: ApiDeps, request: Request, response: Response): void {
  const { requestId, receivedAtMs } = contextOf(response);
  const seconds = (performance.now() - receivedAtMs) / 1_000;
  const { method } = request;
  // `gone`: the client disconnected before it had received the answer.
  const status = response.writableFinished ? String(response.statusCode) : 'gone';
  const route = routeOf(request);
  metrics.httpRequestSeconds.observe({ route, method, status }, seconds);
  logger.debug({ requestId, method, route, status, seconds }, 'request finished');
}

/** The pattern of the matched route. The path itself would give the metric one label value per order. */
function routeOf(request: Request): string {
  const route: unknown = request.route;
  const matched = typeof route === 'object' && route !== null && 'path' in route;
  return matched && typeof route.path === 'string' ? route.path : 'unmatched';
}

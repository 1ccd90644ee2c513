import { randomUUID } from 'node:crypto';
import express, { type Express, type Request, type RequestHandler, type Response } from 'express';
import { authenticate } from './authentication';
import { addBatchRoute } from './orders/batch-routes';
import { addEventRoutes } from './orders/event-routes';
import { addFillRoutes } from './positions/fill-routes';
import type { ApiDeps, AppDeps } from './dependencies';
import { addOwnKeyRoute } from './operators/api-key-routes';
import { addOperatorRoutes } from './operator-routes';
import { addOrderRoutes } from './orders/order-routes';
import { addPositionRoutes } from './positions/position-routes';
import { ERROR_PAGE_HEADERS, ERROR_PAGE_PATH, readErrorPage } from '../platform/error-page';
import { contextOf, notFound, ProblemError, problemHandler, sendProblem, setContext } from './responses';

/** The public HTTP API. */
export function createApp(deps: AppDeps): Express {
  return createApi(deps, [], (app, readBody) => {
    addBatchRoute(app, deps, rawBody(deps.batchBodyLimitBytes));
    addOrderRoutes(app, deps, readBody);
    addPositionRoutes(app, deps);
    addFillRoutes(app, deps);
    addEventRoutes(app, deps);
    addOperatorRoutes(app, deps, readBody);
  });
}

/**
 * An API whose routes all require an API key, and the page about its errors, which doesn't.
 * @param beforeAuthentication may change how a request is authenticated
 */
export function createApi(
  deps: ApiDeps,
  beforeAuthentication: readonly RequestHandler[],
  addRoutes: (app: Express, readBody: RequestHandler) => void,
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
  addOwnKeyRoute(app);
  addRoutes(app, rawBody(deps.bodyLimitBytes));
  app.use(notFound);
  app.use(problemHandler(deps.logger, deps.keyPool));
  return app;
}

/** Reads the raw body of a request. */
function rawBody(limitBytes: number): RequestHandler {
  return express.raw({ type: () => true, limit: limitBytes, inflate: false });
}

/** Sets the request's id and deadline, and records its duration when the response is closed. */
function beginRequest(deps: ApiDeps): RequestHandler {
  const { requestDeadlineMs: deadlineMs } = deps;
  return (request, response, next) => {
    setContext(response, { requestId: requestIdOf(request), receivedAtMs: performance.now() });
    const timer = setTimeout(() => {
      const detail = `the request took longer than ${deadlineMs} ms; it is safe to send it again`;
      sendProblem(response, new ProblemError('DEADLINE_EXCEEDED', detail));
    }, deadlineMs);
    response.once('close', () => {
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

import { join } from 'node:path';
import express, { type Express, type Response } from 'express';
import { PERMISSIONS_OF } from '../domain/api-key-scopes';
import { createApi } from './app';
import { holderOf } from './authentication';
import { ConsoleSessions, sessionEndOf } from './console-sessions';
import type { ApiDeps, OperatorDeps } from './dependencies';
import { addOperatorRoutes } from './operator-routes';
import { refuseQuery } from './parse-request';
import { onlyMethods, sendJson } from './responses';

/** Nothing is loaded from elsewhere, and no script or style is part of the page itself. Icons of the style sheet are data URLs. */
const PAGE_HEADERS = {
  'Content-Security-Policy':
    "default-src 'self';img-src 'self' data:;object-src 'none';base-uri 'none';frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

export interface ConsoleDeps extends ApiDeps, OperatorDeps {
  /** The folder with the built pages. */
  readonly pages: string;
  /** The address of the Temporal UI as browsers see it. */
  readonly temporalUiUrl: string | undefined;
}

/**
 * Serves the operators' console: its pages, and the API of operators. A browser signs in once with an API key and then has a
 * session cookie. Everything else about the key stays as it is, e.g. it can be revoked at any time.
 */
export function createConsole(deps: ConsoleDeps): Express {
  const app = express();
  app.disable('x-powered-by');
  const sessions = new ConsoleSessions(deps.keyPool);
  const setHeaders = (response: Response): void => {
    response.set(PAGE_HEADERS);
  };
  app.use(
    '/assets',
    express.static(join(deps.pages, 'assets'), { setHeaders, immutable: true, maxAge: '1y' }),
  );
  app.get(/^\/(?!v1\/|docs\/)/, (_request, response) => {
    setHeaders(response);
    response.sendFile(join(deps.pages, 'index.html'));
  });
  app.use(
    createApi(deps, [sessions.restore], (api, readBody) => {
      addOperatorRoutes(api, deps, readBody);
      addSessionRoutes(api, deps, sessions);
    }),
  );
  return app;
}

function addSessionRoutes(api: Express, { temporalUiUrl }: ConsoleDeps, sessions: ConsoleSessions): void {
  const show = (response: Response): void => {
    const { keyId, scope } = holderOf(response);
    const endsAt = sessionEndOf(response);
    sendJson(response, 200, { keyId, permissions: PERMISSIONS_OF[scope], endsAt, temporalUiUrl });
  };
  api
    .route('/v1/operator/session')
    .get((request, response) => {
      refuseQuery(request);
      show(response);
    })
    .post(async (request, response) => {
      await sessions.begin(request, response);
      show(response);
    })
    .delete(async (request, response) => {
      await sessions.end(request, response);
      show(response);
    })
    .all(onlyMethods('GET', 'HEAD', 'POST', 'DELETE'));
}

import { join } from 'node:path';
import express, { type Express, type Response } from 'express';
import { z } from 'zod';
import { ownKeyBody } from '../contracts/api-keys';
import { PERMISSIONS_OF } from '../domain/api-key-scopes';
import { API } from './api';
import { createApi } from './app';
import { holderOf } from './authentication';
import { createPageApp, documentationRoutes, PAGE_HEADERS, setHeaders } from './console-pages';
import { ConsoleSessions, sessionEndOf } from './console-sessions';
import type { ApiDeps, OperatorDeps } from './dependencies';
import { operation, type Operations } from './operation';
import type { SignOn } from './operators/sign-on';
import { ProblemError } from './responses';

export interface ConsoleDeps extends ApiDeps, OperatorDeps {
  /** The folder with the built pages. */
  readonly pages: string;
  /** The address of the Temporal UI as browsers see it. */
  readonly temporalUiUrl: string | undefined;
  readonly temporalNamespace: string;
  /** Undefined if only keys sign in. */
  readonly signOn?: SignOn | undefined;
}

/**
 * Serves the operators' console: its pages, and the API of operators. A browser signs in once with an API key and then has a
 * session cookie. Everything else about the key stays as it is, e.g. it can be revoked at any time.
 */
export function createConsole(deps: ConsoleDeps): Express {
  const app = createPageApp();
  const sessions = new ConsoleSessions(deps.keyPool);
  app.use(
    '/assets',
    express.static(join(deps.pages, 'assets'), { setHeaders, immutable: true, maxAge: '1y' }),
  );
  app.use(documentationRoutes(deps.pages));
  const { signOn } = deps;
  if (signOn !== undefined) app.use(signOn.routes(deps.pages, PAGE_HEADERS));
  const restore = signOn === undefined ? [sessions.restore] : [sessions.restore, signOn.restore];
  app.get(/^\/(?!v1\/|docs\/)/, (_request, response) => {
    setHeaders(response);
    // Without `root`, Express refuses a path through a folder such as `.nvm`.
    response.sendFile('index.html', { root: deps.pages });
  });
  app.use(createApi(deps, restore, [...API.Access, ...API.Operator, sessionOperations(deps, sessions)]));
  return app;
}

const sessionBody = ownKeyBody.pick({ keyId: true, permissions: true, mayMoveMoney: true }).extend({
  person: z.object({ name: z.string(), areFundsSuspended: z.boolean() }).optional(),
  endsAt: z.string().optional(),
  temporalUiUrl: z.string().optional(),
  temporalNamespace: z.string(),
  firmName: z.string().optional(),
  tradingDayEnd: z.object({ minuteOfDay: z.int(), timeZone: z.string() }),
});

/** Only the console has these, so they are not in the OpenAPI document. */
function sessionOperations(
  { temporalUiUrl, temporalNamespace, firmName, tradingDayEnd, signOn }: ConsoleDeps,
  sessions: ConsoleSessions,
): Operations<ConsoleDeps> {
  const show = (response: Response): z.output<typeof sessionBody> => {
    const { keyId, scope, mayMoveMoney, person } = holderOf(response);
    return {
      keyId,
      permissions: [...PERMISSIONS_OF[scope]],
      mayMoveMoney,
      person,
      endsAt: sessionEndOf(response),
      temporalUiUrl,
      temporalNamespace,
      firmName,
      tradingDayEnd,
    };
  };
  const common = { permission: 'observe', answer: { schema: sessionBody } } as const;
  const ignored = z.object({});
  return {
    getSession: operation({
      route: 'GET /v1/operator/session',
      summary: 'Show who is signed in',
      ...common,
      handle: (_deps, { response }) => show(response),
    }),
    beginSession: operation({
      route: 'POST /v1/operator/session',
      summary: 'Sign in',
      ...common,
      query: ignored,
      async handle(_deps, { request, response }) {
        if (holderOf(response).person !== undefined)
          throw new ProblemError('NOT_PERMITTED', 'only the provider can extend this session; sign on again');
        await signOn?.signOut(request, response);
        await sessions.begin(request, response);
        return show(response);
      },
    }),
    endSession: operation({
      route: 'DELETE /v1/operator/session',
      summary: 'Sign out',
      ...common,
      query: ignored,
      async handle(_deps, { request, response }) {
        await signOn?.signOut(request, response);
        await sessions.end(request, response);
        return show(response);
      },
    }),
  };
}

import { join } from 'node:path';
import express, { type Express, type RequestHandler, type Response, type Router } from 'express';
import { ERROR_PAGE_PATH } from '../platform/error-page';

/** Nothing is loaded from elsewhere, and no script or style is part of the page itself. Icons of the style sheet are data URLs. */
export const PAGE_HEADERS = {
  'Content-Security-Policy':
    "default-src 'self';img-src 'self' data:;object-src 'none';base-uri 'none';frame-ancestors 'none'",
  'Referrer-Policy': 'no-referrer',
  'X-Content-Type-Options': 'nosniff',
};

const RETRY_SECONDS = '2';

/** In any other `env`, Express shows the stack trace of a refused file to whoever has asked for it. */
export function createPageApp(): Express {
  return express().disable('x-powered-by').set('env', 'production');
}

export function setHeaders(response: Response): void {
  response.set(PAGE_HEADERS);
}

/** Serves the manual and the API's reference from the folder with the built pages. They need no key and no other server. */
export function documentationRoutes(pages: string): Router {
  const root = join(pages, 'manual');
  const files = express.static(root, { setHeaders, redirect: false });
  const sendPage: RequestHandler = (request, response, next) => {
    if (request.path === ERROR_PAGE_PATH) {
      next();
      return;
    }
    setHeaders(response);
    const name = request.path.replace(/^\/docs\/?/, '') || 'index';
    response.sendFile(`${name}.html`, { root }, (error?: Error) => {
      if (error !== undefined && !response.headersSent)
        response.status(404).sendFile('missing.html', { root });
    });
  };
  return express
    .Router()
    .use('/docs/api', express.static(join(pages, 'reference'), { setHeaders }))
    .use('/docs', files)
    .get(/^\/docs(?:\/|$)/, sendPage);
}

/** Stands in for the console while its start waits for a server. Clients repeat a request that gets this 503, as they do a proxy's. */
export function createStartingConsole(pages: string): Express {
  const app = createPageApp();
  app.use(documentationRoutes(pages));
  app.get(ERROR_PAGE_PATH, (_request, response) => {
    response.redirect(`${ERROR_PAGE_PATH}.md`);
  });
  app.use((_request, response) => {
    setHeaders(response);
    response.status(503).set({ 'Retry-After': RETRY_SECONDS, 'Cache-Control': 'no-store' });
    response.sendFile('starting.html', { root: join(pages, 'manual'), acceptRanges: false });
  });
  return app;
}

import type { Express, Request, Response } from 'express';
import { z } from 'zod';
import { quoteClosuresQuery, quoteMinutesQuery, spanOf } from '../../contracts/quote-history';
import { listQuoteClosures, listQuoteMinutes } from '../../db/operators/quote-minutes';
import type { OperatorDeps } from '../dependencies';
import { parseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';

const MINUTE_MS = 60_000;
const MAX_STEPS = 720;

const quotesQuery = z.strictObject({ filter: z.string().max(32).default('') });

/** Adds the routes about what the quote gate shows now and has shown before. The scope of the key was checked before. */
export function addQuoteRoutes(app: Express, { pool, readQuotes }: OperatorDeps): void {
  const get = (path: string, handle: (request: Request, response: Response) => Promise<void>): void => {
    app.route(`/v1/operator/quotes${path}`).get(handle).all(onlyMethods('GET', 'HEAD'));
  };
  get('', async (request, response) => {
    const { filter } = parseQuery(quotesQuery, request);
    const quotes = await readQuotes(filter).catch((error: unknown) => {
      throw new ProblemError('GATE_UNAVAILABLE', 'quote-health did not answer', { cause: error });
    });
    sendJson(response, 200, quotes);
  });
  get('/minutes', async (request, response) => {
    const { symbol, ...query } = parseQuery(quoteMinutesQuery, request);
    const span = spanOf(query);
    const spanMinutes = Math.round((span.to.getTime() - span.from.getTime()) / MINUTE_MS);
    const stepMinutes = Math.max(1, Math.ceil(spanMinutes / MAX_STEPS));
    const minutes = await listQuoteMinutes(pool, { symbol, ...span, stepMinutes });
    sendJson(response, 200, { symbol, stepMinutes, minutes });
  });
  get('/closures', async (request, response) => {
    const { symbol, ...query } = parseQuery(quoteClosuresQuery, request);
    sendJson(response, 200, { closures: await listQuoteClosures(pool, { symbol, ...spanOf(query) }) });
  });
}

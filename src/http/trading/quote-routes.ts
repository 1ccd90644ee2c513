import { z } from 'zod';
import { gateBoard } from '../../contracts/quote-gate';
import {
  quoteClosuresBody,
  quoteClosuresQuery,
  quoteMinutesBody,
  quoteMinutesQuery,
  spanOf,
} from '../../contracts/quote-history';
import { listQuoteClosures, listQuoteMinutes } from '../../db/operators/quote-minutes';
import { operation } from '../operation';
import { ProblemError } from '../responses';

const MINUTE_MS = 60_000;
const MAX_STEPS = 720;

export const QUOTE_OPERATIONS = {
  listQuotes: operation({
    route: 'GET /v1/operator/quotes',
    permission: 'observe',
    summary: 'The quotes as the gate sees them now, up to 100',
    query: z.strictObject({ filter: z.string().max(32).optional() }),
    answer: { schema: gateBoard },
    errors: ['GATE_UNAVAILABLE'],
    handle: ({ readQuotes }, { query: { filter = '' } }) =>
      readQuotes(filter).catch((error: unknown) => {
        throw new ProblemError('GATE_UNAVAILABLE', 'quote-health did not answer', { cause: error });
      }),
  }),
  listQuoteMinutes: operation({
    route: 'GET /v1/operator/quotes/minutes',
    permission: 'observe',
    summary: 'The prices of a symbol by minute, for up to 30 days',
    query: quoteMinutesQuery,
    answer: { schema: quoteMinutesBody },
    async handle({ pool }, { query: { symbol, ...query } }) {
      const span = spanOf(query);
      const spanMinutes = Math.round((span.to.getTime() - span.from.getTime()) / MINUTE_MS);
      const stepMinutes = Math.max(1, Math.ceil(spanMinutes / MAX_STEPS));
      const minutes = await listQuoteMinutes(pool, { symbol, ...span, stepMinutes });
      return { symbol, stepMinutes, minutes };
    },
  }),
  listQuoteClosures: operation({
    route: 'GET /v1/operator/quotes/closures',
    permission: 'observe',
    summary:
      'When the quote gate was closed, and why. Of all symbols for up to a day, of one for up to 30 days',
    query: quoteClosuresQuery,
    answer: { schema: quoteClosuresBody },
    async handle({ pool }, { query: { symbol, ...query } }) {
      return { closures: await listQuoteClosures(pool, { symbol, ...spanOf(query) }) };
    },
  }),
};

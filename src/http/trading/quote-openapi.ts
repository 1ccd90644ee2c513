import { z } from 'zod';
import type { ZodOpenApiPathsObject } from 'zod-openapi';
import { gateBoard } from '../../contracts/quote-gate';
import {
  quoteClosuresBody,
  quoteClosuresQuery,
  quoteMinutesBody,
  quoteMinutesQuery,
} from '../../contracts/quote-history';
import { view } from '../operators/operator-operations';

export const QUOTE_PATHS: ZodOpenApiPathsObject = {
  '/v1/operator/quotes': view({
    operationId: 'listQuotes',
    summary: 'The quotes as the gate sees them now, up to 100',
    schema: gateBoard,
    params: { query: z.object({ filter: z.string().max(32).optional() }) },
    codes: ['GATE_UNAVAILABLE'],
  }),
  '/v1/operator/quotes/minutes': view({
    operationId: 'listQuoteMinutes',
    summary: 'The prices of a symbol by minute, for up to 30 days',
    schema: quoteMinutesBody,
    params: { query: quoteMinutesQuery },
  }),
  '/v1/operator/quotes/closures': view({
    operationId: 'listQuoteClosures',
    summary:
      'When the quote gate was closed, and why. Of all symbols for up to a day, of one for up to 30 days',
    schema: quoteClosuresBody,
    params: { query: quoteClosuresQuery },
  }),
};

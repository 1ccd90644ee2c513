import { z } from 'zod';
import { GATE_CODES } from '../domain/quote-gate';
import { amountField, symbolField, timestampField, utcField } from './fields';

/** The queries and answers about what the quote gate has shown before. */

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** How long minutes are kept. */
export const QUOTE_HISTORY_DAYS = 30;

const span = {
  from: timestampField.optional().meta({ description: 'Default: an hour before `to`.' }),
  to: timestampField.optional().meta({ description: 'Default: now.' }),
};

interface Span {
  readonly from?: string | undefined;
  readonly to?: string | undefined;
}

/** Completes a span of time. */
export function spanOf({ from, to }: Span): { readonly from: Date; readonly to: Date } {
  const end = to === undefined ? new Date() : new Date(to);
  return { from: from === undefined ? new Date(end.getTime() - HOUR_MS) : new Date(from), to: end };
}

function refuseSpan(query: Span, maxDays: number): string | undefined {
  const { from, to } = spanOf(query);
  const lengthMs = to.getTime() - from.getTime();
  if (lengthMs <= 0) return 'must be before to';
  // A trading day has 25 hours when clocks are put back.
  return lengthMs > maxDays * DAY_MS + HOUR_MS ? `must be at most ${maxDays} days before to` : undefined;
}

export const quoteMinutesQuery = z
  .strictObject({ symbol: symbolField, ...span })
  .superRefine((query, context) => {
    const message = refuseSpan(query, QUOTE_HISTORY_DAYS);
    if (message !== undefined) context.addIssue({ code: 'custom', path: ['from'], message });
  });

export const quoteClosuresQuery = z
  .strictObject({ symbol: symbolField.optional(), ...span })
  .superRefine((query, context) => {
    const message = refuseSpan(query, query.symbol === undefined ? 1 : QUOTE_HISTORY_DAYS);
    if (message === undefined) return;
    const hint = query.symbol === undefined ? ', or the query must name a symbol' : '';
    context.addIssue({ code: 'custom', path: ['from'], message: `${message}${hint}` });
  });

const quoteMinuteBody = z.strictObject({
  minute: utcField.meta({ description: 'When the step begins.' }),
  bid: amountField
    .nullable()
    .meta({ description: 'The last one. Null if the gate was closed all the time.' }),
  ask: amountField.nullable(),
  lowestBid: amountField.nullable(),
  highestAsk: amountField.nullable(),
});

export type QuoteMinuteBody = z.output<typeof quoteMinuteBody>;

export const quoteMinutesBody = z
  .strictObject({
    symbol: symbolField,
    stepMinutes: z.int().meta({
      description: 'The length of each step, so that there are at most 720: 1 for up to twelve hours.',
    }),
    minutes: z.array(quoteMinuteBody),
  })
  .meta({ id: 'QuoteMinutes', description: 'The prices at which the quote gate was open, oldest first.' });

const quoteClosureBody = z.strictObject({
  symbol: symbolField,
  code: z.enum([...GATE_CODES, 'GATE_UNAVAILABLE']),
  from: utcField,
  to: utcField,
});

export type QuoteClosureBody = z.output<typeof quoteClosureBody>;

export const quoteClosuresBody = z
  .strictObject({ closures: z.array(quoteClosureBody) })
  .meta({ id: 'QuoteClosures', description: 'When the quote gate was closed, the latest first, up to 500.' });

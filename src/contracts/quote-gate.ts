import { z } from 'zod';
import { GATE_CODES, type GateVerdict } from '../domain/quote-gate';

/**
 * The answer of `GET /v1/gate/{symbol}`; `GateVerdict` describes its members. Unknown members are ignored, so a gate
 * may be newer than its clients.
 */
export const gateVerdict = z
  .object({
    symbol: z.string(),
    verdict: z.enum(['open', 'closed']),
    code: z.enum(GATE_CODES).optional(),
    reason: z.string().optional(),
    feed: z.string().nullable(),
    session: z.string().nullable(),
    lastSequence: z.string().nullable(),
    silenceMs: z.number().nullable(),
    sourceAgeMs: z.number().nullable(),
    clockOffsetMs: z.number().nullable(),
    suspect: z.boolean(),
    suspectSince: z.string().nullable(),
    lost: z.string(),
    bid: z.number().nullable(),
    ask: z.number().nullable(),
    allowsZero: z.boolean().optional(),
    decidedAt: z.string(),
  })
  .meta({ id: 'GateVerdict' }) satisfies z.ZodType<GateVerdict>;

/** The answer of `GET /v1/gate?symbol=…&symbol=…`: one verdict for each symbol, in the order of the query. */
export const gateVerdicts = z.object({ verdicts: z.array(gateVerdict) }).meta({ id: 'GateVerdicts' });

const feedHealth = z.object({
  feed: z.string(),
  session: z.string().nullable(),
  lost: z.string(),
  lines: z.array(z.object({ line: z.string(), silenceMs: z.number().nullable(), alive: z.boolean() })),
});

/** One page of the symbols: the answer of `GET /v1/symbols`, and the data of each event of `GET /v1/stream`. */
export const gateBoard = z
  .object({
    feeds: z.array(feedHealth),
    symbols: z.array(gateVerdict),
    /** Number of symbols that match the filter, on all pages. */
    matching: z.number(),
    /** The `after` parameter of the next page; null on the last page. */
    next: z.string().nullable(),
  })
  .meta({ id: 'GateBoard' });

export type GateBoard = z.output<typeof gateBoard>;

import { z } from 'zod';
import { parseJson } from '../../platform/json';
import type { DepthEvent, DepthSnapshot } from './depth-book';

/** Supported streams. `BINANCE_STREAM` selects one. */
export const BINANCE_STREAMS = ['spot-depth', 'futures-depth', 'futures-bookTicker'] as const;
export type BinanceStream = (typeof BINANCE_STREAMS)[number];

/** The best prices from the bookTicker stream. Update ids grow, but not by one. */
export interface BookTicker {
  readonly updateId: number;
  readonly bid: number;
  readonly ask: number;
  readonly eventTimeMs: number;
}

export type BinanceFrame =
  | { readonly kind: 'depth'; readonly symbol: string; readonly event: DepthEvent }
  | { readonly kind: 'ticker'; readonly symbol: string; readonly ticker: BookTicker }
  /** A frame of no subscribed stream, for example a notice from the server. */
  | { readonly kind: 'other' }
  /** An invalid frame. `symbol` is null if the frame doesn't even tell its stream. */
  | { readonly kind: 'unread'; readonly symbol: string | null; readonly fault: 'json' | 'fields' };

const updateId = z.int().nonnegative();
const timeMs = z.int().positive();
const decimal = z
  .string()
  .regex(/^\d{1,20}(\.\d{1,20})?$/)
  .transform(Number);
const price = decimal.refine((value) => value > 0);
const levels = z.array(z.tuple([price, decimal]));

const combinedFrame = z.object({ stream: z.string(), data: z.unknown() });
const depthUpdate = z.object({
  e: z.literal('depthUpdate'),
  E: timeMs,
  s: z.string(),
  U: updateId,
  u: updateId,
  b: levels,
  a: levels,
});
const depthByStream = {
  'spot-depth': depthUpdate.transform((data) => toDepthEvent(data, data.U - 1)),
  'futures-depth': depthUpdate.extend({ pu: updateId }).transform((data) => toDepthEvent(data, data.pu)),
};
const bookTicker = z
  .object({ e: z.literal('bookTicker'), E: timeMs, s: z.string(), u: updateId, b: price, a: price })
  .transform(({ s, E, u, b, a }) => ({ symbol: s, ticker: { updateId: u, bid: b, ask: a, eventTimeMs: E } }));
const depthSnapshot = z
  .object({ lastUpdateId: updateId, bids: levels, asks: levels })
  .transform((data): DepthSnapshot => data);

function toDepthEvent({ s, E, u, b, a }: z.output<typeof depthUpdate>, previousId: number) {
  const event: DepthEvent = { previousId, lastId: u, eventTimeMs: E, bids: b, asks: a };
  return { symbol: s, event, isForward: u > previousId };
}

/** Binance's name for the stream of a symbol. */
export function streamName(stream: BinanceStream, symbol: string): string {
  return `${symbol.toLowerCase()}@${stream === 'futures-bookTicker' ? 'bookTicker' : 'depth@100ms'}`;
}

/** Parses one text frame of a combined stream. `symbolOf` maps the names of subscribed streams to symbols. */
export function parseFrame(
  stream: BinanceStream,
  symbolOf: ReadonlyMap<string, string>,
  text: string,
): BinanceFrame {
  const json = parseJson(text);
  if (json === undefined) return { kind: 'unread', symbol: null, fault: 'json' };
  const frame = combinedFrame.safeParse(json);
  const symbol = frame.success ? symbolOf.get(frame.data.stream) : undefined;
  if (!frame.success || symbol === undefined) return { kind: 'other' };
  return parseData(stream, symbol, frame.data.data) ?? { kind: 'unread', symbol, fault: 'fields' };
}

function parseData(stream: BinanceStream, symbol: string, data: unknown): BinanceFrame | undefined {
  if (stream === 'futures-bookTicker') {
    const parsed = bookTicker.safeParse(data);
    return parsed.success && parsed.data.symbol === symbol ? { kind: 'ticker', ...parsed.data } : undefined;
  }
  const parsed = depthByStream[stream].safeParse(data);
  if (!parsed.success || parsed.data.symbol !== symbol || !parsed.data.isForward) return undefined;
  return { kind: 'depth', symbol, event: parsed.data.event };
}

/** Parses a response of the REST API; undefined if it is not a snapshot. */
export function parseSnapshot(text: string): DepthSnapshot | undefined {
  const parsed = depthSnapshot.safeParse(parseJson(text));
  return parsed.success ? parsed.data : undefined;
}

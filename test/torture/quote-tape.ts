import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil } from '../../src/platform/repeat';
import { parseMoldPacket } from '../../src/quotes/feed/moldudp64';
import { encodeQuoteMessage, tekilQuoteDecoder } from '../../src/quotes/feed/quote-decoder';
import { freeTestPort } from '../support/ports';
import type { TestSystem } from '../support/system';
import type { Quote, SentQuote } from './checker/readings';

const HOST = '127.0.0.1';
/** Longer than the pause between two samples. */
const LONE_TICK_MS = 1_200;
/** A quote that the gate still shows after two seconds may count twice. */
const MAX_LONE_AGE_MS = 1_900;
/** A larger offset may shrink, and one quote would then seem to have been made at two times. */
const MAX_CLOCK_OFFSET_MS = 200;
const GATE_LIMITS = { timeoutMs: 1_000, intervalMs: 30 };
/** The position of a message's type. The gate skips a type that it doesn't know. */
const TYPE_AT = 1;

export interface QuoteTape {
  /** The port on which the gate must listen. */
  readonly gatePort: number;
  /** Each change of a quote, oldest first. */
  readonly quotes: readonly SentQuote[];
  /** From now on, each tick of the symbol has this quote. */
  readonly hold: (symbol: string, quote: Quote) => void;
  /** Sends this quote once, and no other of the symbol for a moment. Calls `meanwhile` at the end of that moment. */
  readonly tick: (symbol: string, quote: Quote, meanwhile?: () => void) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Passes the feed's packets on to the gate, with the quotes that the run has chosen, and records them. */
export async function recordQuotes({ env }: TestSystem): Promise<QuoteTape> {
  const gatePort = await freeTestPort('udp');
  const quotes: SentQuote[] = [];
  const last = new Map<string, SentQuote>();
  const held = new Map<string, Quote>();
  const ticks = new Map<string, { readonly quote: Quote; sent?: SentQuote }>();

  const record = (symbol: string, { bid, ask }: Quote): SentQuote => {
    const before = last.get(symbol);
    if (before?.bid === bid && before.ask === ask) return before;
    const sent = { symbol, bid, ask, atMs: Date.now() };
    if (before !== undefined) before.untilMs = sent.atMs;
    last.set(symbol, sent);
    quotes.push(sent);
    return sent;
  };
  const rewrite = (message: Buffer): void => {
    const quote = tekilQuoteDecoder.decode(message);
    if (!('bid' in quote)) return;
    const { symbol } = quote;
    const tick = ticks.get(symbol);
    if (tick?.sent !== undefined) {
      message[TYPE_AT] = 0;
      return;
    }
    const sent = record(
      symbol,
      tick?.quote ?? held.get(symbol) ?? { bid: String(quote.bid), ask: String(quote.ask) },
    );
    if (tick !== undefined) tick.sent = sent;
    encodeQuoteMessage({
      ...quote,
      bid: Number(sent.bid),
      ask: Number(sent.ask),
      sourceTimeMs: Date.now(),
    }).copy(message);
  };
  const socket = createSocket('udp4', (datagram) => {
    const packet = parseMoldPacket(datagram);
    if (packet.kind === 'messages') packet.messages.forEach(rewrite);
    // The gate may be down.
    socket.send(datagram, gatePort, HOST, () => undefined);
  });
  await once(socket.bind(Number(env['QUOTE_FEED_PORT']), HOST), 'listening');

  const tick: QuoteTape['tick'] = async (symbol, quote, meanwhile) => {
    const url = `${env['QUOTE_GATE_URL']}/v1/gate/${symbol}`;
    const { clockOffsetMs = Infinity } = await askGate(url);
    ticks.set(symbol, { quote });
    await sleep(LONE_TICK_MS);
    const { sent } = ticks.get(symbol)!;
    ticks.delete(symbol);
    meanwhile?.();
    if (sent === undefined || clockOffsetMs > MAX_CLOCK_OFFSET_MS) return;
    // Only the gate knows how long a busy machine has let it show the tick.
    const goneMs = await pollUntil(async () => {
      const { decidedAt = '', sourceAgeMs = 0 } = await askGate(url);
      const decidedMs = Date.parse(decidedAt);
      return decidedMs - sourceAgeMs > sent.atMs + 2 * MAX_CLOCK_OFFSET_MS ? decidedMs : undefined;
    }, GATE_LIMITS);
    sent.isLone = goneMs !== undefined && goneMs < sent.atMs + MAX_LONE_AGE_MS;
  };
  return {
    gatePort,
    quotes,
    hold: (symbol, quote) => void held.set(symbol, quote),
    tick,
    close: () => new Promise((resolve) => socket.close(resolve)),
  };
}

interface Verdict {
  readonly verdict?: string;
  readonly decidedAt?: string;
  readonly sourceAgeMs?: number;
  readonly clockOffsetMs?: number;
}

/** The result is empty if the gate is closed or down. */
async function askGate(url: string): Promise<Verdict> {
  const answer = await fetch(url, { signal: AbortSignal.timeout(GATE_LIMITS.timeoutMs) })
    .then((response) => response.json() as Promise<Verdict>)
    .catch(() => undefined);
  return answer?.verdict === 'open' ? answer : {};
}

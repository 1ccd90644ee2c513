import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import Big from 'big.js';
import { parseMoldPacket } from '../../src/quotes/feed/moldudp64';
import { encodeQuoteMessage, tekilQuoteDecoder } from '../../src/quotes/feed/quote-decoder';
import { freeTestPort } from '../support/ports';
import type { TestSystem } from '../support/system';
import type { SentQuote } from './checker/margin';

const HOST = '127.0.0.1';
/** A quote outside of these is sent with its bid above its ask. The gate then closes at once, and still shows the price. */
const SOUND_PRICES = { lowest: 0.7, highest: 1.5 };

export interface QuoteTape {
  /** The port on which the gate must listen. */
  readonly gatePort: number;
  /** Oldest first. */
  readonly quotes: readonly SentQuote[];
  readonly close: () => Promise<void>;
}

/** Passes the feed's packets on to the gate, and records each quote in them. */
export async function recordQuotes({ env }: TestSystem): Promise<QuoteTape> {
  const gatePort = await freeTestPort('udp');
  const quotes: SentQuote[] = [];
  const socket = createSocket('udp4', (datagram) => {
    const packet = parseMoldPacket(datagram);
    for (const message of packet.kind === 'messages' ? packet.messages : []) {
      const quote = tekilQuoteDecoder.decode(message);
      if (!('bid' in quote)) continue;
      const { symbol, bid, ask } = quote;
      const isCrossed = bid < SOUND_PRICES.lowest || ask > SOUND_PRICES.highest;
      if (isCrossed) encodeQuoteMessage({ ...quote, bid: ask, ask: bid }).copy(message);
      const mid = Big(String(bid)).plus(String(ask)).div('2').toFixed();
      quotes.push({ symbol, mid, isCrossed, atMs: Date.now() });
    }
    // The gate may be down.
    socket.send(datagram, gatePort, HOST, () => undefined);
  });
  await once(socket.bind(Number(env['QUOTE_FEED_PORT']), HOST), 'listening');
  return { gatePort, quotes, close: () => new Promise((resolve) => socket.close(resolve)) };
}

import { runInNewContext } from 'node:vm';
import { createMetrics } from '../../src/platform/metrics';
import { QuoteBook } from '../../src/quotes/feed/quote-book';
import {
  encodeQuoteMessage,
  tekilQuoteDecoder,
  type QuoteMessage,
} from '../../src/quotes/feed/quote-decoder';
import { codeBlocks } from '../support/documentation';
import { vector } from './quote-feed-vectors';
import { THRESHOLDS } from '../support/quote-source';

const { decode } = tekilQuoteDecoder;

const aTick: QuoteMessage = {
  kind: 'tick',
  symbol: 'EURUSD',
  bid: 1.0852,
  ask: 1.0854,
  sourceTimeMs: Date.parse('2026-03-14T10:00:00Z') + 123.456,
};
const aSnapshot: QuoteMessage = {
  kind: 'snapshot',
  symbol: 'BTC-USD',
  bid: -1.5,
  ask: 65_000.25,
  sourceTimeMs: Date.parse('2026-03-14T10:00:00Z'),
};

describe('a quote message', () => {
  test('is encoded as in docs/quote-feed.md', () => {
    expect(encodeQuoteMessage(aTick)).toEqual(vector('tick'));
    expect(encodeQuoteMessage(aSnapshot)).toEqual(vector('snapshot'));
  });

  test('is decoded as in docs/quote-feed.md', () => {
    expect(decode(vector('tick'))).toEqual(aTick);
    expect(decode(vector('snapshot'))).toEqual(aSnapshot);
  });

  test('opens the gate when the sender in docs/quotes.md sends it', () => {
    const sender = codeBlocks().find(
      ({ place, info }) => place.startsWith('docs/quotes.md') && info === 'js',
    );
    const rules = { kind: 'full', heartbeatSequence: 'next' } as const;
    const now = () => ({ monotonicMs: performance.now(), wallMs: Date.now() });
    const options = { feed: 'fx', rules, thresholds: THRESHOLDS, decoder: tekilQuoteDecoder, now };
    const book = new QuoteBook(options, createMetrics());
    const socket = {
      send: (packet: Buffer) => {
        book.receive(packet);
      },
    };
    runInNewContext(sender?.text ?? '', {
      Buffer,
      require: () => ({ createSocket: () => socket }),
      setInterval: (send: () => void) => {
        send();
      },
    });
    expect(book.look('EURUSD')).toMatchObject({ verdict: 'open', bid: 1.0852, ask: 1.0854, lost: '0' });
  });

  test('can have a symbol of 32 characters', () => {
    const symbol = 'A'.repeat(32);
    expect(decode(encodeQuoteMessage({ ...aTick, symbol }))).toMatchObject({ symbol });
  });

  test('ignores its reserved bytes', () => {
    const message = encodeQuoteMessage(aTick);
    message.writeUInt16BE(0xffff, 2);
    expect(decode(message)).toEqual(aTick);
  });

  test.each(['', '-eurusd', 'EUR USD', 'A'.repeat(33)])(
    'is not encoded for the invalid symbol "%s"',
    (symbol) => {
      expect(() => encodeQuoteMessage({ ...aTick, symbol })).toThrow('is not a valid symbol');
    },
  );
});

const damaged = (change: (message: Buffer) => unknown): Buffer => {
  const message = encodeQuoteMessage(aTick);
  change(message);
  return message;
};

describe('a message is not a quote if it is', () => {
  test.each([
    ['empty', Buffer.alloc(0)],
    ['of another type', damaged((message) => message.write('N', 1))],
    ['short and of another type', Buffer.from('\x01N', 'latin1')],
  ])('%s', (_, message) => {
    expect(decode(message)).toEqual({ kind: 'no_quote' });
  });
});

describe('an invalid quote is reported with its fault', () => {
  const faults: Readonly<Record<string, readonly [string, Buffer]>> = {
    'another version': ['version', damaged((message) => message.writeUInt8(2, 0))],
    'a version byte alone': ['length', Buffer.of(1)],
    'a tick that is too short': ['length', encodeQuoteMessage(aTick).subarray(0, 59)],
    'a tick that is too long': ['length', Buffer.concat([encodeQuoteMessage(aTick), Buffer.of(0)])],
    'no symbol': ['symbol', damaged((message) => message.fill(' ', 4, 36))],
    'a symbol with a space': ['symbol', damaged((message) => message.write('E R', 4))],
    'a symbol padded with zeros': ['symbol', damaged((message) => message.fill(0, 10, 36))],
    'a bid that is not a number': ['price', damaged((message) => message.writeDoubleBE(NaN, 44))],
    'an infinite ask': ['price', damaged((message) => message.writeDoubleBE(Infinity, 52))],
  };
  test.each(Object.entries(faults))('%s', (_, [fault, message]) => {
    expect(decode(message)).toEqual({ kind: 'unread', fault });
    expect(tekilQuoteDecoder.faults).toContain(fault);
  });
});

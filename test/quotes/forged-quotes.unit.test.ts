import { createSocket } from 'node:dgram';
import { createMetrics } from '../../src/platform/metrics';
import { silentLogger } from '../../src/platform/logger';
import type { FeedAlarm } from '../../src/quotes/alarm-log';
import { encodeMoldPacket } from '../../src/quotes/feed/moldudp64';
import { QuoteBook } from '../../src/quotes/feed/quote-book';
import { encodeQuoteMessage } from '../../src/quotes/feed/quote-decoder';
import { listenUdp } from '../../src/quotes/feed/udp-feed';
import { counted } from '../support/counted';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
const DAY_MS = 86_400_000;

const setup = (lines: readonly string[] = ['A']) => {
  const clock = fakeClock();
  const metrics = createMetrics();
  const alarms: FeedAlarm[] = [];
  const book = new QuoteBook(
    {
      feed: 'test',
      rules: { kind: 'full', heartbeatSequence: 'next' },
      thresholds: THRESHOLDS,
      lines,
      confirmingPackets: 3,
      now: clock.now,
      onAlarm: (alarm) => alarms.push(alarm),
    },
    metrics,
  );
  const quote = (session: string, sequence: number, { aheadMs = 0 }: { readonly aheadMs?: number } = {}) => {
    const sourceTimeMs = clock.wallMs + aheadMs;
    const message = { kind: 'tick', symbol: 'EURUSD', bid: sequence, ask: sequence, sourceTimeMs } as const;
    book.receive(encodeMoldPacket(session, BigInt(sequence), [encodeQuoteMessage(message)]));
  };
  return { book, clock, metrics, alarms, quote, look: () => book.look('EURUSD') };
};

describe('a feed that others can send to', () => {
  test('single packets of a foreign session change nothing', async () => {
    const { book, metrics, quote, look } = setup();
    for (let sequence = 1; sequence <= 5; sequence += 1) {
      quote('REAL', sequence);
      book.receive(encodeMoldPacket('FORGED', 1n, []));
      expect(look()).toMatchObject({ verdict: 'open', session: 'REAL', bid: sequence });
    }
    quote('REAL', 6);
    expect(await counted(metrics.quoteLinePackets)).toEqual({ 'A first': 6, 'A unconfirmed_session': 5 });
  });

  test('a new session begins with its third packet, loses none of them and raises an alarm', () => {
    const { alarms, quote, look } = setup();
    quote('OLD', 7);
    quote('NEW', 1);
    quote('NEW', 2);
    expect(look()).toMatchObject({ session: 'OLD' });
    quote('NEW', 3);
    expect(look()).toMatchObject({ verdict: 'open', session: 'NEW', bid: 3, lost: '0' });
    expect(alarms).toEqual([{ kind: 'new_session', session: 'NEW', sessionBefore: 'OLD' }]);
  });

  test('a message that is dated a day ahead does not hide a later restart of the numbering', () => {
    const { clock, quote, look } = setup();
    quote('S', 999);
    quote('S', 1_000, { aheadMs: DAY_MS });
    expect(look()).toMatchObject({ verdict: 'closed', code: 'STALE_AT_SOURCE' });
    clock.advance(10);
    quote('S', 1);
    expect(look()).toMatchObject({ verdict: 'open', bid: 1, lastSequence: '1' });
    quote('S', 1, { aheadMs: -10 });
    expect(look()).toMatchObject({ verdict: 'open', bid: 1, lastSequence: '1', lost: '0' });
  });

  test('only the allowed addresses are read', async () => {
    const received: string[] = [];
    const allow = (address: string) =>
      listenUdp({ host: HOST, port: 0, senders: [address] }, () => received.push(address), silentLogger());
    const listeners = [await allow('127.0.0.2'), await allow(HOST)];
    const sender = createSocket('udp4');
    // After the second round, both listeners have had their turn to read the first.
    for (const round of [1, 2]) {
      for (const { port } of listeners) sender.send('a quote', port, HOST);
      await waitFor('a datagram', () => received.length >= round);
    }
    sender.close();
    for (const listener of listeners) await listener.close();
    expect(received).toEqual([HOST, HOST]);
  });
});

test('the second of two lines may begin a moment after the first without a loss', () => {
  const { book, clock, look } = setup(['A', 'B']);
  const quote = (line: number, sequence: number): void => {
    const message = { kind: 'tick', symbol: 'EURUSD', bid: 1, ask: 1, sourceTimeMs: clock.wallMs } as const;
    book.receive(encodeMoldPacket('S', BigInt(sequence), [encodeQuoteMessage(message)]), line);
  };
  quote(0, 1);
  quote(0, 3);
  clock.advance(5);
  quote(1, 2);
  expect(look()).toMatchObject({ verdict: 'open', lost: '0' });
});

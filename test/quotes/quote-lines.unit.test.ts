import type { FeedRules } from '../../src/domain/quote-health';
import { createMetrics } from '../../src/platform/metrics';
import { encodeQuoteMessage, type QuoteMessage } from '../../src/quotes/feed/quote-decoder';
import { MAX_HELD_PACKETS } from '../../src/quotes/feed/arbitration-buffers';
import { encodeEndOfSession, encodeMoldPacket } from '../../src/quotes/feed/moldudp64';
import type { FeedAlarm } from '../../src/quotes/alarm-log';
import { QuoteBook } from '../../src/quotes/feed/quote-book';
import { counted } from '../support/counted';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';

const [A, B] = [0, 1];
const WINDOW_MS = 20;

/** A feed on two lines with a fake clock. */
const setup = (rules: Partial<FeedRules> = {}) => {
  const clock = fakeClock();
  const metrics = createMetrics();
  const alarms: FeedAlarm[] = [];
  const book = new QuoteBook(
    {
      feed: 'test',
      rules: { kind: 'full', heartbeatSequence: 'next', ...rules },
      thresholds: THRESHOLDS,
      lines: ['A', 'B'],
      gapWindowMs: WINDOW_MS,
      now: clock.now,
      onAlarm: (alarm) => alarms.push(alarm),
    },
    metrics,
  );
  const startMs = clock.wallMs;
  /** The same number yields the same message on both lines unless `change` differs. */
  const quote = (line: number, sequence: number, change: Partial<QuoteMessage> = {}, session = 'S1') => {
    const message = {
      kind: 'tick',
      symbol: 'EURUSD',
      bid: sequence,
      ask: sequence,
      sourceTimeMs: startMs,
    } as const;
    const bytes = encodeQuoteMessage({ ...message, ...change });
    book.receive(encodeMoldPacket(session, BigInt(sequence), [bytes]), line);
  };
  return {
    book,
    metrics,
    clock,
    alarms,
    quote,
    both: (...sequences: number[]) => {
      for (const sequence of sequences) for (const line of [A, B]) quote(line, sequence);
    },
    heartbeat: (line: number, sequence: number, session = 'S1') => {
      book.receive(encodeMoldPacket(session, BigInt(sequence), []), line);
    },
    end: (line: number, sequence: number) => {
      book.receive(encodeEndOfSession('S1', BigInt(sequence)), line);
    },
    /** Advances the clock and does what the timer of the process would do. */
    advance: (ms: number) => {
      clock.advance(ms);
      if (book.deadlineMs !== null && book.deadlineMs <= clock.monotonicMs) book.advance();
    },
    look: (symbol = 'EURUSD') => book.look(symbol),
    lost: () => book.feeds()[0]?.lost,
    lines: async () => counted(metrics.quoteLinePackets),
  };
};

describe('two lines', () => {
  test('are merged: the first copy of a message counts, and the second is a duplicate', async () => {
    const { quote, lines, lost, metrics, look } = setup();
    quote(B, 1);
    quote(A, 1);
    quote(A, 2);
    quote(B, 2);
    expect(await lines()).toEqual({ 'A first': 1, 'A duplicate': 1, 'B first': 1, 'B duplicate': 1 });
    expect(await counted(metrics.quoteTicks)).toEqual({ taken: 2, duplicate: 2 });
    expect(lost()).toBe('0');
    expect(look()).toMatchObject({ verdict: 'open', bid: 2 });
  });

  test("fill each other's gaps, in order and without a loss", async () => {
    const { both, quote, book, lost, metrics, look } = setup();
    both(1);
    quote(A, 3);
    quote(A, 4);
    expect(book.held).toBe(2);
    expect(look().bid).toBe(1);
    quote(B, 2);
    expect(book.held).toBe(0);
    expect(look()).toMatchObject({ verdict: 'open', suspect: false, bid: 4, lastSequence: '4' });
    expect(lost()).toBe('0');
    expect(await counted(metrics.quoteTicks)).toEqual({ taken: 4, duplicate: 1 });
  });

  test('keep the gate closed while a message is missing', () => {
    const { quote, advance, look } = setup();
    quote(A, 1);
    quote(B, 1);
    quote(A, 3);
    advance(7);
    expect(look()).toMatchObject({
      code: 'SUSPECT_QUOTE',
      reason: 'messages are missing and may still come',
      suspectSince: '2026-03-14T10:00:00.000Z',
      bid: 1,
      lost: '0',
    });
  });

  test('lose a message as soon as both have passed it', () => {
    const { both, quote, book, lost, look } = setup();
    both(1);
    quote(A, 4);
    expect(lost()).toBe('0');
    quote(B, 5);
    expect(lost()).toBe('2');
    expect(book.held).toBe(0);
    expect(look()).toMatchObject({ verdict: 'open', bid: 5 });
  });

  test('lose a message when the gap window is over', () => {
    const { both, quote, book, advance, lost } = setup();
    both(1);
    quote(A, 4);
    expect(book.deadlineMs).toBe(1_000 + WINDOW_MS);
    advance(WINDOW_MS - 1);
    expect(lost()).toBe('0');
    advance(1);
    expect(lost()).toBe('2');
    expect(book.deadlineMs).toBeNull();
  });

  test('treat a message that arrives after it was counted as lost as a repeat', async () => {
    const { both, quote, advance, lost, metrics } = setup();
    both(1);
    quote(A, 3);
    advance(WINDOW_MS);
    quote(B, 2);
    quote(B, 3);
    expect(lost()).toBe('1');
    expect(await counted(metrics.quoteTicks)).toEqual({ taken: 2, duplicate: 2, repeat: 1 });
  });

  test('count several gaps one after the other', () => {
    const { both, quote, book, advance, lost, look } = setup();
    both(1);
    for (const sequence of [3, 5, 8]) quote(A, sequence);
    quote(B, 4);
    expect(lost()).toBe('1');
    expect(book.held).toBe(1);
    quote(B, 6);
    advance(WINDOW_MS);
    expect(lost()).toBe('2');
    expect(look()).toMatchObject({ verdict: 'open', bid: 8 });
  });

  test('keep the arrival time of held messages', () => {
    const { both, quote, advance, clock, look } = setup();
    both(1);
    quote(A, 3, { sourceTimeMs: clock.wallMs });
    advance(15);
    quote(B, 2);
    // Message 3 arrived 15 ms ago and message 2 just now: the feed is alive, but the price is 15 ms old.
    expect(look()).toMatchObject({ verdict: 'open', silenceMs: 0, sourceAgeMs: 15, clockOffsetMs: 0 });
  });

  test('hold a heartbeat behind a gap, and it refreshes liveness once the gap is filled', async () => {
    const { both, quote, heartbeat, book, lost, metrics, look } = setup();
    both(1);
    heartbeat(A, 3);
    expect(book.held).toBe(1);
    expect(look()).toMatchObject({ suspect: true });
    quote(B, 2);
    heartbeat(B, 3);
    expect(lost()).toBe('0');
    expect(look()).toMatchObject({ verdict: 'open' });
    expect(await counted(metrics.quoteHeartbeats)).toEqual({ alive: 2 });
  });

  test('show the loss of the last message before a pause with their heartbeats', async () => {
    const { both, heartbeat, lost, metrics, look } = setup();
    both(1);
    heartbeat(A, 3);
    heartbeat(B, 3);
    expect(lost()).toBe('1');
    expect(await counted(metrics.quoteHeartbeats)).toEqual({ gap: 1, duplicate: 1 });
    expect(look()).toMatchObject({ code: 'SUSPECT_QUOTE' });
  });

  test('ignore the second copy of a heartbeat that uses a number', async () => {
    const { both, heartbeat, lost, quote, metrics } = setup({ heartbeatSequence: 'consumes' });
    both(1);
    heartbeat(A, 2);
    heartbeat(B, 2);
    quote(A, 3);
    quote(B, 3);
    expect(lost()).toBe('0');
    expect(await counted(metrics.quoteHeartbeats)).toEqual({ alive: 1, duplicate: 1 });
  });

  test('accept heartbeats that repeat the last number', () => {
    const { both, heartbeat, lost, quote } = setup({ heartbeatSequence: 'last' });
    both(1);
    heartbeat(A, 2);
    quote(B, 2);
    expect(lost()).toBe('0');
    both(3);
    expect(lost()).toBe('0');
  });
});

describe('a silent line', () => {
  test('is not waited for, and the gate stays open', () => {
    const { both, quote, clock, book, lost, look } = setup();
    both(1);
    clock.advance(600);
    quote(A, 2, { sourceTimeMs: clock.wallMs });
    clock.advance(600);
    quote(A, 4, { sourceTimeMs: clock.wallMs });
    expect(lost()).toBe('1');
    expect(look()).toMatchObject({ verdict: 'open' });
    expect(book.feeds()).toEqual([
      {
        feed: 'test',
        session: 'S1',
        lost: '1',
        lines: [
          { line: 'A', silenceMs: 0, alive: true },
          { line: 'B', silenceMs: 1_200, alive: false },
        ],
      },
    ]);
  });

  test('raises one alarm when it goes silent and one when it is back', async () => {
    const { book, quote, both, clock, alarms, metrics } = setup();
    both(1);
    book.checkLines();
    clock.advance(1_001);
    quote(A, 2);
    for (let time = 0; time < 3; time += 1) book.checkLines();
    expect(alarms).toEqual([{ kind: 'line_lost', line: 'B' }]);
    expect(await counted(metrics.quoteLineAlive)).toEqual({ A: 1, B: 0 });
    quote(B, 2);
    book.checkLines();
    expect(alarms.at(-1)).toEqual({ kind: 'line_back', line: 'B' });
  });

  test('stays silent if it only sends malformed datagrams', async () => {
    const { book, both, clock, lines } = setup();
    both(1);
    clock.advance(1_001);
    book.receive(Buffer.from('hello'), B);
    expect(book.feeds()[0]?.lines[B]).toMatchObject({ alive: false, silenceMs: 1_001 });
    expect(await lines()).toMatchObject({ 'B malformed': 1 });
  });
});

describe('different messages with the same number', () => {
  test('raise an alarm, and the first copy counts', async () => {
    const { quote, alarms, metrics, look } = setup();
    quote(A, 1);
    quote(A, 2, { bid: 1.1 });
    quote(B, 1);
    quote(B, 2, { bid: 9.9 });
    expect(alarms).toEqual([{ kind: 'content_conflict', line: 'B', session: 'S1', sequence: '2' }]);
    expect(await counted(metrics.quoteContentConflicts)).toEqual({ '': 1 });
    expect(look().bid).toBe(1.1);
  });

  test('raise an alarm while the first copy is held behind a gap', () => {
    const { both, quote, alarms } = setup();
    both(1);
    quote(A, 3, { bid: 1.1 });
    quote(B, 3, { bid: 9.9 });
    expect(alarms).toMatchObject([{ kind: 'content_conflict', sequence: '3' }]);
  });

  test('are found even if the lines group messages into packets differently', () => {
    const { book, alarms } = setup();
    const [one, two, three] = ['one', 'two', 'three'].map((text) => Buffer.from(`\x01${text}`));
    book.receive(encodeMoldPacket('S1', 1n, [one!, two!]), A);
    book.receive(encodeMoldPacket('S1', 1n, [one!]), B);
    book.receive(encodeMoldPacket('S1', 2n, [two!, three!]), B);
    expect(alarms).toEqual([]);
    book.receive(encodeMoldPacket('S1', 3n, [two!]), A);
    expect(alarms).toHaveLength(1);
  });

  test('raise no alarm after the numbering was restarted or in another session', () => {
    const { both, quote, alarms, clock } = setup();
    both(1, 2);
    clock.advance(10);
    quote(B, 1, { kind: 'snapshot', bid: 5, sourceTimeMs: clock.wallMs });
    quote(A, 1, { kind: 'snapshot', bid: 5, sourceTimeMs: clock.wallMs });
    quote(A, 1, { bid: 6 }, 'S2');
    expect(alarms.map(({ kind }) => kind)).toEqual(['new_session']);
  });
});

describe('a new session on two lines', () => {
  test('delivers packets held for the old session and counts its gap as lost', async () => {
    const { both, quote, book, lost, look, metrics } = setup();
    both(1);
    quote(A, 3);
    quote(A, 1, {}, 'S2');
    expect(book.held).toBe(0);
    expect(lost()).toBe('1');
    expect(look()).toMatchObject({ session: 'S2', verdict: 'open', bid: 1 });
    expect(await counted(metrics.quoteSessions)).toEqual({ '': 2 });
  });

  test('continues while the slower line still sends packets of the old one', async () => {
    const { both, quote, lines, look, lost } = setup();
    both(1);
    quote(A, 1, {}, 'S2');
    quote(B, 2);
    quote(B, 1, {}, 'S2');
    expect(look()).toMatchObject({ session: 'S2', verdict: 'open' });
    expect(await lines()).toMatchObject({ 'B former_session': 1, 'B duplicate': 2 });
    expect(lost()).toBe('0');
  });

  test('does not begin while the end of the old one is held behind a gap', () => {
    const { both, end, advance, lost, look } = setup();
    both(1);
    end(A, 4);
    expect(look()).toMatchObject({ reason: 'messages are missing and may still come' });
    advance(WINDOW_MS);
    expect(lost()).toBe('2');
    expect(look()).toMatchObject({ reason: 'the provider has ended its session' });
  });
});

test('if too many packets are held, the gap counts as lost early and no held packet is dropped', async () => {
  const { both, quote, book, lost, metrics } = setup();
  both(1);
  for (let sequence = 3; sequence < 3 + MAX_HELD_PACKETS; sequence += 1) quote(A, sequence);
  expect(book.held).toBe(MAX_HELD_PACKETS);
  expect(lost()).toBe('0');
  quote(A, 3 + MAX_HELD_PACKETS);
  expect(book.held).toBe(0);
  expect(lost()).toBe('1');
  expect(await counted(metrics.quoteBufferOverflows)).toEqual({ '': 1 });
  expect(await counted(metrics.quoteTicks)).toEqual({ taken: MAX_HELD_PACKETS + 2, duplicate: 1 });
});

test('empty messages count towards the memory limit of held packets', () => {
  const { both, book, lost } = setup();
  both(1);
  const empty = Array.from({ length: 30_000 }, () => Buffer.alloc(0));
  for (let packet = 0; packet < 10; packet += 1) {
    book.receive(encodeMoldPacket('S1', BigInt(3 + packet * 30_000), empty), A);
  }
  expect(book.held).toBeLessThan(6);
  expect(lost()).toBe('1');
});

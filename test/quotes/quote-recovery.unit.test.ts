import { createMetrics } from '../../src/platform/metrics';
import { encodeQuoteMessage, type QuoteMessage } from '../../src/quotes/feed/quote-decoder';
import {
  MAX_REPAIR_MESSAGES,
  MAX_REPAIR_MS,
  MIN_REQUEST_INTERVAL_MS,
} from '../../src/quotes/feed/gap-recovery';
import { MAX_HELD_PACKETS } from '../../src/quotes/feed/arbitration-buffers';
import { encodeEndOfSession, encodeMoldPacket } from '../../src/quotes/feed/moldudp64';
import { QuoteBook } from '../../src/quotes/feed/quote-book';
import { counted } from '../support/counted';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';

const TIMEOUT_MS = 100;
const ATTEMPTS = 3;

/** A feed with recovery. The test plays the re-request server. */
const setup = (lines: readonly string[] = ['A']) => {
  const clock = fakeClock();
  const metrics = createMetrics();
  const requests: string[] = [];
  const book = new QuoteBook(
    {
      feed: 'test',
      rules: { kind: 'delta', heartbeatSequence: 'next' },
      thresholds: THRESHOLDS,
      lines,
      gapWindowMs: 20,
      now: clock.now,
      recovery: {
        timeoutMs: TIMEOUT_MS,
        attempts: ATTEMPTS,
        send: (request) => {
          const session = request.toString('latin1', 0, 10).trimEnd();
          requests.push(`${session} ${request.readBigUInt64BE(10)}+${request.readUInt16BE(18)}`);
        },
      },
    },
    metrics,
  );
  const startMs = clock.wallMs;
  const message = (sequence: number, change: Partial<QuoteMessage> = {}) =>
    encodeQuoteMessage({
      kind: sequence === 1 ? 'snapshot' : 'tick',
      symbol: 'EURUSD',
      bid: sequence,
      ask: sequence,
      sourceTimeMs: startMs,
      ...change,
    });
  const packetOf = (session: string, sequences: readonly number[], change: Partial<QuoteMessage> = {}) =>
    encodeMoldPacket(
      session,
      BigInt(sequences[0] ?? 0),
      sequences.map((sequence) => message(sequence, change)),
    );
  return {
    book,
    metrics,
    clock,
    requests,
    on: (line: number, sequence: number) => {
      book.receive(packetOf('S1', [sequence]), line);
    },
    quote: (sequence: number, change: Partial<QuoteMessage> = {}, session = 'S1') => {
      book.receive(packetOf(session, [sequence], change));
    },
    heartbeat: (sequence: number) => {
      book.receive(encodeMoldPacket('S1', BigInt(sequence), []));
    },
    reply: (sequences: readonly number[], change: Partial<QuoteMessage> = {}, session = 'S1') => {
      book.receiveReply(packetOf(session, sequences, change));
    },
    /** Advances the clock by single milliseconds and does what the timer of the process would do. */
    advance: (ms: number) => {
      for (let passedMs = 0; passedMs < ms; passedMs += 1) {
        clock.advance(1);
        if (book.deadlineMs !== null && book.deadlineMs <= clock.monotonicMs) book.advance();
      }
    },
    look: () => book.look('EURUSD'),
    lost: () => book.feeds()[0]?.lost,
    givenUp: () => counted(metrics.quoteRepairsGivenUp),
  };
};

describe('recovery', () => {
  test('does not request the next gap while the lines may still fill it', () => {
    const { on, requests, reply, advance, look, lost } = setup(['A', 'B']);
    for (const number of [1, 3]) for (const line of [0, 1]) on(line, number);
    on(0, 5);
    expect(requests).toEqual(['S1 2+1']);
    reply([2]);
    advance(2 * MIN_REQUEST_INTERVAL_MS);
    expect(requests).toEqual(['S1 2+1']);
    on(1, 4);
    expect(look()).toMatchObject({ lastSequence: '5', suspect: false });
    expect(lost()).toBe('0');
  });

  test('requests exactly the missing messages and applies everything in order', async () => {
    const { quote, requests, reply, lost, look, book, metrics } = setup();
    quote(1);
    quote(4);
    quote(5);
    expect(requests).toEqual(['S1 2+2']);
    expect(look()).toMatchObject({ code: 'SUSPECT_QUOTE', bid: 1, lost: '0' });
    reply([2, 3]);
    expect(look()).toMatchObject({ verdict: 'open', bid: 5, lastSequence: '5', suspect: false });
    expect(lost()).toBe('0');
    expect(book.deadlineMs).toBeNull();
    expect(await counted(metrics.quoteTicks)).toEqual({ taken: 5 });
    expect(await counted(metrics.quoteRecovered)).toEqual({ '': 2 });
    expect(await counted(metrics.quoteLinePackets)).toEqual({ 'A first': 3, 'repair first': 1 });
  });

  test('requests the rest after a partial reply and respects the rate limit', () => {
    const { quote, requests, reply, advance, lost, look } = setup();
    quote(1);
    quote(7);
    reply([2, 3]);
    reply([4]);
    expect(requests).toEqual(['S1 2+5']);
    advance(MIN_REQUEST_INTERVAL_MS);
    expect(requests).toEqual(['S1 2+5', 'S1 5+2']);
    reply([5, 6]);
    expect(look()).toMatchObject({ verdict: 'open', bid: 7 });
    expect(lost()).toBe('0');
  });

  test('accepts replies in any order and more than once', async () => {
    const { quote, reply, look, lost, metrics } = setup();
    quote(1);
    quote(6);
    reply([4, 5]);
    reply([4, 5]);
    expect(look()).toMatchObject({ suspect: true, bid: 1 });
    reply([2, 3]);
    reply([2, 3]);
    expect(look()).toMatchObject({ verdict: 'open', bid: 6 });
    expect(lost()).toBe('0');
    expect(await counted(metrics.quoteRecovered)).toEqual({ '': 4 });
  });

  test('ignores messages of a reply that were not requested', async () => {
    const { quote, reply, look, metrics } = setup();
    quote(1);
    quote(3);
    reply([2, 3, 4, 5], { bid: 9 });
    expect(look()).toMatchObject({ lastSequence: '3', bid: 3 });
    expect(await counted(metrics.quoteRecovered)).toEqual({ '': 1 });
  });

  test('starts with a heartbeat that shows the loss of the last message', () => {
    const { quote, heartbeat, requests, reply, look } = setup();
    quote(1);
    heartbeat(3);
    expect(requests).toEqual(['S1 2+1']);
    reply([2]);
    expect(look()).toMatchObject({ verdict: 'open', bid: 2 });
  });

  test('fills one gap after the other', () => {
    const { quote, requests, reply, advance, lost } = setup();
    for (const sequence of [1, 3, 5]) quote(sequence);
    expect(requests).toEqual(['S1 2+1']);
    reply([2]);
    advance(MIN_REQUEST_INTERVAL_MS);
    expect(requests).toEqual(['S1 2+1', 'S1 4+1']);
    reply([4]);
    expect(lost()).toBe('0');
  });

  test('stops if the missing message arrives on the line', () => {
    const { quote, book, lost, look } = setup();
    quote(1);
    quote(3);
    quote(2);
    expect(look()).toMatchObject({ verdict: 'open', bid: 3 });
    expect(lost()).toBe('0');
    expect(book.deadlineMs).toBeNull();
  });

  test('repeats unanswered requests and counts the messages as lost when it gives up', async () => {
    const { quote, requests, advance, lost, look, givenUp, clock } = setup();
    quote(1);
    quote(4);
    advance(TIMEOUT_MS * ATTEMPTS - 1);
    expect(requests).toEqual(['S1 2+2', 'S1 2+2', 'S1 2+2']);
    expect(lost()).toBe('0');
    advance(1);
    expect(lost()).toBe('2');
    expect(await givenUp()).toEqual({ unanswered: 1 });
    expect(look()).toMatchObject({ code: 'SUSPECT_QUOTE', bid: 4 });
    quote(5, { kind: 'snapshot', sourceTimeMs: clock.wallMs });
    expect(look()).toMatchObject({ verdict: 'open' });
  });

  test('gives up if it makes progress but takes too long', async () => {
    const { quote, reply, advance, lost, givenUp } = setup();
    const last = 2_000;
    quote(1);
    quote(last);
    let repaired = 1;
    while ((lost() ?? '') === '0') {
      repaired += 1;
      reply([repaired]);
      advance(10);
    }
    expect(repaired).toBeLessThanOrEqual(MAX_REPAIR_MS / 10 + 1);
    expect(await givenUp()).toEqual({ too_slow: 1 });
    expect(Number(lost())).toBe(last - 1 - repaired);
  });

  test('does not request a gap that is too large', async () => {
    const { quote, requests, lost, givenUp } = setup();
    quote(1);
    quote(Number(MAX_REPAIR_MESSAGES) + 3);
    expect(requests).toEqual([]);
    expect(lost()).toBe(String(MAX_REPAIR_MESSAGES + 1n));
    expect(await givenUp()).toEqual({ too_large: 1 });
  });

  test('respects the minimum interval between requests with many gaps', () => {
    const { quote, requests, reply, clock, book } = setup();
    quote(1);
    for (let sequence = 3; sequence < 400; sequence += 2) quote(sequence);
    const sentAt: number[] = [];
    for (let ms = 0; ms < 2_000 && book.held > 0; ms += 1) {
      const before = requests.length;
      reply([Number(book.look('EURUSD').lastSequence) + 1]);
      if (requests.length > before) sentAt.push(clock.monotonicMs);
      clock.advance(1);
      book.advance();
      if (requests.length > before) sentAt.push(clock.monotonicMs);
    }
    expect(book.held).toBe(0);
    const pauses = sentAt.slice(1).map((ms, index) => ms - sentAt[index]!);
    expect(pauses.length).toBeGreaterThan(30);
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(MIN_REQUEST_INTERVAL_MS);
  });

  test('ends with a new session', async () => {
    const { quote, reply, book, lost, look, givenUp, metrics } = setup();
    quote(1);
    quote(4);
    quote(1, {}, 'S2');
    expect(lost()).toBe('2');
    expect(book.held).toBe(0);
    expect(await givenUp()).toEqual({ session: 1 });
    expect(look()).toMatchObject({ session: 'S2', verdict: 'open', bid: 1 });
    reply([2, 3]);
    expect(await counted(metrics.quoteLinePackets)).toMatchObject({ 'repair unwanted': 1 });
    expect(look()).toMatchObject({ session: 'S2', bid: 1 });
  });

  test('gives up if too many packets are held', async () => {
    const { quote, lost, givenUp, metrics } = setup();
    quote(1);
    for (let sequence = 3; sequence <= 3 + MAX_HELD_PACKETS; sequence += 1) quote(sequence);
    expect(lost()).toBe('1');
    expect(await givenUp()).toEqual({ overflow: 1 });
    expect(await counted(metrics.quoteBufferOverflows)).toEqual({ '': 1 });
  });

  test('starts when neither of two lines can fill the gap', () => {
    const { quote, book, requests, advance } = setup(['A', 'B']);
    quote(1);
    book.receive(encodeMoldPacket('S1', 1n, []), 1);
    quote(3);
    expect(requests).toEqual([]);
    advance(20);
    expect(requests).toEqual(['S1 2+1']);
  });
});

describe('a recovered quote', () => {
  test('does not open the gate if it is too old', () => {
    const { quote, reply, clock, look } = setup();
    quote(1);
    quote(3, { symbol: 'GBPUSD' });
    clock.advance(50);
    reply([2], { kind: 'snapshot', sourceTimeMs: clock.wallMs - 2_500 });
    expect(look()).toMatchObject({ code: 'STALE_AT_SOURCE', suspect: false, bid: 2 });
  });

  test('does not refresh liveness', () => {
    const { quote, reply, clock, look } = setup();
    quote(1);
    clock.advance(10);
    quote(3);
    clock.advance(700);
    reply([2]);
    expect(look()).toMatchObject({ silenceMs: 700 });
    clock.advance(301);
    expect(look()).toMatchObject({ code: 'STALE_QUOTE' });
  });

  test('does not change the clock offset', () => {
    const { quote, reply, clock, look } = setup();
    quote(1);
    clock.advance(1_000);
    quote(3, { sourceTimeMs: clock.wallMs });
    clock.advance(400);
    reply([2], { sourceTimeMs: clock.wallMs - 400 });
    expect(look()).toMatchObject({ clockOffsetMs: 0 });
  });
});

describe('an unrequested reply', () => {
  const countUnwanted = async (send: (system: ReturnType<typeof setup>) => void) => {
    const system = setup();
    system.quote(1);
    system.quote(4);
    const before = system.look();
    send(system);
    expect(system.look()).toEqual(before);
    return counted(system.metrics.quoteLinePackets);
  };

  test('for another session does not begin that session', async () => {
    const lines = await countUnwanted(({ reply }) => {
      reply([2, 3], {}, 'S9');
    });
    expect(lines).toMatchObject({ 'repair unwanted': 1 });
  });

  test('with messages after the gap, a heartbeat or an end of session changes nothing', async () => {
    const lines = await countUnwanted(({ reply, book }) => {
      reply([5, 6]);
      book.receiveReply(encodeEndOfSession('S1', 4n));
      book.receiveReply(encodeMoldPacket('S1', 900n, []));
      book.receiveReply(Buffer.from('hello'));
    });
    expect(lines).toMatchObject({ 'repair unwanted': 3, 'repair malformed': 1 });
  });

  test('is never held', async () => {
    const { quote, reply, book, metrics } = setup();
    quote(1);
    for (let time = 0; time < 10_000; time += 1) reply([time + 1]);
    expect(book.held).toBe(0);
    expect(await counted(metrics.quoteLinePackets)).toMatchObject({ 'repair unwanted': 10_000 });
  });
});

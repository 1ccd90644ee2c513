import { createSocket, type Socket } from 'node:dgram';
import type { GateCode } from '../../src/domain/quote-gate';
import type { FeedRules } from '../../src/domain/quote-health';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { encodeMoldPacket } from '../../src/quotes/feed/moldudp64';
import { encodeQuoteMessage, type QuoteMessage } from '../../src/quotes/feed/quote-decoder';
import { openUdpFeed, type UdpFeedOptions } from '../../src/quotes/feed/udp-feed';
import { counted } from '../support/counted';
import { THRESHOLDS } from '../support/quote-source';
import { startRerequestServer, type Answer } from './rerequest-server';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
const SYMBOL = 'EURUSD';
const TIMEOUT_MS = 50;
const ATTEMPTS = 2;

const closers: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).toReversed()) await close();
});

const openSocket = (): Socket => {
  const socket = createSocket('udp4');
  closers.push(async () => {
    await new Promise<void>((resolve) => {
      socket.close(resolve);
    });
  });
  return socket;
};

/** A provider that remembers its messages, so that it can send them again. */
const createProvider = () => {
  const sent = new Map<bigint, Buffer>();
  let next = 1n;
  return {
    make: (change: Partial<QuoteMessage> = {}): bigint => {
      const quote = { kind: 'tick', symbol: SYMBOL, bid: Number(next), ask: Number(next) } as const;
      sent.set(next, encodeQuoteMessage({ ...quote, sourceTimeMs: Date.now(), ...change }));
      next += 1n;
      return next - 1n;
    },
    packet: (session: string, from: bigint, count = 1): Buffer =>
      encodeMoldPacket(
        session,
        from,
        Array.from({ length: count }, (_, index) => sent.get(from + BigInt(index))).filter(
          (message) => message !== undefined,
        ),
      ),
  };
};

/** A feed on real sockets. With `answer` it has a re-request server. */
const setup = async (
  options: {
    readonly answer?: (provided: ReturnType<typeof createProvider>) => Answer;
    readonly timeoutMs?: number;
    readonly lines?: readonly string[];
    readonly rules?: Partial<FeedRules>;
  } = {},
) => {
  const { answer, timeoutMs = TIMEOUT_MS, lines = ['A'], rules = {} } = options;
  const metrics = createMetrics();
  const provided = createProvider();
  const server = answer && (await startRerequestServer(answer(provided)));
  if (server) closers.push(server.close);
  const recovery: Pick<UdpFeedOptions, 'recovery'> = server
    ? { recovery: { host: HOST, port: server.port, timeoutMs, attempts: ATTEMPTS } }
    : {};
  const feed = await openUdpFeed(
    {
      feed: 'test',
      rules: { kind: 'delta', heartbeatSequence: 'next', ...rules },
      thresholds: { maxSilenceMs: 5_000, maxSourceAgeMs: 10_000, maxClockOffsetMs: 500 },
      gapWindowMs: 20,
      lines: lines.map((line) => ({ line, host: HOST, port: 0 })),
      ...recovery,
    },
    metrics,
    silentLogger(),
  );
  closers.push(feed.close);
  const socket = openSocket();
  const { source: book } = feed;
  return {
    book,
    metrics,
    provided,
    feed,
    requests: () => server?.requests() ?? 0,
    /** Sends a reply from another address than the re-request server's. */
    replyFromElsewhere: (reply: Buffer) => {
      socket.send(reply, server?.askedFrom() ?? 0, HOST, () => undefined);
    },
    send: (packet: Buffer, line = 0) => {
      socket.send(packet, feed.ports[line], HOST, () => undefined);
    },
    lost: () => book.feeds()[0]?.lost,
    becomes: (expected: 'open' | GateCode) =>
      waitFor(`the gate to be ${expected}`, () => {
        const verdict = book.look(SYMBOL);
        return (verdict.code ?? verdict.verdict) === expected && verdict;
      }),
    lastIs: (sequence: bigint) =>
      waitFor(`message ${sequence}`, () => book.look(SYMBOL).lastSequence === sequence.toString()),
  };
};

/** Sends a snapshot, loses `missing` messages, and sends one more. */
const sendWithGap = async (system: Awaited<ReturnType<typeof setup>>, missing: number) => {
  const { provided, send, becomes } = system;
  const first = provided.make({ kind: 'snapshot' });
  send(provided.packet('S1', first));
  await becomes('open');
  for (let index = 0; index < missing; index += 1) provided.make();
  const last = provided.make();
  send(provided.packet('S1', last));
  return last;
};

describe('a re-request server', () => {
  test('that sends partial replies repairs a delta feed without a loss', async () => {
    const system = await setup({
      // A repeated request would be counted.
      timeoutMs: 10_000,
      answer:
        (provided) =>
        ({ session, from, count }) => [provided.packet(session, from, Math.min(count, 7))],
    });
    const last = await sendWithGap(system, 50);
    await system.lastIs(last);
    expect(system.book.look(SYMBOL)).toMatchObject({ verdict: 'open', suspect: false, lost: '0' });
    expect(await counted(system.metrics.quoteRecovered)).toEqual({ '': 50 });
    expect(system.requests()).toBe(Math.ceil(50 / 7));
  });

  test('that is silent gets the configured number of requests; then the messages are lost', async () => {
    const system = await setup({ answer: () => () => [] });
    const last = await sendWithGap(system, 3);
    await system.lastIs(last);
    expect(system.lost()).toBe('3');
    expect(system.requests()).toBe(ATTEMPTS);
    expect(system.book.look(SYMBOL)).toMatchObject({ code: 'SUSPECT_QUOTE' });
    expect(await counted(system.metrics.quoteRepairsGivenUp)).toEqual({ unanswered: 1 });
  });

  test('that is down does not stop the feed', async () => {
    const server = await startRerequestServer(() => []);
    await server.close();
    const metrics = createMetrics();
    const recovery = { host: HOST, port: server.port, timeoutMs: TIMEOUT_MS, attempts: ATTEMPTS };
    const feed = await openUdpFeed(
      {
        feed: 'test',
        rules: { kind: 'full', heartbeatSequence: 'next' },
        thresholds: { maxSilenceMs: 5_000, maxSourceAgeMs: 10_000, maxClockOffsetMs: 500 },
        lines: [{ line: 'A', host: HOST, port: 0 }],
        recovery,
      },
      metrics,
      silentLogger(),
    );
    closers.push(feed.close);
    const provided = createProvider();
    const socket = openSocket();
    for (let index = 0; index < 3; index += 1) provided.make();
    for (const sequence of [1n, 3n]) socket.send(provided.packet('S1', sequence), feed.ports[0], HOST);
    await waitFor('the repair to be given up', () => feed.source.feeds()[0]?.lost === '1');
    expect(feed.source.look(SYMBOL)).toMatchObject({ verdict: 'open', bid: 3 });
  });

  test('that replies with a flood of invalid datagrams changes nothing', async () => {
    const flood = (provided: ReturnType<typeof createProvider>): Answer => {
      return ({ from }) => [
        provided.packet('OTHER', from, 3),
        encodeMoldPacket('OTHER', 1n, []),
        Buffer.from('nonsense'),
        ...Array.from({ length: 500 }, () => provided.packet('S1', 1n)),
      ];
    };
    const system = await setup({ answer: flood });
    const last = await sendWithGap(system, 3);
    await system.lastIs(last);
    expect(system.lost()).toBe('3');
    expect(system.book.feeds()[0]?.session).toBe('S1');
    expect(await counted(system.metrics.quoteSessions)).toEqual({ '': 1 });
    expect(system.book.held).toBe(0);
  });

  test('is the only accepted sender of replies', async () => {
    const system = await setup({ answer: () => () => [] });
    await sendWithGap(system, 1);
    await waitFor('the request', () => system.requests() > 0);
    system.replyFromElsewhere(system.provided.packet('S1', 2n));
    await system.lastIs(3n);
    expect(system.lost()).toBe('1');
    const lines = Object.keys(await counted(system.metrics.quoteLinePackets));
    expect(lines.filter((line) => line.startsWith('repair'))).toEqual([]);
  });

  test('gets no request for a session that is over', async () => {
    const system = await setup({ answer: () => () => [] });
    await sendWithGap(system, 1);
    system.send(system.provided.packet('S2', system.provided.make({ kind: 'snapshot' })));
    const verdict = await waitFor('the new session', () => {
      const now = system.book.look(SYMBOL);
      return now.session === 'S2' && now;
    });
    expect(verdict).toMatchObject({ verdict: 'open', lost: '1' });
    expect(system.book.deadlineMs).toBeNull();
  });
});

describe('two lines on real sockets', () => {
  test('lose nothing if one of them goes silent', async () => {
    const { provided, send, feed, becomes, lost } = await setup({
      lines: ['A', 'B'],
      rules: { kind: 'full' },
    });
    expect(feed.ports).toHaveLength(2);
    for (const line of [0, 1]) send(provided.packet('S1', 1n), line);
    for (let index = 0; index < 20; index += 1) {
      const packet = provided.packet('S1', provided.make());
      send(packet, 0);
      if (index < 10) send(packet, 1);
    }
    await waitFor('the last one', () => feed.source.look(SYMBOL).lastSequence === '20');
    await becomes('open');
    expect(lost()).toBe('0');
    expect(feed.source.feeds()[0]?.lines.map(({ line }) => line)).toEqual(['A', 'B']);
  });

  test('lose missing messages after the gap window if the other line sends nothing more', async () => {
    const { provided, send, lost, book } = await setup({ lines: ['A', 'B'], rules: { kind: 'full' } });
    for (let index = 0; index < 4; index += 1) provided.make();
    for (const line of [0, 1]) send(provided.packet('S1', 1n), line);
    await waitFor('both lines', () => book.feeds()[0]?.lines.every(({ alive }) => alive));
    send(provided.packet('S1', 4n), 0);
    await waitFor('the end of the gap window', () => lost() === '2');
    expect(book.deadlineMs).toBeNull();
  });
});

test('after a restart of the sender prices are suspect until the first full price, and nothing is lost', async () => {
  const { provided, send, becomes, lost, lastIs, book } = await setup();
  send(provided.packet('FIRST', provided.make({ kind: 'snapshot' })));
  await becomes('open');
  for (let index = 0; index < 10; index += 1) send(provided.packet('FIRST', provided.make()));
  await lastIs(11n);
  const successor = createProvider();
  successor.make();
  send(successor.packet('SECOND', 1n));
  const { suspectSince } = await becomes('SUSPECT_QUOTE');
  expect(suspectSince).not.toBeNull();
  // A delayed packet of the old sender is ignored.
  send(provided.packet('FIRST', provided.make({ kind: 'snapshot' })));
  send(successor.packet('SECOND', successor.make({ kind: 'snapshot' })));
  expect(await becomes('open')).toMatchObject({ session: 'SECOND', lastSequence: '2', suspectSince: null });
  expect(lost()).toBe('0');
  expect(book.look(SYMBOL).bid).toBe(2);
});

test('opening a feed fails if an address cannot be bound', async () => {
  const taken = await setup();
  const port = taken.feed.ports[0]!;
  const lines = [
    { line: 'A', host: HOST, port: 0 },
    { line: 'B', host: HOST, port },
  ];
  const rules = { kind: 'full', heartbeatSequence: 'next' } as const;
  await expect(
    openUdpFeed({ feed: 'test', rules, thresholds: THRESHOLDS, lines }, createMetrics(), silentLogger()),
  ).rejects.toThrow('EADDRINUSE');
});

test('opening a feed fails if the re-request server cannot be resolved', async () => {
  const rules = { kind: 'full', heartbeatSequence: 'next' } as const;
  const lines = [{ line: 'A', host: HOST, port: 0 }];
  const recovery = { host: 'nowhere.invalid', port: 9, timeoutMs: TIMEOUT_MS, attempts: ATTEMPTS };
  await expect(
    openUdpFeed(
      { feed: 'test', rules, thresholds: THRESHOLDS, lines, recovery },
      createMetrics(),
      silentLogger(),
    ),
  ).rejects.toThrow('nowhere.invalid');
});

test('waitForData resolves with the first datagram or after the timeout', async () => {
  const { feed, send } = await setup();
  await feed.waitForData(1);
  const received = feed.waitForData(60_000);
  send(Buffer.from('anything'));
  await received;
});

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { MAX_SYMBOLS } from '../../src/domain/quote-health';
import { createMetrics } from '../../src/platform/metrics';
import { MAX_HELD_PACKETS } from '../../src/quotes/feed/arbitration-buffers';
import { encodeEndOfSession, encodeMoldPacket, parseMoldPacket } from '../../src/quotes/feed/moldudp64';
import { QuoteBook } from '../../src/quotes/feed/quote-book';
import { encodeQuoteMessage } from '../../src/quotes/feed/quote-decoder';
import { counted, total } from '../support/counted';
import { fakeClock } from './fake-clock';
import { THRESHOLDS } from '../support/quote-source';
import { seeded } from '../support/seeded';

interface Scenario {
  readonly seed: number;
  readonly lines: readonly string[];
  readonly recovers: boolean;
}
const SCENARIOS: readonly Scenario[] = [
  { seed: 1, lines: ['A'], recovers: false },
  { seed: 2, lines: ['A', 'B'], recovers: false },
  { seed: 3, lines: ['A', 'B'], recovers: true },
];
/** Far more than the bounded buffers need, and far less than a leak of a hundred bytes per datagram would take. */
const MAX_GROWTH_BYTES = 96 * 1024 * 1024;
/** Jest looks up globals slowly, and these tests draw millions of numbers. */
const { floor } = Math;

/** Generates random and damaged datagrams, the same for the same seed. */
const hostileSender = (seed: number) => {
  const random = seeded(seed);
  const below = (limit: number): number => floor(random() * limit);
  const noise = Buffer.from(Array.from({ length: 65_536 }, () => below(256)));
  const bytes = (maxLength: number): Buffer => {
    const from = below(noise.length - maxLength);
    return Buffer.from(noise.subarray(from, from + below(maxLength)));
  };
  const sender = { session: 100, next: 1n };

  const message = (): Buffer => {
    const dice = random();
    if (dice < 0.05) return Buffer.alloc(0);
    if (dice < 0.15) return bytes(70);
    const kind = dice < 0.3 ? 'snapshot' : 'tick';
    const symbol = dice < 0.75 ? `S${below(50)}` : `N${below(2 ** 31)}`;
    return encodeQuoteMessage({ kind, symbol, bid: random(), ask: random(), sourceTimeMs: below(2 ** 41) });
  };
  /** Usually the next number; sometimes one after a gap, a repeated one or an extreme one. */
  const sequence = (): bigint => {
    const dice = random();
    if (dice < 0.002) return 2n ** 64n - 1n - BigInt(below(3));
    if (dice < 0.004) return BigInt(below(2 ** 31)) << 20n;
    if (dice < 0.1) return sender.next + BigInt(below(40));
    if (dice < 0.2) return sender.next - BigInt(below(Number(sender.next < 20n ? sender.next : 20n)));
    return sender.next;
  };
  const session = (): string => {
    const dice = random();
    if (dice < 0.02) return `S${sender.session - below(30)}`;
    if (dice > 0.99) {
      sender.session += 1;
      sender.next = 1n;
    }
    return `S${sender.session}`;
  };
  const packet = (): Buffer => {
    const of = session();
    const at = sequence();
    const dice = random();
    if (dice < 0.1) return encodeMoldPacket(of, at, []);
    if (dice < 0.101) return encodeEndOfSession(of, at);
    if (dice < 0.102) return Buffer.concat([encodeMoldPacket(of, at, []), Buffer.from('body')]);
    const messages = Array.from({ length: 1 + below(3) }, message);
    if (at - sender.next < 50n && at >= sender.next) sender.next = at + BigInt(messages.length);
    return encodeMoldPacket(of, at, messages);
  };
  /** Changes some bytes, mostly after the session and the number, and may cut off the end. */
  const damage = (good: Buffer): Buffer => {
    for (let change = below(4); change > 0; change -= 1) {
      const from = random() < 0.05 ? 0 : 18;
      good.writeUInt8(below(256), from + below(good.length - from));
    }
    return below(4) === 0 ? good.subarray(0, below(good.length + 1)) : good;
  };
  return {
    below,
    datagram: (): Buffer => {
      const dice = random();
      if (dice < 0.1) return bytes(64);
      return dice < 0.3 ? damage(packet()) : packet();
    },
  };
};

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** The memory in use. Garbage doesn't count, because nobody knows when Node.js collects it. */
const heapBytes = (): number => {
  collectGarbage();
  const { heapUsed, external, arrayBuffers } = process.memoryUsage();
  return heapUsed + external + arrayBuffers;
};

const setup = ({ lines, recovers }: Scenario) => {
  const clock = fakeClock();
  const metrics = createMetrics();
  const recovery = { recovery: { timeoutMs: 20, attempts: 2, send: () => undefined } };
  const book = new QuoteBook(
    {
      feed: 'test',
      rules: { kind: 'delta', heartbeatSequence: 'next' },
      thresholds: THRESHOLDS,
      lines,
      now: clock.now,
      ...(recovers ? recovery : {}),
    },
    metrics,
  );
  const advance = (ms: number): void => {
    clock.advance(ms);
    if (book.deadlineMs !== null && book.deadlineMs <= clock.monotonicMs) book.advance();
  };
  return { book, metrics, advance };
};

type System = ReturnType<typeof setup>;

/** Sends this many datagrams and counts them independently. */
const flood = ({ book, advance }: System, count: number, { seed, lines, recovers }: Scenario) => {
  const { datagram, below } = hostileSender(seed);
  const sent = { packets: 0, malformed: 0, beats: 0, messages: 0, replies: 0, mostHeld: 0 };
  const send = (bytes: Buffer): void => {
    const packet = parseMoldPacket(bytes);
    sent.packets += 1;
    if (packet.kind === 'malformed') sent.malformed += 1;
    else if (packet.kind === 'messages') sent.messages += packet.messages.length;
    else sent.beats += 1;
    book.receive(bytes, below(lines.length));
  };
  for (let round = 0; round < count; round += 1) {
    if (recovers && below(10) === 0) {
      sent.replies += 1;
      book.receiveReply(datagram());
    } else send(datagram());
    advance(below(4) === 0 ? below(3) : 0);
    if (book.held > sent.mostHeld) sent.mostHeld = book.held;
  }
  // Time alone must release everything that is still held.
  for (let wait = 0; wait < 100_000 && book.deadlineMs !== null; wait += 1) advance(1);
  return sent;
};

const expectAllCounted = async ({ metrics }: System, sent: ReturnType<typeof flood>): Promise<void> => {
  const { messages, heartbeat, end, ...malformed } = await counted(metrics.quotePackets);
  expect({ beats: (heartbeat ?? 0) + (end ?? 0), packets: await total(metrics.quotePackets) }).toEqual({
    beats: sent.beats,
    packets: sent.packets,
  });
  expect(Object.values(malformed).reduce((sum, count) => sum + count, 0)).toBe(sent.malformed);
  expect(Object.keys(malformed).toSorted()).toEqual([
    'heartbeat_with_body',
    'sequence_overflow',
    'short',
    'trailing_bytes',
    'truncated_block',
  ]);
  expect(messages).toBeGreaterThan(sent.packets / 2);
  expect(await total(metrics.quoteLinePackets)).toBe(sent.packets + sent.replies);
  expect(await total(metrics.quoteHeartbeats)).toBe(sent.beats);
  // Messages of replies are counted as well, but they are not part of `sent.messages`.
  const extra = (await total(metrics.quoteTicks)) - sent.messages;
  expect(extra).toBeGreaterThanOrEqual(sent.replies === 0 ? 0 : await total(metrics.quoteRecovered));
  if (sent.replies === 0) expect(extra).toBe(0);
  // Enough datagrams must be valid for the test to mean anything.
  expect((await counted(metrics.quoteTicks))['taken']).toBeGreaterThan(sent.packets / 10);
};

/** Tests that three floods of this many datagrams each are counted and forgotten. */
export function testFlood(count: number): void {
  test.each(SCENARIOS)(
    `${count} hostile datagrams throw nothing, are all counted and leak no memory (seed $seed, lines $lines, recovery $recovers)`,
    async (scenario) => {
      const system = setup(scenario);
      const before = heapBytes();
      const sent = flood(system, count, scenario);
      expect(system.book.held).toBe(0);
      expect(sent.mostHeld).toBeLessThanOrEqual(MAX_HELD_PACKETS);
      expect(system.book.symbols().length).toBeLessThanOrEqual(MAX_SYMBOLS);
      await expectAllCounted(system, sent);
      expect(heapBytes() - before).toBeLessThan(MAX_GROWTH_BYTES);
    },
  );
}

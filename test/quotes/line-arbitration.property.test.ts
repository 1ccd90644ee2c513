import * as fc from 'fast-check';
import { applyHeartbeat, applyOther, newFeed, type FeedState } from '../../src/domain/quote-health';
import { GapRecovery } from '../../src/quotes/feed/gap-recovery';
import { LineArbitration, type LineOutcome } from '../../src/quotes/feed/line-arbitration';
import type { NumberedPacket } from '../../src/quotes/feed/moldudp64';
import { expectEqual } from './expect-equal';
import { LinesOracle } from './lines-oracle';

const RUNS = 2_000;
const WINDOW_MS = 20;
const MAX_SILENCE_MS = 60;
const SESSION = 'S1';

/** The content of a message is derived from its number, so both lines carry the same. */
const messages = (from: number, count: number): NumberedPacket => ({
  kind: 'messages',
  session: SESSION,
  sequence: BigInt(from),
  messages: Array.from({ length: count }, (_, index) => Buffer.from([(from + index) % 256])),
});
const heartbeat = (next: number): NumberedPacket => ({
  kind: 'heartbeat',
  session: SESSION,
  sequence: BigInt(next),
});

/** An arbitration that records the numbers of delivered messages. */
const setup = (lines: number, withRecovery: boolean) => {
  const rules = { kind: 'full', heartbeatSequence: 'next' } as const;
  const feed: FeedState = newFeed();
  const seen = { delivered: [] as number[], conflicts: 0 };
  const recovery = withRecovery
    ? new GapRecovery({ timeoutMs: 30, attempts: 2 }, { send: () => undefined, gaveUp: () => undefined })
    : null;
  const arbitration = new LineArbitration(
    { lines, heartbeatSequence: 'next', gapWindowMs: WINDOW_MS, maxSilenceMs: MAX_SILENCE_MS },
    feed,
    {
      deliver: (packet, { monotonicMs }) => {
        if (packet.kind === 'heartbeat') applyHeartbeat(feed, rules, packet, monotonicMs);
        if (packet.kind !== 'messages') return;
        for (let index = 0; index < packet.messages.length; index += 1) {
          const sequence = packet.sequence + BigInt(index);
          const { outcome } = applyOther(feed, { session: SESSION, sequence, understood: true }, monotonicMs);
          if (outcome === 'other') seen.delivered.push(Number(sequence));
        }
      },
      duplicate: () => undefined,
      discarded: () => undefined,
      conflict: () => (seen.conflicts += 1),
      overflowed: () => undefined,
      recovered: () => undefined,
    },
    recovery,
  );
  return {
    feed,
    seen,
    arbitration,
    receive: (line: number, packet: NumberedPacket, atMs: number): LineOutcome =>
      arbitration.receive(line, packet, { monotonicMs: atMs, wallMs: atMs }),
  };
};

const line = fc.constantFrom(0 as const, 1 as const);
const event = fc.record({
  line,
  type: fc.oneof(
    { weight: 6, arbitrary: fc.constant('message' as const) },
    { weight: 1, arbitrary: fc.constant('heartbeat' as const) },
  ),
  /** Distance from the line's next number: usually 0, sometimes a late, repeated or skipped number. */
  step: fc.oneof(
    { weight: 6, arbitrary: fc.constant(0) },
    { weight: 3, arbitrary: fc.integer({ min: -3, max: 4 }) },
  ),
  pauseMs: fc.oneof(
    { weight: 6, arbitrary: fc.integer({ min: 0, max: 4 }) },
    fc.integer({ min: 0, max: 90 }),
  ),
});

describe('line arbitration', () => {
  test('two lines deliver and lose the same numbers as the simple model at every millisecond', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (events) => {
        const { feed, seen, receive, arbitration } = setup(2, false);
        const oracle = new LinesOracle(WINDOW_MS, MAX_SILENCE_MS);
        const reached = [10, 10];
        let nowMs = 0;
        for (const { line: on, type, step, pauseMs } of events) {
          const number = Math.max(1, (reached[on] ?? 10) + step);
          if (type === 'message') {
            receive(on, messages(number, 1), nowMs);
            oracle.message(on, number, nowMs);
            reached[on] = Math.max(reached[on] ?? 0, number + 1);
          } else {
            receive(on, heartbeat(number), nowMs);
            oracle.heartbeat(on, number, nowMs);
          }
          for (let passedMs = 0; passedMs <= pauseMs; passedMs += 1) {
            arbitration.advance(nowMs + passedMs);
            oracle.advance(nowMs + passedMs);
            expectEqual(
              { delivered: seen.delivered, lost: Number(feed.lost) },
              { delivered: oracle.delivered, lost: oracle.lost },
            );
          }
          nowMs += pauseMs;
          expectEqual(feed.waitingSinceMs === null, arbitration.held === 0);
        }
        expect(seen.conflicts).toBe(0);
      }),
      { numRuns: RUNS },
    );
  });

  const packet = fc.record({
    from: fc.oneof(line, fc.constant('server' as const)),
    step: fc.integer({ min: -6, max: 8 }),
    count: fc.integer({ min: 1, max: 4 }),
    pauseMs: fc.oneof(fc.integer({ min: 0, max: 5 }), fc.integer({ min: 0, max: 50 })),
  });

  type Packet = typeof packet extends fc.Arbitrary<infer P> ? P : never;
  const now = { count: 1, pauseMs: 0 };
  /** One gap is repaired while the lines may still fill the next one. */
  const REPAIRED_BEFORE_THE_NEXT_GAP: Packet[] = [
    { from: 0, step: 0, ...now },
    { from: 1, step: 2, ...now },
    { from: 0, step: 1, ...now },
    { from: 'server', step: -2, ...now, count: 3 },
    { from: 'server', step: 0, ...now },
  ];

  test.each([1, 2])(
    'with %s line(s) and recovery, each number is delivered once and in order, or lost, and nothing is held forever',
    async (lines) => {
      await fc.assert(
        fc.property(fc.array(packet, { maxLength: 60 }), (packets) => {
          const { feed, seen, receive, arbitration } = setup(lines, true);
          let [nowMs, reached, furthest] = [0, 100, 0];
          for (const { from, step, count, pauseMs } of packets) {
            const sequence = from === 'server' ? Number(feed.lastSequence ?? 0n) + 1 + step : reached + step;
            const content = messages(Math.max(1, sequence), count);
            if (from === 'server') arbitration.receiveReply(content, nowMs);
            else {
              receive(from % lines, content, nowMs);
              reached = Math.max(reached, sequence + count);
              furthest = Math.max(furthest, sequence + count);
            }
            nowMs += pauseMs;
            const { deadlineMs } = arbitration;
            if (deadlineMs !== null && deadlineMs <= nowMs) arbitration.advance(nowMs);
            expectEqual(arbitration.deadlineMs === null, arbitration.held === 0);
            expectEachOnceOrLost(feed, seen.delivered);
          }
          advanceUntilNothingIsHeld(arbitration, nowMs);
          expectEachOnceOrLost(feed, seen.delivered);
          if (seen.delivered.length > 0) expect(Number(feed.lastSequence) + 1).toBe(furthest);
        }),
        { numRuns: RUNS, examples: [[REPAIRED_BEFORE_THE_NEXT_GAP]] },
      );
    },
  );

  const advanceUntilNothingIsHeld = (arbitration: LineArbitration, fromMs: number): void => {
    let nowMs = fromMs;
    for (let wait = 0; wait < 10_000 && arbitration.deadlineMs !== null; wait += 1) {
      nowMs = Math.max(nowMs, arbitration.deadlineMs);
      arbitration.advance(nowMs);
    }
    expect(arbitration.held).toBe(0);
  };

  const expectEachOnceOrLost = (feed: FeedState, delivered: readonly number[]): void => {
    const [first, last] = [delivered[0], delivered.at(-1)];
    if (first === undefined || last === undefined) return;
    expectEqual(
      delivered,
      [...new Set(delivered)].toSorted((one, other) => one - other),
    );
    expectEqual(delivered.length + Number(feed.lost), last - first + 1);
  };
});

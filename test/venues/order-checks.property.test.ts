import fc from 'fast-check';
import { judgeCheck, type Difference, type StatedOrder } from '../../src/domain/order-checks';

/** A model of one order: a venue that trades and ends it, reports that are late or lost, and outages of both sides. */

const STEP_S = 5;
const INTERVAL_S = 30;
const EVENTS_UNTIL_S = 200;
/** Outages are over by 300 s. A round, the status request and the wait for its answer follow, and again for the next difference. */
const END_S = 600;

const second = fc.nat(EVENTS_UNTIL_S);
const period = fc.record({ from: second, length: fc.nat(100) });
const stories = (delay: fc.Arbitrary<number>) =>
  fc.record({
    fills: fc.array(fc.record({ at: second, delay }), { maxLength: 4 }),
    end: fc.option(fc.record({ at: fc.constant(EVENTS_UNTIL_S), delay })),
    silence: period,
    pause: period,
    replacement: period,
    repeatsReports: fc.boolean(),
  });

type Story = ReturnType<typeof stories> extends fc.Arbitrary<infer T> ? T : never;

const isIn = ({ from, length }: Story['pause'], now: number) => now >= from && now < from + length;

function run({ fills, end, silence, pause, replacement, repeatsReports }: Story) {
  let latest: { answer: StatedOrder; askedAtMs: number; isCrossed: boolean } | undefined;
  let difference: Difference | null = null;
  let repeatedAt = -1;
  const seen = {
    requests: 0,
    hasPaged: false,
    hasAskedAcross: false,
    reason: undefined as string | undefined,
  };
  const booksAt = (now: number) => {
    const isBooked = ({ at, delay }: Story['fills'][number]) => at + delay <= now || at <= repeatedAt;
    const filled = String(fills.filter(isBooked).length);
    return { filled, everFilled: filled, isOpen: end === null || !isBooked(end) };
  };
  const answerAt = (now: number, isReplacing: boolean): StatedOrder => ({
    status: isReplacing || (end !== null && end.at <= now) ? 'CANCELLED' : 'LIVE',
    total: String(fills.filter(({ at }) => at <= now).length),
  });
  const judge = (now: number): void => {
    if (latest === undefined) return;
    const isReplacing = isIn(replacement, now);
    const verdict = judgeCheck(
      { ...latest, ...booksAt(now), difference, isReplacing, wasMarketClosed: false },
      { nowMs: now * 1_000, intervalMs: INTERVAL_S * 1_000, mayRequest: true },
    );
    difference = verdict.difference;
    seen.reason = difference?.reason;
    seen.hasPaged ||= seen.reason !== undefined;
    if (verdict.needsRequest !== true) return;
    seen.requests += 1;
    seen.hasAskedAcross ||= isReplacing;
    if (repeatsReports && !isIn(silence, now)) repeatedAt = now;
  };
  for (let now = 0; now <= END_S; now += STEP_S) {
    if (isIn(pause, now)) continue;
    const isCrossed = isIn(replacement, now);
    if (now % INTERVAL_S === 0 && booksAt(now).isOpen && !isIn(silence, now))
      latest = { answer: answerAt(now, isCrossed), askedAtMs: now * 1_000, isCrossed };
    judge(now);
  }
  return { ...seen, ...booksAt(END_S), stated: latest?.answer.total ?? '0' };
}

test('reports that are less than half an interval late cause no request', () => {
  fc.assert(fc.property(stories(fc.nat(14)), (story) => run(story).requests === 0));
});

test('reports that are up to a minute late call nobody', () => {
  fc.assert(fc.property(stories(fc.nat(60)), (story) => !run(story).hasPaged));
});

test('an order has attention exactly if it still lacks a lost report, after at most one request for each', () => {
  fc.assert(
    fc.property(stories(fc.constantFrom(1, 40, Infinity)), (story) => {
      const { isOpen, filled, stated, reason, requests, hasAskedAcross } = run(story);
      const lacksReport = isOpen
        ? story.end !== null || Number(filled) < story.fills.length
        : Number(filled) < Number(stated);
      expect([reason !== undefined, hasAskedAcross]).toEqual([lacksReport, false]);
      expect(requests).toBeLessThanOrEqual(story.fills.length + 1);
    }),
  );
});

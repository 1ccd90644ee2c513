import * as fc from 'fast-check';
import { judgeCheck, type Difference, type StatedOrder } from '../../src/domain/order-checks';
import { orderStateOf, type VenueReport } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import type { OrderRecord } from '../../src/venues/kit/journal';
import { ReportBatch } from '../../src/venues/kit/report-batch';
import { anIdentifiedCommand } from './venue-commands';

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
    hasTotal: true,
  });
  const judge = (now: number): void => {
    if (latest === undefined) return;
    const isReplacing = isIn(replacement, now);
    const verdict = judgeCheck(
      { ...latest, ...booksAt(now), difference, isReplacing, wasReplaced: false, wasMarketClosed: false },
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

test('reports that are less than half an interval late cause no request', async () => {
  await fc.assert(fc.property(stories(fc.nat(14)), (story) => run(story).requests === 0));
});

test('reports that are up to a minute late call nobody', async () => {
  await fc.assert(fc.property(stories(fc.nat(60)), (story) => !run(story).hasPaged));
});

test('an order has attention exactly if it still lacks a lost report, after at most one request for each', async () => {
  await fc.assert(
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

/** An order that stays live. Its venue fills it, busts trades, and replaces it by cancelling. Any bust may be lost, and answers lag. */
const liveStories = fc.record({
  fills: fc.array(fc.record({ at: second, bustAfter: fc.option(fc.nat(60)), isBustLost: fc.boolean() }), {
    maxLength: 4,
  }),
  replacement: fc.option(period),
  silence: period,
  pause: period,
  repeatsReports: fc.boolean(),
});

type LiveStory = typeof liveStories extends fc.Arbitrary<infer T> ? T : never;

function runLive({ fills, replacement, silence, pause, repeatsReports }: LiveStory) {
  const seen = { requests: 0, mayHaveEnded: false, isWronglyConfirmed: false };
  let latest: { answer: StatedOrder; askedAtMs: number } | undefined;
  let difference: Difference | null = null;
  let repeatedAt = -1;
  const totalAt = (now: number, knows: (bustAt: number, isLost: boolean) => boolean) =>
    String(
      fills.filter(
        ({ at, bustAfter, isBustLost }) =>
          at <= now && !(bustAfter !== null && knows(at + bustAfter, isBustLost)),
      ).length,
    );
  const venueAt = (now: number) => totalAt(now, (bustAt) => bustAt <= now);
  const booksAt = (now: number) => totalAt(now, (bustAt, isLost) => bustAt <= (isLost ? repeatedAt : now));
  const isLagging = (now: number) => replacement !== null && isIn(replacement, now);
  const answerAt = (now: number): StatedOrder =>
    isLagging(now)
      ? { status: 'CANCELLED', total: venueAt(replacement!.from), hasTotal: true }
      : { status: 'LIVE', total: venueAt(now), hasTotal: true };
  const judge = (now: number, answer: NonNullable<typeof latest>): void => {
    const books = { isOpen: true, filled: booksAt(now), everFilled: totalAt(now, () => false), difference };
    const wasReplaced = replacement !== null && replacement.from <= now;
    const verdict = judgeCheck(
      { ...answer, ...books, wasReplaced, isCrossed: false, isReplacing: false, wasMarketClosed: false },
      { nowMs: now * 1_000, intervalMs: INTERVAL_S * 1_000, mayRequest: true },
    );
    difference = verdict.difference;
    seen.isWronglyConfirmed ||= verdict.isConfirmed === true && answer.answer.total !== books.filled;
    if (verdict.difference === null) latest = undefined;
    if (verdict.needsRequest !== true) return;
    seen.requests += 1;
    seen.mayHaveEnded ||= answer.answer.status === 'CANCELLED';
    if (repeatsReports && !isIn(silence, now) && !isLagging(now)) repeatedAt = now;
  };
  for (let now = 0; now <= 2 * END_S; now += STEP_S) {
    if (isIn(pause, now)) continue;
    if (now % INTERVAL_S === 0 && !isIn(silence, now))
      latest = { answer: answerAt(now), askedAtMs: now * 1_000 };
    if (latest !== undefined) judge(now, latest);
  }
  const hasAttention = (difference as Difference | null)?.reason !== undefined;
  return { ...seen, hasAttention, differs: booksAt(END_S) !== venueAt(END_S) };
}

test('a live order is never asked about while it is called cancelled, and has attention exactly if a bust stays lost', async () => {
  await fc.assert(
    fc.property(liveStories, (story) => {
      const { mayHaveEnded, isWronglyConfirmed, hasAttention, differs, requests } = runLive(story);
      expect([mayHaveEnded, isWronglyConfirmed, hasAttention]).toEqual([false, false, differs]);
      expect(requests).toBeLessThanOrEqual(story.fills.length + 1);
    }),
    { numRuns: 1_000 },
  );
});

/** A venue whose fills have one price and no totals. Its stream is late or loses them, and its answers may give them other ids. */
const listingStories = fc.record({
  steps: fc.array(fc.constantFrom('trade', 'trade', 'wait', 'stream', 'lose', 'answer'), { maxLength: 14 }),
  hasTwoIds: fc.boolean(),
  isStreamTimed: fc.boolean(),
});

test('the kit never books more than was traded, and all of it after an answer, whether that or the stream comes first', async () => {
  const command = anIdentifiedCommand({ quantity: '100' });
  const { id } = command;
  await fc.assert(
    fc.property(listingStories, ({ steps, hasTwoIds, isStreamTimed }) => {
      const journal = { commands: [command], executions: [], statements: [], fees: [], questions: [] };
      const order = {
        ...command,
        ...journal,
        state: 'doubtful',
        isOpen: true,
        isIncomplete: false,
        isForeign: false,
      } as OrderRecord;
      const batch = new ReportBatch(declarationsOf({ source: 'TEST' }), () => 0);
      const trades: VenueReport[] = [];
      let [nowMs, streamed] = [Date.parse(command.sentAt), 0];
      const now = () => new Date(nowMs).toISOString();
      const acts = {
        trade: () =>
          trades.push({
            id,
            type: 'FILL',
            executionId: `T${trades.length}`,
            quantity: '4',
            price: '1',
            executedAt: now(),
          }),
        wait: () => (nowMs += 2_000),
        lose: () => (streamed = Math.min(streamed + 1, trades.length)),
        stream: () => {
          const fill = trades[streamed];
          if (fill !== undefined)
            batch.add(isStreamTimed ? fill : { ...fill, executedAt: undefined }, order, now());
          acts.lose();
        },
        answer: () => {
          const listed = trades.map((fill, index) =>
            hasTwoIds ? { ...fill, executionId: `L${index}` } : fill,
          );
          const status = {
            id,
            type: 'STATUS',
            orderStatus: 'LIVE',
            cumulativeQuantity: String(4 * trades.length),
          } as const;
          const call = [...listed, status].map((each) => ({ ...each, askedAtMs: nowMs }));
          for (const report of call) batch.add(report, order, now(), call);
        },
      };
      const excess = () => orderStateOf(order).filled.toNumber() - 4 * trades.length;
      for (const step of steps) {
        nowMs += 1;
        acts[step]();
        expect(excess()).toBeLessThanOrEqual(0);
      }
      acts.answer();
      expect(excess()).toBe(0);
    }),
    { numRuns: 1_000 },
  );
});

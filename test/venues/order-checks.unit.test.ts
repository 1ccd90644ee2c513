import {
  judgeCheck,
  type CheckedOrder,
  type Difference,
  type StatedOrder,
} from '../../src/domain/order-checks';

const TURN = { nowMs: 100_000, intervalMs: 30_000, mayRequest: true };
const stated = (status: StatedOrder['status'], total = '0'): StatedOrder => ({ status, total });
const LOST_FILL: Difference = { stated: stated('LIVE', '40'), sinceMs: 0 };
const CONCLUDED: Difference = { ...LOST_FILL, requestedAtMs: 15_000, isConcluded: true };
const DENIED: Difference = { stated: stated('UNKNOWN'), sinceMs: 0 };

/** The verdict on an open order without fills. */
function judge(answer: StatedOrder, change: Partial<CheckedOrder>, turn = TURN) {
  const books = { isOpen: true, filled: '0', everFilled: '0', difference: null };
  const circumstances = { isCrossed: false, isReplacing: false, wasReplaced: false, wasMarketClosed: false };
  return judgeCheck({ answer, askedAtMs: turn.nowMs, ...books, ...circumstances, ...change }, turn);
}

test('a live order is confirmed across a cancel or a replacement', () => {
  expect(judge({ ...stated('LIVE'), hasTotal: true }, { isCrossed: true })).toEqual({
    difference: null,
    isConfirmed: true,
  });
});

test('a total that a bust explains confirms nothing, and calls a person while the order is open', () => {
  const order = { difference: CONCLUDED, everFilled: '40' };
  expect(judge(stated('LIVE', '40'), order)).toEqual({
    difference: { ...CONCLUDED, reason: 'check_differs' },
    isNews: true,
  });
  expect(judge(stated('LIVE', '40'), { ...order, isOpen: false })).toEqual({ difference: CONCLUDED });
});

test("a status request waits for room in the venue's rate", () => {
  const order = { difference: LOST_FILL };
  expect(judge(LOST_FILL.stated, order, { ...TURN, mayRequest: false })).toEqual(order);
  expect(judge(LOST_FILL.stated, order).needsRequest).toBe(true);
});

test('further fills do not put off the request for the first one', () => {
  expect(judge(stated('LIVE', '70'), { difference: LOST_FILL })).toEqual({
    difference: { ...LOST_FILL, requestedAtMs: TURN.nowMs },
    needsRequest: true,
  });
});

test.each([
  ['a concluded difference', CONCLUDED],
  ['a denial', DENIED],
])('an end after %s is pursued, even with the same total', (_name, difference) => {
  const answer = stated('CANCELLED', difference.stated.total);
  expect(judge(answer, { difference }).difference).toEqual({ stated: answer, sinceMs: TURN.nowMs });
});

test('an answer that agrees with the books does not restart a difference', () => {
  const order = { difference: DENIED, filled: '40', everFilled: '40', isCrossed: true };
  expect(judge(stated('CANCELLED', '40'), order).difference).toEqual(DENIED);
});

test.each<[string, Partial<CheckedOrder>, string | undefined]>([
  ['gives attention', {}, 'check_unknown'],
  ['across a cancel or a replacement calls nobody', { isCrossed: true }, undefined],
  ['outside trading hours calls nobody', { wasMarketClosed: true }, undefined],
])('a second denial %s', (_name, change, reason) => {
  expect(judge(stated('UNKNOWN'), { difference: DENIED, ...change }).difference?.reason).toBe(reason);
});

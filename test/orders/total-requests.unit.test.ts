import { paceTotalRequests, type AwaitedTotal, type Seller } from '../../src/domain/total-requests';

const anOrder = (change: Partial<AwaitedTotal> = {}): AwaitedTotal => ({
  id: '1',
  requests: 0,
  requestedAtMs: null,
  areReportsWaiting: false,
  ...change,
});

test.each<[Seller, number[]]>([
  ['group', [5, 10, 20, 40, 80, 160, 320, 640, 1_280]],
  ['close', [5, 10, 20, 40, 80, 160, 320, 640, 1_280, 2_560, 3_600, 3_600]],
  ['closeOut', [5, 10, 20, 40, 60, 60, 60, 60, 60, 60, 60, 60]],
])('a %s asks at once, and then after these seconds: %j', (seller, expected) => {
  const pauses: number[] = [];
  let [order, nowMs] = [anOrder(), 0];
  while (pauses.length < 12) {
    const { due, nextAtMs, isUnanswered } = paceTotalRequests([order], seller, nowMs);
    order = anOrder({ requests: order.requests + 1, requestedAtMs: nowMs });
    expect([due, isUnanswered]).toEqual([['1'], order.requests >= 3]);
    expect(paceTotalRequests([order], seller, (nextAtMs ?? 1e12) - 1).due).toEqual([]);
    if (nextAtMs === undefined) break;
    pauses.push((nextAtMs - nowMs) / 1_000);
    nowMs = nextAtMs;
  }
  expect(pauses).toEqual(expected);
});

test.each<[string, Partial<AwaitedTotal>, string[]]>([
  ['the first request leaves during a backlog', { areReportsWaiting: true }, ['1']],
  ['a repeat waits for a backlog', { requests: 1, requestedAtMs: 0, areReportsWaiting: true }, []],
  ['a clock that was put back delays no request', { requests: 1, requestedAtMs: 90_000 }, ['1']],
])('%s', (_, change, due) => {
  expect(paceTotalRequests([anOrder(change)], 'closeOut', 60_000).due).toEqual(due);
});

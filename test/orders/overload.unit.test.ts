import type { OrderRequest } from '../../src/domain/order';
import type { Linked } from '../../src/domain/order-groups/group';
import { priorityKeyOf } from '../../src/domain/urgency';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { RetryTimes } from '../../src/http/orders/retry-times';
import { anOrderCommand } from '../support/orders';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** A queue with four places, which are taken. `answers` has each order's answer from the moment it is given. */
async function setup() {
  const queue = new OrderQueue({ maxOrders: 4, acceptWindowMs: 10_000, maxWaitMs: 2_500 });
  const answers: Record<string, boolean> = {};
  const begin = async (accountId: string, clientOrderId = accountId, reducesRisk = false): Promise<void> => {
    void queue
      .begin({ accountId, clientOrderId }, reducesRisk)
      .then((mayStart) => (answers[clientOrderId] = mayStart));
    await jest.advanceTimersByTimeAsync(0);
  };
  const end = async (accountId: string): Promise<void> => {
    queue.end({ accountId, clientOrderId: accountId });
    await jest.advanceTimersByTimeAsync(0);
  };
  for (const accountId of ['a', 'b', 'c', 'd']) await begin(accountId);
  return { answers, begin, end };
}

describe('a full queue of new orders', () => {
  test('refuses at once the orders that would get no turn', async () => {
    const { answers, begin } = await setup();
    // Four places in two seconds make five turns within the longest wait.
    await jest.advanceTimersByTimeAsync(2_000);
    for (const accountId of ['e', 'f', 'g', 'h', 'i', 'j']) await begin(accountId);
    expect(answers).toEqual({ a: true, b: true, c: true, d: true, j: false });
  });

  test('judges by the latest turns, once they end', async () => {
    const { answers, begin, end } = await setup();
    for (let turn = 0; turn < 60; turn += 1) {
      await jest.advanceTimersByTimeAsync(1_000);
      await end('a');
      await begin('a');
    }
    for (const accountId of ['b', 'c', 'd']) await begin(accountId);
    for (let order = 1; order <= 12; order += 1) await begin(`late-${order}`);
    expect([answers['late-1'], answers['late-12']]).toEqual([undefined, false]);
  });

  test("does not refuse an order for another account's many", async () => {
    const { answers, begin } = await setup();
    for (let order = 0; order < 50; order += 1) await begin('flood', `flood-${order}`);
    await jest.advanceTimersByTimeAsync(2_000);
    await begin('flood', 'more');
    await begin('other');
    expect([answers['more'], answers['other']]).toEqual([false, undefined]);
  });

  test('keeps a retry of a waiting order and one that reduces risk, which gets the next turn', async () => {
    const { answers, begin, end } = await setup();
    for (const accountId of ['e', 'f', 'g', 'h', 'i', 'j']) await begin(accountId);
    await jest.advanceTimersByTimeAsync(2_000);
    await begin('j');
    await begin('k', 'k', true);
    await end('a');
    expect(answers).toEqual({ a: true, b: true, c: true, d: true, k: true });
  });
});

test("an order that reduces risk does not wait for its account's opening orders, but a second one does", async () => {
  const { answers, begin, end } = await setup();
  for (const accountId of ['a', 'b', 'c', 'd']) await end(accountId);
  for (const id of ['open-1', 'open-2', 'open-3']) await begin('acme', id);
  for (const id of ['reduce-1', 'reduce-2']) await begin('acme', id, true);
  expect(Object.keys(answers).slice(4)).toEqual(['open-1', 'open-2', 'reduce-1']);
});

describe('the time after which a refused order comes back', () => {
  const lastWaitMs = (times: RetryTimes, accountOf: (order: number) => string): number =>
    Array.from({ length: 80 }, (_, order) => times.next(accountOf(order))).at(-1)!;

  test.each([
    [0, 10_000],
    [400, 4_000],
  ])('follows the pace of %i starts in five seconds', (starts, waitMs) => {
    const times = new RetryTimes();
    for (let start = 0; start < starts; start += 1) times.recordStart();
    expect(lastWaitMs(times, String)).toBe(waitMs);
  });

  test('does not grow with the flood of one account', () => {
    const times = new RetryTimes();
    for (let second = 0; second < 30; second += 1) {
      lastWaitMs(times, () => 'flood');
      jest.advanceTimersByTime(1_000);
    }
    expect(times.next('other')).toBe(125);
  });

  test('begins anew after the overload', () => {
    const times = new RetryTimes();
    lastWaitMs(times, String);
    jest.advanceTimersByTime(5_001);
    expect(times.next('other')).toBe(125);
  });
});

test.each<[string, Partial<Linked<OrderRequest>>, number]>([
  ['a stop', { type: 'market', stopPrice: '1' }, 1],
  ['an order that only reduces', { type: 'market', reduceOnly: true }, 1],
  ['a close-out', { type: 'market', closeOut: true }, 1],
  ['a market order', { type: 'market' }, 2],
  ['a resting order', { type: 'limit', limitPrice: '1', timeInForce: 'gtc' }, 3],
])("the priority of %s in Temporal's queues", (_, terms, key) => {
  expect(priorityKeyOf({ ...anOrderCommand().request, ...terms })).toBe(key);
});

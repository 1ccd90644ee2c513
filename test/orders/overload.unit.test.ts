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
  return { queue, answers, begin, end };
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

test('exits for a position wait for no other account, and one at a time for their own', async () => {
  const { queue, begin, end } = await setup();
  await end('a');
  await begin('e', 'reduces', true);
  const started: string[] = [];
  for (const [accountId, groupId] of [
    ['e', 'one'],
    ['e', 'two'],
    ['f', 'three'],
  ])
    void queue.begin({ accountId, groupId }, true, false).then(() => started.push(groupId));
  await jest.advanceTimersByTimeAsync(100);
  expect(started).toEqual(['one', 'three']);
  queue.end({ accountId: 'e', groupId: 'one' });
  await jest.advanceTimersByTimeAsync(0);
  expect(started).toEqual(['one', 'three', 'two']);
});

test('each replacement of an order needs a turn of its own', async () => {
  const { queue } = await setup();
  const beginning = queue.begin({ accountId: 'a', clientOrderId: 'a', replaceId: 'r' }, true);
  await jest.advanceTimersByTimeAsync(2_500);
  expect(await beginning).toBe(false);
});

test('a flood of requests that go first pauses while Tekil is busy', async () => {
  const { queue, end, begin } = await setup();
  await end('a');
  for (let turn = 0; turn < 12; turn += 1) {
    await begin('b', `slow-${turn}`);
    await jest.advanceTimersByTimeAsync(300);
    queue.end({ accountId: 'b', clientOrderId: `slow-${turn}` });
  }
  let started = 0;
  for (let group = 0; group < 100; group += 1) {
    const key = { accountId: 'flood', groupId: String(group) };
    void queue.begin(key, true, false).then((mayStart) => {
      started += Number(mayStart);
      queue.end(key);
    });
  }
  await jest.advanceTimersByTimeAsync(900);
  expect(started).toBe(4);
});

/** Lets clients send one order each at the same moment, and obey `Retry-After`. Tekil answers `perSecond` orders a second. */
async function runSpike(queue: OrderQueue, clients: number, perSecond: number) {
  const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const startMs = performance.now();
  let [freeAtMs, refusals, answered] = [0, 0, 0];
  const send = async (client: number) => {
    const key = { accountId: `client-${client}`, clientOrderId: 'one' };
    while (!(await queue.begin(key))) {
      refusals += 1;
      await sleep(1_000 * Math.max(1, Math.ceil(queue.retries.next(key.accountId) / 1_000)));
    }
    freeAtMs = Math.max(freeAtMs, performance.now()) + 1_000 / perSecond;
    await sleep(freeAtMs - performance.now());
    queue.end(key);
    answered += 1;
  };
  for (let client = 0; client < clients; client += 1) void send(client);
  await jest.runAllTimersAsync();
  return { answered, refusals, slowdown: (freeAtMs - startMs) / ((1_000 * clients) / perSecond) };
}

test.each([20, 40])(
  'a spike keeps a machine of %i orders a second busy until it is over',
  async (perSecond) => {
    const queue = new OrderQueue({ maxOrders: 16, acceptWindowMs: 10_000, maxWaitMs: 2_500 });
    const first = await runSpike(queue, 1_000, perSecond);
    await jest.advanceTimersByTimeAsync(60_000);
    const second = await runSpike(queue, 1_000, perSecond);
    expect([first.answered, second.answered]).toEqual([1_000, 1_000]);
    expect(Math.max(first.slowdown, second.slowdown)).toBeLessThan(1.1);
    expect(first.refusals).toBeLessThan(2_500);
    expect(second.refusals).toBeLessThan(1_100);
  },
);

describe('the time after which a refused order comes back', () => {
  const lastWaitMs = (times: RetryTimes, accountOf: (order: number) => string): number =>
    Array.from({ length: 80 }, (_, order) => times.next(accountOf(order))).at(-1)!;

  /** Lets orders start for some seconds. */
  const work = (times: RetryTimes, seconds: number, perSecond: number, haveWaited: boolean): void => {
    for (let second = 0; second < seconds; second += 1) {
      for (let start = 0; start < perSecond; start += 1) times.recordStart(haveWaited);
      jest.advanceTimersByTime(1_000);
    }
  };

  test.each([
    [0, 1_000],
    [40, 4_000],
    [60, 10_000],
  ])('leaves room for a usual load of %i of 80 orders a second', (usual, waitMs) => {
    const times = new RetryTimes();
    work(times, 5, 80, true);
    work(times, 20, usual, false);
    expect(lastWaitMs(times, String)).toBe(waitMs);
  });

  test('is short until the capacity is known, but not for the whole of an outage', () => {
    const times = new RetryTimes();
    const longestMs = Array.from({ length: 8 }, () => {
      const waitMs = Math.max(lastWaitMs(times, String), lastWaitMs(times, String));
      jest.advanceTimersByTime(1_000);
      return waitMs;
    });
    expect(Math.max(...longestMs.slice(0, 5))).toBeLessThanOrEqual(10_000);
    expect(longestMs.at(-1)).toBeGreaterThan(30_000);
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

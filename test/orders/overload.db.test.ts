import { OrderQueue } from '../../src/http/orders/order-queue';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { waitFor } from '../support/wait-for';

/** No test takes this long, so an order stays in progress until it has its answer. */
const ACCEPT_WINDOW_MS = 600_000;

describe('the API while as many new orders are in progress as it starts', () => {
  let api: HttpApi;
  let client: HttpClient;
  const known = anOrder();
  const waiting = anOrder();
  beforeEach(async () => {
    api = await startHttpApi({
      answerDeadlineMs: 500,
      orderQueue: new OrderQueue({ maxOrders: 1, acceptWindowMs: ACCEPT_WINDOW_MS, maxWaitMs: 50 }),
    });
    client = await api.client();
    await waitFor('an answer', async () => (await client.submit(known)).status === 201);
    api.workflows.onStart = () => Promise.resolve('elsewhere');
    expect(await client.submit(waiting)).toMatchObject({ status: 202 });
  });
  afterEach(() => api.stop());

  test('refuses another one without starting it, until the first has its answer', async () => {
    const order = anOrder();
    const refused = await client.submit(order);
    expect(refused).toMatchObject({ status: 503, json: { code: 'OVERLOADED' } });
    expect(refused.headers['retry-after']).toBe('1');
    expect(api.workflows.starts.map(({ request }) => request.clientOrderId)).not.toContain(
      order.clientOrderId,
    );
    api.workflows.onStart = (command) => api.workflows.acceptHere(command);
    for (const each of [waiting, order])
      await waitFor('the acceptance', async () => (await client.submit(each)).status === 201);
  });

  test('answers retries', async () => {
    expect(await client.submit(known)).toMatchObject({ status: 201 });
    expect(await client.submit(waiting)).toMatchObject({ status: 202 });
  });
});

test('an order that had to wait for its turn has its whole time to be accepted', async () => {
  const turnMs = 400;
  const api = await startHttpApi({
    answerDeadlineMs: 100,
    orderQueue: new OrderQueue({ maxOrders: 1, acceptWindowMs: turnMs, maxWaitMs: 5_000 }),
  });
  try {
    const client = await api.client();
    api.workflows.onStart = () => Promise.resolve('elsewhere');
    await client.submit(anOrder());
    await client.submit(anOrder());
    const [first, second] = api.workflows.starts.map(({ acceptBy }) => Date.parse(acceptBy));
    // Timers and rounded times can be off by a few milliseconds.
    expect(second! - first!).toBeGreaterThan(turnMs - 20);
  } finally {
    await api.stop();
  }
});

describe('the queue of new orders', () => {
  const started: string[] = [];
  const begin = async (queue: OrderQueue, accountId: string, clientOrderId: string): Promise<void> => {
    if (await queue.begin({ accountId, clientOrderId })) started.push(clientOrderId);
  };
  const aQueue = (maxOrders: number, maxWaitMs = 5_000): OrderQueue =>
    new OrderQueue({ maxOrders, acceptWindowMs: ACCEPT_WINDOW_MS, maxWaitMs });
  beforeEach(() => {
    started.length = 0;
  });

  test('keeps half of the places for other accounts', async () => {
    const queue = aQueue(4, 10);
    await Promise.all(['f1', 'f2', 'f3'].map((id) => begin(queue, 'flood', id)));
    await Promise.all(['o1', 'o2', 'o3'].map((id) => begin(queue, 'other', id)));
    expect(started).toEqual(['f1', 'f2', 'o1', 'o2']);
  });

  test('starts the order of the account that has the fewest in progress', async () => {
    const queue = aQueue(4);
    const all = ['f1', 'f2', 'f3', 'f4'].map((id) => begin(queue, 'flood', id));
    all.push(...['a1', 'a2', 'a3'].map((id) => begin(queue, 'a', id)), begin(queue, 'b', 'b1'));
    for (const [accountId, clientOrderId] of [
      ['flood', 'f1'],
      ['a', 'a1'],
      ['flood', 'f2'],
      ['b', 'b1'],
    ] as const) {
      await new Promise(setImmediate);
      queue.end({ accountId, clientOrderId });
    }
    await Promise.all(all);
    expect(started).toEqual(['f1', 'f2', 'a1', 'a2', 'b1', 'f3', 'f4', 'a3']);
  });

  test('lets a retry of an order in progress pass', async () => {
    const queue = aQueue(1, 10);
    await begin(queue, 'a', '1');
    await begin(queue, 'a', '1');
    expect(started).toEqual(['1', '1']);
  });

  test('starts another order when the first can no longer be accepted', async () => {
    jest.useFakeTimers();
    try {
      const queue = aQueue(1, 2 * ACCEPT_WINDOW_MS);
      await begin(queue, 'a', '1');
      await jest.advanceTimersByTimeAsync(ACCEPT_WINDOW_MS - 1);
      void begin(queue, 'a', '2');
      await jest.advanceTimersByTimeAsync(0);
      expect(started).toEqual(['1']);
      await jest.advanceTimersByTimeAsync(1);
      expect(started).toEqual(['1', '2']);
    } finally {
      jest.useRealTimers();
    }
  });

  describe('while orders take longer than usual', () => {
    let queue: OrderQueue;
    /** Starts an order and ends it after a time. */
    const run = async (accountId: string, clientOrderId: string, durationMs: number): Promise<void> => {
      const beginning = begin(queue, accountId, clientOrderId);
      await jest.advanceTimersByTimeAsync(0);
      await beginning;
      await jest.advanceTimersByTimeAsync(durationMs);
      queue.end({ accountId, clientOrderId });
    };
    beforeEach(() => {
      jest.useFakeTimers();
      queue = aQueue(16);
    });
    afterEach(() => {
      jest.useRealTimers();
    });

    test('an account pauses between its orders if others are active', async () => {
      for (let order = 0; order < 20; order += 1) await run('other', `usual-${order}`, 20);
      for (let order = 0; order < 10; order += 1) await run('flood', `slow-${order}`, 300);
      await run('flood', 'last', 0);
      started.length = 0;
      void begin(queue, 'flood', 'next');
      void begin(queue, 'other', 'usual');
      await jest.advanceTimersByTimeAsync(0);
      expect(started).toEqual(['usual']);
      await jest.advanceTimersByTimeAsync(300);
      expect(started).toEqual(['usual', 'next']);
    });

    test('an account that is alone never pauses', async () => {
      await run('flood', 'usual', 20);
      for (let order = 0; order < 10; order += 1) await run('flood', `slow-${order}`, 300);
      await run('flood', 'last', 0);
      started.length = 0;
      void begin(queue, 'flood', 'next');
      await jest.advanceTimersByTimeAsync(0);
      expect(started).toEqual(['next']);
    });
  });
});

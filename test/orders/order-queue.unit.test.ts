import { OrderQueue } from '../../src/http/orders/order-queue';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

async function setup(): Promise<{ readonly queue: OrderQueue; readonly started: string[] }> {
  const queue = new OrderQueue({
    maxOrders: 10,
    maxEagerStarts: 2,
    acceptWindowMs: 10_000,
    maxWaitMs: 5_000,
  });
  const started: string[] = [];
  for (const clientOrderId of ['a', 'b', 'c', 'd', 'e', 'f'])
    void queue
      .begin({ accountId: 'acme', clientOrderId })
      .then((mayStart) => mayStart && started.push(clientOrderId));
  await jest.advanceTimersByTimeAsync(500);
  return { queue, started };
}

test('an order waits until the worker can start it eagerly, but a retry of a started one does not', async () => {
  const { queue, started } = await setup();
  expect(started).toEqual(['a', 'b']);
  expect(await queue.begin({ accountId: 'acme', clientOrderId: 'a' })).toBe(true);
  queue.end({ accountId: 'acme', clientOrderId: 'b' });
  await jest.advanceTimersByTimeAsync(0);
  expect(started).toEqual(['a', 'b', 'c']);
});

test('one account cannot keep another from starting an order', async () => {
  const { queue, started } = await setup();
  for (const clientOrderId of ['x', 'y'])
    void queue.begin({ accountId: 'other', clientOrderId }).then(() => started.push(clientOrderId));
  await jest.advanceTimersByTimeAsync(0);
  expect(started).toEqual(['a', 'b', 'x']);
});

test('slow orders hold up others for two seconds, and the limit of their account still counts', async () => {
  const { started } = await setup();
  await jest.advanceTimersByTimeAsync(1_600);
  expect(started).toEqual(['a', 'b', 'c', 'd']);
  await jest.advanceTimersByTimeAsync(5_000);
  expect(started).toEqual(['a', 'b', 'c', 'd', 'e']);
});

import { submitBatchThreeTimes, submitThroughFaultyServer } from '../orders/retries';
import { startSystem, type TestSystem } from '../support/system';

describe('a client that repeats its requests', () => {
  let system: TestSystem;
  beforeAll(async () => {
    system = await startSystem({
      services: ['order-api', 'quote-health'],
      // The batch waits behind the timers of the first test's 500 orders, which two new workers must replay.
      env: { ORDER_API_WORKER: 'off', ORDER_ACCEPT_WINDOW_MS: '90000' },
    });
  });
  afterAll(async () => {
    await system.stop();
  });

  test('gets one order for each of 500 calls, through a server that cuts, delays, answers 503 and dies', async () => {
    const worker = await system.start('order-worker');
    await submitThroughFaultyServer(system, 500);
    await worker.stop();
  });

  test('gets 100 orders for a batch of 100 that is sent three times at once, although a worker is killed', async () => {
    const worker = await system.start('order-worker');
    await submitBatchThreeTimes(system, 100, async () => {
      await worker.kill();
      await system.start('order-worker');
    });
  });
});

import type { OrderKey } from '../../src/domain/order';
import { createApiKey } from '../../src/db/operators/api-keys';
import { startServedVenue } from '../support/served-venue';
import { aBody, startSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** Before the halt, and after it. */
const ORDERS = 30;
const TIMEOUT_MS = 90_000;

test('after a halt no order is accepted, and cancel-all ends all others although its worker is killed twice', async () => {
  const system = await startSystem({ services: ['quote-health', 'order-api', 'fill-bridge'] });
  const venue = await startServedVenue(system.topics);
  try {
    let worker = await system.start('order-worker');
    const client = await system.client();
    const { key } = await createApiKey(system.database.pool, 'ops', 'operator');
    const operate = async (
      method: string,
      path: string,
      body?: unknown,
    ): Promise<Record<string, unknown>> => {
      const response = await fetch(`${system.apiUrl}/v1/operator/${path}`, {
        method,
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      expect(response.ok).toBe(true);
      return (await response.json()) as Record<string, unknown>;
    };

    // Limit orders far below the market rest at the venue.
    const submitAll = () =>
      Array.from({ length: ORDERS }, () =>
        client.submit(aBody({ type: 'limit', limitPrice: '0.9', timeInForce: 'gtc' })),
      );
    const before = submitAll();
    // One has its answer, and the others are on their way.
    await Promise.race(before);
    const halt = await operate('PATCH', 'trading-rules', { state: 'HALTED', reason: 'a test' });
    await Promise.all([...before, ...submitAll()]);
    await operate('POST', 'cancel-all', { acceptedBefore: halt['changedAt'], reason: 'a test' });
    for (let kill = 0; kill < 2; kill += 1) {
      await worker.kill();
      worker = await system.start('order-worker');
    }
    await waitFor(
      'all orders to end',
      async () => (await operate('GET', 'cancel-all'))['openOrders'] === 0,
      TIMEOUT_MS,
    );
    const { rows: accepted } = await system.database.pool.query<OrderKey & { inTime: boolean }>(
      `select account_id as "accountId", client_order_id as "clientOrderId", accepted_at < $1::timestamptz as "inTime"
       from orders where status <> 'REFUSED'`,
      [halt['changedAt']],
    );
    expect(accepted.length).toBeGreaterThan(0);
    expect(accepted.length).toBeLessThanOrEqual(ORDERS);
    for (const order of accepted) {
      // The time of the halt is read while no order is being stored.
      expect(order.inTime).toBe(true);
      expect(venue.orderOf(order)?.status).toBe('CANCELLED');
    }
  } finally {
    await venue.stop();
    await system.stop();
  }
});

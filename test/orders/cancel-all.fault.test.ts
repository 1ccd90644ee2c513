import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { OrderKey } from '../../src/domain/order';
import { createApiKey } from '../../src/db/operators/api-keys';
import { countMessages } from '../../src/kafka/topic-reader';
import { behaviourSettings } from '../../src/venues/simulated/venue-behaviour';
import { finalAnswer } from '../support/final-answer';
import { startOwnServer } from '../support/own-server';
import { startServedVenue } from '../support/served-venue';
import { aBody, startSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** Before the halt, and after it. */
const ORDERS = 30;
const FILLING_ORDERS = 10;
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

test('without Temporal, an interrupted cancel-all ends all orders at the venue, and their fills are booked once afterwards', async () => {
  const temporal = await startOwnServer('temporal');
  const system = await startSystem({ services: ['quote-health', 'fill-bridge'] });
  const venue = await startServedVenue(system.topics);
  try {
    const api = await system.start('order-api');
    const client = await system.client();
    // Each order is filled little by little, for much longer than the test runs.
    venue.venue.behaviours = behaviourSettings.parse({ default: { pieces: 1_000, fillAfterMs: 1_000 } });
    const bodies = Array.from({ length: FILLING_ORDERS }, () =>
      aBody({ quantity: '1000', timeInForce: 'gtc' }),
    );
    await Promise.all(bodies.map((body) => finalAnswer(client, body)));
    const keys = bodies.map(({ clientOrderId }) => ({ accountId: client.accountId, clientOrderId }));
    const count = async (status: string) =>
      (await system.database.pool.query('select from orders where status = $1', [status])).rowCount;
    await waitFor('a fill of each order', async () => (await count('PARTIALLY_FILLED')) === FILLING_ORDERS);

    let starting: Promise<unknown> | undefined;
    await temporal.change(async () => {
      await api.kill();
      const words = ['dist/src/cli/main.js', 'trading', 'cancel-all', '--reason', 'a test', '--by', 'ann'];
      const command = spawn(process.execPath, words, { env: { DATABASE_URL: system.database.url } });
      await once(command.stdout, 'data');
      command.kill('SIGKILL');
      // It isn't ready until Temporal is back.
      starting = system.start('order-worker');
      await waitFor('the cancels', () => keys.every((key) => venue.orderOf(key)?.status === 'CANCELLED'));
      expect(await count('CANCELLED')).toBe(0);
    });
    await starting;
    await waitFor('the books', async () => (await count('CANCELLED')) === FILLING_ORDERS, TIMEOUT_MS);

    const { admin, names } = system.topics;
    const reported = (
      await system.topics.read(names.executions, await countMessages(admin, names.executions))
    )
      .map(({ value }) => JSON.parse(String(value)) as { type: string; executionId: string })
      .flatMap(({ type, executionId }) => (type === 'FILL' ? [executionId] : []));
    const { rows } = await system.database.pool.query(
      `select array_agg(execution_id) as ids, (select trim_scale(sum(quantity))::text from positions) as position from fills`,
    );
    const traded = [...new Set(reported)];
    expect(rows).toEqual([
      { ids: expect.arrayContaining(traded) as string[], position: String(traded.length) },
    ]);
  } finally {
    await venue.stop();
    await system.stop();
    await temporal.stop();
  }
});

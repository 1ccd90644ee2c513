import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { OrderKey } from '../../src/domain/order';
import { createApiKey } from '../../src/db/operators/api-keys';
import { importInstruments } from '../../src/db/trading/instruments';
import { countMessages } from '../../src/kafka/topic-reader';
import { behaviourSettings } from '../../src/venues/simulated/venue-behaviour';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { finalAnswer } from './final-answer';
import { startOwnServer } from '../support/own-server';
import { startServedVenue } from '../venues/served-venue';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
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
    // One is accepted, and the others are on their way. The first answer may be OVERLOADED, because most must wait for a turn.
    await Promise.any(
      before.map(async (answer) => {
        expect(await answer).toMatchObject({ status: 201 });
      }),
    );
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

/** Opens a bracket whose exits rest, and a TWAP that waits for its second slice. Returns the exits. */
async function openGroups(system: TestSystem, client: ApiClient): Promise<OrderKey[]> {
  await importInstruments(system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
  const worker = await system.start('order-worker');
  const entry = { type: 'market', timeInForce: 'gtc' };
  for (const group of [
    { groupId: 'g', quantity: '1', entry, stopLoss: { stopPrice: '0.5' }, takeProfit: { limitPrice: '2' } },
    { groupId: 't', quantity: '2', twap: { slices: 2, intervalSeconds: 600 } },
  ])
    await finalAnswer(client, { symbol: SYMBOL, side: 'buy', ...group }, undefined, '/v1/order-groups');
  for (const [id, status] of Object.entries({ 'g:tp:1': 'NEW', 't:slice:1': 'FILLED' }))
    await waitFor(
      id,
      async () => (await client.request('GET', `/v1/orders/${id}`)).json['status'] === status,
    );
  await worker.stop();
  return ['g:sl:1', 'g:tp:1'].map((clientOrderId) => ({ accountId: client.accountId, clientOrderId }));
}

test('without Temporal, an interrupted cancel-all ends all orders and groups, and their fills are booked once afterwards', async () => {
  const temporal = await startOwnServer('temporal');
  const system = await startSystem({ services: ['quote-health', 'fill-bridge'] });
  const venue = await startServedVenue(system.topics);
  try {
    const api = await system.start('order-api');
    const client = await system.client();
    const exits = await openGroups(system, client);
    // Each order is filled little by little, for much longer than the test runs.
    venue.venue.behaviours = behaviourSettings.parse({ default: { pieces: 1_000, fillAfterMs: 1_000 } });
    const bodies = Array.from({ length: FILLING_ORDERS }, () =>
      aBody({ quantity: '1000', timeInForce: 'gtc' }),
    );
    await Promise.all(bodies.map((body) => finalAnswer(client, body)));
    const keys = [
      ...exits,
      ...bodies.map(({ clientOrderId }) => ({ accountId: client.accountId, clientOrderId })),
    ];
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
      // Only the exits, which have no fill, may be booked without Temporal.
      expect(await count('PARTIALLY_FILLED')).toBe(FILLING_ORDERS);
    });
    await starting;
    await waitFor('the books', async () => (await count('CANCELLED')) === keys.length, TIMEOUT_MS);
    await waitFor('the groups to end without another order', async () => {
      const { rows: groups } = await system.database.pool.query(
        `select group_id as id, g.status, count(*)::integer as orders
         from order_groups g join orders using (account_id, group_id) group by 1, 2 order by 1`,
      );
      expect(groups).toEqual([
        { id: 'g', status: 'CANCELLED', orders: 3 },
        { id: 't', status: 'CANCELLED', orders: 1 },
      ]);
      return true;
    });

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

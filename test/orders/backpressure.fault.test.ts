import { checkBackpressure } from '../../src/db/orders/late-orders';
import { orderWorkflowId } from '../../src/domain/order';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { temporalClient, type OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';

const LIMIT = 4;
const RESTING = { type: 'limit', limitPrice: '1', timeInForce: 'gtc' };

let system: TestSystem;
let bridge: ServiceProcess;
let worker: ServiceProcess;
let temporal: OperatorClient;
beforeAll(async () => {
  system = await startSystem({
    services: ['quote-health', 'order-api'],
    env: {
      ORDER_API_WORKER: 'off',
      API_MAX_ORDERS_WHILE_BEHIND: String(LIMIT),
      SAMPLE_INTERVAL_MS: '500',
      // No timer ends a workflow.
      VENUE_ANSWER_TIMEOUT_MS: '3600000',
    },
  });
  [bridge, worker] = await Promise.all([system.start('fill-bridge'), system.start('order-worker')]);
  temporal = await temporalClient();
});
afterAll(async () => {
  await system.stop();
  await temporal.close();
});

const awaitRow = (rows: string) =>
  waitFor(rows, async () => (await system.database.pool.query(`select from ${rows}`)).rowCount !== 0);

async function place(client: ApiClient, change: Record<string, unknown> = {}) {
  const body = aBody(change);
  const { clientOrderId } = body;
  const key = { accountId: client.accountId, clientOrderId };
  // A stall of the machine can make fills late, too.
  await waitFor('the acceptance', async () => (await client.submit(body)).status === 201);
  const read = async () => (await client.request('GET', `/v1/orders/${clientOrderId}`)).json;
  const report = (type: 'NEW' | 'CANCELLED' | 'STATUS', details: object = {}) =>
    system.venue.report(
      anAcknowledgement({ ...key, type, executionId: `${clientOrderId}-${type}`, ...details }),
    );
  const awaitStatus = (status: string) =>
    waitFor(status, async () => {
      const order = await read();
      return order['status'] === status && order;
    });
  return {
    read,
    report,
    awaitStatus,
    workflow: temporal.client.workflow.getHandle(orderWorkflowId(key)),
    fill: (quantity = '10') =>
      system.venue.report(
        anEvent({ ...key, executionId: `${clientOrderId}-F`, quantity, price: RESTING.limitPrice }),
      ),
    cancel: async () => {
      await report('NEW');
      await awaitStatus('NEW');
      await client.request('POST', `/v1/orders/${clientOrderId}/cancel`);
      await system.venue.awaitCommand(clientOrderId, 'CANCEL');
    },
  };
}

test('while fill-bridge is frozen, new risk stops, and it is accepted again by itself', async () => {
  const [holder, other] = [await system.client(), await system.client()];
  const held = await place(holder);
  await held.fill();
  await held.awaitStatus('FILLED');
  await awaitRow('booking_heartbeats');
  const isRefusing = async () => (await checkBackpressure(system.database.pool, LIMIT)).state !== 'ok';
  bridge.freeze();
  const waiting = [];
  try {
    await awaitRow(`booking_heartbeats where beat_at < now() - interval '3 s'`);
    // The first order may be younger than the last heartbeat, but it has ended.
    for (const client of [holder, holder, other, other]) waiting.push(await place(client));
    for (const order of waiting) await order.fill();
    expect((await (await system.client()).submit(aBody())).json).toMatchObject({ code: 'OVERLOADED' });
    const reducing = await place(holder, { side: 'sell', reduceOnly: true });
    expect((await reducing.workflow.describe()).priority?.priorityKey).toBe(1);
    await waitFor('the gauge', async () => (await worker.metric('tekil_backpressure')) === 1);
  } finally {
    bridge.thaw();
  }
  for (const order of waiting) await order.awaitStatus('FILLED');
  await waitFor('the end of the backpressure', async () => !(await isRefusing()));
  await place(other);
});

test('cancels are booked without a worker, overtake nothing, and leave no workflow open', async () => {
  const client = await system.client();
  const [plain, lateFill, behindFill] = [
    await place(client, RESTING),
    await place(client, RESTING),
    await place(client, RESTING),
  ];
  for (const order of [plain, lateFill, behindFill]) await order.cancel();
  await worker.kill();
  const signals = await bridge.metric('tekil_fill_bridge_signals_total');
  await behindFill.fill('4');
  await waitFor('the signal', async () => (await bridge.metric('tekil_fill_bridge_signals_total')) > signals);
  // Some venues count anew after a replacement, so a total of 0 can follow a fill.
  for (const order of [behindFill, plain, lateFill])
    await order.report('CANCELLED', { cumulativeQuantity: '0' });
  for (const order of [plain, lateFill]) await order.awaitStatus('CANCELLED');
  await lateFill.fill('4');
  await waitFor(
    'the signals',
    async () => (await bridge.metric('tekil_fill_bridge_signals_total')) >= signals + 3,
  );
  expect(await behindFill.read()).toMatchObject({ status: 'NEW' });
  await bridge.kill();

  [bridge, worker] = await Promise.all([system.start('fill-bridge'), system.start('order-worker')]);
  for (const order of [plain, lateFill, behindFill])
    expect(await order.workflow.result()).toMatchObject({ status: 'CANCELLED' });
  expect(await behindFill.read()).toMatchObject({
    status: 'CANCELLED',
    cumulativeQuantity: '4',
    attention: null,
  });
  await waitFor('the late fill', async () => (await lateFill.read())['cumulativeQuantity'] === '4');
  expect(await plain.read()).toMatchObject({ status: 'CANCELLED', cumulativeQuantity: '0', attention: null });
  await awaitRow(`(select where not exists (select from venue_commands where lane = 'ends')) none_left`);
});

import { createApiKey } from '../../src/db/operators/api-keys';
import { readMovementLag } from '../../src/kafka/consumer-lag';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { anAcceptedOrder, anExecutionOf } from '../support/orders';
import { startSystem, type TestSystem } from '../support/system';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { aFee, balancesOf } from './movements';

let system: TestSystem;
afterAll(() => system.stop());

test('fill-bridge books each movement once, through a kill and a failure that lets executions pass', async () => {
  system = await startSystem({ services: [], env: { SAMPLE_INTERVAL_MS: '500' } });
  const { pool } = system.database;
  const { kafka, admin, names, prefix } = system.topics;
  await createApiKey(pool, 'acme');
  const fees = Array.from({ length: 900 }, (_, index) =>
    aFee('acme', {
      movementId: `F${index % 300}`,
      ...(index >= 600 ? { revision: 2, amount: '-0.01' } : {}),
    }),
  );
  const producer = createAcknowledgedProducer(kafka, 30_000);
  await producer.send(
    names.movements,
    [...fees, 'no movement'].map((fee) => ({ value: JSON.stringify(fee) })),
  );
  await producer.close();

  const blocker = await pool.connect();
  await blocker.query('begin; lock table money_entries');
  const killed = await system.start('fill-bridge');
  await waitFor('a booking in progress', async () => (await countLockWaits(pool)) > 0);
  await killed.kill();
  await blocker.query('alter table money_entries add constraint broken check (false); commit');
  blocker.release();

  const bridge = await system.start('fill-bridge');
  await waitFor('the failure', () => bridge.log().includes('movements are not being booked'));
  await waitFor('the lag', async () => (await bridge.metric('tekil_fill_bridge_lag_messages')) === 901);
  await system.topics.publishEvents([anExecutionOf(await anAcceptedOrder(pool), 'NEW')]);
  await waitFor('the execution', async () => (await system.topics.lagOf(`${prefix}bridge`)) === 0);

  await pool.query('alter table money_entries drop constraint broken');
  const feeds = [{ topic: names.executions, groupId: `${prefix}bridge` }];
  await waitFor('all movements', async () =>
    (await readMovementLag(admin, feeds)).every(({ lag }) => lag === 0n),
  );
  expect(await balancesOf(pool, 'acme')).toEqual({ USD: '-3' });
  const count = (verdict: string) => bridge.metric('tekil_fill_bridge_movements_total', { verdict });
  expect(await Promise.all(['applied', 'duplicate', 'malformed'].map(count))).toEqual([600, 300, 1]);
  await bridge.stop();
  expect(await bridge.exited).toBe(0);
});

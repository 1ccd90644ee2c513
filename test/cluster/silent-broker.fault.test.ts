import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GroupMember } from '../../src/kafka/group-member';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import type { TestTopics } from '../support/kafka-topics';
import { aBody, startSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { startVenue } from '../torture/venue-side';
import { startKafkaCluster } from './kafka-cluster';

/** Enough to reach every partition. */
const ORDERS = 18;
/** No order expires on a busy machine. A client that kept its old leaders would still need longer than the test waits. */
const PATIENT = { ORDER_SEND_WINDOW_MS: '180000', SAMPLE_INTERVAL_MS: '1000' };

const lifecycle = new Lifecycle(silentLogger(), 60_000);
afterAll(() => lifecycle.stop());

async function setup() {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-brokers-'));
  lifecycle.started('folder', () => rm(folder, { recursive: true, force: true }));
  const kafka = await startKafkaCluster(folder);
  lifecycle.started('brokers', kafka.stop);
  process.env['KAFKA_BROKERS'] = kafka.brokers.join(',');
  const system = await startSystem({ services: ['quote-health'], env: PATIENT });
  lifecycle.started('system', () => system.stop());
  await system.venue.close();
  const venue = await startVenue({ protocol: 'rest', seed: 2, folder });
  lifecycle.started('venue', venue.stop);
  await venue.endHabits();
  const victim = await kafka.coordinator();
  const env = { KAFKA_BROKERS: [...new Set([kafka.brokers[victim - 1], ...kafka.brokers])].join(',') };
  const adapter = await venue.startAdapter({ ...system.env, ...env });
  lifecycle.started('adapter', adapter.kill);
  const [worker, bridge] = await Promise.all([
    system.start('order-worker', env),
    system.start('fill-bridge', env),
    system.start('order-api', { ...env, ORDER_API_WORKER: 'off' }),
  ]);
  return { kafka, victim, system, venue, worker, bridge, client: await system.client() };
}

/** Its group waits longer for a member that hasn't left than the test does. Returns how often it has got partitions. */
async function startPatientMember({ kafka, names, prefix }: TestTopics): Promise<() => number> {
  let joins = 0;
  const member = new GroupMember(
    kafka,
    {
      topic: names.venueCommands,
      consumer: { groupId: `${prefix}patient`, sessionTimeout: 900_000, rebalanceTimeout: 900_000 },
      eachBatch: (payload) => {
        payload.resolveOffset(payload.batch.lastOffset());
        return Promise.resolve();
      },
      onAssigned: (partitions) => void (joins += Number(partitions.length > 0)),
      onFatal: () => undefined,
    },
    silentLogger(),
  );
  lifecycle.started('member', () => member.stop());
  await member.start();
  return () => joins;
}

test('orders fill once while the first of three brokers, which coordinates the groups, is silent', async () => {
  const { kafka, victim, system, venue, worker, bridge, client } = await setup();
  const isEmpty = async (query: string) => (await system.database.pool.query(query)).rowCount === 0;
  const submit = async (): Promise<void> => {
    for (const body of Array.from({ length: ORDERS }, () => aBody()))
      await waitFor('the answer', async () => (await client.submit(body)).status === 201);
  };
  const awaitFills = () => waitFor('the fills', () => isEmpty(`select from orders where status <> 'FILLED'`));
  await submit();
  await awaitFills();
  const joins = await startPatientMember(system.topics);

  lifecycle.started('silence', kafka.lose(victim, 'freeze'));
  await Promise.all([
    waitFor('the metric', async () => (await worker.metric('tekil_check_failing', { check: 'kafka' })) === 1),
    submit(),
    kafka.awaitFailover(victim),
  ]);
  await submit();
  await awaitFills();
  await waitFor('a consumer to take the place of the one that could not leave its group', () => joins() > 1);

  const { orders } = await venue.ledger();
  expect(orders.map(({ traded }) => traded)).toEqual(Array<string>(3 * ORDERS).fill('10'));
  expect((await client.request('GET', '/v1/positions/EURUSD')).json['quantity']).toBe(String(30 * ORDERS));
  for (const [service, sample] of [
    [worker, 'order-events'],
    [bridge, 'fill_bridge_lag'],
  ] as const) {
    const taken = () => service.metric('tekil_samples_total', { sample, outcome: 'taken' });
    const before = await taken();
    await waitFor(`the sample ${sample}`, async () => (await taken()) > before);
  }
  await waitFor(
    'fill-bridge to pass its checks',
    async () => (await bridge.metric('tekil_check_failing')) === 0,
  );
}, 600_000);

import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { registerBootstrap } from '../../src/cli/bootstrap';
import { loadConfig } from '../../src/config/config';
import { hasMigrationsTable } from '../../src/db/migrations';
import { findGroups } from '../../src/kafka/group-names';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { findForeignConsumers, findForeignWorkers } from '../../src/services/shared/foreign-clients';
import { executionFeeds } from '../../src/services/shared/kafka-settings';
import { connectClient, type TemporalClient } from '../../src/temporal/connection';
import { listAllPollers } from '../../src/temporal/pollers';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { runTekil } from '../support/run-tekil';
import type { ServiceProcess } from '../support/service-process';
import { startSystem, type TestSystem } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const logger = silentLogger();
const lifecycle = new Lifecycle(logger);
let system: TestSystem;
let worker: ServiceProcess;
let temporal: TemporalClient;
let second: { database: TestDatabase; topics: TestTopics };

beforeAll(async () => {
  system = await startSystem({ services: [], env: { SAMPLE_INTERVAL_MS: '1000' } });
  second = { database: await createEmptyDatabase(), topics: await createTestTopics() };
  temporal = await connectClient({ address: system.env['TEMPORAL_ADDRESS']!, namespace: 'default' }, logger);
  const url = new URL(system.database.url);
  const relay = await startTcpRelay(Number(url.port));
  lifecycle.started('relay', relay.stop);
  url.port = String(relay.port);
  const env = { DATABASE_URL: url.href, FIX_GROUP_ID: groupOf('fix') };
  [worker] = await Promise.all([system.start('order-worker', env), system.start('fill-bridge', env)]);
});
afterAll(async () => {
  await system.stop();
  await Promise.all([lifecycle.stop(), temporal.close(), second.database.drop(), second.topics.drop()]);
});

const groupOf = (name: string) => `${system.topics.prefix}${name}`;
const configOf = (change: NodeJS.ProcessEnv = {}) =>
  loadConfig({ ...system.env, FIX_GROUP_ID: groupOf('fix'), ...change });
const ownName = () => new URL(system.database.url).pathname.slice(1);

/** Joins without a mark, like a firm's own program. */
async function join(group: string, topic: string) {
  const consumer = system.topics.kafka.consumer({
    groupId: groupOf(group),
    heartbeatInterval: 200,
    maxWaitTimeInMs: 100,
  });
  lifecycle.started('consumer', () => consumer.disconnect());
  await consumer.subscribe({ topics: [topic] });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  return consumer;
}

// Each test continues where the last one stopped.
test('programs without a mark, and processes that reach the database under a second address, are not foreign', async () => {
  await join('bridge', system.topics.names.executions);
  const { client } = temporal;
  const poll = { namespace: 'default', taskQueue: { name: system.taskQueue }, identity: '1@old' };
  // Temporal refuses a poll without a deadline.
  const ask = () =>
    client.withDeadline(Date.now() + 70_000, () => client.workflowService.pollWorkflowTaskQueue(poll));
  const abort = new AbortController();
  client.withAbortSignal(abort.signal, ask).catch(() => undefined);
  await waitFor('both workers', async () => (await listAllPollers(client, system.taskQueue)).length === 2);
  abort.abort();
  const search = { config: configOf(), pool: system.database.pool };
  expect(await findForeignWorkers(client, search)).toEqual([]);
  expect(await findForeignConsumers(system.topics.admin, search)).toEqual([]);
});

test('the first bootstrap of a second installation is refused, and names what it shares', async () => {
  const env = jest.replaceProperty(process, 'env', {
    ...system.env,
    DATABASE_URL: second.database.url,
    TEMPORAL_SCHEDULE_PREFIX: second.topics.prefix,
    LOG_LEVEL: 'error',
  });
  const err = await runTekil(registerBootstrap, ['bootstrap']).then(() => 'no refusal', String);
  env.restore();
  expect(await hasMigrationsTable(second.database.pool)).toBe(false);
  expect(err).toContain(`(${ownName()} on 127.0.0.1) uses the consumer group ${groupOf('bridge')}`);
  expect(err).toContain(`(${ownName()} on ${hostname()}) uses the task queue ${system.taskQueue}`);
  expect(err).toContain('(a process on old) uses the task queue');
});

test('another database with the same topics is foreign, and so is a copy with another prefix', async () => {
  const other = { config: configOf(), pool: second.database.pool };
  expect(await findForeignConsumers(system.topics.admin, other)).toContainEqual({
    kind: 'consumer_group',
    name: groupOf('bridge'),
    other: `${ownName()} on 127.0.0.1`,
  });
  const copy = { config: configOf({ KAFKA_TOPIC_PREFIX: 'staging.' }), pool: system.database.pool };
  expect(await findForeignWorkers(temporal.client, copy)).toMatchObject([
    { other: `${ownName()} on ${hostname()}` },
  ]);
});

test("the metric names another installation's adapter only while it shares a group with this one's", async () => {
  const { venueCommands } = second.topics.names;
  const foreign = await join('fix', venueCommands);
  expect(
    await findForeignConsumers(system.topics.admin, { config: configOf(), pool: system.database.pool }),
  ).toEqual([]);
  await join('fix', system.topics.names.venueCommands);
  const labels = { kind: 'consumer_group', name: groupOf('fix'), other: `${venueCommands} on 127.0.0.1` };
  await waitFor('its name', async () => (await worker.metric('tekil_foreign_clients', labels)) === 1);
  await foreign.disconnect();
  await waitFor('no foreign client', async () => (await worker.metric('tekil_foreign_clients')) === 0);
});

test('fill-bridge keeps a group without the prefix that has read the topic, and a new group gets the prefix', async () => {
  const { admin, names, prefix } = system.topics;
  const [earlier, fresh] = [`earlier-${randomUUID()}`, `fresh-${randomUUID()}`];
  const partitions = [{ partition: 0, offset: '0' }];
  await admin.setOffsets({ groupId: earlier, topic: names.executions, partitions });
  // Another installation's.
  await admin.setOffsets({ groupId: fresh, topic: second.topics.names.executions, partitions });
  for (const [id, expected] of [
    [earlier, earlier],
    [fresh, `${prefix}${fresh}`],
  ] as const) {
    const settings = { KAFKA_EXECUTIONS_GROUP_ID: id };
    const bridge = await system.start('fill-bridge', settings);
    await waitFor('both groups', async () => {
      const { groups } = await admin.describeGroups([expected, `${expected}.movements`]);
      return groups.every(({ members }) => members.length === 1);
    });
    expect(await findGroups(admin, executionFeeds(configOf(settings)))).toMatchObject([
      { groupId: expected },
    ]);
    await bridge.stop();
  }
});

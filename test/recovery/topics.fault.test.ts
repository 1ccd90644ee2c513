// runs: waiting
import { randomUUID } from 'node:crypto';
import { temporal as protocol } from '@temporalio/proto';
import { Partitioners } from 'kafkajs';
import { loadConfig } from '../../src/config/config';
import type { PublishedEvent } from '../../src/contracts/published';
import { listActions } from '../../src/db/audit-log';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { listEvents, numberEvents } from '../../src/db/orders/event-stream';
import { recordCancelRequest } from '../../src/db/orders/venue-commands';
import { findPosition } from '../../src/db/positions/positions';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { keepProducer } from '../../src/kafka/connections';
import { countMessages, fetchClusterId } from '../../src/kafka/topic-reader';
import { createMetrics } from '../../src/platform/metrics';
import { BooksGuard } from '../../src/recovery/books-guard';
import { lossChecks, startLossSampling } from '../../src/recovery/loss-sampling';
import { recover } from '../../src/recovery/recovery';
import { eventPublisherOf } from '../../src/services/tasks/event-publisher';
import { startTask } from '../../src/services/tasks/start-task';
import { readOffsetsOf } from '../../src/db/recovery/read-offsets';
import { connectOrderWorkflows } from '../../src/services/shared/order-workflows';
import { connectClient } from '../../src/temporal/connection';
import { TESTER } from '../support/author';
import { serverAddress } from '../support/environment';
import { startHttpApi } from '../support/http-api';
import { createTestTopics } from '../support/kafka-topics';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { aBody } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { waitFor } from '../support/wait-for';
import {
  database,
  findState,
  lifecycle,
  logger,
  makeBackup,
  parts,
  pool,
  publish,
  publishedEvents,
  said,
  send,
  topics,
} from './stores';

type Order = Awaited<ReturnType<typeof anAcceptedOrder>>;

/** A fill that is on its topic and in the books. */
async function fill(order: Order, quantity: string) {
  const execution = anExecutionOf(order, 'FILL', { quantity });
  await topics.publishEvents([execution]);
  await applyTo(pool, order, execution);
  return execution;
}

async function deleteBefore(topic: string, offset: number): Promise<void> {
  // kafkajs finds the leader only of a topic that it has asked about.
  await topics.admin.fetchTopicOffsets(topic);
  await topics.admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] });
}

const configWith = (change: Readonly<Record<string, string>> = {}) =>
  loadConfig({
    TEMPORAL_TASK_QUEUE: parts.taskQueue,
    KAFKA_REPLICATION_FACTOR: '1',
    ...{ DATABASE_URL: database.url, TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS') },
    ...{ KAFKA_BROKERS: topics.brokers.join(), KAFKA_TOPIC_PREFIX: topics.prefix, ...change },
  });

test('events that were published before a restore keep their numbers, and the others get higher ones', async () => {
  const order = await anAcceptedOrder(pool);
  const restore = await makeBackup();
  await recordCancelRequest(pool, { ...keyOf(order), attempt: 1 });
  await fill(order, '1');
  const repeated = await fill(order, '2');
  await restore();
  // The database numbers these before anybody has noticed the restore.
  await fill(order, '4');
  await applyTo(pool, order, repeated);
  await numberEvents(pool);
  expect(await recover(parts)).toEqual([]);
  await recordCancelRequest(pool, { ...keyOf(order), attempt: 1 });
  await publish();
  const brief = (events: readonly PublishedEvent[]) =>
    events.map(({ number, type, detail }) => [number, detail['quantity'] ?? type]);
  const expected = ['ACCEPTED', 'CANCEL_REQUESTED', '1', '2', '4', 'CANCEL_REQUESTED'].map((what, index) => [
    index + 1,
    what,
  ]);
  expect(brief(await publishedEvents())).toEqual(expected);
  expect(brief(await listEvents(pool, { afterNumber: 0, limit: 9 }))).toEqual(expected.toSpliced(1, 1));
});

test('a fill from a source that its topic does not allow stays in quarantine', async () => {
  const order = await anAcceptedOrder(pool);
  await topics.publishEvents(
    ['A', 'B'].map((source) => anExecutionOf(order, 'FILL', { source, quantity: '2' })),
  );
  await recover({
    ...parts,
    executionFeeds: [{ topic: topics.names.executions, groupId: 'unused', sources: ['A'] }],
  });
  expect(await findPosition(pool, order.request)).toMatchObject({ quantity: '2' });
  expect(await listSetAside(pool, { decided: false, limit: 9 })).toMatchObject([
    { source: 'B', reason: 'malformed' },
  ]);
});

test('stray messages and the markers of transactions neither stop a healthy system nor hide a loss', async () => {
  const order = await anAcceptedOrder(pool);
  const restore = await makeBackup();
  await fill(order, '1');
  await publish();
  const { orderEvents: topic, operatorActions, venueCommands } = topics.names;
  const last = (await publishedEvents()).at(-1);
  const mirror = keepProducer(topics.kafka, {
    transactionalId: randomUUID(),
    idempotent: true,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  lifecycle.started('mirror', mirror.close);
  const producer = await waitFor('the coordinator', () => mirror.use((client) => Promise.resolve(client)));
  for (const end of ['commit', 'abort'] as const) {
    for (const name of [topic, operatorActions, venueCommands])
      await send(name, null, 'null', { number: 99 }, ...Array<string>(17).fill('hello'));
    const transaction = await producer.transaction();
    await transaction.send({
      topic,
      messages: [{ value: JSON.stringify(end === 'commit' ? last : { ...last, number: 99 }) }],
    });
    await transaction[end]();
    expect(await findState()).toBe('complete');
  }
  expect(await recover(parts)).toEqual([]);
  expect(said).toContain(`unreadable messages skipped on ${topic}: 40`);
  expect(await findState()).toBe('complete');
  await restore();
  expect(await findState()).toBe('incomplete');
});

test('a recovery opens trading after a gap only if an operator ends it', async () => {
  const order = await anAcceptedOrder(pool);
  const restore = await makeBackup();
  for (let count = 0; count < 4; count += 1) await fill(order, '1');
  const { executionId } = await fill(order, '1');
  await applyRuleChange(pool, { state: 'HALTED', reason: 'a test' }, 'ann');
  await restore();
  const { orderEvents, executions, operatorActions } = topics.names;
  await deleteBefore(orderEvents, 1);
  expect(await recover(parts, { isDryRun: true })).toEqual([]);
  await deleteBefore(orderEvents, 5);
  await deleteBefore(executions, 5);
  await deleteBefore(operatorActions, 1);
  const texts = [
    'operator-actions has a gap',
    'lacks 4 of the events after number 1',
    `FILL ${executionId} is not back`,
  ];
  for (let run = 0; run < 2; run += 1) {
    await expect(recover(parts)).rejects.toThrow(
      /operator-actions has a gap.*lacks 4 of the events.*tekil recover --end/s,
    );
    expect(await findState()).toBe('incomplete');
  }
  expect(await recover(parts, { endedBy: TESTER })).toEqual(
    texts.map((text): unknown => expect.stringContaining(text)),
  );
  expect(await findState()).toBe('complete');
  await restore();
  await deleteBefore(orderEvents, 6);
  expect(await recover(parts, { isDryRun: true })).toContainEqual(
    expect.stringContaining('lacks 5 of the events'),
  );
});

test.each(['orderEvents', 'operatorActions'] as const)(
  'a restore is noticed although retention has emptied %s',
  async (name) => {
    const order = await anAcceptedOrder(pool);
    await applyRuleChange(pool, { state: 'REDUCE_ONLY', reason: 'a test' }, 'ann');
    const restore = await makeBackup();
    await (name === 'orderEvents'
      ? fill(order, '1')
      : applyRuleChange(pool, { state: 'HALTED', reason: 'a test' }, 'ann'));
    await publish();
    await deleteBefore(topics.names[name], 2);
    expect(await findState()).toBe('complete');
    await restore();
    expect(await findState()).toBe('incomplete');
    await expect(recover(parts)).rejects.toThrow('has a gap');
  },
);

test('a recovery opens no trading while a trade is missing whose execution retention has deleted', async () => {
  const order = await anAcceptedOrder(pool);
  await publish();
  const executions = { topic: topics.names.executions, clusterId: await fetchClusterId(topics.admin) };
  await readOffsetsOf(pool, 'complete').pass(executions, { partition: 0, from: 0, end: 0 });
  const restore = await makeBackup();
  const { executionId } = await fill(order, '1');
  await restore();
  await deleteBefore(topics.names.executions, 1);
  await expect(recover(parts)).rejects.toThrow(`FILL ${executionId} is not back`);
  expect(await findState()).toBe('incomplete');
});

test('an operator can end a recovery whose step keeps failing, with the restrictions in force', async () => {
  await anAcceptedOrder(pool);
  const restore = await makeBackup();
  await applyRuleChange(pool, { state: 'HALTED', reason: 'a test' }, 'ann');
  await restore();
  const failing = {
    ...parts,
    workflows: { ...parts.workflows, resume: () => Promise.reject(new Error('no answer')) },
  };
  await expect(recover(failing)).rejects.toThrow(/asking the venues failed: no answer.*tekil recover --end/);
  expect(await findState()).toBe('incomplete');
  expect(await recover(failing, { endedBy: TESTER })).toEqual(['asking the venues failed: no answer']);
  expect(await findState()).toBe('complete');
  expect(await listActions(pool, 9)).toMatchObject([
    { action: 'end recovery', ...TESTER },
    { after: { state: 'HALTED' } },
  ]);
});

test.each([
  ['a mirror with lower offsets has lost nothing', 1, 0],
  ['an empty cluster has lost data, also after new events', 0, 1],
])('%s', async (_, copied, lost) => {
  for (let count = 0; count < 5; count += 1) await anAcceptedOrder(pool);
  await publish();
  const other = await createTestTopics(1);
  lifecycle.started('other topics', () => other.drop());
  for (const event of (await publishedEvents()).slice(5 - copied)) await send(other.names.orderEvents, event);
  await anAcceptedOrder(pool);
  await publish(other.names);
  const [metrics, stores] = [createMetrics(), { ...parts, topics: other.names, logger }];
  startLossSampling(lifecycle, { ...stores, metrics, guard: new BooksGuard(stores), intervalMs: 60_000 });
  const { value } = await waitFor('the sample', async () =>
    (await metrics.lostData.get()).values.find(({ labels }) => labels.store === 'kafka'),
  );
  expect([value, await lossChecks(stores).kafka()]).toEqual([lost, lost === 1]);
});

test('publishing counts as failed while a silent Temporal keeps the books from being checked', async () => {
  const relay = await startTcpRelay(Number(serverAddress('TEMPORAL_ADDRESS').split(':')[1]));
  lifecycle.started('relay', relay.stop);
  const { client: temporal, close } = await connectClient(
    { address: `127.0.0.1:${relay.port}`, namespace: 'default' },
    logger,
  );
  lifecycle.started('connection', close);
  relay.freeze();
  await anAcceptedOrder(pool);
  const metrics = createMetrics();
  const config = configWith({ TEMPORAL_RPC_TIMEOUT_MS: '1000' });
  const { guard, publish, publishActions } = eventPublisherOf({
    lifecycle,
    config,
    logger,
    temporal: { client: temporal },
  });
  startTask(lifecycle, { metrics, logger }, 'order-events', publish);
  startTask(lifecycle, { metrics, logger }, 'operator-actions', publishActions);
  const { labels } = await waitFor('a sample', async () =>
    (await metrics.samplesTaken.get()).values.find(
      (each) => each.labels.sample === 'order-events' && each.value > 0,
    ),
  );
  expect([labels.outcome, guard.state]).toEqual(['failed', 'unknown']);
  await applyRuleChange(pool, { state: 'HALTED', reason: 'a test' }, 'ann');
  await waitFor(
    'the halt',
    async () => (await countMessages(topics.admin, topics.names.operatorActions)) > 0,
  );
  relay.cut();
  await waitFor('the event', async () => (await publishedEvents()).length === 1);
});

test('an empty Temporal answers a new order with 503', async () => {
  const namespace = `empty-${randomUUID()}`;
  const { RegisterNamespaceRequest } = protocol.api.workflowservice.v1;
  await parts.temporal.workflowService.registerNamespace(
    RegisterNamespaceRequest.fromObject({ namespace, workflowExecutionRetentionPeriod: { seconds: 86_400 } }),
  );
  const { client, close } = await connectClient(
    { address: serverAddress('TEMPORAL_ADDRESS'), namespace },
    logger,
  );
  lifecycle.started('connection', close);
  await waitFor('the namespace', () => client.workflow.count());
  const api = await startHttpApi({ workflows: connectOrderWorkflows(configWith(), client, pool) });
  lifecycle.started('API', () => api.stop());
  expect(await (await api.client()).submit(aBody())).toMatchObject({
    status: 503,
    json: { code: 'TEMPORAL_UNAVAILABLE' },
  });
});

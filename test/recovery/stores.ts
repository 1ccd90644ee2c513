import { randomUUID } from 'node:crypto';
import { publishedEvent, type PublishedEvent } from '../../src/contracts/published';
import { ROUTED_BY_HEADER } from '../../src/contracts/venues';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { numberEvents, publishNextEvents } from '../../src/db/orders/event-stream';
import { decideLostAction } from '../../src/db/recovery/decide-lost-action';
import { listWaitingActions } from '../../src/db/recovery/lost-actions';
import { publishNextActions } from '../../src/db/recovery/published-actions';
import { orderWorkflowId } from '../../src/domain/order';
import { withAdmin } from '../../src/kafka/connections';
import { readPayload } from '../../src/kafka/parse-execution';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { countMessages, parseValue, readTail } from '../../src/kafka/topic-reader';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { sendActions } from '../../src/recovery/action-messages';
import { BooksGuard } from '../../src/recovery/books-guard';
import { restoreActions } from '../../src/recovery/lost-actions';
import type { Recovery } from '../../src/recovery/recovery-parts';
import { connectClient } from '../../src/temporal/connection';
import { TESTER } from '../support/author';
import { serverAddress } from '../support/environment';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { DEADLINE_RULES } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { backUp } from './restores';

/** Each test of a file that imports this one has three stores of its own, and no process of Tekil. */

export const logger = silentLogger();
export let lifecycle: Lifecycle;
export let database: TestDatabase;
export let pool: TestDatabase['pool'];
export let topics: TestTopics;
export let parts: Recovery;
export let said: string[];
let producer: ReturnType<typeof createAcknowledgedProducer>;

beforeEach(async () => {
  [database, topics] = await Promise.all([createTestDatabase(), createTestTopics(1)]);
  const temporal = await connectClient(
    { address: serverAddress('TEMPORAL_ADDRESS'), namespace: 'default' },
    logger,
  );
  ({ pool } = database);
  producer = createAcknowledgedProducer(topics.kafka, 20_000);
  lifecycle = new Lifecycle(logger);
  lifecycle.started('stores', async () => {
    await Promise.all([producer.close(), temporal.close(), topics.drop(), database.drop()]);
  });
  said = [];
  parts = {
    ...{
      pool,
      kafka: topics.kafka,
      topics: topics.names,
      temporal: temporal.client,
      taskQueue: randomUUID(),
    },
    ...{
      rpcTimeoutMs: 20_000,
      defaultRequestsPerSecond: 200,
      since: '',
      isDryRun: false,
      skipsFailures: false,
      gaps: [],
    },
    commandTopics: new Map([['main', topics.names.venueCommands]]),
    executionFeeds: [{ topic: topics.names.executions, groupId: randomUUID() }],
    workflows: {
      resume: () => Promise.resolve('running'),
      requestCancel: () => Promise.resolve('requested'),
    },
    delivery: {
      deliver: ({ key, executions }) => bookExecutions(pool, { ...key, executions }).then(() => 'order'),
    },
    say: (line) => void said.push(line),
  };
});
afterEach(() => lifecycle.stop());

export function send(topic: string, ...values: readonly (string | object | null)[]): Promise<void> {
  return producer.send(
    topic,
    values.map((value) => ({
      value: value === null || typeof value === 'string' ? value : JSON.stringify(value),
    })),
  );
}

/** Publishes a venue command with the header which shows that Tekil has routed its order. */
export function sendRouted(command: object): Promise<void> {
  return producer.send(topics.names.venueCommands, [
    { value: JSON.stringify(command), headers: { [ROUTED_BY_HEADER]: 'rule' } },
  ]);
}

/** Publishes as order-worker does. */
export async function publish({ orderEvents, operatorActions } = topics.names): Promise<void> {
  await numberEvents(pool);
  await publishNextEvents(pool, 1_000, async (events) => {
    await producer.send(
      orderEvents,
      events.map((event) => ({ key: orderWorkflowId(event), value: JSON.stringify(event) })),
    );
    return withAdmin(topics.kafka, (admin) => countMessages(admin, orderEvents));
  });
  await publishNextActions(pool, 1_000, async (actions) => {
    await sendActions(producer, operatorActions, actions);
    return withAdmin(topics.kafka, (admin) => countMessages(admin, operatorActions));
  });
}

/** Makes a backup. Returns a function that publishes what has happened since, and restores it. */
export async function makeBackup(): Promise<() => Promise<void>> {
  await publish();
  const { restore, drop } = await backUp(database);
  lifecycle.started('backup', drop);
  return async () => {
    await publish();
    await restore();
  };
}

/** Loses some actions in a restore, and runs the part of a recovery that is about them. */
export async function lose(work: () => Promise<unknown>): Promise<() => Promise<void>> {
  const restore = await makeBackup();
  await work();
  const again = async (): Promise<void> => {
    await restore();
    expect(await restoreActions(parts)).toEqual([]);
  };
  await again();
  return again;
}

/** The waiting actions, without time, operator and reason. */
export async function waiting(): Promise<string[]> {
  return (await listWaitingActions(pool)).map(({ text }) => text.replace(/ \(\d{4}-.*$/, ''));
}

export function decideOn(number: number, decision: 'apply' | 'dismiss' = 'apply'): Promise<void> {
  const executions = { deliver: () => Promise.resolve() };
  return decideLostAction(
    pool,
    { number, decision, ...TESTER },
    { ...DEADLINE_RULES, readPayload, executions },
  );
}

export async function confirmAll(): Promise<void> {
  for (const { number, canBeApplied } of await listWaitingActions(pool))
    if (canBeApplied) await decideOn(number);
}

/** What a process finds out when it starts. */
export async function findState(): Promise<BooksGuard['state']> {
  const guard = new BooksGuard({ ...parts, logger });
  await guard.check();
  return guard.state;
}

export async function publishedEvents(): Promise<PublishedEvent[]> {
  const events: PublishedEvent[] = [];
  await readTail(topics.kafka, topics.names.orderEvents, 10_000, (messages) => {
    events.push(...messages.flatMap(({ value }) => parseValue(publishedEvent, value) ?? []));
  });
  return events;
}

import { findRecoveryStart } from '../../src/db/books';
import { storeOrder } from '../../src/db/orders/accept-order';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { readSince } from '../../src/kafka/topic-reader';
import { silentLogger } from '../../src/platform/logger';
import { BooksGuard } from '../../src/recovery/books-guard';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { anOrderCommand } from '../support/orders';
import { connectHarness, type TemporalHarness } from '../support/temporal-harness';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

describe('a restored database', () => {
  let harness: TemporalHarness;
  let topics: TestTopics;
  let database: TestDatabase;
  beforeEach(async () => {
    [harness, topics, database] = await Promise.all([
      connectHarness(),
      createTestTopics(),
      createTestDatabase(),
    ]);
  });
  afterEach(async () => {
    await Promise.all([harness.close(), topics.drop(), database.drop()]);
  });

  /** What a process finds out when it starts. */
  const findState = async (): Promise<BooksGuard['state']> => {
    const guard = new BooksGuard({
      pool: database.pool,
      kafka: topics.kafka,
      topics: topics.names,
      executionFeeds: [],
      temporal: harness.client,
      taskQueue: harness.taskQueue,
      rpcTimeoutMs: 10_000,
      logger: silentLogger(),
    });
    // Like a process, it checks again after a failed call: a check has no retries, and these topics are new.
    await waitFor('a verdict', () => guard.check().then(() => guard.state !== 'unknown'));
    return guard.state;
  };

  test('is noticed if a workflow knows an order that it lacks', async () => {
    expect(await findState()).toBe('complete');
    const { command } = await harness.startOrder();
    await waitFor('the loss', async () => (await findState()) === 'incomplete');
    await database.pool.query('update event_publication set recovery_from = null');
    await storeOrder(database.pool, command, {});
    expect(await findState()).toBe('complete');
  });

  test('is noticed if it has published an event that it lacks, also if it was empty', async () => {
    const producer = createAcknowledgedProducer(topics.kafka, 10_000);
    const { accountId, clientOrderId } = anOrderCommand().request;
    const event = {
      number: 7,
      accountId,
      clientOrderId,
      sequence: 1,
      type: 'ACCEPTED',
      detail: {},
      recordedAt: new Date().toISOString(),
    };
    await producer.send(topics.names.orderEvents, [{ value: JSON.stringify(event) }]);
    await producer.close();
    expect(await findState()).toBe('incomplete');

    const found: unknown[] = [];
    const since = await findRecoveryStart(database.pool);
    await readSince(topics.kafka, topics.names.orderEvents, since, (messages) => {
      found.push(...messages.map(({ value }) => JSON.parse(String(value)) as unknown));
      return Promise.resolve();
    });
    expect(found).toEqual([event]);
  });
});

import { ConfigResourceTypes } from 'kafkajs';
import { createKafka } from '../../src/kafka/client';
import { readTopicRetention } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { aTopic, DAY_MS } from './dedup-rows';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';

describe('the retention of a topic', () => {
  let topics: TestTopics;
  beforeAll(async () => {
    topics = await createTestTopics(1);
  });
  afterAll(async () => {
    await topics.drop();
  });

  const configure = (settings: Readonly<Record<string, string>>): Promise<unknown> =>
    topics.admin.alterConfigs({
      validateOnly: false,
      resources: [
        {
          type: ConfigResourceTypes.TOPIC,
          name: topics.names.executions,
          configEntries: Object.entries(settings).map(([name, value]) => ({ name, value })),
        },
      ],
    });
  const read = async () => {
    const { executions, deadLetters } = topics.names;
    return readTopicRetention(topics.kafka, [executions, deadLetters] as const);
  };

  test('is the default of the broker if the topic has no setting', async () => {
    const [executions, deadLetters] = await read();
    expect(executions).toEqual(aTopic(topics.names.executions, { segmentMs: 7 * DAY_MS }));
    expect(deadLetters).toMatchObject({ topic: topics.names.deadLetters, retentionMs: 7 * DAY_MS });
  });

  test.each([
    [{ 'retention.ms': '86400000' }, { retentionMs: DAY_MS }],
    [{ 'retention.ms': '-1' }, { retentionMs: -1 }],
    [
      { 'retention.ms': '-1', 'retention.bytes': '1000' },
      { retentionMs: -1, retentionBytes: 1_000 },
    ],
    [{ 'cleanup.policy': 'compact' }, { deletesByTime: false }],
    [{ 'cleanup.policy': 'compact,delete' }, { deletesByTime: true }],
  ])('with the settings %j is read as %j', async (settings, expected) => {
    await configure(settings);
    // The broker acknowledges a setting before it applies it.
    await waitFor('the new setting', async () => {
      expect((await read())[0]).toMatchObject(expected);
      return true;
    });
  });

  test('cannot be read if the topic does not exist', async () => {
    await expect(readTopicRetention(topics.kafka, [`${topics.prefix}absent`] as const)).rejects.toThrow();
  });

  test('fails after five retries if no broker answers', async () => {
    const brokers = [`127.0.0.1:${await freeTestPort()}`];
    const kafka = createKafka({ brokers, clientId: 'test', requestTimeoutMs: 1_000 }, silentLogger());
    await expect(readTopicRetention(kafka, ['executions'] as const)).rejects.toMatchObject({ retryCount: 5 });
  });
});

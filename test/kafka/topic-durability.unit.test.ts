import type { Admin, ITopicConfig } from 'kafkajs';
import {
  describeTopics,
  laggingRisk,
  replicationRisk,
  retentionRisk,
  sizeRisk,
  type TopicFacts,
} from '../../src/kafka/topic-safety';
import { createMissingTopics } from '../../src/kafka/topics';
import { silentLogger, type Logger } from '../../src/platform/logger';

/** Creates the topics on a pretended cluster, because the test broker is alone. */
async function createOn(
  brokers: number,
  replicationFactor: number | undefined,
  refused: readonly string[] = [],
) {
  const created: ITopicConfig[] = [];
  const admin = {
    describeCluster: () => ({ brokers: Array(brokers) }),
    listTopics: () => [],
    createTopics: ({ topics }: { topics: ITopicConfig[] }) => {
      if (topics[0]!.configEntries!.some(({ name }) => refused.includes(name)))
        throw Object.assign(new Error('refused'), { type: 'INVALID_CONFIG' });
      created.push(...topics);
    },
    fetchTopicMetadata: ({ topics }: { topics: string[] }) => ({
      topics: created
        .filter(({ topic }) => topics.includes(topic))
        .map((each) => ({
          name: each.topic,
          partitions: [{ replicas: Array(each.replicationFactor) }],
        })),
    }),
    describeConfigs: () => ({
      resources: created.map(({ topic, configEntries = [] }) => ({
        resourceName: topic,
        configEntries: configEntries.map(({ name, value }) => ({ configName: name, configValue: value })),
      })),
    }),
  } as unknown as Admin;
  const warn = jest.fn();
  const logger = Object.assign(Object.create(silentLogger()) as Logger, { warn });
  await createMissingTopics(admin, { brokers: [], prefix: '', partitions: 1, replicationFactor }, logger);
  return { created, warn };
}

function aTopic(settings: TopicFacts['settings'], replicas = 3): TopicFacts {
  const usual = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' };
  return {
    topic: 'executions',
    partitions: 6,
    replicas,
    lagging: [],
    leaderless: [],
    settings: { ...usual, ...settings },
  };
}

describe('a topic', () => {
  test.each([
    { brokers: 1, asked: 1, replicas: 1, inSync: undefined, warns: false },
    { brokers: 2, asked: 2, replicas: 2, inSync: undefined, warns: true },
    { brokers: 3, asked: undefined, replicas: 3, inSync: '2', warns: false },
    { brokers: 5, asked: undefined, replicas: 3, inSync: '2', warns: false },
    { brokers: 5, asked: 5, replicas: 5, inSync: '2', warns: false },
    { brokers: 3, asked: 1, replicas: 1, inSync: undefined, warns: true },
  ])('gets $replicas replicas on $brokers brokers if the setting is $asked', async (row) => {
    const { created, warn } = await createOn(row.brokers, row.asked);
    expect(created).toHaveLength(6);
    for (const { replicationFactor, configEntries } of created) {
      expect(replicationFactor).toBe(row.replicas);
      expect(configEntries?.find(({ name }) => name === 'min.insync.replicas')?.value).toBe(row.inSync);
    }
    expect(warn).toHaveBeenCalledTimes(row.warns ? created.length : 0);
  });

  test.each([1, 2])(
    'is not created on %i brokers unless the setting allows so few replicas',
    async (brokers) => {
      await expect(createOn(brokers, undefined)).rejects.toThrow(`KAFKA_REPLICATION_FACTOR=${brokers}`);
    },
  );

  test.each([
    [['min.insync.replicas'], ['max.message.bytes', 'retention.ms']],
    [['max.message.bytes'], ['min.insync.replicas', 'retention.ms']],
    [['min.insync.replicas', 'max.message.bytes'], ['retention.ms']],
  ])('on a service that refuses %j keeps its other settings', async (refused, kept) => {
    const { created } = await createOn(3, undefined, refused);
    expect(created).toHaveLength(6);
    const deadLetters = created.find(({ topic }) => topic === 'executions.dlq');
    expect(deadLetters?.configEntries?.map(({ name }) => name)).toEqual(kept);
  });

  test.each([
    [1, '1', 'only 1 replica;'],
    [2, '2', 'only 2 replicas'],
    [3, '1', 'lost with one disk'],
    [3, '3', 'stops all writes'],
    [3, '2', 'no risk'],
    [5, '3', 'no risk'],
  ])('with %i replicas, of which %s must acknowledge: %s', (replicas, inSync, risk) => {
    expect(replicationRisk(aTopic({ 'min.insync.replicas': inSync }, replicas)) ?? 'no risk').toContain(risk);
  });

  test('on a broker without min.insync.replicas is safe with three replicas', () => {
    expect(replicationRisk(aTopic({}, 3))).toBeUndefined();
    expect(replicationRisk(aTopic({}, 1))).toContain('only 1 replica');
  });

  test('names the brokers whose replicas are out of sync', async () => {
    const topicOf = (isr: number[]) => ({
      partitions: [
        [1, 2, 3],
        [3, 1, 2],
      ].map((replicas) => ({ replicas, isr })),
    });
    const admin = {
      fetchTopicMetadata: () => ({ topics: [topicOf([1, 2, 3]), topicOf([3, 1])] }),
      describeConfigs: () => ({ resources: [] }),
    } as unknown as Admin;
    expect((await describeTopics(admin, [])).map(laggingRisk)).toEqual([
      undefined,
      'replicas are out of sync; check broker 2',
    ]);
  });

  test("with a smaller limit for batches than Kafka's default", () => {
    expect(sizeRisk(aTopic({ 'max.message.bytes': '24576' }))).toContain('above 24576 bytes');
    expect(sizeRisk(aTopic({ 'max.message.bytes': '1048588' }))).toBeUndefined();
  });

  test.each([
    ['retention.ms', '3600000', 'kept for 1 h, but a recovery needs 2 d'],
    ['retention.ms', '172800000', 'no risk'],
    ['retention.ms', '-1', 'no risk'],
    ['retention.bytes', '1000000', 'size limit'],
    ['cleanup.policy', 'compact,delete', 'compaction'],
  ])('with %s=%s: %s', (name, value, risk) => {
    expect(retentionRisk(aTopic({ [name]: value }), 172_800_000) ?? 'no risk').toContain(risk);
  });
});

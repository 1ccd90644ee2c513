// runs: system, waiting
import { randomUUID } from 'node:crypto';
import { consumerLagSample, readConsumerLag } from '../../src/kafka/consumer-lag';
import { createMetrics } from '../../src/platform/metrics';
import { createTestTopics, type TestTopics } from '../support/kafka-topics';

/** Each partition has seven messages. The group has committed these offsets by partition. */
const MESSAGES = 7;
const COMMITTED = { 0: 3, 1: 7, 2: 1, 3: 1_000 } as const;
/** The broker has deleted the messages of partition 2 before this offset. */
const FIRST_KEPT = 5;

const groupId = `lag-${randomUUID()}`;
let topics: TestTopics;

beforeAll(async () => {
  topics = await createTestTopics(4);
  const topic = topics.names.executions;
  const offsets = Object.entries(COMMITTED);
  await topics.publish(
    offsets.flatMap(([partition]) =>
      Array.from({ length: MESSAGES }, () => ({ partition: Number(partition), value: '{}' })),
    ),
  );
  await topics.admin.setOffsets({
    groupId,
    topic,
    partitions: offsets.map(([partition, offset]) => ({
      partition: Number(partition),
      offset: String(offset),
    })),
  });
  const partitions = [{ partition: 2, offset: String(FIRST_KEPT) }];
  await topics.admin.deleteTopicRecords({ topic, partitions });
});

afterAll(async () => {
  await topics.drop();
});

async function positionIn(partition: number, group = groupId) {
  const positions = await readConsumerLag(topics.admin, topics.names.executions, group);
  return positions.find((entry) => entry.partition === partition);
}

async function lagIn(partition: number): Promise<bigint | undefined> {
  return (await positionIn(partition))?.lag;
}

describe('the lag of a consumer group', () => {
  test('counts the messages after its committed offset', async () => {
    expect(await lagIn(0)).toBe(4n);
    expect(await lagIn(1)).toBe(0n);
  });

  test('counts all messages if it has committed nothing', async () => {
    const nobody = `nobody-${randomUUID()}`;
    expect(await positionIn(0, nobody)).toEqual({ partition: 0, committed: 0n, lag: 7n });
    expect(await positionIn(2, nobody)).toEqual({ partition: 2, committed: 5n, lag: 2n });
  });

  test('does not count deleted messages', async () => {
    expect(await lagIn(2)).toBe(2n);
  });

  test('is zero if the committed offset is after the end of a topic that was created again', async () => {
    expect(await lagIn(3)).toBe(0n);
  });

  test('is exported per partition with the committed offset, even if no consumer runs', async () => {
    const metrics = createMetrics();
    const options = { topic: topics.names.executions, groupId };
    const { sample, close } = consumerLagSample(topics.kafka, [options], metrics);
    await sample.take();
    const exported = async (gauge: (typeof metrics)['fillBridgeLagMessages']) =>
      new Set((await gauge.get()).values.map(({ labels, value }) => `${labels.partition}: ${value}`));
    expect(await exported(metrics.fillBridgeLagMessages)).toEqual(new Set(['0: 4', '1: 0', '2: 2', '3: 0']));
    expect(await exported(metrics.fillBridgeCommittedOffset)).toEqual(
      new Set(['0: 3', '1: 7', '2: 1', '3: 1000']),
    );
    sample.forget();
    expect(await exported(metrics.fillBridgeLagMessages)).toEqual(new Set());
    await close();
  });
});

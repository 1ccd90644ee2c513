import type { Admin, Kafka, PartitionOffset } from 'kafkajs';
import type { Metrics } from '../platform/metrics';
import type { Sample } from '../platform/sampler';
import { keepAdmin } from './connections';
import { movementFeedOf, type ExecutionFeed } from './topics';

/** A consumer group's position in one partition. Offsets are 64-bit numbers. */
export interface PartitionLag {
  readonly partition: number;
  /** The next offset that the group reads; the partition's first one if the group has committed nothing. */
  readonly committed: bigint;
  /** Messages from there to the end, without those that the broker has already deleted. */
  readonly lag: bigint;
}

/** Reads the lag from the broker. A consumer can't report its own lag reliably: it may be stuck. */
export async function readConsumerLag(admin: Admin, topic: string, groupId: string): Promise<PartitionLag[]> {
  // The committed offsets come first: read after the ends, they could already be ahead of them.
  return lagBehind(admin, topic, await committedOffsets(admin, topic, groupId));
}

/** Reads the lag of the movements beside these feeds. A missing topic has none, and a group that the broker refuses has read nothing. */
export async function readMovementLag(
  admin: Admin,
  feeds: readonly ExecutionFeed[],
): Promise<(PartitionLag & { readonly topic: string })[]> {
  const existing = await admin.listTopics();
  const lags = [];
  for (const { topic, groupId } of feeds
    .map(movementFeedOf)
    .filter((feed) => existing.includes(feed.topic))) {
    const committed = await committedOffsets(admin, topic, groupId).catch(() => new Map<number, string>());
    for (const lag of await lagBehind(admin, topic, committed)) lags.push({ ...lag, topic });
  }
  return lags;
}

async function lagBehind(
  admin: Admin,
  topic: string,
  committedByPartition: ReadonlyMap<number, string>,
): Promise<PartitionLag[]> {
  const ends = await admin.fetchTopicOffsets(topic);
  return ends.map(({ partition, low, high }) => {
    const committed = BigInt(committedByPartition.get(partition) ?? low);
    const lag = BigInt(high) - larger(committed, BigInt(low));
    return { partition, committed, lag: larger(lag, 0n) };
  });
}

function larger(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}

/**
 * The offsets that a group has committed on a topic, by partition. Partitions without one are missing. The broker
 * deletes a group's offsets together with the topic.
 * @throws {KafkaJSError} if the broker doesn't answer or the topic doesn't exist.
 */
export async function committedOffsets(
  admin: Admin,
  topic: string,
  groupId: string,
): Promise<ReadonlyMap<number, string>> {
  const [group] = await admin.fetchOffsets({ groupId, topics: [topic] });
  return byPartition(group?.partitions ?? []);
}

export function byPartition(entries: readonly PartitionOffset[]): ReadonlyMap<number, string> {
  // A negative number means "none": -1, or -2 after kafkajs has reset an offset that was out of range.
  return new Map(
    entries.filter(({ offset }) => !offset.startsWith('-')).map((entry) => [entry.partition, entry.offset]),
  );
}

/** Samples the fill-bridge's lag for the metrics. It uses its own connection, opened with the first sample. */
export function consumerLagSample(
  kafka: Kafka,
  feeds: readonly ExecutionFeed[],
  metrics: Metrics,
): { readonly sample: Sample; readonly close: () => Promise<void> } {
  // One retry is enough: the next sample follows soon.
  const connection = keepAdmin(kafka, { retry: { retries: 1 } });
  const { fillBridgeLagMessages, fillBridgeCommittedOffset } = metrics;
  const forget = (): void => {
    fillBridgeLagMessages.reset();
    fillBridgeCommittedOffset.reset();
  };
  const record = (partition: string, { lag, committed }: PartitionLag): void => {
    fillBridgeLagMessages.set({ partition }, Number(lag));
    fillBridgeCommittedOffset.set({ partition }, Number(committed));
  };
  const take = async (admin: Admin): Promise<void> => {
    for (const { topic, groupId } of feeds) {
      for (const lag of await readConsumerLag(admin, topic, groupId))
        record(feeds.length === 1 ? String(lag.partition) : `${topic}/${lag.partition}`, lag);
    }
    // An installation without movements gets no series for them.
    for (const lag of await readMovementLag(admin, feeds))
      if (lag.committed + lag.lag > 0n) record(`${lag.topic}/${lag.partition}`, lag);
  };
  return {
    sample: { name: 'fill_bridge_lag', take: () => connection.use(take), forget },
    close: connection.close,
  };
}

/**
 * Like `committedOffsets`, but empty for a group that this user may not read.
 * kafkajs reports a forbidden group like a coordinator that is away. Only the list of groups tells them apart.
 */
export async function findCommitted(
  admin: Admin,
  { topic, groupId }: { readonly topic: string; readonly groupId: string },
): Promise<ReadonlyMap<number, string>> {
  try {
    return await committedOffsets(admin, topic, groupId);
  } catch (error) {
    if ((await admin.listGroups()).groups.some((group) => group.groupId === groupId)) throw error;
    return new Map();
  }
}

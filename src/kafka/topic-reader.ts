import { randomUUID } from 'node:crypto';
import type { Admin, AdminConfig, Batch, EachBatchPayload, Kafka, KafkaMessage } from 'kafkajs';
import { splitIntoBatches } from '../domain/batches';
import { settleWithin } from '../platform/deadline';

/** Consumer groups of readers begin with this text, so that they can get their own rights. */
export const READER_GROUP_PREFIX = 'tekil-reader-';
const MAX_FETCH_WAIT_MS = 100;
/** Longer than the work on one slice can take. */
const SESSION_TIMEOUT_MS = 120_000;
const SLICE = { maxItems: 500, maxBytes: Infinity } as const;
/** A broker that sends nothing for this long isn't going to. */
const SILENCE_MS = 60_000;

/** The part of a partition that is read. */
interface Range {
  readonly from: bigint;
  /** The first offset that isn't read. */
  readonly end: bigint;
}

type Offsets = Awaited<ReturnType<Admin['fetchTopicOffsets']>>;

/** The number of messages that a topic has ever had. It only falls if the topic is deleted. */
export async function countMessages(admin: Admin, topic: string): Promise<number> {
  const partitions = await unlessMissing(admin.fetchTopicOffsets(topic));
  return partitions.reduce((sum, { high }) => sum + Number(high), 0);
}

/**
 * Reads a topic from a time to its present end, without a consumer group that anybody else uses. A topic that doesn't exist has no
 * messages.
 * @param onMessages is called with up to 500 messages of a partition, in their order
 * @throws {Error} if the broker sends nothing for a minute
 */
export async function readSince(
  kafka: Kafka,
  topic: string,
  since: string,
  onMessages: (messages: readonly KafkaMessage[], partition: number) => Promise<void>,
): Promise<void> {
  const ranges = await withAdmin(kafka, async (admin) => {
    const starts = await unlessMissing(admin.fetchTopicOffsetsByTimestamp(topic, Date.parse(since)));
    const offsets = new Map(starts.map(({ partition, offset }) => [partition, BigInt(offset)]));
    const partitions = await unlessMissing(admin.fetchTopicOffsets(topic));
    return rangesOf(partitions, ({ partition }) => offsets.get(partition));
  });
  await readRanges(kafka, topic, ranges, onMessages);
}

/** Reads the last message of each partition. */
export async function readLast(kafka: Kafka, topic: string): Promise<readonly KafkaMessage[]> {
  const ranges = await withAdmin(kafka, async (admin) =>
    rangesOf(await unlessMissing(admin.fetchTopicOffsets(topic)), ({ high }) => BigInt(high) - 1n),
  );
  const found: KafkaMessage[] = [];
  await readRanges(kafka, topic, ranges, (messages) => {
    found.push(...messages);
    return Promise.resolve();
  });
  return found;
}

function rangesOf(
  partitions: Offsets,
  startOf: (partition: Offsets[number]) => bigint | undefined,
): Map<number, Range> {
  const ranges = partitions.map((each) => {
    const [low, end] = [BigInt(each.low), BigInt(each.high)];
    const start = startOf(each) ?? low;
    return [each.partition, { from: start > low ? start : low, end }] as const;
  });
  return new Map(ranges.filter(([, { from, end }]) => from < end));
}

/** Connects an admin client for some work. */
export async function withAdmin<T>(
  kafka: Kafka,
  work: (admin: Admin) => Promise<T>,
  config?: AdminConfig,
): Promise<T> {
  const admin = kafka.admin(config);
  try {
    await admin.connect();
    return await work(admin);
  } finally {
    await admin.disconnect();
  }
}

async function unlessMissing<T>(partitions: Promise<T[]>): Promise<T[]> {
  try {
    return await partitions;
  } catch (error) {
    if (isMissingTopic(error)) return [];
    throw error;
  }
}

/** The client wraps the broker's answer if it has tried again. */
function isMissingTopic(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return (
    ('type' in error && error.type === 'UNKNOWN_TOPIC_OR_PARTITION') ||
    (error.cause !== undefined && isMissingTopic(error.cause))
  );
}

async function readRanges(
  kafka: Kafka,
  topic: string,
  ranges: Map<number, Range>,
  onMessages: (messages: readonly KafkaMessage[], partition: number) => Promise<void>,
): Promise<void> {
  if (ranges.size === 0) return;
  const groupId = `${READER_GROUP_PREFIX}${randomUUID()}`;
  const consumer = kafka.consumer({
    ...{ groupId, sessionTimeout: SESSION_TIMEOUT_MS, maxWaitTimeInMs: MAX_FETCH_WAIT_MS },
  });
  /** Since when the broker has been silent; infinite while messages are worked on. */
  let silentSinceMs = performance.now();
  const readBatch = async (payload: EachBatchPayload): Promise<void> => {
    const { batch } = payload;
    silentSinceMs = Infinity;
    for (const slice of splitIntoBatches(
      messagesWithin(batch, ranges.get(batch.partition)),
      SLICE,
      () => 0,
    )) {
      await onMessages(slice, batch.partition);
      await payload.heartbeat();
    }
    silentSinceMs = performance.now();
    const end = ranges.get(batch.partition)?.end ?? 0n;
    if (BigInt(batch.lastOffset()) >= end - 1n) ranges.delete(batch.partition);
  };
  try {
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const finished = new Promise<'finished'>((resolve, reject) => {
      const eachBatch = async (payload: EachBatchPayload): Promise<void> => {
        await readBatch(payload).catch(reject);
        if (ranges.size === 0) resolve('finished');
      };
      consumer.run({ autoCommit: false, eachBatch }).catch(reject);
    });
    for (const [partition, { from }] of ranges) consumer.seek({ topic, partition, offset: String(from) });
    while ((await settleWithin(finished, SILENCE_MS, () => 'reading')) === 'reading') {
      if (performance.now() - silentSinceMs > SILENCE_MS)
        throw new Error(`the broker sends no more messages of the topic ${topic}`);
    }
  } finally {
    await consumer.disconnect();
    await withAdmin(kafka, (admin) => admin.deleteGroups([groupId])).catch(() => undefined);
  }
}

function messagesWithin({ messages }: Batch, range: Range | undefined): readonly KafkaMessage[] {
  if (range === undefined) return [];
  return messages.filter(({ offset }) => BigInt(offset) >= range.from && BigInt(offset) < range.end);
}

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin, Consumer, EachBatchPayload, Kafka, KafkaMessage } from 'kafkajs';
import type { z } from 'zod';
import { splitIntoBatches } from '../domain/batches';
import { withAdmin, withConsumer } from './connections';
import { protocolErrorType } from './errors';

/** Consumer groups of readers begin with this text, so that they can get their own rights. */
export const READER_GROUP_PREFIX = 'tekil-reader-';

/** The group in which fill-relay keeps a copy of its offsets. */
export function copyGroupOf(groupId: string): string {
  return `${READER_GROUP_PREFIX}copy.${groupId}`;
}

/** The beginning of the groups in which a topic is read. It has the topic's prefix, so no ACL for it covers another installation. */
export function readerGroupsOf(topic: string): string {
  return `${READER_GROUP_PREFIX}${topic}-`;
}

const MAX_FETCH_WAIT_MS = 100;
/** Longer than the work on one slice can take. */
const SESSION_TIMEOUT_MS = 120_000;
const SLICE = { maxItems: 500, maxBytes: Infinity } as const;
/** A broker that sends nothing for this long isn't going to. */
const SILENCE_MS = 60_000;
/** `readLast` reads this many offsets first, and each time this many times more. */
const STEP_BACK = 16;

/** The part of a partition that is read. */
export interface Range {
  readonly partition: number;
  readonly from: number;
  /** The first offset that isn't read. */
  readonly end: number;
}

/** Is called with up to 500 messages of a partition, in their order. */
export type OnMessages = (messages: readonly KafkaMessage[], partition: number) => Promise<void> | void;

/** The number of offsets that a topic has ever used. It only falls if the topic is deleted, or copied to another cluster. */
export async function countMessages(admin: Admin, topic: string): Promise<number> {
  return (await fetchRanges(admin, topic)).reduce((sum, { end }) => sum + end, 0);
}

/** The number of offsets that retention has deleted from a topic. */
export async function countDeleted(admin: Admin, topic: string): Promise<number> {
  return (await fetchRanges(admin, topic)).reduce((sum, { from }) => sum + from, 0);
}

/** Parses the value of a message. Returns undefined if it doesn't fit: without ACLs, anybody can write to a topic. */
export function parseValue<T>(schema: z.ZodType<T>, value: Buffer | string | null): T | undefined {
  try {
    return schema.parse(JSON.parse(String(value)));
  } catch {
    return undefined;
  }
}

/**
 * Reads a topic from a time to its present end, without a consumer group that anybody else uses. A topic that doesn't exist has no
 * messages.
 * @param starts offsets from which partitions are read if the time is later
 * @throws {Error} if the broker sends nothing for a minute
 */
export async function readSince(
  kafka: Kafka,
  topic: string,
  since: string,
  onMessages: OnMessages,
  starts: ReadonlyMap<number, number> = new Map(),
): Promise<void> {
  const ranges = await withAdmin(kafka, async (admin) => {
    const offsets = await fetchOffsetsAt(admin, topic, Date.parse(since));
    return (await fetchRanges(admin, topic)).map((range) =>
      startAt(range, Math.min(offsets.get(range.partition) ?? 0, starts.get(range.partition) ?? Infinity)),
    );
  });
  await readRanges(kafka, topic, ranges, onMessages);
}

/** Reads the last messages of a topic, at most `limit`, shared equally by its partitions. */
export async function readTail(
  kafka: Kafka,
  topic: string,
  limit: number,
  onMessages: OnMessages,
): Promise<void> {
  const whole = await withAdmin(kafka, (admin) => fetchRanges(admin, topic));
  const ranges = whole.map((range) => startAt(range, range.end - Math.floor(limit / whole.length)));
  await readRanges(kafka, topic, ranges, onMessages);
}

/**
 * Reads the last values of each partition that fit a schema: at least one, if it has any. Steps back over other messages, and over
 * the markers with which transactions end.
 */
export async function readLast<T>(kafka: Kafka, topic: string, schema: z.ZodType<T>): Promise<T[]> {
  const found = new Map<number, T[]>();
  let unread = await withAdmin(kafka, (admin) => fetchRanges(admin, topic));
  for (let step = STEP_BACK; unread.some(hasOffsets); step *= STEP_BACK) {
    const ranges = unread.map((range) => startAt(range, range.end - step));
    await readRanges(kafka, topic, ranges, (messages, partition) => {
      const values = messages
        .map(({ value }) => parseValue(schema, value))
        .filter((each) => each !== undefined);
      if (values.length > 0) found.set(partition, values);
    });
    unread = unread.map((range) => ({ ...range, end: found.has(range.partition) ? 0 : range.end - step }));
  }
  return [...found.values()].flat();
}

export async function fetchClusterId(admin: Admin): Promise<string> {
  // The protocol allows a cluster without an id.
  const { clusterId } = (await admin.describeCluster()) as { readonly clusterId: string | null };
  return clusterId ?? '';
}

/** The offset of each partition's first message of this time or later, or else its end. */
export async function fetchOffsetsAt(
  admin: Admin,
  topic: string,
  timeMs: number,
): Promise<Map<number, number>> {
  // Kafka gives negative times other meanings.
  const found = await unlessMissing(admin.fetchTopicOffsetsByTimestamp(topic, Math.max(0, timeMs)));
  return new Map(found.map(({ partition, offset }) => [partition, Number(offset)]));
}

/** The offsets that each partition has. */
export async function fetchRanges(admin: Admin, topic: string): Promise<Range[]> {
  const partitions = await unlessMissing(admin.fetchTopicOffsets(topic));
  return partitions.map(({ partition, low, high }) => ({ partition, from: Number(low), end: Number(high) }));
}

export function startAt(range: Range, offset: number): Range {
  return { ...range, from: Math.max(range.from, offset) };
}

export function hasOffsets({ from, end }: Range): boolean {
  return from < end;
}

async function unlessMissing<T>(partitions: Promise<T[]>): Promise<T[]> {
  try {
    return await partitions;
  } catch (error) {
    if (protocolErrorType(error) === 'UNKNOWN_TOPIC_OR_PARTITION') return [];
    throw error;
  }
}

/** @param ranges one for each partition of the topic */
export async function readRanges(
  kafka: Kafka,
  topic: string,
  ranges: readonly Range[],
  onMessages: OnMessages,
): Promise<void> {
  if (!ranges.some(hasOffsets)) return;
  const groupId = `${readerGroupsOf(topic)}${randomUUID()}`;
  const config = {
    ...{ groupId, sessionTimeout: SESSION_TIMEOUT_MS, maxWaitTimeInMs: MAX_FETCH_WAIT_MS },
    retry: { restartOnFailure: () => Promise.resolve(false) },
  };
  try {
    await withConsumer(kafka, config, (consumer) => consume(consumer, topic, ranges, onMessages));
  } finally {
    await withAdmin(kafka, (admin) => admin.deleteGroups([groupId]), { retry: { retries: 0 } }).catch(
      () => undefined,
    );
  }
}

async function consume(
  consumer: Consumer,
  topic: string,
  ranges: readonly Range[],
  onMessages: OnMessages,
): Promise<void> {
  const unread = new Map(ranges.map((range) => [range.partition, range]));
  const advance = (partition: number, offset: number): void => {
    const rest = startAt(unread.get(partition) ?? { partition, from: 0, end: 0 }, offset);
    unread.set(partition, rest);
    if (!hasOffsets(rest)) consumer.pause([{ topic, partitions: [partition] }]);
  };
  /** Since when the broker has been silent; infinite while messages are worked on. */
  let silentSinceMs = performance.now();
  const readBatch = async (payload: EachBatchPayload): Promise<void> => {
    const { partition, messages } = payload.batch;
    const { from = 0, end = 0 } = unread.get(partition) ?? {};
    const wanted = messages.filter(({ offset }) => Number(offset) >= from && Number(offset) < end);
    silentSinceMs = Infinity;
    for (const slice of splitIntoBatches(wanted, SLICE, () => 0)) {
      await onMessages(slice, partition);
      await payload.heartbeat();
    }
  };
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const finished = new Promise<'finished'>((resolve, reject) => {
    // Unlike `eachBatch`, this also comes for a batch that has only markers or aborted messages.
    consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
      silentSinceMs = performance.now();
      advance(payload.partition, Number(payload.lastOffset) + 1);
      if (![...unread.values()].some(hasOffsets)) resolve('finished');
    });
    consumer.on(consumer.events.CRASH, ({ payload }) => {
      reject(payload.error);
    });
    consumer
      .run({ autoCommit: false, eachBatch: (payload) => readBatch(payload).catch(reject) })
      .catch(reject);
  });
  for (const { partition, from } of ranges) {
    consumer.seek({ topic, partition, offset: String(from) });
    advance(partition, from);
  }
  // The timer must not keep a process alive whose consumer was closed.
  while ((await Promise.race([finished, sleep(SILENCE_MS, 'reading', { ref: false })])) === 'reading') {
    if (performance.now() - silentSinceMs > SILENCE_MS)
      throw new Error(`the broker sends no more messages of the topic ${topic}`);
  }
}

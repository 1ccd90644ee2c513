import type { Admin } from 'kafkajs';
import { committedOffsets } from '../kafka/consumer-lag';
import { fetchOffsetsAt, fetchRanges } from '../kafka/topic-reader';
import type { ExecutionFeed } from '../kafka/topics';

/** Where the relay begins a partition for which its group has no offset. */
export interface FirstOffset {
  readonly partition: number;
  readonly offset: number;
  /** The number of offsets before it that the partition still has. */
  readonly passed: number;
  /** True if Kafka has deleted the messages before it, and they may have been meant for the relay. */
  readonly mayHaveLost: boolean;
}

/**
 * A first run passes the topic's history without reading it. Whatever the relay reads has therefore come later, and must not be
 * skipped in silence. A group whose offsets have expired looks like a new one, so a first run can have lost messages, too.
 */
export async function findFirstOffsets(
  admin: Admin,
  { topic, groupId, startMs }: ExecutionFeed & { readonly startMs: number },
): Promise<FirstOffset[]> {
  const committed = await committedOffsets(admin, topic, groupId);
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
  // The usual start needs no partition's leader.
  if (topics[0]?.partitions.length === committed.size) return [];
  const hasRun = committed.size > 0;
  const starts = await fetchOffsetsAt(admin, topic, startMs);
  const oldest = await fetchOffsetsAt(admin, topic, 0);
  const ranges = (await fetchRanges(admin, topic)).filter(({ partition }) => !committed.has(partition));
  return ranges.map(({ partition, from }) => {
    const start = starts.get(partition) ?? from;
    // Messages without a time are no history.
    const hasHistory = !hasRun && (oldest.get(partition) ?? from) < start;
    const offset = hasHistory ? start : from;
    const mayHaveLost = from > 0 && !hasHistory && (hasRun || startMs <= Date.now());
    return { partition, offset, passed: Math.max(0, offset - from), mayHaveLost };
  });
}

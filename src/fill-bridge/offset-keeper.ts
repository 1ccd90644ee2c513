import type { Admin, Kafka } from 'kafkajs';
import type { ClusterTopic, ReadOffsets } from '../db/recovery/read-offsets';
import { keepAdmin, type KeptClient } from '../kafka/connections';
import { committedOffsets } from '../kafka/consumer-lag';
import { fetchClusterId, fetchRanges } from '../kafka/topic-reader';
import type { ExecutionFeed } from '../kafka/topics';
import { settleWithin } from '../platform/deadline';
import type { Logger } from '../platform/logger';
import type { AssignedPartitions, PartitionState } from './assigned-partitions';

interface KeeperParts extends ExecutionFeed {
  readonly offsets: ReadOffsets;
  readonly partitions: AssignedPartitions;
  readonly intervalMs: number;
  readonly logger: Logger;
}

/** The longest that fills wait for a check or a stored offset. The work then goes on beside them. */
const MAX_WAIT_MS = 1_000;

/**
 * Keeps in PostgreSQL how far a topic was read, and compares that with the consumer. Skipped messages are read again, and deleted
 * ones are recorded as a gap. No failure stops the reading: the stored offset then stays behind, which only causes duplicates.
 *
 * Kafka's own offsets aren't enough, because anybody can move those of a group. The cost is a statement beside each commit.
 */
export class OffsetKeeper {
  readonly #parts: KeeperParts;
  /** Not that of the consumer, because a partition without a leader fails this one. */
  readonly #admin: KeptClient<Admin>;
  #topic: ClusterTopic | undefined;
  #checking: Promise<void> | undefined;
  #dueAtMs = 0;

  constructor(kafka: Kafka, parts: KeeperParts) {
    this.#parts = parts;
    this.#admin = keepAdmin(kafka, { retry: { retries: 1 } });
  }

  /** Must be called at each assignment. Another cluster may be answering at the same address. */
  reset(): void {
    this.#topic = undefined;
    this.#dueAtMs = 0;
  }

  checkIfDue(): void {
    const { topic, intervalMs, logger } = this.#parts;
    if (this.#checking !== undefined || performance.now() < this.#dueAtMs) return;
    this.#dueAtMs = performance.now() + intervalMs;
    this.#checking = this.#check()
      .catch((err: unknown) => {
        logger.warn({ err, topic }, 'the check for skipped messages failed; retrying');
      })
      .finally(() => {
        this.#checking = undefined;
      });
  }

  async awaitCheck(): Promise<void> {
    if (this.#checking !== undefined) await settleWithin(this.#checking, MAX_WAIT_MS, () => undefined);
  }

  /** Never rejects. The next check tries again, and logs a failure. */
  async store(partition: number, state: PartitionState): Promise<void> {
    await settleWithin(Promise.allSettled([this.#store(partition, state)]), MAX_WAIT_MS, () => undefined);
  }

  async close(): Promise<void> {
    await this.#admin.close();
    await this.awaitCheck();
  }

  async #store(partition: number, { unstored }: PartitionState): Promise<void> {
    if (this.#topic === undefined || unstored === undefined || unstored.end <= unstored.from) return;
    const { from, end } = unstored;
    await this.#parts.offsets.pass(this.#topic, { partition, from, end });
    unstored.from = Math.max(unstored.from, end);
  }

  /** Reading goes on meanwhile, so each figure is taken before the one that must not be below it. */
  async #check(): Promise<void> {
    const { topic: name, groupId, offsets, partitions, logger } = this.#parts;
    const topic = (this.#topic ??= { topic: name, clusterId: await this.#admin.use(fetchClusterId) });
    const committed = await this.#admin.use((admin) => committedOffsets(admin, name, groupId));
    const readers = [];
    for (const [partition, state] of partitions.list()) {
      // If offsets can't be stored, the check ends here. It would otherwise go back again and again.
      await this.#store(partition, state);
      readers.push({ partition, state, from: state.unstored?.from ?? Number(committed.get(partition) ?? 0) });
    }
    const stored = await this.#compareWithLog(topic, await offsets.find(topic), committed);
    for (const { partition, state, from } of readers) {
      const next = stored.get(partition) ?? from;
      if (next >= from || !partitions.isCurrent(partition, state)) continue;
      logger.warn(
        { topic: name, partition, from: next, end: from },
        'reading messages that may have been skipped',
      );
      partitions.goBack(partition, next);
    }
  }

  /** Records gaps, and begins unknown partitions at the group's offset. Returns the offsets that their partitions still have. */
  async #compareWithLog(
    topic: ClusterTopic,
    stored: ReadonlyMap<number, number>,
    committed: ReadonlyMap<number, string>,
  ): Promise<ReadonlyMap<number, number>> {
    const { offsets, logger } = this.#parts;
    const kept = await this.#admin.use((admin) => fetchRanges(admin, topic.topic));
    for (const { partition, from, end } of kept.filter((range) => !stored.has(range.partition))) {
      const ofGroup = Number(committed.get(partition) ?? from);
      const first = ofGroup > end ? from : ofGroup;
      await offsets.pass(topic, { partition, from: first, end: first });
    }
    const gaps = await offsets.recordGaps(topic, stored, kept);
    for (const gap of gaps)
      logger.error(gap, 'Kafka has lost messages that may be unread: run "tekil recover"');
    return new Map([...stored, ...gaps.map(({ partition, low }) => [partition, low] as const)]);
  }
}

import type { Admin } from 'kafkajs';
import type { KeptClient } from '../kafka/connections';
import type { ExecutionFeed } from '../kafka/topics';

interface WatchParts extends ExecutionFeed {
  readonly admin: KeptClient<Admin>;
  /** Gets a partition, and the offset up to which it had been read. */
  readonly onLost: (partition: number, offset: string) => Promise<void>;
}

/** Kafka's answer for a partition without an offset. One that kafkajs has reset is -2. */
const NO_OFFSET = '-1';

/**
 * Notices that the group's offsets are gone, which Kafka deletes together with their topic. Unlike the state of a partition, its
 * memory outlasts the rebalance that follows.
 */
export class LostOffsets {
  readonly #parts: WatchParts;
  #known: ReadonlyMap<number, string> = new Map();

  constructor(parts: WatchParts) {
    this.#parts = parts;
  }

  /** Must get each reading of the offsets before anything is committed after it. If it throws, the next call finds the loss again. */
  async compare(committed: ReadonlyMap<number, string>): Promise<void> {
    const missing = [...this.#known].filter(([partition]) => !committed.has(partition));
    if (missing.length > 0) {
      const { admin, topic, groupId, onLost } = this.#parts;
      const [group] = await admin.use((client) => client.fetchOffsets({ groupId, topics: [topic] }));
      const offsets = new Map(group?.partitions.map(({ partition, offset }) => [partition, offset]));
      const lost = missing.find(([partition]) => (offsets.get(partition) ?? NO_OFFSET) === NO_OFFSET);
      if (lost !== undefined) await onLost(...lost);
    }
    this.#known = committed;
  }
}

import type { Admin, PartitionOffset } from 'kafkajs';
import type { KeptClient } from '../kafka/connections';
import { committedOffsets, findCommitted } from '../kafka/consumer-lag';
import { copyGroupOf } from '../kafka/topic-reader';
import type { ExecutionFeed } from '../kafka/topics';
import { settleWithin } from '../platform/deadline';
import { coalesced } from '../platform/limiter';
import type { Logger } from '../platform/logger';

interface CopyParts extends ExecutionFeed {
  readonly admin: KeptClient<Admin>;
  readonly commitFor: (groupId: string, partitions: PartitionOffset[]) => Promise<void>;
  readonly logger: Logger;
}

/** The longest that fills wait for the copy. */
const MAX_WAIT_MS = 1_000;
/** Kafka forgets the offsets of a group without members after some days. */
const RENEW_AFTER_MS = 60_000;

/**
 * Keeps a copy of the relay's offsets in a second group, so that a reset of its own is noticed without a database. A copy that is
 * behind only causes duplicates. The group's name is among those that the relay's ACLs allow.
 */
export class OffsetCopy {
  readonly #parts: CopyParts;
  readonly #groupId: string;
  readonly #copyInTurn = coalesced(() => this.#copy());
  #renewAtMs = 0;
  #isFailing = false;

  constructor(parts: CopyParts) {
    this.#parts = parts;
    this.#groupId = copyGroupOf(parts.groupId);
  }

  /** Follows a commit. After a failure, fills don't wait for the copy until a renewal has succeeded. */
  async update(): Promise<void> {
    if (this.#isFailing) return;
    await settleWithin(this.#copyInTurn(), MAX_WAIT_MS, () => {
      this.#isFailing = true;
    });
  }

  /** Only a member of the relay's group may call it: nobody can reset a group that has one. */
  renewIfDue(): void {
    if (performance.now() < this.#renewAtMs) return;
    this.#renewAtMs = performance.now() + RENEW_AFTER_MS;
    void this.#copyInTurn();
  }

  /** Returns the copied offset of each partition in which the relay's group is ahead of it. */
  async findSkipped(): Promise<PartitionOffset[]> {
    const { admin, topic, groupId, logger } = this.#parts;
    const own = await admin.use((client) => committedOffsets(client, topic, groupId));
    const copied = await admin.use((client) => findCommitted(client, { topic, groupId: this.#groupId }));
    const skipped = listOf(copied).filter(
      ({ partition, offset }) => BigInt(own.get(partition) ?? 0) > BigInt(offset),
    );
    if (skipped.length > 0) logger.warn({ topic, skipped }, 'reading messages that may have been skipped');
    return skipped;
  }

  async #copy(): Promise<void> {
    const { admin, topic, groupId, commitFor, logger } = this.#parts;
    try {
      await commitFor(
        this.#groupId,
        listOf(await admin.use((client) => committedOffsets(client, topic, groupId))),
      );
      this.#isFailing = false;
    } catch (err) {
      this.#isFailing = true;
      logger.warn({ err, groupId: this.#groupId }, 'the offsets could not be copied; see "tekil kafka-acls"');
    }
  }
}

function listOf(offsets: ReadonlyMap<number, string>): PartitionOffset[] {
  return Array.from(offsets, ([partition, offset]) => ({ partition, offset }));
}

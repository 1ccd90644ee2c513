/**
 * Before a consumer fetches anything, kafkajs asks the leaders where all partitions without a committed offset begin. One partition
 * without a leader would stop the others. Now it gets its offset when it has a leader again, and isn't fetched until then.
 */
import type Cluster from 'kafkajs/src/cluster';
import OffsetManager from 'kafkajs/src/consumer/offsetManager';
import { leaderlessOf } from '../topic-safety';

/** No request fails for such a partition, so kafkajs would keep its metadata, by default for five minutes. */
const LEADERLESS_METADATA_MAX_AGE_MS = 1_000;

const { resolveOffsets } = OffsetManager.prototype;
OffsetManager.prototype.resolveOffsets = function () {
  const withLeaders = Object.entries(this.memberAssignment).map(([topic, partitions]) => {
    const leaderless = leaderlessOf(this.cluster.findTopicPartitionMetadata(topic));
    if (leaderless.length > 0) expireMetadataSoon(this.cluster);
    return [topic, partitions.filter((partition) => !leaderless.includes(partition))] as const;
  });
  // Other fetchers use the manager meanwhile, and must see the whole assignment.
  const memberAssignment = { value: Object.fromEntries(withLeaders) };
  return resolveOffsets.call(Object.create(this, { memberAssignment }) as OffsetManager);
};

function expireMetadataSoon({ brokerPool }: Cluster): void {
  const soonMs = Date.now() + LEADERLESS_METADATA_MAX_AGE_MS;
  brokerPool.metadataExpireAt = Math.min(brokerPool.metadataExpireAt ?? 0, soonMs);
}

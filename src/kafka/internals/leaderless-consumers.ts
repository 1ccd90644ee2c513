/**
 * Before a consumer fetches anything, kafkajs asks the leaders where all partitions without a committed offset begin. One partition
 * without a leader would stop the others. Now it gets its offset when it has a leader again, and isn't fetched until then.
 */
import OffsetManager from 'kafkajs/src/consumer/offsetManager';
import { leaderlessOf } from '../topic-safety';

const { resolveOffsets } = OffsetManager.prototype;
OffsetManager.prototype.resolveOffsets = function () {
  const withLeaders = Object.entries(this.memberAssignment).map(([topic, partitions]) => {
    const leaderless = leaderlessOf(this.cluster.findTopicPartitionMetadata(topic));
    return [topic, partitions.filter((partition) => !leaderless.includes(partition))] as const;
  });
  // Other fetchers use the manager meanwhile, and must see the whole assignment.
  const memberAssignment = { value: Object.fromEntries(withLeaders) };
  return resolveOffsets.call(Object.create(this, { memberAssignment }) as OffsetManager);
};

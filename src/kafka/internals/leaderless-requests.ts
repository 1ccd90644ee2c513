/**
 * With partial-metadata.ts, kafkajs would look for the broker -1, and wouldn't wait for an election. Now a request that needs a
 * partition without a leader is retried, and then fails as a whole with that partition's name. No reader can take it for empty.
 */
import Cluster from 'kafkajs/src/cluster';
import { noLeaderError, protocolErrorType } from '../errors';
import { NO_LEADER } from '../topic-safety';

/** The answers to a request that has reached no leader. */
const LEADER_ERRORS: ReadonlySet<string | undefined> = new Set([
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_FOR_PARTITION',
  'UNKNOWN_TOPIC_OR_PARTITION',
]);

const { findLeaderForPartitions, fetchTopicsOffset } = Cluster.prototype;

Cluster.prototype.findLeaderForPartitions = function (topic, partitions) {
  const byLeader = findLeaderForPartitions.call(this, topic, partitions);
  const leaderless = byLeader[NO_LEADER]?.[0];
  if (leaderless !== undefined) throw noLeaderError(topic, leaderless);
  return byLeader;
};

Cluster.prototype.fetchTopicsOffset = function (topics) {
  return this.retrier(async (giveUp) => {
    try {
      return await fetchTopicsOffset.call(this, topics);
    } catch (error) {
      const type = protocolErrorType(error);
      if (!LEADER_ERRORS.has(type)) return giveUp(error);
      // Only the metadata decides that a topic is missing. A broker that has just started may not know it yet.
      await this.refreshMetadata().catch(giveUp);
      if (type === 'LEADER_NOT_AVAILABLE') throw error;
      throw noLeaderError(topics.map(({ topic }) => topic).join(' or '));
    }
  });
};

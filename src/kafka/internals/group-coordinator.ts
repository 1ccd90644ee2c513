/**
 * A consumer whose coordinator was lost can't leave its group. The new coordinator would let nobody read until it has waited a whole
 * session for it. kafkajs has the request with which its successor can remove it, but doesn't offer it. Nor does it
 * offer a commit from outside the group, or the group's offsets without two further requests.
 */
import {
  KafkaJSProtocolError,
  PartitionAssigners,
  type Broker,
  type Cluster,
  type PartitionAssigner,
  type PartitionOffset,
  type TopicOffsets,
} from 'kafkajs';

type Member = Readonly<Record<'groupId' | 'memberId', string>>;

interface Coordinator extends Broker {
  leaveGroup(member: Member): Promise<unknown>;
}

export interface CoordinatorAccess {
  /** For the configuration of one consumer. kafkajs shows its connections only to its assigners. */
  readonly partitionAssigners: PartitionAssigner[];
  /** Uses the connections of that consumer. @throws if the coordinator isn't ready */
  readonly removeMember: (member: Member) => Promise<void>;
  /** Commits before the consumer joins. Has no effect if the group has members, whose offsets then count. */
  readonly commitIfEmpty: (groupId: string, offsets: TopicOffsets) => Promise<void>;
  /** Lists a group's offsets on a topic. It takes one request, once the coordinator is known. Only for the consumer's own group. */
  readonly fetchOffsets: (groupId: string, topic: string) => Promise<PartitionOffset[]>;
}

export function reachCoordinator(
  assigners: readonly PartitionAssigner[] = [PartitionAssigners.roundRobin],
): CoordinatorAccess {
  let cluster: Cluster;
  let known: Broker | undefined;
  return {
    partitionAssigners: assigners.map((create): PartitionAssigner => (parts) => {
      ({ cluster } = parts);
      return create(parts);
    }),
    commitIfEmpty: async (groupId, offsets) => {
      const coordinator = await cluster.findGroupCoordinator({ groupId });
      const request = { groupId, groupGenerationId: -1, memberId: '', topics: [offsets] };
      await coordinator.offsetCommit(request).catch(ignoreRefusal);
    },
    fetchOffsets: async (groupId, topic) => {
      const coordinator =
        known?.isConnected() === true ? known : await cluster.findGroupCoordinator({ groupId });
      known = coordinator;
      // No topics means all of them, and so needs no list of partitions.
      const { responses } = await coordinator.offsetFetch({ groupId, topics: [] }).catch((error: unknown) => {
        // Another broker may have become the coordinator.
        known = undefined;
        throw error;
      });
      return responses.find((each) => each.topic === topic)?.partitions ?? [];
    },
    removeMember: async (member) => {
      const coordinator = (await cluster.findGroupCoordinator(member)) as Coordinator;
      // Mostly the refusal says that it has left by itself.
      await coordinator.leaveGroup(member).catch(ignoreRefusal);
    },
  };
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof KafkaJSProtocolError) || error.retriable) throw error;
}

/**
 * A consumer whose coordinator was lost can't leave its group. The new coordinator would let nobody read until it has waited a whole
 * session for it. kafkajs has the request with which its successor can remove it, but doesn't offer it.
 */
import {
  KafkaJSProtocolError,
  PartitionAssigners,
  type Broker,
  type Cluster,
  type PartitionAssigner,
} from 'kafkajs';

type Member = Readonly<Record<'groupId' | 'memberId', string>>;

interface Coordinator extends Broker {
  leaveGroup(member: Member): Promise<unknown>;
}

interface CoordinatorAccess {
  /** For the configuration of one consumer. kafkajs shows its connections only to its assigners. */
  readonly partitionAssigners: PartitionAssigner[];
  /** Uses the connections of that consumer. @throws if the coordinator isn't ready */
  readonly removeMember: (member: Member) => Promise<void>;
}

export function reachCoordinator(
  assigners: readonly PartitionAssigner[] = [PartitionAssigners.roundRobin],
): CoordinatorAccess {
  let cluster: Cluster;
  return {
    partitionAssigners: assigners.map((create): PartitionAssigner => (parts) => {
      ({ cluster } = parts);
      return create(parts);
    }),
    removeMember: async (member) => {
      const coordinator = (await cluster.findGroupCoordinator(member)) as Coordinator;
      await coordinator.leaveGroup(member).catch((error: unknown) => {
        // Mostly the refusal says that it has left by itself.
        if (!(error instanceof KafkaJSProtocolError) || error.retriable) throw error;
      });
    },
  };
}

import {
  AssignerProtocol,
  PartitionAssigners,
  type MemberDescription,
  type PartitionAssigner,
} from 'kafkajs';

/** The default assigner of kafkajs. Its subscription also carries a mark, which anybody who may describe the group can read. */
export function markingAssigner(mark: string): PartitionAssigner {
  return (config) => {
    const assigner = PartitionAssigners.roundRobin(config);
    const { name, version } = assigner;
    return {
      ...assigner,
      protocol: ({ topics }) => ({
        name,
        metadata: AssignerProtocol.MemberMetadata.encode({ version, topics, userData: Buffer.from(mark) }),
      }),
    };
  };
}

/** Reads a member's subscription. It is empty while the group rebalances. */
export function subscriptionOf({ memberMetadata }: MemberDescription): {
  topics: readonly string[];
  mark: string;
} {
  try {
    const { topics = [], userData } = AssignerProtocol.MemberMetadata.decode(memberMetadata) ?? {};
    return { topics, mark: userData?.toString() ?? '' };
  } catch {
    // Groups of other programs, such as Kafka Connect, have other formats.
    return { topics: [], mark: '' };
  }
}

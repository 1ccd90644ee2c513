/** The modules with which kafkajs finds leaders and offsets, as far as they are used here. */

declare module 'kafkajs/src/protocol/requests/metadata' {
  import type { BrokerMetadata } from 'kafkajs';
  interface Exchange {
    /** `parse` rejects if the decoded answer contains an error. */
    readonly response: { parse: (metadata: BrokerMetadata) => Promise<BrokerMetadata> };
  }
  const metadataRequest: {
    readonly versions: readonly string[];
    protocol(options: { version: string }): (request: { topics: string[] }) => Exchange;
  };
  export = metadataRequest;
}

declare module 'kafkajs/src/cluster' {
  import type { BrokerMetadata, PartitionMetadata } from 'kafkajs';
  /** The brokers and the metadata of one client. */
  class Cluster {
    /** The time is in milliseconds since 1970; null counts as expired. */
    readonly brokerPool: { metadataExpireAt: number | null };
    /** Repeats `attempt` as `createKafka` allows, unless it has called `giveUp`. */
    retrier(attempt: (giveUp: (error: unknown) => unknown) => Promise<unknown>): Promise<unknown>;
    refreshMetadata(): Promise<void>;
    findTopicPartitionMetadata(topic: string): PartitionMetadata[];
    metadata: (this: Cluster, options?: object) => Promise<BrokerMetadata | null>;
    /** Groups partitions by the id of their leader. */
    findLeaderForPartitions: (this: Cluster, topic: string, partitions: number[]) => Record<number, number[]>;
    fetchTopicsOffset: (this: Cluster, topics: readonly { readonly topic: string }[]) => Promise<unknown>;
  }
  export = Cluster;
}

declare module 'kafkajs/src/consumer/offsetManager' {
  import type Cluster from 'kafkajs/src/cluster';
  /** The offsets of a consumer between two rebalances. */
  class OffsetManager {
    readonly cluster: Cluster;
    /** The consumer's partitions, by topic. */
    readonly memberAssignment: Readonly<Record<string, readonly number[]>>;
    /** Finds the first offset to fetch for each partition that has none yet. */
    resolveOffsets: (this: OffsetManager) => Promise<void>;
    readonly groupId: string;
    /** Overwrites the committed offset after a fetch that was out of range. */
    setDefaultOffset: (this: OffsetManager, target: { readonly partition: number }) => Promise<void>;
  }
  export = OffsetManager;
}

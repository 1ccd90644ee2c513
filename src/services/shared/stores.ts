import type { Config } from '../../config/config';
import { topicNames } from '../../kafka/topics';
import type { Logger } from '../../platform/logger';
import type { Stores } from '../../recovery/recovery-parts';
import { createKafkaClient, executionFeeds } from './kafka-settings';

/** Adds a Kafka client, and the settings that src/recovery needs, to the connections of a process. */
export function storesOf<T extends Pick<Stores, 'pool' | 'temporal'> & { readonly logger: Logger }>(
  config: Config,
  clientId: string,
  connections: T,
): T & Stores {
  return {
    ...connections,
    kafka: createKafkaClient(config, connections.logger, clientId),
    topics: topicNames(config.KAFKA_TOPIC_PREFIX),
    executionFeeds: executionFeeds(config),
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    rpcTimeoutMs: config.TEMPORAL_RPC_TIMEOUT_MS,
  };
}

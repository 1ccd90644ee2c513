import type { Kafka } from 'kafkajs';
import { createKafka, type KafkaServers } from '../../kafka/client';
import { createAcknowledgedProducer, type AcknowledgedProducer } from '../../kafka/producers';
import { topicNames } from '../../kafka/topics';
import type { Logger } from '../../platform/logger';

/** How an adapter reaches Tekil. */
export interface AdapterKafka extends KafkaServers {
  /** KAFKA_TOPIC_PREFIX of the installation. */
  readonly topicPrefix?: string | undefined;
  /** The topic of the adapter's source with its prefix, if EXECUTION_SOURCES gives it one of its own. */
  readonly executionTopic?: string | undefined;
}

export interface AdapterConnection {
  readonly kafka: Kafka;
  readonly producer: AcknowledgedProducer;
  /** Separate, because a refusal ends a connection and fails its health check. */
  readonly movementProducer: AcknowledgedProducer;
  readonly commandTopic: string;
  readonly executionTopic: string;
}

const REQUEST_TIMEOUT_MS = 5_000;

export function connectToKafka(
  { topicPrefix = '', executionTopic, ...servers }: AdapterKafka,
  clientId: string,
  logger: Logger,
): AdapterConnection {
  const kafka = createKafka({ ...servers, clientId, requestTimeoutMs: REQUEST_TIMEOUT_MS }, logger);
  const { venueCommands, executions } = topicNames(topicPrefix);
  return {
    kafka,
    producer: createAcknowledgedProducer(kafka, REQUEST_TIMEOUT_MS),
    movementProducer: createAcknowledgedProducer(kafka, REQUEST_TIMEOUT_MS, { retries: 1 }),
    commandTopic: venueCommands,
    executionTopic: executionTopic ?? executions,
  };
}

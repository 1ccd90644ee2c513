import { randomUUID } from 'node:crypto';
import type { Admin, Kafka, KafkaMessage, Message } from 'kafkajs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { createKafka } from '../../src/kafka/client';
import { ensureTopics, topicNames, type TopicNames } from '../../src/kafka/topics';
import { silentLogger } from '../../src/platform/logger';
import { serverAddress } from './environment';
import { aMessage } from './execution-events';
import { waitFor } from './wait-for';

/** Topics on a real broker that belong to one test. */
export interface TestTopics {
  readonly brokers: readonly string[];
  readonly prefix: string;
  readonly names: TopicNames;
  readonly kafka: Kafka;
  readonly admin: Admin;
  /** Publishes raw messages to `executions`, in order. */
  publish(messages: readonly Message[]): Promise<void>;
  publishEvents(events: readonly ExecutionEvent[]): Promise<void>;
  /** The lag of a group on `executions`, over all partitions. */
  lagOf(groupId: string): Promise<number>;
  /** Collects every message of a topic, from its beginning. */
  listen(
    topic: string,
  ): Promise<{ readonly messages: readonly KafkaMessage[]; readonly stop: () => Promise<void> }>;
  /** Reads a topic from its beginning until `count` messages have arrived. */
  read(topic: string, count: number): Promise<KafkaMessage[]>;
  /** Closes the connections and leaves the topics. */
  close(): Promise<void>;
  drop(): Promise<void>;
}

/** Even if all belong to one partition, the broker doesn't refuse so many executions as too large. */
const MAX_PUBLISHED = 1_000;

export async function createTestTopics(
  partitions = 3,
  prefix = `test-${randomUUID()}.`,
): Promise<TestTopics> {
  const brokers = serverAddress('KAFKA_BROKERS').split(',');
  const logger = silentLogger();
  await ensureTopics({ brokers, prefix, partitions, replicationFactor: brokers.length }, logger);
  const kafka = createKafka({ brokers, clientId: prefix, requestTimeoutMs: 5_000 }, logger);
  const names = topicNames(prefix);
  const admin = kafka.admin();
  await admin.connect();
  const producer = createAcknowledgedProducer(kafka, 10_000);
  const publish = async (messages: readonly Message[]): Promise<void> => {
    for (let start = 0; start < messages.length; start += MAX_PUBLISHED)
      await producer.send(names.executions, messages.slice(start, start + MAX_PUBLISHED));
  };
  const close = async (): Promise<void> => {
    await producer.close();
    await admin.disconnect();
  };
  return {
    brokers,
    prefix,
    names,
    kafka,
    admin,
    publish,
    publishEvents: (events) => publish(events.map((event) => aMessage(event))),
    lagOf: (groupId) => lagOf(admin, groupId, names.executions),
    listen: (topic) => listen(kafka, topic),
    read: async (topic, count) => {
      const { messages, stop } = await listen(kafka, topic);
      try {
        await waitFor(`${count} messages on ${topic}`, () => messages.length >= count);
        return [...messages];
      } finally {
        await stop();
      }
    },
    close,
    drop: async () => {
      await admin.deleteTopics({
        topics: (await admin.listTopics()).filter((topic) => topic.startsWith(prefix)),
      });
      await close();
    },
  };
}

async function lagOf(admin: Admin, groupId: string, topic: string): Promise<number> {
  const ends = await admin.fetchTopicOffsets(topic);
  const [committed] = await admin.fetchOffsets({ groupId, topics: [topic] });
  return ends.reduce((lag, { partition, high }) => {
    const offset = committed?.partitions.find((entry) => entry.partition === partition)?.offset ?? '-1';
    return lag + Number(high) - Math.max(Number(offset), 0);
  }, 0);
}

async function listen(kafka: Kafka, topic: string) {
  const consumer = kafka.consumer({ groupId: `reader-${randomUUID()}`, maxWaitTimeInMs: 100 });
  const messages: KafkaMessage[] = [];
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    eachMessage: ({ message }) => {
      messages.push(message);
      return Promise.resolve();
    },
  });
  return { messages, stop: () => consumer.disconnect() };
}

/**
 * A program that creates a topic again, waits until the broker has deleted the offsets that a group had committed on the
 * old one, and publishes messages. A test runs it synchronously, so that its own consumer never sees the topic empty.
 */
import { z } from 'zod';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { committedOffsets } from '../../src/kafka/consumer-lag';
import { createKafka } from '../../src/kafka/client';
import { silentLogger } from '../../src/platform/logger';
import { waitFor } from '../support/wait-for';

/** A busy broker deletes them late. */
const OFFSETS_DELETED_TIMEOUT_MS = 60_000;

const input = z
  .object({
    brokers: z.array(z.string()),
    topic: z.string(),
    groupId: z.string(),
    partitions: z.number(),
    messages: z.array(z.object({ key: z.string(), value: z.string() })),
  })
  .parse(JSON.parse(process.argv[2] ?? ''));

async function main(): Promise<void> {
  const { brokers, topic, groupId, partitions, messages } = input;
  const kafka = createKafka({ brokers, clientId: 'recreate-topic', requestTimeoutMs: 5_000 }, silentLogger());
  const admin = kafka.admin();
  const producer = createAcknowledgedProducer(kafka, 10_000);
  await admin.connect();
  try {
    await waitFor('the new topic', async () => {
      // The result is false if an earlier attempt created the topic but failed afterwards. That is fine.
      await admin.createTopics({ topics: [{ topic, numPartitions: partitions }] });
      return true;
    });
    await waitFor(
      'the old offsets to be deleted',
      async () => (await committedOffsets(admin, topic, groupId)).size === 0,
      OFFSETS_DELETED_TIMEOUT_MS,
    );
    await waitFor('the events to be published', async () => {
      await producer.send(topic, messages);
      return true;
    });
  } finally {
    await Promise.all([producer.close(), admin.disconnect()]);
  }
}

void main();

import { join } from 'node:path';
import { readConsumerLag } from '../../src/kafka/consumer-lag';
import { fetchRanges } from '../../src/kafka/topic-reader';
import type { TestTopics } from '../support/kafka-topics';
import { startService, type ServiceProcess } from '../support/service-process';
import { waitFor } from '../support/wait-for';

/** Creates a firm's topic beside Tekil's, and starts relays for it. */
export async function createFirmTopic({ admin, brokers, prefix }: TestTopics, numPartitions: number) {
  const topic = `${prefix}trades`;
  // Some messages have old times.
  const configEntries = [{ name: 'retention.ms', value: '-1' }];
  await admin.createTopics({ topics: [{ topic, numPartitions, configEntries }], waitForLeaders: false });
  await waitFor('the topic', async () => (await fetchRanges(admin, topic)).length > 0);
  const groupId = `tekil-fill-relay.${topic}.${prefix}executions`;
  const relays: ServiceProcess[] = [];
  return {
    topic,
    groupId,
    startRelay: async (env: Readonly<Record<string, string>> = {}) => {
      const relay = await startService('dist/src/services/fill-relay.js', {
        KAFKA_BROKERS: brokers.join(),
        KAFKA_TOPIC_PREFIX: prefix,
        FILL_TOPIC: topic,
        FILL_DECODER: join(__dirname, 'faulty-decoder.mjs'),
        FILL_SOURCE: 'DESK',
        FILL_START: '2020-01-01T00:00:00Z',
        ...env,
      });
      relays.push(relay);
      return relay;
    },
    awaitEnd: (group = groupId) =>
      waitFor('the relay to commit the whole topic', async () =>
        (await readConsumerLag(admin, topic, group)).every(({ lag }) => lag === 0n),
      ),
    killRelays: () => Promise.all(relays.map((relay) => relay.kill())),
  };
}

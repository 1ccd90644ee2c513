import { randomUUID } from 'node:crypto';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { silentLogger } from '../../src/platform/logger';
import type { AdapterKafka } from '../../src/venues/kit';
import type { Commission } from '../../src/venues/simulated/commission';
import { serveSimulatedVenue, type ServedVenue as Served } from '../../src/venues/simulated/serve-venue';
import type { SimulatedVenue } from '../../src/venues/simulated/simulated-venue';
import type { TestTopics } from '../support/kafka-topics';
import { createEmptyDatabase } from '../support/test-database';

export type ServedVenue = Served &
  Pick<SimulatedVenue, 'orderOf'> & {
    /** Starts it again with the same journal. Only `orderOf` and `stop` follow. */
    readonly restart: () => Promise<void>;
  };

/**
 * Starts a simulated venue in this process, with a journal of its own. The market is at 1.08.
 * @param change how it connects to Kafka
 */
export async function startServedVenue(
  topics: TestTopics,
  change: Partial<AdapterKafka> = {},
  groupId = `venue-${randomUUID()}`,
  source = 'SIM',
  commission?: Commission,
): Promise<ServedVenue> {
  const database = await createEmptyDatabase();
  const producer = createAcknowledgedProducer(topics.kafka, 5_000);
  const serve = () =>
    serveSimulatedVenue({
      source,
      groupId,
      commission,
      databaseUrl: database.url,
      kafka: { brokers: topics.brokers, topicPrefix: topics.prefix, ...change },
      lastQuote: () => ({ bid: 1.08, ask: 1.08 }),
      publish: (messages) => producer.send(topics.names.executions, messages),
      logger: silentLogger(),
      onFatal: (error) => {
        throw error;
      },
    });
  let served = await serve();
  return {
    ...served,
    restart: async () => {
      await served.stop();
      served = await serve();
    },
    orderOf: (key) => served.venue.orderOf(key),
    stop: async () => {
      await served.stop();
      await producer.close();
      await database.drop();
    },
  };
}

import type { Kafka } from 'kafkajs';
import { loadAdapterConfig } from '../config/config';
import { executionEvent, type ExecutionEvent } from '../contracts/execution-event';
import { venueCommand } from '../contracts/venue-command';
import { createAcknowledgedProducer } from '../kafka/producers';
import { parseValue, readTail } from '../kafka/topic-reader';
import { topicNames } from '../kafka/topics';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { showProbeIn } from '../platform/probe/show-result';
import { startControlApi, type RawMessage } from '../venues/simulated/control-api';
import { serveSimulatedVenue, type ServedVenueOptions } from '../venues/simulated/serve-venue';
import type { VenueRecords } from '../venues/simulated/venue-records';
import { awaitJournal } from './shared/await-installation';
import { awaitServers } from './shared/await-servers';
import { awaitTopics, createKafkaClient, executionTopicOf, kafkaServers } from './shared/kafka-settings';
import { openAdminServer } from './shared/process-resources';
import { openSimulatedFeed } from './shared/simulated-feed';
import { traceOrders } from './shared/tracing';

/** Messages of each topic that the venue remembers without its journal. */
const MAX_RECORDS = 100_000;

/** The simulated venue with its venue adapter, quote feed and control API, for demonstrations and tests. */
export async function runSimulatedVenue(): Promise<void> {
  const config = loadAdapterConfig();
  const logger = createLogger('simulated-venue', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'simulated-venue');
    const feed = await openSimulatedFeed(lifecycle, config);

    const topics = topicNames(config.KAFKA_TOPIC_PREFIX);
    const kafka = createKafkaClient(config, logger, 'tekil-simulated-venue');
    const producer = createAcknowledgedProducer(kafka, config.KAFKA_REQUEST_TIMEOUT_MS);
    lifecycle.started('producer of the control API', () => producer.close());
    const executionTopic = executionTopicOf(config, config.VENUE_SOURCE);
    const publish = (messages: readonly RawMessage[]) => producer.send(executionTopic, messages);
    const options: ServedVenueOptions = {
      source: config.VENUE_SOURCE,
      groupId: config.VENUE_GROUP_ID,
      databaseUrl: config.VENUE_DATABASE_URL ?? config.DATABASE_URL,
      keepEndedOrdersMs: config.VENUE_KEEP_ENDED_ORDERS_MS,
      kafka: { ...kafkaServers(config), topicPrefix: config.KAFKA_TOPIC_PREFIX, executionTopic },
      lastQuote: (symbol) => feed.lastQuote(symbol),
      commission: config.VENUE_COMMISSION,
      publish,
      readRecords: () =>
        readRecords(kafka, [topics.venueCommands, executionTopic], config.VENUE_SOURCE).catch(
          (error: unknown) => {
            if (!/not authorized/i.test(String(error))) throw error;
            logger.warn(
              { err: error },
              'the venue may not read the topics, so it forgets what its journal forgets',
            );
            return { commands: [], executions: [] };
          },
        ),
      logger,
      onFatal: fail,
      onProbe: showProbeIn(metrics),
    };
    // The kit checks the pin, too, but only after the topics were created.
    await awaitJournal(lifecycle, { config, logger, metrics }, options);
    await awaitTopics(config, logger);
    const served = await awaitServers(() => serveSimulatedVenue(options), logger);
    lifecycle.started('venue', served.stop);

    const address = { host: config.VENUE_CONTROL_HOST, port: config.VENUE_CONTROL_PORT };
    const control = await startControlApi(address, { ...served, publish, feed, logger });
    lifecycle.started('control API', control.close);
    logger.info({ host: address.host, port: control.port }, 'the control API is listening');
    const { kafka: publishing, ...sending } = served.checks;
    await openAdminServer(lifecycle, config, { logger, metrics }, sending, { kafka: publishing });
  });
}

async function readRecords(
  kafka: Kafka,
  [commandTopic, executionTopic]: readonly [string, string],
  source: string,
): Promise<VenueRecords> {
  const commands: VenueRecords['commands'][number][] = [];
  const executions: ExecutionEvent[] = [];
  await Promise.all([
    readTail(kafka, commandTopic, MAX_RECORDS, (messages) => {
      for (const { value, timestamp } of messages) {
        const command = parseValue(venueCommand, value);
        if (command !== undefined)
          commands.push({ ...command, sentAt: new Date(Number(timestamp)).toISOString() });
      }
    }),
    readTail(kafka, executionTopic, MAX_RECORDS, (messages) => {
      for (const { value } of messages) {
        const event = parseValue(executionEvent, value);
        if (event?.source === source) executions.push(event);
      }
    }),
  ]);
  return { commands, executions };
}

if (require.main === module) void runSimulatedVenue();

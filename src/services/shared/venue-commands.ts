import { findDueWork } from '../../db/due-work';
import { claimTurn } from '../../db/turns';
import { venueTopics } from '../../kafka/topics';
import { createVenueCommandProducer, type VenueCommandProducer } from '../../kafka/venue-commands';
import { claimOrAssume } from '../tasks/shared-turns';
import { awaitedWork, startTasks } from '../tasks/start-task';
import type { ProcessParts, SendingParts } from '../tasks/task';
import { startWorkWatch } from '../tasks/work-watch';
import { createKafkaClient } from './kafka-settings';
import { poolOf } from './process-resources';
import { startPublicationTimes } from './publication-times';

/** What sends commands to the venues in a process with an order worker. */
export type VenueCommands = SendingParts & { readonly producer: VenueCommandProducer };

/** Call it before connecting to Temporal: cancels and the orders of groups are published while the process waits for it. */
export function startVenueCommands(
  parts: ProcessParts,
  program: 'order-api' | 'order-worker',
): VenueCommands {
  const { lifecycle, config, logger, metrics } = parts;
  const pool = poolOf(parts, 'groups');
  const times = startPublicationTimes(pool, logger);
  lifecycle.started('times of publications', times.stop);
  const options = {
    topicOf: (venue: string) => venueTopics(config.KAFKA_TOPIC_PREFIX, venue).venueCommands,
    timeoutMs: config.KAFKA_PUBLISH_TIMEOUT_MS,
    onAcknowledged: times.note,
  };
  const kafka = createKafkaClient(config, logger, 'tekil-orders');
  const producer = createVenueCommandProducer(kafka, options, metrics);
  lifecycle.started('venue command producer', () => producer.close());
  const awaited = awaitedWork(program);
  const watch = startWorkWatch(lifecycle, logger, () => findDueWork(pool, awaited));
  const claim = claimOrAssume((task, intervalMs) => claimTurn(pool, task, intervalMs), logger);
  const sending = { ...parts, producer, watch, claimTurn: claim };
  startTasks('worker at once', sending);
  return sending;
}

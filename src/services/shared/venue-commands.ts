import type { Config } from '../../config/config';
import { venueTopics } from '../../kafka/topics';
import { createVenueCommandProducer, type VenueCommandProducer } from '../../kafka/venue-commands';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { startCancelPublisher, type CancelPublisher } from '../tasks/cancels';
import { startGroupPlanner, type GroupPlanner } from '../tasks/order-groups';
import { createKafkaClient } from './kafka-settings';

/** What sends commands to the venues in a process with an order worker. */
export interface VenueCommands {
  readonly producer: VenueCommandProducer;
  readonly cancels: CancelPublisher;
  readonly groups: GroupPlanner;
}

/** Call it before connecting to Temporal: cancels and the orders of groups are published while the process waits for it. */
export function startVenueCommands(
  lifecycle: Lifecycle,
  parts: { readonly config: Config; readonly logger: Logger; readonly metrics: Metrics },
): VenueCommands {
  const { config, logger, metrics } = parts;
  const options = {
    topicOf: (venue: string) => venueTopics(config.KAFKA_TOPIC_PREFIX, venue).venueCommands,
    timeoutMs: config.KAFKA_PUBLISH_TIMEOUT_MS,
  };
  const kafka = createKafkaClient(config, logger, 'tekil-orders');
  const producer = createVenueCommandProducer(kafka, options, metrics);
  lifecycle.started('venue command producer', () => producer.close());
  const cancels = startCancelPublisher(lifecycle, { ...parts, producer });
  const groups = startGroupPlanner(lifecycle, { ...parts, producer, publishCancels: cancels.publish });
  return { producer, cancels, groups };
}

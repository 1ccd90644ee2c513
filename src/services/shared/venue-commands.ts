import type { Config } from '../../config/config';
import { findDueWork, type WatchingProgram } from '../../db/due-work';
import { claimTurn } from '../../db/turns';
import { venueTopics } from '../../kafka/topics';
import { createVenueCommandProducer, type VenueCommandProducer } from '../../kafka/venue-commands';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { startCancelPublisher, type CancelPublisher } from '../tasks/cancels';
import { openGroupPool, startGroupPlanner, type GroupPlanner } from '../tasks/order-groups';
import { claimOrAssume, type ClaimTurn } from '../tasks/shared-turns';
import { startWorkWatch, type WorkWatch } from '../tasks/work-watch';
import { createKafkaClient } from './kafka-settings';

/** What sends commands to the venues in a process with an order worker. */
export interface VenueCommands {
  readonly producer: VenueCommandProducer;
  readonly cancels: CancelPublisher;
  readonly groups: GroupPlanner;
  readonly watch: WorkWatch;
  readonly claimTurn: ClaimTurn;
}

/** Call it before connecting to Temporal: cancels and the orders of groups are published while the process waits for it. */
export function startVenueCommands(
  lifecycle: Lifecycle,
  parts: { readonly config: Config; readonly logger: Logger; readonly metrics: Metrics },
  program: WatchingProgram = 'order-worker',
): VenueCommands {
  const { config, logger, metrics } = parts;
  const options = {
    topicOf: (venue: string) => venueTopics(config.KAFKA_TOPIC_PREFIX, venue).venueCommands,
    timeoutMs: config.KAFKA_PUBLISH_TIMEOUT_MS,
  };
  const kafka = createKafkaClient(config, logger, 'tekil-orders');
  const producer = createVenueCommandProducer(kafka, options, metrics);
  lifecycle.started('venue command producer', () => producer.close());
  const pool = openGroupPool(lifecycle, config, logger);
  const watch = startWorkWatch(lifecycle, logger, () => findDueWork(pool, program));
  const claim = claimOrAssume((task, intervalMs) => claimTurn(pool, task, intervalMs), logger);
  const sending = { ...parts, producer, watch, claimTurn: claim };
  const cancels = startCancelPublisher(lifecycle, sending);
  const groups = startGroupPlanner(lifecycle, pool, { ...sending, publishCancels: cancels.publish });
  return { producer, cancels, groups, watch, claimTurn: claim };
}

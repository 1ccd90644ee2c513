import { recordHeartbeat } from '../../db/executions/booking-heartbeats';
import { unreadForMs, withoutStuckOrders, type TopicLook } from '../../domain/backlog';
import { MAIN_VENUE } from '../../domain/venue';
import { keepAdmin } from '../../kafka/connections';
import { readConsumerLag } from '../../kafka/consumer-lag';
import type { ExecutionFeed } from '../../kafka/topics';
import { executionFeeds } from '../shared/kafka-settings';
import { defineTask } from './task';

const PAUSE_MS = 1_000;
/** With an older backlog, the heartbeat stands still until fill-bridge is this close again. */
const KEPT_LOOKS = 30;

const venueOf = ({ venue = MAIN_VENUE }: ExecutionFeed): string => venue;

/** Nothing is recorded while Kafka or Temporal doesn't answer. */
export const bookingHeartbeats = defineTask({
  process: 'fill-bridge',
  work: 'record up to when reports are booked',
  pauseMs: PAUSE_MS,
  maxPauseMs: 2_000,
  alert: 'ticket',
  venues: (config) => executionFeeds(config).map(venueOf),
  create: (parts) => {
    // The next turn tries again.
    const kafka = keepAdmin(parts.kafka, { retry: { retries: 0 } });
    parts.lifecycle.started('heartbeat connection', kafka.close);
    const own = parts.feeds
      .filter((feed) => venueOf(feed) === parts.venue)
      .map((feed) => ({ ...feed, looks: [] as TopicLook[] }));
    return async () => {
      for (const feed of own) {
        const lags = await kafka.use((admin) => readConsumerLag(admin, feed.topic, feed.groupId));
        const partitions = withoutStuckOrders(lags, feed.consumer.listBypasses());
        feed.looks = [...feed.looks, { atMs: performance.now(), partitions }].slice(-KEPT_LOOKS);
        await feed.consumer.check();
      }
      await parts.checkTemporal();
      const unreadMs = Math.max(...own.map(({ looks }) => unreadForMs(looks, PAUSE_MS)));
      await recordHeartbeat(parts.pool, parts.venue, unreadMs);
    };
  },
});

import type { Kafka } from 'kafkajs';
import { recordHeartbeat } from '../../db/executions/booking-heartbeats';
import type { Pool } from '../../db/pool';
import { unreadForMs, withoutStuckOrders, type TopicLook } from '../../domain/backlog';
import { MAIN_VENUE } from '../../domain/venue';
import type { FeedConsumer } from '../../fill-bridge/feed-consumer';
import { keepAdmin } from '../../kafka/connections';
import { readConsumerLag } from '../../kafka/consumer-lag';
import type { ExecutionFeed } from '../../kafka/topics';
import type { Lifecycle } from '../../platform/lifecycle';
import { startTask, type TaskParts } from './start-task';
import { TASKS } from './task-list';

const { pauseMs: PAUSE_MS } = TASKS.booking_heartbeats;
/** With an older backlog, the heartbeat stands still until fill-bridge is this close again. */
const KEPT_LOOKS = 30;

interface HeartbeatParts extends TaskParts {
  readonly pool: Pool;
  readonly kafka: Kafka;
  readonly checkTemporal: () => Promise<void>;
}

interface ReadFeed extends ExecutionFeed {
  readonly consumer: FeedConsumer;
}

/** Starts to record up to when each venue's reports are booked. Nothing is recorded while Kafka or Temporal doesn't answer. */
export function startBookingHeartbeats(
  lifecycle: Lifecycle,
  parts: HeartbeatParts,
  feeds: readonly ReadFeed[],
): void {
  const venueOf = ({ venue = MAIN_VENUE }: ReadFeed): string => venue;
  for (const venue of new Set(feeds.map(venueOf))) {
    // The next turn tries again.
    const kafka = keepAdmin(parts.kafka, { retry: { retries: 0 } });
    lifecycle.started('heartbeat connection', kafka.close);
    const own = feeds
      .filter((feed) => venueOf(feed) === venue)
      .map((feed) => ({ ...feed, looks: [] as TopicLook[] }));
    startTask(lifecycle, parts, 'booking_heartbeats', async () => {
      for (const feed of own) {
        const lags = await kafka.use((admin) => readConsumerLag(admin, feed.topic, feed.groupId));
        const partitions = withoutStuckOrders(lags, feed.consumer.listBypasses());
        feed.looks = [...feed.looks, { atMs: performance.now(), partitions }].slice(-KEPT_LOOKS);
        await feed.consumer.check();
      }
      await parts.checkTemporal();
      const unreadMs = Math.max(...own.map(({ looks }) => unreadForMs(looks, PAUSE_MS)));
      await recordHeartbeat(parts.pool, venue, unreadMs);
    });
  }
}

import { recordBacklogs } from '../../db/orders/backlogs';
import { unreadLooks, type TopicLook } from '../../domain/backlog';
import { MAIN_VENUE } from '../../domain/venue';
import { keepAdmin } from '../../kafka/connections';
import { readConsumerLag } from '../../kafka/consumer-lag';
import { findGroup } from '../../kafka/group-names';
import { createKafkaClient, executionFeeds } from '../shared/kafka-settings';
import { defineTask } from './task';

/** Records which venues have reports that fill-bridge has left unread from one look to the next. */
export const venueBacklogs = defineTask({
  process: 'order-worker',
  work: 'look for reports that wait in Kafka',
  pauseMs: 2_000,
  maxPauseMs: 8_000,
  alert: 'ticket',
  create: ({ lifecycle, config, logger, pool }) => {
    // The next turn tries again.
    const kafka = keepAdmin(createKafkaClient(config, logger, 'tekil-backlogs'), { retry: { retries: 0 } });
    lifecycle.started('backlog connection', kafka.close);
    const feeds = executionFeeds(config).map((feed) => ({ ...feed, unread: [] as TopicLook[] }));
    let isRecorded = false;
    return async () => {
      const waitedMs = new Map<string, number>();
      for (const feed of feeds) {
        const { topic, groupId, venue = MAIN_VENUE } = await kafka.use((admin) => findGroup(admin, feed));
        const partitions = await kafka.use((admin) => readConsumerLag(admin, topic, groupId));
        const atMs = performance.now();
        feed.unread = unreadLooks(feed.unread, { atMs, partitions });
        const ageMs = atMs - (feed.unread[0]?.atMs ?? atMs);
        if (ageMs > (waitedMs.get(venue) ?? 0)) waitedMs.set(venue, ageMs);
      }
      if (isRecorded || waitedMs.size > 0) await recordBacklogs(pool, waitedMs);
      isRecorded = waitedMs.size > 0;
    };
  },
});

import type { Config } from '../../config/config';
import type { Pool } from '../../db/pool';
import { recordBacklogs } from '../../db/orders/backlogs';
import { unreadLooks, type TopicLook } from '../../domain/backlog';
import { MAIN_VENUE } from '../../domain/venue';
import { keepAdmin } from '../../kafka/connections';
import { readConsumerLag } from '../../kafka/consumer-lag';
import type { Lifecycle } from '../../platform/lifecycle';
import { createKafkaClient, executionFeeds } from '../shared/kafka-settings';
import { startTask, type TaskParts } from './start-task';

/** Starts to record which venues have reports that fill-bridge has left unread from one look to the next. */
export function startBacklogWatch(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly config: Config; readonly pool: Pool },
): void {
  const { config, logger, pool } = parts;
  // The next turn tries again.
  const kafka = keepAdmin(createKafkaClient(config, logger, 'tekil-backlogs'), { retry: { retries: 0 } });
  lifecycle.started('backlog connection', kafka.close);
  const feeds = executionFeeds(config).map((feed) => ({ ...feed, unread: [] as TopicLook[] }));
  let isRecorded = false;
  startTask(lifecycle, parts, 'venue_backlogs', async () => {
    const waitedMs = new Map<string, number>();
    for (const feed of feeds) {
      const { topic, groupId, venue = MAIN_VENUE } = feed;
      const partitions = await kafka.use((admin) => readConsumerLag(admin, topic, groupId));
      const atMs = performance.now();
      feed.unread = unreadLooks(feed.unread, { atMs, partitions });
      const ageMs = atMs - (feed.unread[0]?.atMs ?? atMs);
      if (ageMs > (waitedMs.get(venue) ?? 0)) waitedMs.set(venue, ageMs);
    }
    if (isRecorded || waitedMs.size > 0) await recordBacklogs(pool, waitedMs);
    isRecorded = waitedMs.size > 0;
  });
}

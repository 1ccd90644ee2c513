import type { Admin } from 'kafkajs';
import { findUnknownMovements, takeMovements } from '../db/executions/movements';
import { findMovementOffsets, recordMovementOffsets } from '../db/money/movement-offsets';
import { claimSources, findSourceVenues } from '../db/venues/venue-sources';
import { withAdmin } from '../kafka/connections';
import { findCommitted } from '../kafka/consumer-lag';
import { findGroups } from '../kafka/group-names';
import { readMovements } from '../kafka/parse-movement';
import { fetchRanges, hasOffsets, readRanges, startAt, type Range } from '../kafka/topic-reader';
import { movementFeedOf, type ExecutionFeed } from '../kafka/topics';
import { countAloud, type Recovery, type Stores } from './recovery-parts';
import { findUnread } from './unread-messages';

/**
 * The fees and other movements that a restore has lost. A broker may allow neither their topics nor their consumer groups, and that
 * must not stop trading.
 */

/** Per partition. Enough to get past repetitions of movements that the backup has. */
const MAX_WITNESSES = 5_000;

type MovementStores = Pick<Stores, 'pool' | 'kafka' | 'executionFeeds'>;

interface Messages {
  readonly feed: ExecutionFeed;
  readonly ranges: readonly Range[];
}

/** Returns true if fill-bridge has committed a movement that the database lacks. */
export async function isMovementMissing(stores: MovementStores): Promise<boolean> {
  // Without retries, because the next check tries again.
  const doubts = await withAdmin(stores.kafka, (admin) => findUnrecorded(stores, admin), {
    retry: { retries: 0 },
  });
  let missing = 0;
  const count = (more: number): void => {
    missing += more;
  };
  for (const { feed, ranges } of doubts) {
    const first = ranges.map((range) => ({ ...range, end: Math.min(range.end, range.from + MAX_WITNESSES) }));
    await replay({ ...stores, isDryRun: true }, { feed, ranges: first }, count).catch((error: unknown) => {
      if (!/not authorized/i.test(String(error))) throw error;
    });
  }
  return missing > 0;
}

/** Reads each topic from its beginning: the backup's fill-bridge may have lagged, and a mirror has other offsets. */
export async function restoreMovements(recovery: Recovery): Promise<string[]> {
  const { pool, kafka, isDryRun } = recovery;
  const feeds = await withAdmin(kafka, (admin) => findVisibleFeeds(recovery, admin));
  const unread = await Promise.all(feeds.map(({ topic }) => findUnread(recovery, topic)));
  const topics = await withAdmin(kafka, (admin) => findTopics(recovery, admin));
  const counter = countAloud(recovery, isDryRun ? 'movements that are not booked' : 'movements booked');
  const gaps: string[] = [];
  for (const { feed, ranges } of topics) {
    const booked = await findMovementOffsets(pool, feed.topic);
    if (ranges.some(({ partition, from }) => from > (booked.get(partition) ?? 0)))
      gaps.push(
        `${feed.topic} has a gap: retention has deleted messages that the backup may lack. Import statements`,
      );
    await replay(recovery, { feed, ranges }, counter.add);
  }
  if (!isDryRun) for (const { pass } of unread) await pass();
  if (topics.length > 0) counter.end();
  return gaps;
}

/** Ends the doubt about what fill-bridge has committed, also if an operator has gone without restoring it. */
export async function acceptMovements(recovery: Recovery): Promise<void> {
  const doubts = await withAdmin(recovery.kafka, (admin) => findUnrecorded(recovery, admin));
  const last = doubts.flatMap(({ feed: { topic }, ranges }) =>
    ranges.filter(hasOffsets).map(({ partition, end }) => ({ topic, partition, offset: String(end - 1) })),
  );
  await recordMovementOffsets(recovery.pool, last, 'incomplete');
}

/** Books messages, and counts the movements that were missing. */
function replay(
  { pool, kafka, isDryRun }: MovementStores & Pick<Recovery, 'isDryRun'>,
  { feed, ranges }: Messages,
  count: (missing: number) => void,
): Promise<void> {
  return readRanges(kafka, feed.topic, ranges, async (messages, partition) => {
    const read = await readMovements({ ...feed, partition }, messages, (venue, sources) =>
      isDryRun ? findSourceVenues(pool, sources) : claimSources(pool, venue, sources),
    );
    const missing = isDryRun
      ? await findUnknownMovements(
          pool,
          read.valid.map(({ movement }) => movement),
        )
      : (await takeMovements(pool, read)).verdicts.filter(({ verdict }) => verdict === 'applied');
    count(missing.length);
  });
}

async function findVisibleFeeds({ executionFeeds }: MovementStores, admin: Admin): Promise<ExecutionFeed[]> {
  const visible = await admin.listTopics();
  const feeds = await findGroups(admin, executionFeeds);
  return feeds.map(movementFeedOf).filter(({ topic }) => visible.includes(topic));
}

/** Finds the topics that have ever had a movement. */
async function findTopics(stores: MovementStores, admin: Admin): Promise<Messages[]> {
  const topics: Messages[] = [];
  for (const feed of await findVisibleFeeds(stores, admin)) {
    const ranges = await fetchRanges(admin, feed.topic);
    if (ranges.some(({ end }) => end > 0)) topics.push({ feed, ranges });
  }
  return topics;
}

/** Finds the messages that fill-bridge has committed and that the database has no record of. Normally there are none. */
async function findUnrecorded(stores: MovementStores, admin: Admin): Promise<Messages[]> {
  const found: Messages[] = [];
  for (const { feed, ranges } of await findTopics(stores, admin)) {
    const booked = await findMovementOffsets(stores.pool, feed.topic);
    const later = ranges.map((range) => startAt(range, booked.get(range.partition) ?? 0));
    if (!later.some(hasOffsets)) continue;
    const committed = await findCommitted(admin, feed);
    const taken = later.map((range) => ({
      ...range,
      end: Math.min(range.end, Number(committed.get(range.partition) ?? 0)),
    }));
    found.push({ feed, ranges: taken });
  }
  return found;
}

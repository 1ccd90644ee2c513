import { listOpenGaps, readOffsetsOf } from '../db/recovery/read-offsets';
import { withAdmin } from '../kafka/connections';
import { fetchClusterId, fetchRanges } from '../kafka/topic-reader';
import type { Recovery } from './recovery-parts';

/** The messages of a topic that the database doesn't know to be read. */
export interface Unread {
  /** The first offset, by partition. */
  readonly starts: ReadonlyMap<number, number>;
  /** Records that the recovery has applied them. Otherwise new fills would wait while fill-bridge reads them again. */
  readonly pass: () => Promise<void>;
}

/** Also records the topic's gaps, so that none asks for another recovery right after this one. */
export async function findUnread({ pool, kafka, isDryRun }: Recovery, name: string): Promise<Unread> {
  const offsets = readOffsetsOf(pool, 'incomplete');
  const topic = { topic: name, clusterId: await withAdmin(kafka, fetchClusterId) };
  const stored = await offsets.find(topic);
  const kept = await withAdmin(kafka, (admin) => fetchRanges(admin, name));
  if (!isDryRun) await offsets.recordGaps(topic, stored, kept);
  const starts = await offsets.find(topic);
  return {
    starts,
    pass: async () => {
      for (const { partition, end } of kept) {
        const from = starts.get(partition);
        if (from !== undefined) await offsets.pass(topic, { partition, from, end });
      }
    },
  };
}

/** Venues repeat the fills of open orders, but no bust, correction or movement. Returns what is left for a person. */
export async function nameGaps({ pool, say }: Recovery): Promise<string[]> {
  const left: string[] = [];
  for (const { topic, partition, next, low } of await listOpenGaps(pool)) {
    const place = `partition ${partition} of ${topic}`;
    if (low < next) say(`${place}: created again or cut short after ${next} messages`);
    else
      left.push(`${place} has a gap: offsets ${next} to ${low - 1} were deleted unread. Import statements`);
  }
  return left;
}

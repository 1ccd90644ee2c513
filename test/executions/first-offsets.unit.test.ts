import type { Admin } from 'kafkajs';
import { findFirstOffsets } from '../../src/fill-relay/first-offsets';

const PAST_MS = Date.UTC(2020, 0);
const FUTURE_MS = Date.UTC(2200, 0);

interface Given {
  /** The first offset that the partition still has. */
  readonly low: number;
  /** The first offsets that have a time, and a time from the relay's start on. Both default to `low`. */
  readonly oldest?: number;
  readonly start?: number;
  readonly startMs?: number;
  /** True if the group has an offset for another partition. */
  readonly hasRun?: boolean;
}

function firstOffsetsOf({ low, oldest = low, start = low, startMs = PAST_MS, hasRun = false }: Given) {
  const admin = {
    fetchOffsets: () => Promise.resolve([{ partitions: hasRun ? [{ partition: 1, offset: '3' }] : [] }]),
    fetchTopicMetadata: () => Promise.resolve({ topics: [{ partitions: [{}, {}] }] }),
    fetchTopicOffsetsByTimestamp: (_topic: string, timeMs: number) =>
      Promise.resolve([{ partition: 0, offset: String(timeMs === 0 ? oldest : start) }]),
    fetchTopicOffsets: () => Promise.resolve([{ partition: 0, low: String(low), high: '20' }]),
  };
  const feed = { topic: 'trades', groupId: 'relay', startMs };
  return findFirstOffsets(admin as unknown as Admin, feed);
}

test.each<[string, Given, number, boolean]>([
  ['passes the history in a first run', { low: 5, start: 9 }, 9, false],
  ['reads messages without a time', { low: 0, oldest: 9, start: 9 }, 0, false],
  ['may have lost deleted messages if no history is left', { low: 5 }, 5, true],
  ['has lost nothing before its start time', { low: 5, startMs: FUTURE_MS }, 5, false],
  [
    'may have lost deleted messages if it has run before',
    { low: 5, startMs: FUTURE_MS, hasRun: true },
    5,
    true,
  ],
])('a relay without an offset for a partition %s', async (_, given, offset, mayHaveLost) => {
  expect(await firstOffsetsOf(given)).toMatchObject([{ partition: 0, offset, mayHaveLost }]);
});

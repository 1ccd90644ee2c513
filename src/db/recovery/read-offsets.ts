import type { BooksState } from '../../contracts/system-state';
import { booksState } from '../books';
import { allRows, type Pool, type Queryable } from '../pool';

/** A mirror has the same topics with other offsets. */
export interface ClusterTopic {
  readonly clusterId: string;
  readonly topic: string;
}

interface OffsetRange {
  readonly partition: number;
  readonly from: number;
  /** The first offset after the range. */
  readonly end: number;
}

export interface ReadGap {
  readonly topic: string;
  readonly partition: number;
  /** The offset that was to be read next. */
  readonly next: number;
  /** The first offset that the partition had instead. */
  readonly low: number;
}

/** How far each partition was read. An offset only passes messages that were read, or recorded as a gap. */
export interface ReadOffsets {
  /** The next offset to read, by partition. */
  readonly find: (topic: ClusterTopic) => Promise<ReadonlyMap<number, number>>;
  /** Records that a range was read. A range that begins after the stored offset has jumped, and changes nothing. */
  readonly pass: (topic: ClusterTopic, read: OffsetRange) => Promise<void>;
  /**
   * Records a gap for each offset that its partition doesn't have, and moves it to the partition's beginning.
   * @param offsets must be older than `kept`, or they could have passed its end
   */
  readonly recordGaps: (
    topic: ClusterTopic,
    offsets: ReadonlyMap<number, number>,
    kept: readonly OffsetRange[],
  ) => Promise<ReadGap[]>;
}

const HAS_STATE = `(select ${booksState('event_publication')} from event_publication where only_row) = $3::text`;
const GAP_COLUMNS = `topic as "topic", partition as "partition", to_json(next_offset) as "next", to_json(low_offset) as "low"`;

/**
 * Finds and changes nothing unless the books are in this state. While a database is in doubt, only its recovery may read old messages:
 * it restores their orders first.
 */
export function readOffsetsOf(pool: Pool, books: BooksState): ReadOffsets {
  return {
    find: (topic) => findOffsets(pool, books, topic),
    pass: (topic, read) => passRange(pool, books, topic, read),
    recordGaps: async (topic, offsets, kept) => {
      const gaps: ReadGap[] = [];
      for (const { partition, from: low, end } of kept) {
        const next = offsets.get(partition) ?? low;
        if (next < low || next > end)
          gaps.push(...(await recordGap(pool, books, { ...topic, partition, next, low })));
      }
      return gaps;
    },
  };
}

async function findOffsets(
  queryable: Queryable,
  books: BooksState,
  { clusterId, topic }: ClusterTopic,
): Promise<Map<number, number>> {
  const rows = await allRows<{ partition: number; next: number }>(queryable, {
    text: `
      select partition as "partition", to_json(next_offset) as "next" from read_offsets
      where cluster_id = $1::text and topic = $2::text and ${HAS_STATE}`,
    values: [clusterId, topic, books],
  });
  return new Map(rows.map(({ partition, next }) => [partition, next]));
}

/** Waits for neither the disk nor a standby. If a crash loses the change, some messages are read again. */
async function passRange(
  queryable: Queryable,
  books: BooksState,
  { clusterId, topic }: ClusterTopic,
  { partition, from, end }: OffsetRange,
): Promise<void> {
  await queryable.query({
    name: 'pass-read-range',
    text: `
      insert into read_offsets as stored (cluster_id, topic, partition, next_offset)
      select $1::text, $2::text, $4::integer, $6::bigint from set_config('synchronous_commit', 'off', true)
      where ${HAS_STATE}
      on conflict on constraint read_offsets_pkey do update set next_offset = excluded.next_offset
      where stored.next_offset >= $5::bigint and stored.next_offset < excluded.next_offset`,
    values: [clusterId, topic, books, partition, from, end],
  });
}

/** Returns nothing if the offset has moved meanwhile. */
function recordGap(
  queryable: Queryable,
  books: BooksState,
  { clusterId, topic, partition, next, low }: ClusterTopic & ReadGap,
): Promise<ReadGap[]> {
  return allRows<ReadGap>(queryable, {
    text: `
      with moved as (
        update read_offsets set next_offset = $6::bigint
        where cluster_id = $1::text and topic = $2::text and partition = $4::integer and next_offset = $5::bigint
          and ${HAS_STATE}
        returning topic, partition
      )
      insert into read_gaps (topic, partition, next_offset, low_offset)
      select topic, partition, $5::bigint, $6::bigint from moved
      returning ${GAP_COLUMNS}`,
    values: [clusterId, topic, books, partition, next, low],
  });
}

export function listOpenGaps(queryable: Queryable): Promise<ReadGap[]> {
  return allRows<ReadGap>(queryable, {
    text: `select ${GAP_COLUMNS} from read_gaps where closed_at is null order by id`,
  });
}

export async function closeGaps(queryable: Queryable): Promise<void> {
  await queryable.query({ text: 'update read_gaps set closed_at = now() where closed_at is null' });
}

import type { BooksState } from '../../contracts/system-state';
import { allRows, type Queryable } from '../pool';
import { booksState } from '../books';

/**
 * Records that movements are booked up to these messages, if the books are in this state. While a database is in doubt, only its
 * recovery may do so: a new message would hide the lost ones before it.
 */
export async function recordMovementOffsets(
  queryable: Queryable,
  messages: readonly { readonly topic: string; readonly partition: number; readonly offset: string }[],
  books: BooksState,
): Promise<void> {
  await queryable.query({
    text: `
      insert into movement_offsets (topic, partition, next_offset)
      select topic, partition, max("offset") + 1 from json_to_recordset($1::json) as m (topic text, partition integer, "offset" bigint)
      where (select ${booksState('event_publication')} from event_publication) = $2::text
      group by topic, partition
      on conflict on constraint movement_offsets_pkey do update set next_offset = excluded.next_offset`,
    values: [JSON.stringify(messages), books],
  });
}

/** The first offset of each partition that may not be booked. */
export async function findMovementOffsets(queryable: Queryable, topic: string): Promise<Map<number, number>> {
  const rows = await allRows<{ partition: number; next: number }>(queryable, {
    text: 'select partition as "partition", to_json(next_offset) as "next" from movement_offsets where topic = $1::text',
    values: [topic],
  });
  return new Map(rows.map(({ partition, next }) => [partition, next]));
}

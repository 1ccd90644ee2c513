import { randomUUID } from 'node:crypto';
import type { Pool } from '../../src/db/pool';
import type { TopicRetention } from '../../src/domain/dedup-window';
import type { OrderStatus } from '../../src/domain/order';

export const DAY_MS = 86_400_000;
/** Dedup window in all tests of the cleanup. */
export const WINDOW_MS = 30 * DAY_MS;

/** A topic that keeps its messages for seven days. */
export function aTopic(topic: string, change: Partial<TopicRetention> = {}): TopicRetention {
  return { topic, retentionMs: 7 * DAY_MS, segmentMs: 0, retentionBytes: -1, deletesByTime: true, ...change };
}

/** Inserts dedup rows that are slightly older than `ageMs`, a millisecond apart. Returns their source. */
export async function insertProcessedEvents(pool: Pool, count: number, ageMs: number): Promise<string> {
  const source = randomUUID();
  await pool.query(
    `insert into processed_events (source, event_type, event_id, content_hash, event_time, processed_at)
     select $1::text, 'FILL', n::text, sha256(n::text::bytea), stamp, stamp
     from generate_series(1, $2::integer) n,
          lateral (select now() - ($3::bigint + n) * interval '1 millisecond' as stamp) stamps`,
    [source, count, ageMs],
  );
  return source;
}

export async function countProcessedEvents(pool: Pool, source?: string): Promise<number> {
  const { rows } = await pool.query<{ count: number }>(
    'select count(*)::integer as count from processed_events where $1::text is null or source = $1::text',
    [source ?? null],
  );
  return rows[0]!.count;
}

/** Changes when an order was accepted and last updated, and optionally its status. */
export async function age(
  pool: Pool,
  key: { readonly accountId: string; readonly clientOrderId: string },
  change: { readonly status?: OrderStatus; readonly openedMsAgo: number; readonly changedMsAgo: number },
): Promise<void> {
  await pool.query(
    `with aged as (
       update orders
       set status = coalesce($3::text, status), accepted_at = now() - $4::bigint * interval '1 millisecond',
           updated_at = now() - $5::bigint * interval '1 millisecond'
       where account_id = $1::text and client_order_id = $2::text)
     update idempotency_keys set created_at = now() - $4::bigint * interval '1 millisecond'
     where account_id = $1::text and client_order_id = $2::text`,
    [key.accountId, key.clientOrderId, change.status ?? null, change.openedMsAgo, change.changedMsAgo],
  );
}

import type { PurgedTable } from '../../contracts/maintenance';
import { assert } from '../../domain/assert';
import { isTerminal, ORDER_STATUSES } from '../../domain/order';
import { firstRow, rfc3339, type Queryable } from '../pool';
import { findDedupLayout } from './dedup-layout';
import { DEFAULT_PARTITION, maintainPartitions, type PartitionMaintenance } from './dedup-partitions';
import type { PurgeSession } from './purge-session';

interface BatchRequest {
  readonly windowMs: number;
  /** Maximum rows in the batch. */
  readonly limit: number;
  /** The cursor returned with the previous batch; undefined for the first batch of a run. */
  readonly cursor: string | undefined;
}

export interface DeletedBatch {
  readonly rows: number;
  /** True if more expired rows may be left. */
  readonly more: boolean;
  /** All expired rows up to this time are deleted; RFC 3339. */
  readonly deletedThrough: string | undefined;
  /** RFC 3339, database clock. */
  readonly windowStart: string;
  readonly cursor: string | undefined;
  readonly remark?: string;
}

/** Deletes one batch of expired rows, by the database clock, and commits it. */
export type DeleteBatch = (session: PurgeSession, request: BatchRequest) => Promise<DeletedBatch>;

/** Returns how expired rows are deleted from each table of this database. */
export async function batchDeletes(
  queryable: Queryable,
): Promise<Readonly<Record<PurgedTable, DeleteBatch>>> {
  const isPartitioned = (await findDedupLayout(queryable)) === 'partitioned';
  return {
    processed_events: isPartitioned ? deleteFromPartitions : deleteOldest('processed_events', 'processed_at'),
    idempotency_keys: deleteIdempotencyKeys,
    quote_minutes: deleteOldest('quote_minutes', 'minute'),
    publications: deleteOldest('publications', 'published_at'),
  };
}

interface OldestBatch {
  readonly rows: number;
  readonly deletedThrough: string | null;
  readonly windowStart: string;
}

/**
 * Deletes the oldest expired rows. Each batch starts at the time where the previous one ended, because the index on `time` still
 * contains the rows deleted before. Nothing else changes existing rows, so a batch never waits for a row lock. A duplicate that
 * arrives while its dedup row is being deleted waits for the commit.
 */
function deleteOldest(
  table: Exclude<PurgedTable, 'idempotency_keys'> | typeof DEFAULT_PARTITION,
  time: 'processed_at' | 'minute' | 'published_at',
): DeleteBatch {
  return async (session, { windowMs, limit, cursor }) => {
    const batch = await session.transaction((connection) =>
      firstRow<OldestBatch>(connection, {
        // "only", because a ctid identifies a row within one table and not across partitions.
        text: `
          with deleted as (
            delete from only ${table}
            where ctid = any (array(
                select p.ctid from only ${table} p
                where p.${time} >= coalesce($3::timestamptz, '-infinity')
                  and p.${time} < now() - $1::bigint * interval '1 millisecond'
                order by p.${time} limit $2::integer))
              and ${time} < now() - $1::bigint * interval '1 millisecond'
            returning ${time} as time
          )
          select count(*)::integer as "rows",
                 ${rfc3339('max(time)')} as "deletedThrough",
                 ${rfc3339("(now() - $1::bigint * interval '1 millisecond')")} as "windowStart"
          from deleted`,
        values: [windowMs, limit, cursor ?? null],
      }),
    );
    assert(batch !== undefined, 'an aggregate returns one row');
    const { rows, windowStart } = batch;
    const deletedThrough = batch.deletedThrough ?? undefined;
    return { rows, more: rows === limit, deletedThrough, windowStart, cursor: deletedThrough ?? cursor };
  };
}

/** The first batch of a run maintains the partitions. Later batches delete rows from the default partition. */
const deleteFromPartitions: DeleteBatch = async (session, request) => {
  if (request.cursor !== undefined) {
    return deleteOldest(DEFAULT_PARTITION, 'processed_at')(session, request);
  }
  const maintenance = await maintainPartitions(session, request.windowMs);
  const remark = describeProblems(maintenance);
  return {
    rows: maintenance.dropped.reduce((sum, { estimatedRows }) => sum + estimatedRows, 0),
    more: true,
    deletedThrough: undefined,
    windowStart: maintenance.windowStart,
    cursor: '-infinity',
    ...(remark === '' ? {} : { remark }),
  };
};

function describeProblems({ retained, notCreated, locked }: PartitionMaintenance): string {
  return [
    ...retained.map((name) => `${name} was kept because it contains late executions`),
    ...notCreated.map(
      (name) => `${name} was not created because the default partition has too many of its rows to move`,
    ),
    ...locked.map((name) => `${name} was locked; the next run tries again`),
  ].join('; ');
}

const TERMINAL_STATUSES = ORDER_STATUSES.filter(isTerminal);

type KeyCursor = readonly [createdAt: string, accountId: string, clientOrderId: string];
const FIRST_KEY: KeyCursor = ['-infinity', '', ''];

interface KeyBatch {
  readonly rows: number;
  readonly examined: number;
  readonly last: KeyCursor | null;
  readonly windowStart: string;
}

/**
 * Deletes idempotency keys, oldest first. A key expires when its order is in a terminal status and has not changed for
 * the length of the window; the key of a live order never expires. `limit` is the number of keys examined, and the
 * cursor skips the keys of live orders in later batches.
 *
 * The order is read without a lock because a terminal status is final. The scalar subquery makes PostgreSQL look up one
 * order per key; a join could scan the much larger table of orders.
 */
const deleteIdempotencyKeys: DeleteBatch = async (session, { windowMs, limit, cursor }) => {
  const after = cursor === undefined ? FIRST_KEY : (JSON.parse(cursor) as KeyCursor);
  const batch = await session.transaction((connection) =>
    firstRow<KeyBatch>(connection, {
      text: `
        with examined as materialized (
          select k.ctid as place, k.created_at, k.account_id, k.client_order_id
          from idempotency_keys k
          where k.created_at >= $3::timestamptz
            and (k.created_at, k.account_id, k.client_order_id) > ($3::timestamptz, $4::text, $5::text)
            and k.created_at < now() - $1::bigint * interval '1 millisecond'
          order by k.created_at, k.account_id, k.client_order_id limit $2::integer
        ), deleted as (
          delete from idempotency_keys
          where ctid = any (array(
            select e.place from examined e
            where (select o.status = any ($6::text[]) and o.updated_at < now() - $1::bigint * interval '1 millisecond'
                   from orders o where o.account_id = e.account_id and o.client_order_id = e.client_order_id)))
          returning account_id, client_order_id
        ), forgotten as (
          delete from duplicates d using deleted k
          where d.account_id = k.account_id and d.client_order_id = k.client_order_id
        )
        select (select count(*) from deleted)::integer as "rows", count(*)::integer as "examined",
               (select json_build_array(
                  ${rfc3339('created_at')}, account_id, client_order_id)
                from examined order by created_at desc, account_id desc, client_order_id desc limit 1) as "last",
               ${rfc3339("(now() - $1::bigint * interval '1 millisecond')")} as "windowStart"
        from examined`,
      values: [windowMs, limit, ...after, TERMINAL_STATUSES],
    }),
  );
  assert(batch !== undefined, 'an aggregate returns one row');
  const { rows, examined, last, windowStart } = batch;
  return {
    rows,
    more: examined === limit,
    deletedThrough: last?.[0],
    windowStart,
    cursor: last === null ? cursor : JSON.stringify(last),
  };
};

import { assert } from '../../domain/assert';
import { isLockTimeout } from '../errors';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import type { PurgeSession } from './purge-session';

/** Holds executions of days without a partition: long ago, far in the future, or of a day that was dropped. */
export const DEFAULT_PARTITION = 'processed_events_default';

/** Partitions exist for today and this many days ahead. Later executions go to the default partition. */
export const DAYS_AHEAD = 7;
/** Maximum partitions dropped in one run. */
const MAX_DROPPED_DAYS = 64;
/** Fills wait while this code waits for a lock, so the wait is short. */
const LOCK_TIMEOUT_MS = 500;
/** Further locks are taken while the whole table is locked, so this wait is even shorter. */
const NESTED_LOCK_TIMEOUT_MS = 100;
const STATEMENT_TIMEOUT_MS = 5_000;
/** Maximum rows moved from the default partition to a new one, since both are locked meanwhile. */
const MAX_MOVED_ROWS = 10_000;

/** The result of one run of the partition maintenance. All names are partition names. */
export interface PartitionMaintenance {
  readonly created: readonly string[];
  /** The row count is PostgreSQL's estimate; counting the rows would take longer than dropping them. */
  readonly dropped: readonly { readonly name: string; readonly estimatedRows: number }[];
  /** Expired days that stay because they contain late executions, which were processed within the dedup window. */
  readonly retained: readonly string[];
  /** Not created, because the default partition has too many rows of that day to move. */
  readonly notCreated: readonly string[];
  /** Not created or not dropped, because a lock was not available in time. */
  readonly locked: readonly string[];
  /** RFC 3339, database clock. */
  readonly windowStart: string;
}

/** A partition of `processed_events`. The bounds are RFC 3339; both are null for the default partition. */
interface Partition {
  readonly name: string;
  readonly from: string | null;
  readonly to: string | null;
  /** PostgreSQL's estimate; 0 until the table is analysed for the first time. */
  readonly estimatedRows: number;
  readonly bytes: string;
}

/** Lists the partitions, oldest first and the default partition last. */
export async function listPartitions(queryable: Queryable): Promise<Partition[]> {
  // PostgreSQL prints the bounds in the session's time zone, and the cast reads them in the same one.
  return allRows<Partition>(queryable, {
    text: `
      with p as (
        select c.relname as name, c.reltuples, c.oid, pg_get_expr(c.relpartbound, c.oid) as bound
        from pg_inherits i join pg_class c on c.oid = i.inhrelid
        where i.inhparent = 'processed_events'::regclass
      ), b as (
        select p.*, (regexp_match(bound, $$FROM \\('([^']+)'\\)$$))[1]::timestamptz as lower_bound,
               (regexp_match(bound, $$TO \\('([^']+)'\\)$$))[1]::timestamptz as upper_bound
        from p
      )
      select name as "name",
             to_char(lower_bound at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') as "from",
             to_char(upper_bound at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') as "to",
             greatest(reltuples, 0)::float8 as "estimatedRows",
             pg_total_relation_size(oid)::text as "bytes"
      from b order by upper_bound nulls last, name`,
  });
}

/**
 * Creates the partitions of the coming days and drops the expired ones, by the database clock. Each partition has its
 * own transaction, so the run can be interrupted at any time.
 *
 * `detach partition … concurrently` is not an option: PostgreSQL does not support it next to a default partition, and a
 * late execution could be inserted between the check of the partition and its removal.
 */
export async function maintainPartitions(
  session: PurgeSession,
  windowMs: number,
): Promise<PartitionMaintenance> {
  const coming = await createComingDays(session);
  const expired = await dropExpiredDays(session, windowMs);
  return { ...coming, ...expired, locked: [...coming.locked, ...expired.locked] };
}

async function createComingDays(
  session: PurgeSession,
): Promise<Pick<PartitionMaintenance, 'created' | 'notCreated' | 'locked'>> {
  const created: string[] = [];
  const notCreated: string[] = [];
  for (const day of await findMissingDays(session)) {
    const name = partitionOfDay(day);
    const outcome = await inShortTransaction(session, (connection) => createDay(connection, day));
    // Stop here: the other partitions need the same locks, and each attempt makes fills wait.
    if (outcome === 'locked') return { created, notCreated, locked: [name] };
    (outcome ? created : notCreated).push(name);
  }
  return { created, notCreated, locked: [] };
}

async function dropExpiredDays(
  session: PurgeSession,
  windowMs: number,
): Promise<Pick<PartitionMaintenance, 'dropped' | 'retained' | 'locked' | 'windowStart'>> {
  const windowStart = await findWindowStart(session, windowMs);
  const expired = (await listPartitions(session)).filter(
    ({ to }) => to !== null && Date.parse(to) <= Date.parse(windowStart),
  );
  const dropped: PartitionMaintenance['dropped'][number][] = [];
  const retained: string[] = [];
  for (const { name, estimatedRows } of expired.slice(0, MAX_DROPPED_DAYS)) {
    const outcome =
      !(await hasRowsWithinWindow(session, name, windowMs)) &&
      (await inShortTransaction(session, (connection) => dropPartition(connection, name, windowMs)));
    if (outcome === 'locked') return { dropped, retained, locked: [name], windowStart };
    if (outcome) dropped.push({ name, estimatedRows });
    else retained.push(name);
  }
  return { dropped, retained, locked: [], windowStart };
}

/** `2026-12-03` → `processed_events_p20261203`. */
export function partitionOfDay(day: string): string {
  return `processed_events_p${day.replaceAll('-', '')}`;
}

/**
 * Creates the partition of a day (`YYYY-MM-DD`, UTC) and moves that day's rows out of the default partition, which is
 * locked meanwhile. Returns false and creates nothing if there are too many rows to move.
 */
export async function createDay(connection: Queryable, day: string): Promise<boolean> {
  const name = partitionOfDay(day);
  const [from, to] = [
    `'${day} 00:00:00+00'::timestamptz`,
    `'${day} 00:00:00+00'::timestamptz + interval '24 hours'`,
  ];
  await connection.query({
    text: `
      lock table only processed_events in share update exclusive mode;
      lock table ${DEFAULT_PARTITION} in access exclusive mode`,
  });
  const found = await firstRow<{ count: number }>(connection, {
    text: `
      select count(*)::integer as "count" from (
        select from ${DEFAULT_PARTITION} where event_time >= ${from} and event_time < ${to}
        limit ${MAX_MOVED_ROWS + 1}) as found`,
  });
  if ((found?.count ?? 0) > MAX_MOVED_ROWS) return false;
  await connection.query({
    text: `
      create table ${name} (like processed_events including defaults including constraints);
      with moved as (
        delete from ${DEFAULT_PARTITION} where event_time >= ${from} and event_time < ${to} returning *
      )
      insert into ${name} select * from moved;
      alter table processed_events attach partition ${name} for values from (${from}) to (${to})`,
  });
  return true;
}

/** Drops an expired partition. Returns false and keeps it if it contains a row within the dedup window. */
async function dropPartition(connection: Queryable, name: string, windowMs: number): Promise<boolean> {
  // Every query locks processed_events before its partitions. Once that lock is held, a partition can only be locked by
  // a transaction that is just ending or by autovacuum, which is not worth waiting for.
  await connection.query({
    text: `
      lock table only processed_events in access exclusive mode;
      set local lock_timeout = ${NESTED_LOCK_TIMEOUT_MS};
      lock table ${DEFAULT_PARTITION}, ${name} in access exclusive mode`,
  });
  if (await hasRowsWithinWindow(connection, name, windowMs)) return false;
  await connection.query({ text: `drop table ${name}` });
  return true;
}

async function hasRowsWithinWindow(queryable: Queryable, name: string, windowMs: number): Promise<boolean> {
  const row = await firstRow<{ found: boolean }>(queryable, {
    text: `
      select coalesce(max(processed_at) >= now() - make_interval(secs => $1::float8 / 1000), false) as "found"
      from ${name}`,
    values: [windowMs],
  });
  return row?.found !== false;
}

/** Finds the days without a partition, from today to `DAYS_AHEAD`. */
async function findMissingDays(queryable: Queryable): Promise<string[]> {
  const days = await allRows<{ day: string }>(queryable, {
    text: `
      select to_char((now() at time zone 'UTC')::date + ahead, 'YYYY-MM-DD') as "day"
      from generate_series(0, $1::integer) as ahead order by ahead`,
    values: [DAYS_AHEAD],
  });
  const existing = new Set((await listPartitions(queryable)).map(({ name }) => name));
  return days.map(({ day }) => day).filter((day) => !existing.has(partitionOfDay(day)));
}

async function findWindowStart(queryable: Queryable, windowMs: number): Promise<string> {
  const row = await firstRow<{ windowStart: string }>(queryable, {
    text: `
      select ${rfc3339('(now() - make_interval(secs => $1::float8 / 1000))')} as "windowStart"`,
    values: [windowMs],
  });
  assert(row !== undefined, 'a select without a table returns one row');
  return row.windowStart;
}

/** Runs `work` in a transaction with short timeouts. Returns `locked` if a lock was not available in time. */
async function inShortTransaction<T>(
  session: PurgeSession,
  work: (connection: Queryable) => Promise<T>,
): Promise<T | 'locked'> {
  try {
    return await session.transaction(async (connection) => {
      await connection.query({
        text: `set local lock_timeout = ${LOCK_TIMEOUT_MS}; set local statement_timeout = ${STATEMENT_TIMEOUT_MS}`,
      });
      return work(connection);
    });
  } catch (error) {
    if (isLockTimeout(error)) return 'locked';
    throw error;
  }
}

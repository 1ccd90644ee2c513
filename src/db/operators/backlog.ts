import type { PurgedTable } from '../../contracts/maintenance';
import { SET_ASIDE_REASONS, type SetAsideReason } from '../../contracts/operator-api';
import { REASON_LABELS, REASONS } from '../../domain/attention';
import { allRows, firstRow, type Queryable } from '../pool';

const DEDUP_TABLES = ['processed_events', 'idempotency_keys'] as const satisfies readonly PurgedTable[];

type QuarantineReason = Exclude<SetAsideReason, 'parked'>;
export const QUARANTINE_REASONS = SET_ASIDE_REASONS.filter((reason) => reason !== 'parked');

/** Upper limit of all counts below, which keeps them fast during a flood of bad executions. */
export const MAX_COUNTED = 10_000;

/**
 * Estimates the rows of the dedup tables from PostgreSQL's statistics, because counting millions of rows takes too long
 * for a metric. A table that was never analysed uses the live-row counter. For a partitioned table only its partitions
 * count: the parent's own statistics may contain their sum as well.
 */
export async function estimateDedupRows(queryable: Queryable): Promise<Map<PurgedTable, number>> {
  const rows = await allRows<{ table: PurgedTable; rows: number }>(queryable, {
    text: `
      select t.name as "table",
             sum(case when c.reltuples >= 0 then c.reltuples else pg_stat_get_live_tuples(c.oid) end)::float8 as "rows"
      from unnest($1::text[]) as t (name)
      join pg_class c
        on c.oid = t.name::regclass
        or c.oid in (select inhrelid from pg_inherits where inhparent = t.name::regclass)
      where c.relkind = 'r'
      group by t.name`,
    values: [DEDUP_TABLES],
  });
  return new Map(rows.map((row) => [row.table, row.rows]));
}

/** Returns the age in seconds of the oldest dedup row by the database clock, or null if there are no rows. */
export async function oldestProcessedEventAge(queryable: Queryable): Promise<number | null> {
  const row = await firstRow<{ age: number | null }>(queryable, {
    text: `
      select extract(epoch from clock_timestamp() - min(processed_at))::float8 as "age"
      from processed_events`,
  });
  return row?.age ?? null;
}

interface OpenQuarantine {
  /** Together at most `MAX_COUNTED`, counting the newest first. Reasons without executions are missing. */
  readonly countByReason: ReadonlyMap<QuarantineReason, number>;
  /** By the database clock; null if nothing is open. */
  readonly oldestAgeSeconds: number | null;
}

/** Counts the quarantined executions without a decision. */
export async function countOpenQuarantine(queryable: Queryable): Promise<OpenQuarantine> {
  const rows = await allRows<{ reason: QuarantineReason; count: number; oldestAgeSeconds: number }>(
    queryable,
    {
      text: `
        select reason as "reason", count(*)::integer as "count",
               (select extract(epoch from clock_timestamp() - quarantined_at)::float8
                from quarantined_events where decision_id is null
                order by quarantined_at, id limit 1) as "oldestAgeSeconds"
        from (
          select reason from quarantined_events where decision_id is null
          order by quarantined_at desc, id desc limit $1::integer
        ) newest
        group by reason`,
      values: [MAX_COUNTED],
    },
  );
  return {
    countByReason: new Map(rows.map(({ reason, count }) => [reason, count])),
    oldestAgeSeconds: rows[0]?.oldestAgeSeconds ?? null,
  };
}

/** Counts the orders that the venue hasn't acknowledged in time; at most `MAX_COUNTED`. */
export async function countUnacknowledged(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(*)::integer as "count"
      from (select from orders where status = 'UNACKNOWLEDGED' limit $1::integer) unacknowledged`,
    values: [MAX_COUNTED],
  });
  return row?.count ?? 0;
}

/** Counts the orders with each of the `REASONS` for attention, by its label; at most `MAX_COUNTED` for each. */
export async function countAttention(queryable: Queryable): Promise<Map<string, number>> {
  const rows = await allRows<{ reason: string; count: number }>(queryable, {
    // The limit doesn't apply to the orders that are read, or a flood of one reason would hide another.
    text: `
      select ($3::text[])[array_position($1::text[], reason)] as "reason", least(count(distinct id), $2::integer)::integer as "count"
      from orders, unnest(reasons) as reason
      where reasons <> '{}' and reason = any ($1::text[])
      group by 1`,
    values: [Object.keys(REASONS), MAX_COUNTED, REASON_LABELS],
  });
  return new Map(rows.map(({ reason, count }) => [reason, count]));
}

/** Counts the differences between statements and fills that need a decision; at most `MAX_COUNTED`. */
export async function countOpenDifferences(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(*)::integer as "count"
      from (select from statement_differences where settled_at is null and decision is null limit $1::integer) open`,
    values: [MAX_COUNTED],
  });
  return row?.count ?? 0;
}

interface OpenParked {
  /** At most `MAX_COUNTED`. */
  readonly count: number;
  /** By the database clock; null if nothing is open. */
  readonly oldestAgeSeconds: number | null;
}

/** Counts the parked executions without a decision. They leave the table when their order is accepted. */
export async function countOpenParked(queryable: Queryable): Promise<OpenParked> {
  const row = await firstRow<{ count: number; oldestAgeSeconds: number | null }>(queryable, {
    text: `
      select count(*)::integer as "count",
             extract(epoch from clock_timestamp() - min(parked_at))::float8 as "oldestAgeSeconds"
      from (
        select parked_at from parked_executions where decision_id is null
        order by sequence limit $1::integer
      ) oldest`,
    values: [MAX_COUNTED],
  });
  return { count: row?.count ?? 0, oldestAgeSeconds: row?.oldestAgeSeconds ?? null };
}

/** Counts the undecided parked fills in a symbol that their account holds, among the newest `MAX_COUNTED`. The position may be wrong. */
export async function countParkedHeldFills(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      with newest as (
        select account_id, source, execution ->> 'symbol' as name from parked_executions
        where decision_id is null and event_type = 'FILL' order by sequence desc limit $1::integer
      ), parked as materialized (
        select account_id, name, own_symbol(source, name) as symbol, count(*) as fills from newest group by account_id, source, name
      )
      select coalesce(sum(fills), 0)::integer as "count" from parked k
      where exists (
        select from positions p where p.account_id = k.account_id and p.symbol in (k.name, k.symbol) and p.quantity <> 0 offset 0)`,
    values: [MAX_COUNTED],
  });
  return row?.count ?? 0;
}

/** Names what keeps the oldest row versions, with its snapshot. A vacuum keeps none. The session of a standby has no database. */
export async function findOldestSnapshot(queryable: Queryable): Promise<string | undefined> {
  const row = await firstRow<{ id: string }>(queryable, {
    text: `
      select holder || ' ' || held as "id" from (
        select pid::text, held from pg_stat_activity, unnest(array[backend_xid, backend_xmin]) held
        where (datname = current_database() or datname is null) and pid <> pg_backend_pid()
          and pid not in (select pid from pg_stat_progress_vacuum)
        union all
        select slot_name::text, xmin from pg_replication_slots
        union all
        select gid, transaction from pg_prepared_xacts where database = current_database()
      ) holders (holder, held)
      where age(held) > 0 order by age(held) desc, holder limit 1`,
  });
  return row?.id;
}

import type { Client } from 'pg';
import { clockOffsetOf } from './findings';

export const PROBE_NAME = 'tekil probe';

/** The first half of the advisory lock under which a probe commits. */
const COMMIT_LOCK_CLASS = 702_455;
const INSUFFICIENT_PRIVILEGE = '42501';
const MIN_LOCK_WAIT_MS = 500;
const MAX_BLOCKERS = 3;
/** PostgreSQL removes the notice of a process that is frozen, or whose machine is gone. */
const NOTICE_LIFE_MS = 30_000;

interface ServerState {
  readonly clockOffsetSeconds: number;
  readonly isReadOnly: boolean;
  readonly hasLockWaits: boolean;
  readonly applicationNames: readonly string[];
}

export async function readServerState(client: Client): Promise<ServerState> {
  const askedAtMs = Date.now();
  const { rows } = await client.query(`
    select date_part('epoch', statement_timestamp()) * 1000 as "nowMs",
           current_setting('transaction_read_only')::boolean as "isReadOnly",
           exists (select from pg_locks where not granted) as "hasLockWaits",
           array(select application_name from pg_stat_activity
                 where datname = current_database() and application_name like 'tekil %') as "applicationNames"`);
  const { nowMs, ...state } = rows[0] as Omit<ServerState, 'clockOffsetSeconds'> & { nowMs: number };
  return { ...state, clockOffsetSeconds: clockOffsetOf(askedAtMs, nowMs, Date.now()) };
}

/**
 * Commits a transaction that has written to the WAL, and so waits for the disk and the standby like an order. It leaves no dead row,
 * and its message is rolled back, so logical decoding doesn't deliver it.
 *
 * A commit that hangs keeps its session even after its client has left. It also keeps the lock, so a database has at most one.
 */
export async function commitNothing(client: Client, timeoutMs: number): Promise<void> {
  const text = `
    begin;
    set local statement_timeout = ${timeoutMs};
    select pg_advisory_xact_lock(${COMMIT_LOCK_CLASS}, 0);
    savepoint probe;
    select pg_logical_emit_message(true, 'tekil', '');
    rollback to savepoint probe;
    commit`;
  await client.query(text).catch(async (error: unknown) => {
    if ((error as { readonly code?: unknown }).code !== INSUFFICIENT_PRIVILEGE) throw error;
    // An installation that has revoked the function still takes orders.
    await client.query('rollback');
  });
}

/** True if the probe's hanging commit waits for a standby. If it belongs to another role, only the setting can be seen. */
export async function waitsForStandby(client: Client): Promise<boolean> {
  const { rows } = await client.query(`
    select from pg_locks l join pg_stat_activity a on a.pid = l.pid
    where l.locktype = 'advisory' and l.classid = ${COMMIT_LOCK_CLASS} and l.granted
      and (a.wait_event = 'SyncRep' or a.state is null and current_setting('synchronous_standby_names') <> '')`);
  return rows.length > 0;
}

export interface Blocker {
  /** Identifies its transaction. */
  readonly id: string;
  readonly name: string;
}

/**
 * Lists the sessions at the head of the queues in which Tekil waits. A change of the schema counts as such a head, so a dump for
 * which it waits is never blamed.
 * @param knownIds are listed until they end, because Tekil gives up each wait after some seconds
 * @param ownAgeMs the age from which a transaction of Tekil itself counts. PostgreSQL hides that age from other roles, so a wait
 * within another role is left to its own probes
 */
export async function listBlockers(
  client: Client,
  knownIds: readonly string[],
  ownAgeMs: number,
): Promise<Blocker[]> {
  const { rows } = await client.query<Blocker>(
    `with recursive locks as materialized (
       select coalesce(pid, 0) as pid, concat(pid, ':', virtualtransaction) as id, granted, locktype, mode, waitstart from pg_locks
     ), waits as (
       select pid, waitstart from locks
       where not granted and locktype <> 'virtualxid'
         and (locktype <> 'relation' or mode in ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock'))
     ), ahead (pid, waiting_role) as (
       select unnest(pg_blocking_pids(pid)), usesysid from waits join pg_stat_activity using (pid)
       where datname = current_database() and waitstart < now() - interval '${MIN_LOCK_WAIT_MS} ms'
         and application_name like 'tekil %' and application_name not like '% migrate' and application_name <> '${PROBE_NAME}'
       union
       select unnest(pg_blocking_pids(pid)), waiting_role from ahead join waits using (pid)
     )
     select distinct on (pid) id as "id",
            case pid when 0 then 'a prepared transaction'
              else format('process %s (%s)', pid, concat_ws(', ', nullif(application_name, ''), 'user ' || usename)) end as "name"
     from locks left join pg_stat_activity using (pid)
     where id = any ($1::text[])
        or pid in (select pid from ahead except select pid from waits)
           and (application_name like 'tekil %' and case
                  when state is null then usesysid = all (select waiting_role from ahead where ahead.pid = locks.pid)
                  else xact_start > now() - $2::integer * interval '1 ms' end) is not true
     order by pid limit ${MAX_BLOCKERS}`,
    [knownIds, ownAgeMs],
  );
  return rows;
}

export async function showNotice(client: Client, notice: string): Promise<void> {
  await client.query(
    `select set_config('application_name', $1::text, false), set_config('idle_session_timeout', '${NOTICE_LIFE_MS}', false)`,
    [notice],
  );
}

/** Keeps the session and its notice after the client has left: PostgreSQL sees that only at the end of a statement. */
export function prolongNotice(client: Client): void {
  client
    .query(`set statement_timeout = 0; select pg_sleep(${NOTICE_LIFE_MS / 1_000})`)
    .catch(() => undefined);
}

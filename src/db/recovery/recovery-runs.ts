import type { RecoveryBody } from '../../contracts/system-state';
import { assert } from '../../domain/assert';
import { nounFor } from '../../domain/noun-for';
import type { CheckResult } from '../../platform/check-result';
import { recordAction, type Author } from '../audit-log';
import { TURNS } from '../locks';
import { firstRow, rfc3339, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { closeLostActions, listWaitingActions, taskOf } from './lost-actions';

/** Records that a recovery has begun. Returns its id. */
export async function recordRecovery(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ id: string }>(queryable, {
    text: 'insert into recoveries default values returning id::text as "id"',
  });
  assert(row !== undefined, 'an insert returns its row');
  return row.id;
}

export async function recordRecoveryProgress(
  queryable: Queryable,
  id: string,
  progress: readonly string[],
): Promise<void> {
  await queryable.query({
    text: 'update recoveries set progress = $2::text[] where id = $1::bigint',
    values: [id, progress],
  });
}

/** @param left what it has left for a person */
export async function recordRecoveryEnd(
  queryable: Queryable,
  id: string,
  left: readonly string[],
): Promise<void> {
  await queryable.query({
    text: 'update recoveries set ended_at = now(), left_over = $2::text[] where id = $1::bigint',
    values: [id, left],
  });
}

/** Somebody has done what the latest recovery has left, so no lost action may be applied any more. */
export function markRecoverySeen(database: Database, author: Author): Promise<void> {
  return atomically(database, async (connection) => {
    await connection.query(
      'update recoveries set seen_at = coalesce(seen_at, now()) where id = (select max(id) from recoveries)',
    );
    const input = { dismissed: await closeLostActions(connection, 'dismissed') };
    await recordAction(connection, { ...author, action: 'finish recovery', subject: 'PostgreSQL', input });
  });
}

/** PostgreSQL shows the lock of a recovery as two halves of its number. */
export async function findRecovery(queryable: Queryable): Promise<RecoveryBody> {
  const row = await firstRow<Omit<RecoveryBody, 'lostActions'>>(queryable, {
    text: `
      select p.recovery_from is not null as "isNeeded",
             exists (select from pg_locks
                     where locktype = 'advisory' and granted
                       and database = (select oid from pg_database where datname = current_database())
                       and (classid::bigint << 32) | objid::bigint = ${TURNS.recovery}) as "isRunning",
             case when r.id is not null then json_build_object(
               'startedAt', ${rfc3339('r.started_at')},
               'endedAt', ${rfc3339('r.ended_at')}, 'progress', r.progress, 'left', r.left_over,
               'isSeen', r.seen_at is not null) end as "latest"
      from event_publication p left join recoveries r on r.id = (select max(id) from recoveries)`,
  });
  assert(row !== undefined, 'event_publication has one row');
  const lostActions = await listWaitingActions(queryable);
  const latest =
    row.latest === null ? null : { ...row.latest, left: [...lostActions.map(taskOf), ...row.latest.left] };
  return { ...row, latest, lostActions };
}

/** The part of the details before the colon also stands in the frame of the console. */
export async function checkRecovery(queryable: Queryable): Promise<CheckResult> {
  const { isNeeded, isRunning, latest } = await findRecovery(queryable);
  const left = latest === null || latest.isSeen ? 0 : latest.left.length;
  const failed = (stage: string, effect: string): CheckResult => ({
    state: 'FAILED',
    detail: `${stage}: ${effect}`,
    headline: `Recovery ${stage}`,
  });
  if (isRunning || isNeeded)
    return failed(isRunning ? 'running' : 'needed', 'no new order is accepted until it is done');
  if (left === 0) return { state: 'ok', detail: 'not needed' };
  return failed('unfinished', `it has left ${left} ${nounFor(left, 'task')} for a person`);
}

/** A recovery stops trading until it ends, so one that can't end must not begin. @throws {Error} */
export async function requireRecoveryRights(queryable: Queryable): Promise<void> {
  const lacking = await firstRow<{ user: string; owner: string }>(queryable, {
    text: `
      select current_user as "user", relowner::regrole::text as "owner" from pg_class
      where oid = 'forgotten_events'::regclass and not has_table_privilege(oid, 'delete')`,
  });
  if (lacking === undefined) return;
  throw new Error(
    `DATABASE_URL must name the owner of the tables, ${lacking.owner}, and not ${lacking.user}; nothing was changed`,
  );
}

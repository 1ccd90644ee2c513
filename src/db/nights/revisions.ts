import { assert } from '../../domain/assert';
import { lockSubject } from '../audit-log';
import { ARE_BOOKS_COMPLETE, INCOMPLETE_BOOKS, THIS_DATABASE } from '../books';
import { firstRow, type PoolClient, type Queryable } from '../pool';

/** A revision says that all accounts must be booked from a day on. Each account's mark has the last one that it has seen. */

/** Makes revisions commit in the order of their numbers. Take it before reading what a change depends on. */
export function lockNights(connection: PoolClient): Promise<void> {
  return lockSubject(connection, 'the nights');
}

/** Adds a revision from the first day of a query, if it has one. */
async function addRevision(connection: PoolClient, days: string, values: unknown[]): Promise<void> {
  await lockNights(connection);
  await connection.query({
    text: `insert into night_revisions (entry_id, from_day) select $1::uuid, day from (${days} limit 1) first`,
    values,
  });
}

/** Revises the nights from a day on, once the audit entry of the change is published. */
export function reviseNightsFrom(connection: PoolClient, day: string, entryId: string): Promise<void> {
  return addRevision(connection, 'select day from nights where day >= $2::date order by day', [entryId, day]);
}

/** Revises the nights that end after a restored change of a plan. */
export function reviseNightsSince(connection: PoolClient, at: string): Promise<void> {
  return addRevision(connection, 'select day from nights where ends_at > $2::timestamptz order by day', [
    null,
    at,
  ]);
}

/**
 * Revises no night by itself, but has all accounts checked for what has arrived late, or has failed. After a failure, it counts as
 * waiting since the revision that has failed.
 */
export async function checkAllAccounts(connection: PoolClient, failure?: string): Promise<void> {
  await lockNights(connection);
  await connection.query({
    text: `
      insert into night_revisions (from_day, failure, created_at)
      select day + 1, $1::text, least(now(), (select min(created_at) from night_revisions where booked_to is not null and $1 is not null))
      from nights order by day desc limit 1`,
    values: [failure],
  });
}

/** A pass books all accounts in their order. It is finished before the next begins, so no number of revisions keeps the last ones waiting. */
export interface Progress {
  /** The last revision; null without nights. */
  readonly revision: string | null;
  /** The revision at which the present pass has begun. */
  readonly pass: string | null;
  /** The last account that it has booked; null if no pass is due. */
  readonly bookedTo: string | null;
  /** Why an account was passed over. */
  readonly failure: string | null;
  /** The number of nights that it takes to catch up. */
  readonly dueNights: number;
  /** Why nothing may be booked. */
  readonly obstacle: string | null;
  readonly database: string;
}

export async function findProgress(queryable: Queryable): Promise<Progress> {
  const progress = await firstRow<Progress>(queryable, {
    text: `
      select (select max(number)::text from night_revisions) as "revision", l.number::text as "pass", l.booked_to as "bookedTo",
             due.failure as "failure", ${THIS_DATABASE} as "database",
             coalesce((select max(day) from nights) - due.from_day + 1, 0) as "dueNights",
             case when not ${ARE_BOOKS_COMPLETE} then '${INCOMPLETE_BOOKS}'
                  when not due.is_published then 'its prices and rates are not published yet, which needs order-worker and Kafka'
             end as "obstacle"
      from (select min(from_day) as from_day, min(failure) as failure,
                   bool_and((select is_published from audit_log where id = entry_id)) as is_published
            from night_revisions where booked_to is not null) due
      left join (select number, booked_to from night_revisions where booked_to is not null
                 order by booked_to = '', number desc limit 1) l on true`,
  });
  assert(progress !== undefined, 'an aggregate returns one row');
  return progress;
}

/** Records the last account that is booked, or with null that all are. A restored database may not have their entries. */
export async function recordProgress(
  queryable: Queryable,
  { pass, database }: Progress,
  bookedTo: string | null,
): Promise<void> {
  await queryable.query({
    text: `
      update night_revisions set booked_to = $2::text
      where number <= $1::bigint and booked_to is not null and ($2::text is null or booked_to < $2::text) and ${THIS_DATABASE} = $3::text`,
    values: [pass, bookedTo, database],
  });
}

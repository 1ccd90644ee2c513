import { assert } from '../../domain/assert';
import { allRows, firstRow, rfc3339, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';

/**
 * The schedule's place. When a day is due, each account gets a row, unless it still has one for an earlier day. So an account's
 * days are closed in their order, and one that waits holds up no other.
 */

export interface DueClosing {
  readonly accountId: string;
  readonly day: string;
}

export interface AccountWait {
  readonly accountId: string;
  /** Follows "waits for". It names no account, so that equal waits are shown as one. */
  readonly reason: string;
  readonly source?: string;
  /** True if all accounts can have this wait at once. They are then tried less and less often, until there is news. */
  readonly backsOff?: boolean;
}

const MAX_PAUSE = `interval '1 hour'`;

/** SQL that is true if an account's day is closed, by itself or with a later one. */
export const isClosed = (accountId: string, day: string): string =>
  `(select true from day_reports r where r.account_id = ${accountId} and r.day >= ${day} limit 1) is not null`;

const NEXT_DAY = 'coalesce(begun_day + 1, first_day)';

/** The first day whose accounts have no rows yet. Undefined if no day closes by itself. */
export async function findNextDay(queryable: Queryable): Promise<string | undefined> {
  const row = await firstRow<{ day: string | null }>(queryable, {
    text: `select ${NEXT_DAY}::text as "day" from auto_close`,
  });
  return row?.day ?? undefined;
}

/** Does nothing unless this is still the next day. */
export function beginDay(pool: Pool, day: string): Promise<void> {
  return inTransaction(pool, async (connection) => {
    const { rowCount } = await connection.query({
      text: `update auto_close set begun_day = $1::date where ${NEXT_DAY} = $1::date`,
      values: [day],
    });
    if (rowCount === 0) return;
    await connection.query({
      text: `
        insert into due_closings (account_id, day)
        select account_id, $1::date from (select account_id from positions union select account_id from balances) accounts
        on conflict (account_id) do nothing`,
      values: [day],
    });
  });
}

const NEWS = `
  concat_ws(' ', awaits, (select max(number) from night_revisions), (select max(imported_at) from statements), (select max(id) from statements))`;

/** Ends the pauses that news or a closing by hand has made pointless. Returns the time of the database. */
export async function beginRun(queryable: Queryable): Promise<string> {
  const row = await firstRow<{ now: string }>(queryable, {
    text: `
      with news as (update auto_close set seen = ${NEWS} where seen <> ${NEWS} returning true),
      woken as (
        update due_closings c set due_at = '-infinity'
        where due_at > now() and (exists (select from news) or due_at > now() + ${MAX_PAUSE} or ${isClosed('c.account_id', 'c.day')}))
      select ${rfc3339('now()')} as "now"`,
  });
  assert(row !== undefined, 'it selects one row');
  return row.now;
}

/** Lists those that were due when a run began, so that it tries each wait once. */
export function listDue(
  queryable: Queryable,
  begunAt: string,
  limit: number,
): Promise<(DueClosing & { readonly isClosed: boolean })[]> {
  return allRows(queryable, {
    text: `
      select account_id as "accountId", day::text as "day", ${isClosed('c.account_id', 'c.day')} as "isClosed"
      from due_closings c where due_at < $1::timestamptz order by due_at, c.day, account_id limit $2::integer`,
    values: [begunAt, limit],
  });
}

/** Stores why some accounts wait, and moves the others on to their next day. Each pause is as long as the wait so far. */
export function recordOutcome(
  pool: Pool,
  { day, accountIds }: { readonly day: string; readonly accountIds: readonly string[] },
  waits: readonly AccountWait[],
): Promise<void> {
  const waiting = new Set(waits.map(({ accountId }) => accountId));
  const done = accountIds.filter((accountId) => !waiting.has(accountId));
  return inTransaction(pool, async (connection) => {
    // A day that began meanwhile would give no row to an account whose row is about to go.
    await connection.query('select from auto_close for update');
    await connection.query({
      text: `
        with waiting as (
          update due_closings c
          set reason = w.reason, source = w.source, waits_since = coalesce(waits_since, now()),
              due_at = now() + case when w."backsOff" then least(now() - coalesce(waits_since, now()), ${MAX_PAUSE}) else '0' end
          from json_to_recordset($3::json) w ("accountId" text, reason text, source text, "backsOff" boolean)
          where c.account_id = w."accountId" and c.day = $1::date),
        finished as (
          delete from due_closings
          where account_id = any ($2::text[]) and day = $1::date and day >= (select begun_day from auto_close))
        update due_closings set day = day + 1, due_at = '-infinity', reason = null, source = null, waits_since = null
        where account_id = any ($2::text[]) and day = $1::date and day < (select begun_day from auto_close)`,
      values: [day, done, JSON.stringify(waits)],
    });
  });
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { BookedPages } from '../../contracts/maintenance';
import type { NightState } from '../../contracts/nights';
import { nextDay } from '../../domain/trading-day';
import { pollUntil } from '../../platform/repeat';
import { INCOMPLETE_BOOKS } from '../books';
import { isolateBatch } from '../isolation';
import { requireAccount } from '../known-names';
import { allRows, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction, type Database } from '../transaction';
import { bookAccounts, calculate, type Booked } from './book-accounts';
import { findNightState } from './night-state';
import {
  endOf,
  isNightReady,
  listEnds,
  listUnopenedDays,
  openNights,
  todayOf,
  type Calendar,
} from './nights';
import { checkAllAccounts, findProgress, recordProgress } from './revisions';

/** The three callers of a booking: the schedule, `night run` and `close-day`. */

/** A page has this many accounts if one night is due, and fewer for more nights. */
const PAGE_ACCOUNTS = 80;
const MIN_PAGE_ACCOUNTS = 5;
/** After each page, orders and fills have the database for this many times as long as the page took. */
const PAUSE_FACTOR = 2;
const MAX_PAUSE_MS = 1_000;
/** The audit log is published every second. */
const OBSTACLE_WAIT = { timeoutMs: 4_000, intervalMs: 200 };
/** The sampler has stored the closing prices this long after a day's end. */
const SAMPLED_AFTER_MS = 3_000;
/** Each round opens a month of nights. */
const MAX_ROUNDS = 100;

/** Books accounts from where any run has stopped, until all are booked or `goesOn` returns false. */
export async function bookPages(pool: Pool, goesOn: (soFar: BookedPages) => boolean): Promise<BookedPages> {
  const result = { accounts: 0, entries: 0, hasMore: false };
  do {
    const progress = await findProgress(pool);
    if (progress.bookedTo === null) return result;
    const startMs = performance.now();
    const limit = Math.max(MIN_PAGE_ACCOUNTS, Math.ceil(PAGE_ACCOUNTS / Math.max(1, progress.dueNights)));
    const accountIds = await listAccounts(pool, progress.bookedTo, limit);
    const { entries, obstacle } = await bookPage(pool, accountIds, () => goesOn(result));
    result.entries += entries;
    if (obstacle === null) {
      result.accounts += accountIds.length;
      const last = accountIds[limit - 1] ?? null;
      await recordProgress(pool, progress, last);
      // The next run tries a failed account again.
      const failure = last === null ? (await findProgress(pool)).failure : null;
      if (failure !== null) return { ...result, obstacle: failure };
      if (last !== null) await sleep(Math.min(MAX_PAUSE_MS, (performance.now() - startMs) * PAUSE_FACTOR));
    } else if (!(await passes(pool))) return { ...result, obstacle };
  } while (goesOn(result));
  return { ...result, hasMore: true };
}

/** Books a page. If an account fails, a further pass becomes due, which tries it again. */
async function bookPage(
  pool: Pool,
  accountIds: readonly string[],
  onProgress: () => unknown,
): Promise<Booked> {
  let entries = 0;
  let obstacle: string | null = null;
  const [failure] = await isolateBatch(pool, 'night', accountIds, async (ids) => {
    if (ids.length < accountIds.length) onProgress();
    const booked = await bookAccounts(pool, ids);
    entries += booked.entries;
    ({ obstacle } = booked);
    return obstacle === null ? undefined : 'stop';
  });
  if (failure !== undefined) {
    const reason = `${failure.accountId} could not be booked: ${failure.cause}`;
    await inTransaction(pool, (connection) => checkAllAccounts(connection, reason));
  }
  return { entries, obstacle };
}

async function listAccounts(queryable: Queryable, after: string, limit: number): Promise<string[]> {
  const next = (table: string): string =>
    `(select account_id from ${table} where account_id > f.id order by account_id limit 1)`;
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      with recursive found (id) as (
        select $1::text union all select least(${next('positions')}, ${next('balances')}) from found f where id is not null)
      select id as "id" from found where id <> $1::text limit $2::integer`,
    values: [after, limit],
  });
  return rows.map(({ id }) => id);
}

/** Waits a few seconds for an obstacle to pass. */
async function passes(queryable: Queryable): Promise<boolean> {
  const isFree = async () => ((await findProgress(queryable)).obstacle === null ? true : undefined);
  return (await pollUntil(isFree, OBSTACLE_WAIT)) === true;
}

async function openAll(database: Database, calendar: Calendar): Promise<void> {
  const earlyMs = endOf(nextDay(todayOf(calendar), -1), calendar).getTime() + SAMPLED_AFTER_MS - Date.now();
  if (earlyMs > 0) await sleep(Math.min(earlyMs, SAMPLED_AFTER_MS));
  for (let round = 0; round < MAX_ROUNDS; round += 1)
    if ((await openNights(database, calendar)).length === 0) return;
}

/**
 * Books what is due, with all that has arrived late. The schedule books the accounts that `goesOn` leaves.
 * @returns what still waits, of the one account if it is given
 * @throws {UnknownNameError}
 */
export async function runNight(
  pool: Pool,
  { accountId, goesOn = () => true }: { accountId?: string | undefined; goesOn?: () => boolean },
  calendar: Calendar,
): Promise<NightState & { readonly entries: number }> {
  if (accountId !== undefined) await requireAccount(pool, accountId);
  await openAll(pool, calendar);
  await (accountId === undefined ? inTransaction(pool, checkAllAccounts) : passes(pool));
  const { entries } = await (accountId === undefined
    ? bookPages(pool, goesOn)
    : bookAccounts(pool, [accountId]));
  return { ...(await findNightState(pool, calendar, accountId)), entries };
}

export interface AccountsDay {
  readonly accountIds: readonly string[];
  /** A trading day. */
  readonly day: string;
}

/**
 * Books the nights of accounts whose day is about to be closed. Returns false if no night is due for that day.
 * @param calendar at the end of that day
 */
export async function bookBeforeClosing(
  database: Database,
  { accountIds, day }: AccountsDay,
  calendar: Required<Calendar>,
): Promise<boolean> {
  if (calendar.nowMs > Date.now()) return false;
  if (!(await isNightReady(database, accountIds, day))) {
    const nights = [...(await listEnds(database, day, day)), ...(await listUnopenedDays(database, calendar))];
    if (nights.length === 0) return false;
    await openAll(database, calendar);
  }
  const { heldEntries = 0 } = await bookAccounts(database, accountIds);
  if (heldEntries > 0 && (await passes(database))) await bookAccounts(database, accountIds);
  return true;
}

/** Finds the accounts with a swap or conversion up to a day that is not booked, and why. Call it in the snapshot of their reports. */
export async function findUnbooked(
  connection: PoolClient,
  { accountIds, day }: AccountsDay,
): Promise<Map<string, string>> {
  if ((await listEnds(connection, day, day)).length === 0)
    return new Map(accountIds.map((accountId) => [accountId, `the night waits: ${INCOMPLETE_BOOKS}`]));
  const { progress, bookings } = await calculate(connection, accountIds);
  const obstacle = progress.obstacle ?? 'it has changed just now, so close the day again';
  const reasons = new Map<string, string>();
  for (const { mark, revisions } of bookings) {
    const wait = mark.waits.find((each) => each.day <= day);
    if (revisions.some((each) => each.day <= day))
      reasons.set(mark.accountId, `the night waits: ${obstacle}`);
    else if (wait !== undefined)
      reasons.set(
        mark.accountId,
        `a swap or conversion waits for the closing price of ${wait.symbol} on ${wait.day}; give it with "tekil night prices"`,
      );
  }
  return reasons;
}

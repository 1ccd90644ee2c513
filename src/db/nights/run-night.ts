import { setTimeout as sleep } from 'node:timers/promises';
import type { BookedPages } from '../../contracts/maintenance';
import type { NightState } from '../../contracts/nights';
import type { TradingDayEnd } from '../../domain/deadlines';
import { requireAccount } from '../known-names';
import { allRows, type Pool, type Queryable } from '../pool';
import { inTransaction, type Database } from '../transaction';
import { bookAccounts } from './book-accounts';
import { findNightState } from './night-state';
import { endOf, listEnds, listUnopenedDays, openNights, type Calendar } from './nights';
import { checkAllAccounts, findProgress, INCOMPLETE_BOOKS, recordProgress } from './revisions';

/** The three callers of a booking: the schedule, `night run` and `close-day`. */

/** A page has this many accounts if one night is due, and fewer for more nights. */
const PAGE_ACCOUNTS = 50;
const MIN_PAGE_ACCOUNTS = 5;
/** After each page, orders and fills have the database for this many times as long as the page took. */
const PAUSE_FACTOR = 2;
const MAX_PAUSE_MS = 1_000;
/** The audit log is published every second. */
const OBSTACLE_WAIT = { polls: 20, pauseMs: 200 };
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
    const { entries, obstacle } = await bookAccounts(pool, accountIds);
    result.entries += entries;
    if (obstacle === null) {
      result.accounts += accountIds.length;
      const last = accountIds[limit - 1] ?? null;
      await recordProgress(pool, progress, last);
      if (last !== null) await sleep(Math.min(MAX_PAUSE_MS, (performance.now() - startMs) * PAUSE_FACTOR));
    } else if (!(await passes(pool))) return { ...result, obstacle };
  } while (goesOn(result));
  return { ...result, hasMore: true };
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
  for (let poll = 0; poll < OBSTACLE_WAIT.polls; poll += 1) {
    if ((await findProgress(queryable)).obstacle === null) return true;
    await sleep(OBSTACLE_WAIT.pauseMs);
  }
  return false;
}

async function openAll(database: Database, calendar: Calendar): Promise<void> {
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

/** Books the nights of an account whose day is about to be closed. Returns why a swap or conversion up to that day still waits. */
export async function bookBeforeClosing(
  database: Database,
  { accountId, day }: { readonly accountId: string; readonly day: string },
  tradingDayEnd: TradingDayEnd,
): Promise<string | undefined> {
  const calendar = { tradingDayEnd, nowMs: endOf(day, { tradingDayEnd }).getTime() };
  if (calendar.nowMs > Date.now()) return undefined;
  const isOpen = async (): Promise<boolean> => (await listEnds(database, day, day)).length > 0;
  if (!(await isOpen())) {
    if ((await listUnopenedDays(database, calendar)).length === 0) return undefined;
    await openAll(database, calendar);
    if (!(await isOpen())) return `the night waits: ${INCOMPLETE_BOOKS}`;
  }
  const book = async () => {
    const {
      obstacle,
      bookings: [own],
    } = await bookAccounts(database, [accountId]);
    return {
      obstacle: own?.revisions.some((each) => each.day <= day) === true ? obstacle : null,
      wait: own?.mark.waits.find((each) => each.day <= day),
    };
  };
  const first = await book();
  const { obstacle, wait } = first.obstacle !== null && (await passes(database)) ? await book() : first;
  if (obstacle !== null) return `the night waits: ${obstacle}`;
  return (
    wait &&
    `a swap or conversion waits for the closing price of ${wait.symbol} on ${wait.day}; give it with "tekil night prices"`
  );
}

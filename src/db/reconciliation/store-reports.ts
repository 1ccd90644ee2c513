import type { DayReport } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import { isIdleDay, lacksClosingPrice } from '../../domain/day-closing';
import type { TradingDays } from '../../domain/trading-day';
import { recordActions, type Action, type Author } from '../audit-log';
import { requireCompleteBooks } from '../books';
import { databaseFault } from '../errors';
import type { Noted } from '../known-names';
import { bookBeforeClosing, findUnbooked, type AccountsDay } from '../nights/run-night';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';
import { atomically, type Database } from '../transaction';
import { storeDayEvents } from './day-events';
import { findAllLastClosed, makeReports, REPORT_SNAPSHOT, type MadeReport } from './make-reports';
import { digestOf, findReplaced, subjectOfDay } from './replaced-reports';

/** Reports are made in a snapshot and only inserted. That locks nothing that an order or a fill needs. */

/** A page doesn't wait long for an account that a frozen process is closing. */
const PAGE_LOCK_LIMIT = `set local lock_timeout = '1s'`;

/** A day can't be closed. The message is meant for the operator. */
export class DayNotClosableError extends Error {
  override readonly name: string = 'DayNotClosableError';
}

export interface Closing extends AccountsDay {
  /** Leaves the day open for an account of which it has nothing to say, see `isIdleDay`. */
  readonly skipsIdle?: boolean;
  /** Lets an account wait if its equity lacks a closing price. */
  readonly needsEquity?: boolean;
}

export interface StoredReports {
  readonly closed: Noted<DayReport>[];
  readonly waiting: { readonly accountId: string; readonly reason: string }[];
}

interface Draft extends MadeReport {
  readonly digest: string;
  readonly lastClosedDay: string | null;
}

/**
 * Books what is due for some accounts, and stores their reports in one transaction. It leaves out those for which this day or a later
 * one is closed.
 * @throws {DayNotClosableError} if the day hasn't ended
 * @throws {IncompleteBooksError}
 */
export async function storeReports(
  database: Database,
  closing: Closing,
  end: TradingDayEnd,
  author: Author,
): Promise<StoredReports> {
  const accountIds = await keepOpen(database, closing);
  if (accountIds.length === 0) return { closed: [], waiting: [] };
  const page = { ...closing, accountIds };
  const days = await findTradingDays(database, end);
  try {
    const hasNight = await bookBeforeClosing(database, page, {
      tradingDayEnd: days.end,
      nowMs: days.endOf(page.day),
    });
    return await atomically(database, (connection) =>
      storePage(connection, { ...page, hasNight }, days, author),
    );
  } catch (error) {
    // Somebody else may have closed some meanwhile, which only a new snapshot shows. Each further attempt has fewer accounts.
    const canLook = !('release' in database) && databaseFault(error) === 'retryable';
    const left = canLook ? await keepOpen(database, page) : accountIds;
    if (left.length === accountIds.length) throw error;
    return storeReports(database, { ...page, accountIds: left }, end, author);
  }
}

async function keepOpen(queryable: Queryable, { accountIds, day }: AccountsDay): Promise<string[]> {
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select id as "id" from unnest($1::text[]) a (id)
      where coalesce((select max(day) from day_reports where account_id = a.id), '-infinity') < $2::date`,
    values: [[...new Set(accountIds)], day],
  });
  return rows.map(({ id }) => id);
}

async function storePage(
  connection: PoolClient,
  page: Closing & { readonly hasNight: boolean },
  days: TradingDays,
  author: Author,
): Promise<StoredReports> {
  const { accountIds, day, hasNight } = page;
  const limit = accountIds.length > 1 ? PAGE_LOCK_LIMIT : '';
  await connection.query(`${REPORT_SNAPSHOT}; ${limit}`);
  await requireCompleteBooks(connection);
  const endMs = days.endOf(day);
  if (endMs > Date.now())
    throw new DayNotClosableError(`${day} has not ended yet; it ends at ${new Date(endMs).toISOString()}`);
  const lastOf = await findAllLastClosed(connection, accountIds);
  const open = accountIds.filter((accountId) => (lastOf(accountId)?.day ?? '') < day);
  const waits = hasNight
    ? await findUnbooked(connection, { accountIds: open, day })
    : new Map<string, string>();
  const accounts = open.filter((id) => !waits.has(id)).map((id) => ({ accountId: id, previous: lastOf(id) }));
  const madeOf = await makeReports(connection, accounts, { firstDay: day, day }, days);
  const made = accounts.map((account) => ({
    ...madeOf(account),
    lastClosedDay: account.previous?.day ?? null,
  }));
  const { drafts, waiting } = chooseReady(made, page);
  return {
    closed: drafts.length === 0 ? [] : await insertReports(connection, drafts, author),
    waiting: [...waits].map(([accountId, reason]) => ({ accountId, reason })).concat(waiting),
  };
}

function chooseReady(
  made: readonly Omit<Draft, 'digest'>[],
  { day, skipsIdle = false, needsEquity = false }: Closing,
): Pick<StoredReports, 'waiting'> & { readonly drafts: Draft[] } {
  const drafts: Draft[] = [];
  const waiting: StoredReports['waiting'] = [];
  for (const each of made) {
    const { report, lastClosedDay } = each;
    if (skipsIdle && isIdleDay(report, lastClosedDay !== null)) continue;
    if (needsEquity && lacksClosingPrice(report)) {
      const reason = `the equity waits for ${report.valuation?.missing} on ${day}; give it with "tekil night prices"`;
      waiting.push({ accountId: report.accountId, reason });
    } else drafts.push({ ...each, digest: digestOf(report) });
  }
  return { drafts, waiting };
}

async function insertReports(
  connection: PoolClient,
  drafts: readonly Draft[],
  { by, reason }: Author,
): Promise<Noted<DayReport>[]> {
  const withReplaced = await findReplaced(
    connection,
    drafts.map(({ report }) => report),
  );
  const final = drafts.map((draft) => ({ ...draft, report: withReplaced(draft.report, draft.digest) }));
  // If somebody else closes one of them at this moment, this fails as retryable. The order rules out a deadlock.
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      with inserted as (
        insert into day_reports (account_id, day, report, places, closed_by, reason)
        select report ->> 'accountId', (report ->> 'day')::date, report, places, $2::text, $3::text
        from jsonb_to_recordset($1::jsonb) r (report jsonb, places jsonb) order by 1
        on conflict on constraint day_reports_pkey do nothing)
      select ${rfc3339('now()')} as "at"`,
    values: [JSON.stringify(final.map(({ report, places }) => ({ report, places }))), by, reason],
  });
  await storeDayEvents(connection, final);
  await recordActions(
    connection,
    final.map((draft) => actionOf(draft, { by, reason })),
  );
  return final.map(({ report }) => ({
    ...report,
    closed: { by, reason, at: row?.at ?? '' },
    notes: [...noteMissingEquity(report), ...noteReplaced(report)],
  }));
}

function actionOf({ report, digest, lastClosedDay }: Draft, author: Author): Action {
  const { accountId, day, trades, realisedProfits, replaces } = report;
  return {
    ...author,
    action: 'close day',
    subject: subjectOfDay(report),
    before: { lastClosedDay },
    after: { lastClosedDay: day, trades: trades.length, realisedProfits, replaces },
    input: { accountId, day, digest },
  };
}

function noteMissingEquity({ accountId, valuation }: DayReport): string[] {
  return valuation?.missing === undefined
    ? []
    : [`the report of ${accountId} has no equity, because it lacks ${valuation.missing}`];
}

function noteReplaced({ accountId, replaces }: DayReport): string[] {
  return replaces === undefined
    ? []
    : [`the report of ${accountId} replaces one that a restore has lost; send it to the client again`];
}

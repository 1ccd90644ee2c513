import type { DayOfAccount, DayReport } from '../../contracts/day-report';
import type { TradingDayEnd } from '../../domain/deadlines';
import type { TradingDays } from '../../domain/trading-day';
import type { Author } from '../audit-log';
import { refuseMisspeltNames, type Noted } from '../known-names';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';
import { inTransaction, type Database } from '../transaction';
import type { ClosedDay } from './day-entries';
import { findAllLastClosed, makeReport, REPORT_SNAPSHOT } from './make-reports';
import { DayNotClosableError, storeReports } from './store-reports';

export interface DayKey {
  readonly accountId: string;
  /** A trading day. */
  readonly day: string;
}

/** Returns the stored report of a closed day, or makes that of an open one. */
export function findDayReport(pool: Pool, key: DayKey, end: TradingDayEnd): Promise<DayReport> {
  return inSnapshot(pool, async (connection) =>
    readDay(connection, key, await findTradingDays(connection, end)),
  );
}

/** Like `findDayReport`, in a snapshot that is open. */
export async function readDay(connection: PoolClient, key: DayKey, days: TradingDays): Promise<DayReport> {
  const stored = await findStored(connection, key);
  if (stored !== undefined) return stored;
  const previous = await findLastClosed(connection, { accountId: key.accountId, before: key.day });
  const { report } = await makeReport(connection, { ...key, firstDay: key.day, previous }, days);
  return { ...report, ...(await findCover(connection, key)) };
}

/** Finds the first closed day after a day. That day can then not be closed any more. */
export function findCover(
  queryable: Queryable,
  { accountId, day }: DayKey,
): Promise<{ coveredBy: string } | undefined> {
  return firstRow(queryable, {
    text: 'select day::text as "coveredBy" from day_reports where account_id = $1::text and day > $2::date order by day limit 1',
    values: [accountId, day],
  });
}

/** Reads the books as they were at one moment. */
export function inSnapshot<T>(pool: Pool, read: (connection: PoolClient) => Promise<T>): Promise<T> {
  return inTransaction(pool, async (connection) => {
    await connection.query(`${REPORT_SNAPSHOT}; set transaction read only`);
    return read(connection);
  });
}

/**
 * Closes a day: its report is stored and never changes. What belongs to the day and arrives later is in the next report. Closing it
 * again changes nothing.
 * @throws {DayNotClosableError} if it hasn't ended, a later day is closed, or its night waits
 * @throws {UnknownNameError}
 */
export async function closeDay(
  database: Database,
  key: DayKey,
  end: TradingDayEnd,
  author: Author,
): Promise<Noted<DayReport>> {
  const { accountId, day } = key;
  const notes = await refuseMisspeltNames(database, { accountId });
  const {
    closed: [report],
    waiting: [wait],
  } = await storeReports(database, { accountIds: [accountId], day }, end, author);
  if (report !== undefined) return { ...report, notes: [...notes, ...report.notes] };
  if (wait !== undefined) throw new DayNotClosableError(wait.reason);
  const stored = await findStored(database, key);
  if (stored !== undefined) return { ...stored, notes };
  const last = (await findAllLastClosed(database, [accountId]))(accountId);
  throw new DayNotClosableError(`${last?.day} is closed already, and days are closed in their order`);
}

/** Lists the accounts that have ever traded or held money, each with who has closed the day. */
export async function listDays(
  queryable: Queryable,
  page: { readonly day: string; readonly afterAccount: string | undefined; readonly limit: number },
): Promise<DayOfAccount[]> {
  const rows = await allRows<DayOfAccount & { readonly nextClosed: string | null }>(queryable, {
    text: `
      select p.account_id as "accountId",
             case when r.day is not null then jsonb_build_object(
               'by', r.closed_by, 'reason', r.reason, 'at', ${rfc3339('r.closed_at')}) end as "closed",
             (select min(day)::text from day_reports l where l.account_id = p.account_id and l.day > $1::date) as "nextClosed"
      from ((select distinct account_id from positions where account_id > $2::text order by account_id limit $3::integer)
            union (select distinct account_id from balances where account_id > $2::text order by account_id limit $3::integer)
            order by account_id limit $3::integer) p
      left join day_reports r on r.account_id = p.account_id and r.day = $1::date
      order by p.account_id`,
    values: [page.day, page.afterAccount ?? '', page.limit],
  });
  return rows.map(({ nextClosed, ...row }) =>
    row.closed !== null || nextClosed === null ? row : { ...row, coveredBy: nextClosed },
  );
}

async function findStored(queryable: Queryable, { accountId, day }: DayKey): Promise<DayReport | undefined> {
  const [report] = await listStored(queryable, { accountId, firstDay: day, lastDay: day });
  return report;
}

/** Lists the reports of closed days, oldest first. */
export async function listStored(
  queryable: Queryable,
  { accountId, firstDay, lastDay }: Readonly<Record<'accountId' | 'firstDay' | 'lastDay', string>>,
): Promise<DayReport[]> {
  const rows = await allRows<{ report: DayReport; by: string; reason: string; at: string }>(queryable, {
    text: `
      select report as "report", closed_by as "by", reason as "reason", ${rfc3339('closed_at')} as "at"
      from day_reports where account_id = $1::text and day between $2::date and $3::date order by day`,
    values: [accountId, firstDay, lastDay],
  });
  return rows.map(({ report, ...closed }) => ({ ...report, closed }));
}

export async function findLastClosed(
  queryable: Queryable,
  { accountId, before }: { readonly accountId: string; readonly before: string },
): Promise<ClosedDay | undefined> {
  return (await findAllLastClosed(queryable, [accountId], before))(accountId);
}

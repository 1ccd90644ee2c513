import type { DayOfAccount, DayReport } from '../../contracts/day-report';
import { orderResource } from '../../contracts/order-api';
import type { TradingDayEnd } from '../../domain/deadlines';
import { LIVE_STATUSES } from '../../domain/order';
import type { TradingDays } from '../../domain/trading-day';
import { recordAction, type Author } from '../audit-log';
import { requireCompleteBooks } from '../books';
import { databaseFault } from '../errors';
import { refuseMisspeltNames, type Noted } from '../known-names';
import { listDifferences } from './differences';
import { bookBeforeClosing, findUnbooked } from '../nights/run-night';
import { listOrders } from '../orders/orders';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';
import { atomically, inTransaction, type Database } from '../transaction';
import { listAdjustments } from '../positions/adjustments';
import { followsTrades } from '../positions/day-money';
import { findDayBalances } from './day-balances';
import {
  findDayPositions,
  listDayChanges,
  listDayTrades,
  type ClosedDay,
  type Place,
  type Span,
} from './day-entries';
import { listDayOrders } from './day-orders';
import { itemised, withValuation } from './day-valuation';
import { digestOf, subjectOfDay, withReplaced } from './replaced-reports';

const SHOWN_OPEN = 200;

export interface DayKey {
  readonly accountId: string;
  /** A trading day. */
  readonly day: string;
}

/** A day can't be closed. The message is meant for the operator. */
export class DayNotClosableError extends Error {
  override readonly name: string = 'DayNotClosableError';
}

/** A swap or conversion of this account isn't booked yet. The day of others can be closed. */
export class NightWaitsError extends DayNotClosableError {
  override readonly name = 'NightWaitsError';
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
  const { report } = await makeDay(connection, key, days);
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
    await connection.query('set transaction isolation level repeatable read, read only');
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
  try {
    return await storeDay(database, key, end, author);
  } catch (error) {
    // Somebody else may have closed it meanwhile, which only a new snapshot shows.
    const canLook = !('release' in database) && databaseFault(error) === 'retryable';
    const stored = canLook ? await findStored(database, key) : undefined;
    if (stored === undefined) throw error;
    return { ...stored, notes: [] };
  }
}

async function storeDay(
  database: Database,
  key: DayKey,
  end: TradingDayEnd,
  { by, reason }: Author,
): Promise<Noted<DayReport>> {
  const { accountId, day } = key;
  const days = await findTradingDays(database, end);
  const endMs = days.endOf(day);
  const hasNight = await bookBeforeClosing(database, key, { tradingDayEnd: days.end, nowMs: endMs });
  return atomically(database, async (connection) => {
    await connection.query('set transaction isolation level repeatable read');
    const notes = await refuseMisspeltNames(connection, { accountId });
    const stored = await findStored(connection, key);
    if (stored !== undefined) return { ...stored, notes };
    await requireCompleteBooks(connection);
    const previous = await findLastClosed(connection, { accountId, before: '9999-12-31' });
    if (previous !== undefined && previous.day > day)
      throw new DayNotClosableError(`${previous.day} is closed already, and days are closed in their order`);
    if (endMs > Date.now())
      throw new DayNotClosableError(`${day} has not ended yet; it ends at ${new Date(endMs).toISOString()}`);
    if (hasNight) await requireBookedNight(connection, key);
    const { report: made, places } = await makeDay(connection, key, days);
    const digest = digestOf(made);
    const report = await withReplaced(connection, made, digest);
    notes.push(...noteMissingEquity(report), ...noteReplaced(report));
    // If somebody else closes it at this moment, this fails as retryable.
    const row = await firstRow<{ at: string }>(connection, {
      text: `
        insert into day_reports (account_id, day, report, places, closed_by, reason)
        values ($1::text, $2::date, $3::jsonb, $4::jsonb, $5::text, $6::text)
        on conflict on constraint day_reports_pkey do nothing
        returning ${rfc3339('closed_at')} as "at"`,
      values: [accountId, day, JSON.stringify(report), JSON.stringify(places), by, reason],
    });
    await recordAction(connection, {
      action: 'close day',
      subject: subjectOfDay(key),
      by,
      reason,
      before: { lastClosedDay: previous?.day ?? null },
      after: {
        lastClosedDay: day,
        trades: report.trades.length,
        realisedProfits: report.realisedProfits,
        replaces: report.replaces,
      },
      input: { accountId, day, digest },
    });
    return { ...report, closed: { by, reason, at: row?.at ?? '' }, notes };
  });
}

async function requireBookedNight(connection: PoolClient, key: DayKey): Promise<void> {
  const waiting = await findUnbooked(connection, key);
  if (waiting !== undefined) throw new NightWaitsError(waiting);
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

export function findLastClosed(
  queryable: Queryable,
  { accountId, before }: { readonly accountId: string; readonly before: string },
): Promise<ClosedDay | undefined> {
  return firstRow<ClosedDay>(queryable, {
    text: `
      select day::text as "day", report ->> 'to' as "to", ${rfc3339('closed_at')} as "closedAt", places as "places",
             ${followsTrades('r')} as "followsTrades",
             (select coalesce(jsonb_object_agg(b ->> 'currency', b -> 'lastSequence'), '{}')
              from jsonb_array_elements(report -> 'balances') b) as "entries"
      from day_reports r where account_id = $1::text and day < $2::date order by day desc limit 1`,
    values: [accountId, before],
  });
}

export interface MadeReport {
  readonly report: DayReport;
  readonly places: Readonly<Record<string, Place>>;
}

async function makeDay(connection: PoolClient, key: DayKey, days: TradingDays): Promise<MadeReport> {
  const previous = await findLastClosed(connection, { accountId: key.accountId, before: key.day });
  return makeReport(connection, { ...key, firstDay: key.day, previous }, days);
}

/** Makes a report that ends with `day`. It begins where the previous one has ended or, without one, with `firstDay`. */
export async function makeReport(
  connection: PoolClient,
  {
    accountId,
    day,
    firstDay,
    previous,
    knownBy,
  }: DayKey & Pick<Span, 'previous' | 'knownBy'> & { readonly firstDay: string },
  days: TradingDays,
): Promise<MadeReport> {
  const span: Span = {
    accountId,
    fromMs: previous === undefined ? days.startOf(firstDay) : Date.parse(previous.to),
    toMs: days.endOf(day),
    previous,
    knownBy,
  };
  const held = await findDayPositions(connection, span);
  const { positions, places, realisedProfits } = held;
  const trades = await listDayTrades(connection, span, days);
  const changes = await listDayChanges(connection, span, days);
  const active = new Set([...trades, ...changes].map(({ symbol }) => symbol));
  const orders = await listOrders(connection, { accountId, statuses: LIVE_STATUSES, limit: SHOWN_OPEN });
  const filter = { accountId, closed: false, limit: SHOWN_OPEN };
  const balances = await findDayBalances(connection, span, held);
  const report: DayReport = {
    accountId,
    day,
    from: new Date(span.fromMs).toISOString(),
    to: new Date(span.toMs).toISOString(),
    closed: null,
    realisedProfits,
    ...(balances.length === 0 ? {} : { balances }),
    positions: positions.filter((position) => active.has(position.symbol) || isHeld(position)),
    trades,
    changes,
    openOrders: await listDayOrders(connection, span),
    open: {
      orders: orders.map(orderResource),
      differences: await listDifferences(connection, filter),
      adjustments: (await listAdjustments(connection, { accountId, isOpen: true, limit: SHOWN_OPEN })).length,
    },
  };
  return { report: itemised(await withValuation(connection, report)), places };
}

function isHeld({ opening, closing, realisedProfit }: DayReport['positions'][number]): boolean {
  return [opening.quantity, closing.quantity, realisedProfit].some((amount) => amount !== '0');
}

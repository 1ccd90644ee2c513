import type { AutoClose, AutoCloseChoice, DayWait } from '../../contracts/closing-days';
import { THE_SCHEDULE } from '../../domain/closing-days';
import type { TradingDays } from '../../domain/trading-day';
import { unresolvedText } from '../../domain/unresolved';
import { ARE_BOOKS_COMPLETE } from '../books';
import { listUnopenedDays, type Calendar } from '../nights/nights';
import { listPendingWriteOffs } from '../plans/write-offs';
import { allRows, firstRow, type Queryable } from '../pool';
import { listUnresolved } from '../reconciliation/unresolved';
import { findTradingDays } from '../trading-days';
import { findChoice } from './auto-close';
import { findNextDay, isClosed, type AccountWait } from './due-closings';

/** What a day waits for before it closes by itself. Each reason follows "waits for". */

const MAX_LISTED = 100;
const MAX_NAMED = 5;

export function dueMsOf(day: string, { afterMinutes }: AutoCloseChoice, days: TradingDays): number {
  return days.endOf(day) + afterMinutes * 60_000;
}

/** Returns why no day of any account may be closed. A lost action, such as an adjustment, may belong in any report. */
export async function findObstacle(queryable: Queryable): Promise<string | undefined> {
  const row = await firstRow<{ areComplete: boolean; isUndecided: boolean }>(queryable, {
    text: `
      select ${ARE_BOOKS_COMPLETE} as "areComplete",
             exists (select from lost_actions where state = 'waiting' and action <> 'close day') as "isUndecided"`,
  });
  if (row?.areComplete !== true) return 'complete books; see "tekil status"';
  return row.isUndecided ? 'decisions on the lost actions; see "tekil recover --list"' : undefined;
}

/** True until the night's schedule has been over all accounts. What it has left for one account only concerns that one. */
export async function isNightDue(queryable: Queryable, day: string, calendar: Calendar): Promise<boolean> {
  if ((await listUnopenedDays(queryable, calendar)).some((unopened) => unopened <= day)) return true;
  const row = await firstRow(queryable, {
    text: 'select from night_revisions where booked_to is not null and from_day <= $1::date limit 1',
    values: [day],
  });
  return row !== undefined;
}

interface Page {
  readonly accountIds: readonly string[];
  readonly day: string;
}

/** Lists one wait for each account whose report could still change. */
export async function listAccountWaits(
  queryable: Queryable,
  page: Page,
  { awaits }: AutoCloseChoice,
  days: TradingDays,
): Promise<AccountWait[]> {
  const waits = new Map<string, AccountWait>();
  for (const accountId of await listPendingWriteOffs(queryable, page.accountIds, days.endOf(page.day)))
    waits.set(accountId, { accountId, reason: 'its pending write-off' });
  for (const { accountId, ...counts } of await listUnresolved(queryable, page.accountIds)) {
    // An order's attention changes no figure, and can last for as long as the order rests.
    const text = unresolvedText({ ...counts, accountId, orders: 0 });
    if (accountId !== null && text !== '')
      waits.set(accountId, { accountId, reason: `a decision on ${text}` });
  }
  for (const { accountId, source } of await listUnstated(queryable, page, awaits, days))
    waits.set(accountId, { accountId, source, reason: `the statement of ${source}`, backsOff: true });
  for (const accountId of await listLostByHand(queryable, page))
    waits.set(accountId, { accountId, reason: 'a decision on its lost closing; see "tekil recover --list"' });
  return [...waits.values()];
}

/**
 * Lists the accounts with a fill of the day about which no statement of its source says anything. A fill that a statement should
 * have had is a break instead. A statement without trades speaks for the time up to its positions.
 */
async function listUnstated(
  queryable: Queryable,
  { accountIds, day }: Page,
  sources: readonly string[],
  days: TradingDays,
): Promise<{ accountId: string; source: string }[]> {
  if (sources.length === 0) return [];
  return allRows(queryable, {
    text: `
      with stated as materialized (
        select source, accounts, tstzrange(covers_from, ends_at, '[]') as period
        from statements s, coalesce(covers_to, (
          select at from statement_positions p
          where p.source = s.source and p.statement_id = s.id and s.imported_at >= $3::timestamptz limit 1)) ends_at
        where source = any ($2::text[]) and withdrawal is null and ends_at >= $3::timestamptz)
      select a.id as "accountId", unstated.source as "source" from unnest($1::text[]) a (id), lateral (
        select f.source
        from (select * from fills where account_id = a.id and executed_at >= $3::timestamptz and executed_at < $4::timestamptz offset 0) f
        where f.source = any ($2::text[]) and f.effective_quantity <> 0
          and not exists (select from stated s where s.source = f.source and f.executed_at <@ period and (a.id = any (accounts)) is not false)
          and (select true from statement_trades t join statements s on s.id = t.statement_id
               where (t.source, t.execution_id) = (f.source, f.execution_id) and s.withdrawal is null limit 1) is null
        order by f.source limit 1) unstated`,
    values: [accountIds, sources, new Date(days.startOf(day)), new Date(days.endOf(day))],
  });
}

/** An operator has closed this day of theirs or an earlier one, and a restore has lost that. Its text is `close day DAY of ACCOUNT …`. */
async function listLostByHand(queryable: Queryable, { accountIds, day }: Page): Promise<string[]> {
  const rows = await allRows<{ accountId: string }>(queryable, {
    text: `
      select split_part(description, ' ', 5) as "accountId" from lost_actions
      where state = 'waiting' and action = 'close day'
        and split_part(description, ' ', 5) = any ($1::text[]) and split_part(description, ' ', 3) <= $2::text`,
    values: [accountIds, day],
  });
  return rows.map(({ accountId }) => accountId);
}

type StoredWait = Pick<DayWait, 'day' | 'accounts'> & Record<'reason' | 'source', string | null>;

function listStoredWaits(queryable: Queryable): Promise<StoredWait[]> {
  return allRows(queryable, {
    text: `
      select day::text as "day", reason as "reason", source as "source",
             json_build_object('count', count(*), 'first', (array_agg(account_id order by account_id))[1:${MAX_NAMED}]) as "accounts"
      from due_closings c where reason is null or not ${isClosed('c.account_id', 'c.day')}
      group by c.day, reason, source order by c.day, source, reason limit ${MAX_LISTED}`,
  });
}

/** The choice, and why days that are due are open. Undefined if no day closes by itself. */
export async function findAutoClose(
  queryable: Queryable,
  calendar: Calendar,
): Promise<AutoClose | undefined> {
  const choice = await findChoice(queryable);
  if (choice === undefined) return undefined;
  const days = await findTradingDays(queryable, calendar.tradingDayEnd);
  const sinceOf = (day: string): string => new Date(dueMsOf(day, choice, days)).toISOString();
  const obstacle = await findObstacle(queryable);
  const waits = (await listStoredWaits(queryable)).map(({ reason, source, ...wait }): DayWait => ({
    ...wait,
    since: sinceOf(wait.day),
    reason: obstacle ?? reason ?? THE_SCHEDULE,
    ...(source !== null && obstacle === undefined && { source }),
  }));
  const day = await findNextDay(queryable);
  if (day !== undefined && dueMsOf(day, choice, days) <= (calendar.nowMs ?? Date.now())) {
    const reason = obstacle ?? ((await isNightDue(queryable, day, calendar)) ? 'its night' : THE_SCHEDULE);
    waits.push({ day, since: sinceOf(day), reason });
  }
  return { ...choice, waits };
}

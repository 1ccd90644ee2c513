import { setTimeout as sleep } from 'node:timers/promises';
import type { AutoCloseChoice } from '../../contracts/closing-days';
import type { ClosedPages } from '../../contracts/maintenance';
import { judgeLoad } from '../../domain/budget';
import { groupBy } from '../../domain/groups';
import type { TradingDays } from '../../domain/trading-day';
import { findLoadSigns } from '../load';
import type { Calendar } from '../nights/nights';
import type { Pool } from '../pool';
import { closeAccounts, PAGE_ACCOUNTS } from '../reconciliation/close-accounts';
import { findTradingDays } from '../trading-days';
import { findChoice, SCHEDULE_AUTHOR } from './auto-close';
import { beginDay, findNextDay, listDue, recordOutcome, type AccountWait } from './due-closings';
import { dueMsOf, findObstacle, isNightDue, listAccountWaits } from './waits';

/** After each page, orders and fills have the database for this many times as long as the page took. */
const PAUSE_FACTOR = 2;
/** This is also the pause while orders or fills are late. */
const MAX_PAUSE_MS = 5_000;

/**
 * Closes pages of accounts from where any run has stopped, until nothing is due or `goesOn` returns false. The key of `day_reports`
 * makes each closing happen once, so any step may be repeated.
 * @param begunAt the result of `beginRun`
 */
export async function closeDueDays(
  pool: Pool,
  begunAt: string,
  calendar: Calendar,
  goesOn: (soFar: ClosedPages) => boolean,
): Promise<ClosedPages> {
  const result = { statements: 0, hasMore: false };
  const days = await findTradingDays(pool, calendar.tradingDayEnd);
  do {
    const choice = await findChoice(pool);
    if (choice === undefined || (await findObstacle(pool)) !== undefined) return result;
    const startMs = performance.now();
    const due = await listDue(pool, begunAt, PAGE_ACCOUNTS);
    if (due.length === 0 && !(await beginNextDay(pool, choice, days, calendar))) return result;
    for (const [day, rows] of groupBy(due, (row) => row.day)) {
      const open = rows.filter(({ isClosed }) => !isClosed).map(({ accountId }) => accountId);
      const { statements, waits } = await closePage(pool, { day, accountIds: open }, choice, days);
      await recordOutcome(pool, { day, accountIds: rows.map(({ accountId }) => accountId) }, waits);
      result.statements += statements;
    }
    if (due.length === PAGE_ACCOUNTS) await giveWay(pool, performance.now() - startMs);
  } while (goesOn(result));
  return { ...result, hasMore: true };
}

/** Returns false if the next day isn't due. */
async function beginNextDay(
  pool: Pool,
  choice: AutoCloseChoice,
  days: TradingDays,
  calendar: Calendar,
): Promise<boolean> {
  const day = await findNextDay(pool);
  if (day === undefined || dueMsOf(day, choice, days) > (calendar.nowMs ?? Date.now())) return false;
  if (await isNightDue(pool, day, calendar)) return false;
  await beginDay(pool, day);
  return true;
}

async function closePage(
  pool: Pool,
  page: { readonly day: string; readonly accountIds: readonly string[] },
  choice: AutoCloseChoice,
  days: TradingDays,
): Promise<{ statements: number; waits: AccountWait[] }> {
  const waits = await listAccountWaits(pool, page, choice, days);
  const held = new Set(waits.map(({ accountId }) => accountId));
  const accountIds = page.accountIds.filter((accountId) => !held.has(accountId));
  if (accountIds.length === 0) return { statements: 0, waits };
  const request = { accountIds, day: page.day, skipsIdle: true, needsEquity: true };
  const { closed, waiting, failed } = await closeAccounts(pool, request, days.end, SCHEDULE_AUTHOR);
  return {
    statements: closed.length,
    waits: [
      ...waits,
      ...waiting.map(({ accountId, reason }) => ({
        accountId,
        reason: `its figures: ${reason}`,
        backsOff: true,
      })),
      ...failed.map(({ accountId, cause }) => ({ accountId, reason: `the repair of a fault: ${cause}` })),
    ],
  };
}

async function giveWay(pool: Pool, tookMs: number): Promise<void> {
  const isBehind = judgeLoad(await findLoadSigns(pool)) === 'behind';
  await sleep(isBehind ? MAX_PAUSE_MS : Math.min(MAX_PAUSE_MS, tookMs * PAUSE_FACTOR));
}

import type { TradingDayEnd } from '../../domain/deadlines';
import type { Author } from '../audit-log';
import { IncompleteBooksError } from '../books';
import { rowsOfEach } from '../for-each-item';
import { isolateBatch } from '../isolation';
import type { Noted } from '../known-names';
import type { AccountsDay } from '../nights/run-night';
import type { Pool } from '../pool';
import { fillsSince } from '../positions/fill-pages';
import type { Failure } from '../task-failures';
import { findTradingDays } from '../trading-days';
import { DayNotClosableError, storeReports, type Closing, type StoredReports } from './store-reports';

/** The accounts that a caller closes at a time. */
export const PAGE_ACCOUNTS = 200;
/** A transaction takes no further account once it has this many trades, which bounds its memory. */
const TRANSACTION_TRADES = 2_000;

interface ClosedAccounts extends Pick<StoredReports, 'waiting'> {
  readonly closed: Noted<{ readonly accountId: string }>[];
  /** They are recorded for the task `close_day`. */
  readonly failed: Failure[];
}

/**
 * Closes a day for a page of accounts. One that waits or fails holds up no other. Safe to retry, and to run twice at once: the result
 * leaves out the accounts for which this day or a later one was closed already.
 * @throws {DayNotClosableError} if the day hasn't ended
 * @throws {IncompleteBooksError}
 */
export async function closeAccounts(
  pool: Pool,
  closing: Closing,
  end: TradingDayEnd,
  author: Author,
): Promise<ClosedAccounts> {
  const result: ClosedAccounts = { closed: [], waiting: [], failed: [] };
  let obstacle: Error | undefined;
  const close = async (accountIds: readonly string[]): Promise<'stop' | undefined> => {
    try {
      const { closed, waiting } = await storeReports(pool, { ...closing, accountIds }, end, author);
      result.closed.push(...closed.map(({ accountId, notes }) => ({ accountId, notes })));
      result.waiting.push(...waiting);
      return undefined;
    } catch (error) {
      if (!(error instanceof DayNotClosableError || error instanceof IncompleteBooksError)) throw error;
      obstacle = error;
      return 'stop';
    }
  };
  for (const batch of await divideByTrades(pool, closing, end)) {
    result.failed.push(...(await isolateBatch(pool, 'close_day', batch, close)));
    if (obstacle !== undefined) throw obstacle;
  }
  return result;
}

async function divideByTrades(
  pool: Pool,
  { accountIds, day }: AccountsDay,
  end: TradingDayEnd,
): Promise<string[][]> {
  const days = await findTradingDays(pool, end);
  const [start, stop] = [new Date(days.startOf(day)), new Date(days.endOf(day))];
  const countsOf = await rowsOfEach<string, { count: number }>(pool, accountIds, {
    columns: {
      'account_id text': (id) => id,
      'starts_at timestamptz': () => start,
      'ends_at timestamptz': () => stop,
    },
    text: `
      select count(*)::integer as "count" from (
        select from ${fillsSince('s.account_id', 's.starts_at', 's.ends_at')} limit ${TRANSACTION_TRADES}) f`,
  });
  const batches: string[][] = [];
  let trades = Infinity;
  for (const accountId of accountIds) {
    if (trades >= TRANSACTION_TRADES) {
      batches.push([]);
      trades = 0;
    }
    batches.at(-1)?.push(accountId);
    trades += countsOf(accountId)[0]?.count ?? 0;
  }
  return batches;
}

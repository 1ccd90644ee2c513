import { isDeepStrictEqual } from 'node:util';
import { bookAccounts } from '../../src/db/nights/book-accounts';
import { todayOf } from '../../src/db/nights/nights';
import { findProgress, recordProgress } from '../../src/db/nights/revisions';
import type { Pool } from '../../src/db/pool';
import { nextDay, startOfTradingDay } from '../../src/domain/trading-day';
import { forEachLimited } from '../../src/platform/limiter';
import { pollUntil } from '../../src/platform/repeat';
import { loadReportsOf } from '../../test/cluster/released-reports';
import { buildRelease, PREVIOUS_RELEASE } from '../../test/cluster/versions';
import { tradingDayEnd } from '../../test/nights/broker';
import { TESTER } from '../../test/support/author';
import { benchPool } from './bench-postgres';
import { printRounds, type Round } from './cases';
import { openTradedAccounts } from './closing-books';
import { endDay, secondsOf } from './nights';
import { measureLatency, measureLatencyUntil } from './order-loads';
import type { Rig } from './rig';

/** Closes a day while orders are filled: all accounts in this build, and one by one in the previous release, on the same books. */

const ACCOUNTS = 20_000;
/** The release closes every fiftieth account. */
const SAMPLE_STEP = 50;
const BOOKED_ACCOUNTS = 250;
const ORDERS_PER_SECOND = 4;
const USUAL_MS = 10_000;
const WAIT = { timeoutMs: 600_000, intervalMs: 250 };

export async function measureClosing(rig: Rig): Promise<void> {
  const { pool } = rig;
  const { version } = PREVIOUS_RELEASE;
  const released = loadReportsOf(await buildRelease());
  const ids = Array.from({ length: ACCOUNTS }, (_, index) => `account-${index + 1}`);
  // The offset gives the sample all kinds of account.
  const sample = ids.filter(
    (_, index) => index % SAMPLE_STEP === Math.floor(index / SAMPLE_STEP) % SAMPLE_STEP,
  );
  const day = nextDay(todayOf({ tradingDayEnd }), -1);
  const closeAll = (closed: string): Promise<string> =>
    rig.tekil('statement', 'close-day', '--all-accounts', '--day', closed, '--reason', TESTER.reason);

  const startsMs = [-1, 0, 1].map((days) => startOfTradingDay(nextDay(day, days), tradingDayEnd));
  await openTradedAccounts(pool, ACCOUNTS, startsMs);
  await closeAll(nextDay(day, -1));
  await bookNight(pool, ids, day);
  const usual = await measureLatency(rig, ORDERS_PER_SECOND, USUAL_MS);

  const own = benchPool(rig.databaseUrl, 1);
  const before = await besideOrders(rig, sample.length, async () => {
    for (const accountId of sample) await released.closeDay(own, { accountId, day }, tradingDayEnd, TESTER);
  });
  await own.end();
  const expected = await listStored(pool, sample, day);
  await pool.query('delete from day_reports where day = $1', [day]);
  const now = await besideOrders(rig, ACCOUNTS, () => closeAll(day));
  const stored = await listStored(pool, sample, day);
  const equal = expected.filter((row, index) => isDeepStrictEqual(row, stored[index])).length;
  const { rowCount } = await pool.query('select from day_reports where day = $1 and account_id = any ($2)', [
    day,
    ids,
  ]);

  const columns = { 'this build': now, [`${version}, on a sample`]: before, 'no closing': usual };
  const cases = Object.entries(columns).map(([name, round]) => ({ name, measured: [round] }));
  printRounds('closing a day', cases, false);
  const ratio = (before[EACH] ?? NaN) / (now[EACH] ?? NaN);
  console.log(
    `${ratio.toFixed(1)} times as fast as one by one in ${version}. ${equal} of ${sample.length} reports are equal.`,
  );
  if (equal < sample.length || rowCount !== ACCOUNTS) throw new Error('reports differ or are missing');
}

/** Books the night without its pauses, and lets order-worker catch up with it. */
async function bookNight(pool: Pool, ids: readonly string[], day: string): Promise<void> {
  const until = async (what: string, isDone: () => Promise<boolean>): Promise<void> => {
    if ((await pollUntil(async () => (await isDone()) || undefined, WAIT)) === undefined)
      throw new Error(`${what} has not ended`);
  };
  await endDay(pool, day);
  await until('publishing the night', async () => (await findProgress(pool)).obstacle === null);
  const progress = await findProgress(pool);
  const pages = Array.from({ length: ids.length / BOOKED_ACCOUNTS }, (_, page) =>
    ids.slice(page * BOOKED_ACCOUNTS, (page + 1) * BOOKED_ACCOUNTS),
  );
  await forEachLimited(pages, 2, async (page) => {
    await bookAccounts(pool, page);
  });
  await recordProgress(pool, progress, null);
  await pool.query('vacuum analyze');
  await until(
    'valuing the accounts',
    async () => (await pool.query('select from margin_marks limit 1')).rowCount === 0,
  );
}

const EACH = 'for each account, ms';

async function besideOrders(rig: Rig, accounts: number, close: () => Promise<unknown>): Promise<Round> {
  const closing = secondsOf(close);
  const [seconds, latency] = await Promise.all([
    closing,
    measureLatencyUntil(rig, ORDERS_PER_SECOND, closing),
  ]);
  return { accounts, 'closing, s': seconds, [EACH]: (1_000 * seconds) / accounts, ...latency };
}

async function listStored(pool: Pool, ids: readonly string[], day: string): Promise<object[]> {
  const text =
    'select report, places from day_reports where day = $1 and account_id = any ($2) order by account_id';
  return (await pool.query<object>(text, [day, ids])).rows;
}

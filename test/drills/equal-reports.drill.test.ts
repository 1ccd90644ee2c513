import { Pool } from 'pg';
import type { Queryable } from '../../src/db/pool';
import { UTC_DAYS } from '../../src/db/positions/profits';
import { closeAccounts } from '../../src/db/reconciliation/close-accounts';
import { findDayReport } from '../../src/db/reconciliation/day-reports';
import { findMonthReport } from '../../src/db/reconciliation/month-report';
import type { TradingDayEnd } from '../../src/domain/deadlines';
import { nextDay } from '../../src/domain/trading-day';
import { loadReportsOf, type ReleasedReports } from '../cluster/released-reports';
import { buildRelease } from '../cluster/versions';
import { walk } from '../money/model/walk';
import { World } from '../money/model/world';
import { tradingDayEnd } from '../nights/broker';
import { RandomBooks } from '../nights/random-books';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** This build and the previous release make the same reports of random books. */

const TIMEOUT_MS = 600_000;

let released: ReleasedReports;
let database: TestDatabase;
let pool: Pool;
let releasedPool: Pool;
beforeEach(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
  releasedPool = new Pool({ connectionString: database.url, max: 1 });
  released = loadReportsOf(await buildRelease());
}, TIMEOUT_MS);
afterEach(async () => {
  await releasedPool.end();
  await database.drop();
});

async function listStored(queryable: Queryable, day: string): Promise<unknown[]> {
  const { rows } = await queryable.query({
    text: `
      select report, places, old_value, new_value, input from day_reports
      join audit_log on action = 'close day' and subject = day || ' of ' || account_id where day = $1 order by account_id`,
    values: [day],
  });
  return rows;
}

/** Returns what the release would store. */
async function closeAsReleased(accountIds: readonly string[], day: string): Promise<unknown[]> {
  const connection = await releasedPool.connect();
  try {
    await connection.query('begin isolation level repeatable read');
    for (const accountId of accountIds)
      await released.closeDay(connection, { accountId, day }, tradingDayEnd, TESTER);
    return await listStored(connection, day);
  } finally {
    await connection.query('rollback');
    connection.release();
  }
}

async function compareShown(accountId: string, days: readonly string[], end: TradingDayEnd): Promise<void> {
  for (const key of days.map((day) => ({ accountId, day })))
    expect(await findDayReport(pool, key, end)).toEqual(await released.findDayReport(releasedPool, key, end));
  for (const key of ['2026-02', '2026-03'].map((month) => ({ accountId, month })))
    expect(await findMonthReport(pool, key, end)).toEqual(
      await released.findMonthReport(releasedPool, key, end),
    );
}

test.each([1, 2, 3, 4])(
  'pages of accounts with swaps, conversions and late changes (seed %i)',
  async (seed) => {
    const books = await RandomBooks.open(pool, seed, 6);
    const all = books.clients.map(({ accountId }) => accountId);
    for (let number = 0; number < 7; number += 1) {
      const day = await books.liveDay(30);
      await books.broker.run();
      // The first two accounts are closed late, so their months begin before their first report.
      const accountIds = all.slice(number < 4 ? 2 : 0).filter(() => books.pick([true, true, true, false]));
      const expected = await closeAsReleased(accountIds, day);
      await closeAccounts(pool, { accountIds, day }, tradingDayEnd, TESTER);
      expect(expected).toHaveLength(accountIds.length);
      expect(await listStored(pool, day)).toEqual(expected);
      if (number % 3 === 0)
        for (const id of all) await compareShown(id, [nextDay(day, -2), nextDay(day)], tradingDayEnd);
    }
  },
  TIMEOUT_MS,
);

test.each([1, 2])(
  'an account with fees, symbol changes and restatements (seed %i)',
  async (seed) => {
    const world = await World.open(pool, seed, false);
    for (let round = 0; round < 8; round += 1) {
      await walk(world, 20);
      const today = new Date(world.nowMs).toISOString().slice(0, 10);
      await compareShown(
        world.account.accountId,
        [-2, -1, 0].map((back) => nextDay(today, back)),
        UTC_DAYS,
      );
    }
  },
  TIMEOUT_MS,
);

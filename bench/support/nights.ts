import { Client, Connection } from '@temporalio/client';
import { findPublicationState, recordChecked } from '../../src/db/books';
import { bookAccounts } from '../../src/db/nights/book-accounts';
import { endOf, openNights, todayOf } from '../../src/db/nights/nights';
import { findProgress, recordProgress } from '../../src/db/nights/revisions';
import { bookPages } from '../../src/db/nights/run-night';
import { importSwaps } from '../../src/db/nights/swap-rates';
import type { Pool } from '../../src/db/pool';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { nextDay } from '../../src/domain/trading-day';
import { pollUntil } from '../../src/platform/repeat';
import { tradingDayEnd } from '../../test/nights/broker';
import { TESTER } from '../../test/support/author';
import { publishAtOnce } from '../../test/money/transfers';
import { benchPool, databaseAt, migrateBench } from './bench-postgres';
import { printRounds, type Round } from './cases';
import { measureLatency } from './order-loads';
import { withCleanup } from './processes';
import type { Rig } from './rig';
import { openAccounts } from './valuation';

/** Each account has five swaps and two conversions a night, which are up to eleven entries. */

export const NIGHT_FEED = {
  SIMULATED_FEED_PRICES: 'EURUSD=1.08345,GBPUSD=1.25125,USDJPY=151.235,ES=5001.25,UK100=8000.5',
};

const MANY_ACCOUNTS = 100_000;
const FEW_ACCOUNTS = 2_000;
const NIGHTS = 30;
const CLOSED_ACCOUNTS = 200;
const ORDERS_PER_SECOND = 4;
const LATENCY_MS = 60_000;
const WAIT = { timeoutMs: 1_800_000, intervalMs: 1_000 };

const DAILY_RATES = [
  ...['EURUSD', 'GBPUSD'].map((symbol) => ({ symbol, long: '-7.2', short: '2.1', pointSize: '0.00001' })),
  { symbol: 'USDJPY', long: '9.5', short: '-21', pointSize: '0.001' },
  ...['ES', 'UK100'].map((symbol) => ({ symbol, long: '-7.5', short: '1.5', daysPerYear: 360 })),
];

/** Only the accounts whose day is closed need the history of their positions. */
async function openFirm(pool: Pool, accounts: number): Promise<void> {
  await openAccounts(pool, accounts, false);
  await pool.query(`
    insert into plan_conversions (plan, set_at, currency, fee_percent, decimals) values ('retail', 'epoch', 'USD', 0.5, 2);
    insert into plan_members (account_id, joined_at, plan) select account_id, 'epoch', 'retail' from trading_rules;
    insert into adjustments (id, account_id, symbol, kind, terms, reason, proposed_by)
    values ('opening', 'all', 'ES', 'OPENING_BALANCE', '{}', 'a benchmark', 'bench');
    insert into position_adjustments (adjustment_id, account_id, symbol, position_sequence, effective_at, quantity, price)
    select 'opening', account_id, symbol, 0, 'epoch', quantity, average_price from positions
    where account_id in (select 'account-' || generate_series(1, ${CLOSED_ACCOUNTS}))`);
}

export async function endDay(pool: Pool, day: string): Promise<void> {
  await pool.query(`insert into day_prices select $1, symbol, price, 'feed', $1::date from margin_prices`, [
    day,
  ]);
  const calendar = { tradingDayEnd, nowMs: endOf(day, { tradingDayEnd }).getTime() };
  await importSwaps(pool, { from: day, rates: DAILY_RATES, reason: TESTER.reason }, TESTER.by, calendar);
  await openNights(pool, calendar);
}

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}

async function roundOf(pool: Pool, day: string, accounts: number, seconds: number): Promise<Round> {
  const { rows } = await pool.query<{ count: string }>(
    `select count(*) from money_entries where reference like $1`,
    [`swap:${day}:%`],
  );
  const closing = await secondsOf(async () => {
    for (let number = 1; number <= CLOSED_ACCOUNTS; number += 1)
      await closeDay(pool, { accountId: `account-${number}`, day }, tradingDayEnd, TESTER);
  });
  return {
    swaps: Number(rows[0]?.count),
    'the night, s': seconds,
    'for each account, ms': (1_000 * seconds) / accounts,
    'closing the day of an account, ms': (1_000 * closing) / CLOSED_ACCOUNTS,
  };
}

/** A month of nights, in this process and without trading. Those in the middle run without their pauses. */
export function measureNights(url: string, accounts = FEW_ACCOUNTS, nights = NIGHTS): Promise<void> {
  return withCleanup(async (defer) => {
    const server = benchPool(url, 1);
    defer(() => server.end());
    await server.query('create database nights');
    defer(() => server.query('drop database nights'));
    await migrateBench(databaseAt(url, 'nights'));
    const pool = benchPool(databaseAt(url, 'nights'), 1);
    defer(() => pool.end());
    await recordChecked(pool, (await findPublicationState(pool)).database);
    await publishAtOnce(pool);
    await openFirm(pool, accounts);
    const cases = [];
    for (let night = 1; night <= nights; night += 1) {
      const day = nextDay(todayOf({ tradingDayEnd }), night - nights - 1);
      await endDay(pool, day);
      if (night <= 2 || night >= nights - 1) {
        const seconds = await secondsOf(() => bookPages(pool, () => true));
        cases.push({ name: `night ${night}`, measured: [await roundOf(pool, day, accounts, seconds)] });
      } else {
        await bookAccounts(
          pool,
          Array.from({ length: accounts }, (_, index) => `account-${index + 1}`),
        );
        await recordProgress(pool, await findProgress(pool), null);
      }
    }
    printRounds(`${accounts} accounts`, cases, false);
  });
}

/** The schedule books one night in order-worker, while prices move and orders are filled. */
export async function measureNight(rig: Rig): Promise<void> {
  const { pool } = rig;
  const untilNone = async (rows: string): Promise<void> => {
    const areGone = async () =>
      (await pool.query(`select from ${rows} limit 1`)).rowCount === 0 ? true : undefined;
    if ((await pollUntil(areGone, WAIT)) === undefined) throw new Error(`there are still ${rows}`);
  };
  await openFirm(pool, MANY_ACCOUNTS);
  await untilNone('margin_marks');
  const usual = await measureLatency(rig, ORDERS_PER_SECOND, LATENCY_MS);
  const day = nextDay(todayOf({ tradingDayEnd }), -1);
  await endDay(pool, day);
  const connection = await Connection.connect({ address: rig.temporalAddress });
  await new Client({ connection, namespace: rig.id }).schedule.getHandle('night').trigger();
  await connection.close();
  const [seconds, during] = await Promise.all([
    secondsOf(() => untilNone('night_revisions where booked_to is not null')),
    measureLatency(rig, ORDERS_PER_SECOND, 2 * LATENCY_MS),
  ]);
  printRounds(
    'orders',
    [
      { name: 'usual', measured: [usual] },
      { name: 'during the night', measured: [during] },
    ],
    false,
  );
  printRounds(
    `${MANY_ACCOUNTS} accounts`,
    [{ name: 'night 1', measured: [await roundOf(pool, day, MANY_ACCOUNTS, seconds)] }],
    false,
  );
}

import { setTimeout as pause } from 'node:timers/promises';
import { CONNECTION_CHECK_INTERVAL_MS } from '../src/platform/postgres-pool';
import {
  growJournal,
  growOrders,
  openOrderPools,
  stepsOfOrder,
  type OrderPools,
} from '../test/database/grown-books';
import { giveUncheckedTerms } from '../test/support/unchecked';
import { benchPool, databaseAt, migrateBench, withPostgres } from './support/bench-postgres';
import { runRounds, type Round } from './support/cases';
import { heading, percentile, runBenchmark } from './support/measurements';

/**
 * Measures the steps of an order while its tables grow and its connections stay open, alternating with a database that stays small.
 * BENCH_ROWS changes the sizes.
 */
const SIZES = (process.env['BENCH_ROWS'] ?? '10000,1000000').split(',').map(Number);
const OPEN_ORDERS = 100_000;
const ROUNDS = 5;
const ORDERS = 30;

/** The median time of each step, in milliseconds. */
async function measureSteps(pools: OrderPools): Promise<Round> {
  const timesMs: Record<string, number[]> = {};
  for (let order = 0; order < ORDERS; order += 1) {
    for (const [name, step] of Object.entries(stepsOfOrder(pools))) {
      const startedAt = performance.now();
      await step();
      (timesMs[name] ??= []).push(performance.now() - startedAt);
    }
  }
  return Object.fromEntries(Object.entries(timesMs).map(([name, times]) => [name, percentile(times, 0.5)]));
}

async function openBooks(url: string): Promise<OrderPools> {
  await migrateBench(url);
  const pools = await openOrderPools(url, CONNECTION_CHECK_INTERVAL_MS);
  await giveUncheckedTerms(pools.api, 'a0');
  await measureSteps(pools);
  for (const pool of Object.values(pools))
    pool.on('connect', () => {
      throw new Error('a connection was replaced');
    });
  return pools;
}

runBenchmark(() =>
  withPostgres(async (url) => {
    const pool = benchPool(url, 2);
    await pool.query('create database small');
    const [small, growing] = [await openBooks(databaseAt(url, 'small')), await openBooks(url)];
    const compare = async (name: string): Promise<void> => {
      await Promise.all([pool.query('checkpoint'), pause(CONNECTION_CHECK_INTERVAL_MS)]);
      const cases = [
        { name: 'almost empty', run: () => measureSteps(small) },
        { name, run: () => measureSteps(growing) },
      ];
      await runRounds('p50 ms', cases, ROUNDS);
    };
    console.log(`${heading('npm run bench -- growth')} ${ROUNDS} rounds of ${ORDERS} orders.\n`);
    for (const [index, size] of SIZES.entries()) {
      await Promise.all([growOrders, growJournal].map((grow) => grow(pool, SIZES[index - 1] ?? 0, size)));
      await compare(`${size} orders, not analyzed`);
    }
    const { rowCount } = await pool.query(
      `update orders set status = 'NEW' where id <= ${OPEN_ORDERS} and symbol = 'GBPUSD'`,
    );
    await pool.query('analyze');
    await compare(`${rowCount} of them open, analyzed`);
    await Promise.all([pool, ...Object.values(small), ...Object.values(growing)].map((each) => each.end()));
  }),
);

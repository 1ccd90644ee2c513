import { createHash, randomUUID } from 'node:crypto';
import { parseArgs } from 'node:util';
import { bookExecutions } from '../src/db/executions/apply-executions';
import { findAlreadyHandled } from '../src/db/executions/dedup';
import { storeOrder } from '../src/db/orders/accept-order';
import type { Pool } from '../src/db/pool';
import type { DedupLayout } from '../src/db/retention/dedup-layout';
import { DAYS_AHEAD } from '../src/db/retention/dedup-partitions';
import { anExecutionOf, anOrderCommand } from '../test/support/orders';
import { giveUncheckedTerms } from '../test/support/unchecked';
import { benchPool, databaseAt, migrateBench, withPostgres } from './support/bench-postgres';
import { heading, load, runBenchmark, spreadText, table } from './support/measurements';
import { insertEvents, partitionByDay } from './support/partitioned';

/** Compares the cost of both layouts of the dedup table with a month of dedup rows. */
const { values: given } = parseArgs({
  options: { rows: { type: 'string', default: '10000000' }, calls: { type: 'string', default: '500' } },
});
const ROWS = Number(given.rows);
const CALLS = Number(given.calls);
const DAYS = 30;
const ROUNDS = 5;
const EVENTS_PER_LOOKUP = 100;

async function createDatabase(url: string, layout: DedupLayout): Promise<Pool> {
  const server = benchPool(url, 1);
  await server.query(`create database ${layout}`);
  await server.end();
  await migrateBench(databaseAt(url, layout), layout);
  return benchPool(databaseAt(url, layout), 16);
}

/** Measures one client, so that the result doesn't include waiting for others. */
async function measureBooking(pool: Pool, fillsPerBatch: number): Promise<number> {
  const order = anOrderCommand({ quantity: '100000000' });
  const { accountId, clientOrderId } = order.request;
  await giveUncheckedTerms(pool, accountId);
  await storeOrder(pool, order, {});
  const executedAt = new Date().toISOString();
  const { p50Ms } = await load(1, CALLS, async () => {
    const executions = Array.from({ length: fillsPerBatch }, () =>
      anExecutionOf(order, 'FILL', { executedAt }),
    );
    await bookExecutions(pool, { accountId, clientOrderId, executions });
  });
  return p50Ms;
}

/** Measures the query with which fill-bridge finds duplicates. */
async function measureLookup(pool: Pool): Promise<number> {
  const executedAt = new Date().toISOString();
  const { p50Ms } = await load(1, CALLS, async () => {
    await findAlreadyHandled(
      pool,
      Array.from({ length: EVENTS_PER_LOOKUP }, () => ({
        execution: { source: 'VENUE-1', type: 'FILL' as const, executionId: randomUUID(), executedAt },
        contentHash: createHash('sha256').update(randomUUID()).digest('hex'),
      })),
    );
  });
  return p50Ms;
}

/** Measures both layouts in turn, so that a slow minute of the machine affects both. */
async function compareLayouts(pools: Readonly<Record<string, Pool>>): Promise<void> {
  const measures: readonly (readonly [string, (pool: Pool) => Promise<number>])[] = [
    ['book one fill', (pool) => measureBooking(pool, 1)],
    ['book a batch of 10', (pool) => measureBooking(pool, 10)],
    [`look up ${EVENTS_PER_LOOKUP} new events`, measureLookup],
  ];
  const rows: string[][] = [];
  for (const [name, measure] of measures) {
    const results = Object.values(pools).map((pool) => ({ pool, timesMs: [] as number[] }));
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const { pool, timesMs } of results) timesMs.push(await measure(pool));
    }
    rows.push([name, ...results.map(({ timesMs }) => spreadText(timesMs, 2))]);
  }
  console.log(`${table(['p50, ms', ...Object.keys(pools)], rows)}\n`);
}

runBenchmark(() =>
  withPostgres(async (url) => {
    const plain = await createDatabase(url, 'plain');
    const partitioned = await createDatabase(url, 'partitioned');
    await partitionByDay(partitioned, DAYS, DAYS_AHEAD);
    for (const pool of [plain, partitioned]) {
      await insertEvents(pool, ROWS, DAYS);
      await pool.query('vacuum analyze processed_events');
    }
    const partitions = DAYS + DAYS_AHEAD + 2;
    console.log(
      `${heading('npm run bench -- layouts')} ${ROWS} dedup rows of ${DAYS} days, ${partitions} partitions.\n`,
    );
    await compareLayouts({ plain, partitioned });
    await plain.end();
    await partitioned.end();
  }),
);

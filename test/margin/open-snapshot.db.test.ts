import type { Pool, PoolClient } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { listPrices } from '../../src/db/valuation/operator-prices';
import { readLastKnown } from '../../src/db/valuation/price-views';
import { countJumpedPrices, GENERATION_SAMPLES, listValuedSymbols } from '../../src/db/valuation/prices';
import { findSteadyQuotes } from '../../src/db/valuation/steady-quotes';
import { samplePage, samplePrices } from '../../src/services/tasks/margin-prices';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { INSTRUMENTS, Market, SAMPLING } from './market';
import { ageSamples } from './symbol-states';

const SYMBOLS = INSTRUMENTS.map(({ symbol }) => symbol);

let database: TestDatabase;
let pool: Pool;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
beforeEach(async () => {
  market = await Market.open(pool);
});
afterAll(() => database.drop());

const sampleOn = (connection: object, symbols = SYMBOLS) =>
  samplePage(connection as Pool, symbols, market.quotesOf, SAMPLING);

async function passGenerations(
  count: number,
  sample: () => Promise<unknown> = () => market.read(),
): Promise<void> {
  for (let samples = 0; samples < count * GENERATION_SAMPLES; samples += 1) await sample();
}

/** Counts the pages of prices that a generation of samples reads, with each reader after it. */
async function countPages(connection: PoolClient): Promise<number> {
  const read = async () => {
    const text = `select pg_stat_get_xact_blocks_fetched('margin_prices'::regclass)::integer as pages`;
    return (await connection.query<{ pages: number }>(text)).rows[0]!.pages;
  };
  // PostgreSQL would rightly scan so small a table. With a large one, sorting a single row looks free to it.
  await connection.query(
    'set local enable_seqscan = off; set local cpu_operator_cost = 0; set local jit = off',
  );
  const before = await read();
  await passGenerations(1, () => sampleOn(connection));
  for (const reader of [listValuedSymbols, listPrices, countJumpedPrices, readLastKnown])
    await reader(connection);
  await findSteadyQuotes(connection, await market.quotesOf(SYMBOLS));
  return (await read()) - before;
}

test('the versions that an open snapshot keeps make prices no more costly', async () => {
  const dump = await pool.connect();
  await dump.query('begin isolation level repeatable read; select');
  await passGenerations(3);
  const early = await inTransaction(pool, countPages);
  await passGenerations(12);
  const late = await inTransaction(pool, countPages);
  await dump.query('commit');
  dump.release();
  expect(late / early).toBeLessThan(1.25);
});

test.each(['ES', 'NEW'])('%s keeps one row if it is inserted while its key changes', async (symbol) => {
  const { inserting } = await inTransaction(pool, async (connection) => {
    await passGenerations(2, () => sampleOn(connection, [symbol]));
    const text = `
      insert into margin_prices as m (symbol, sampled_at) values ($1, now())
      on conflict on constraint margin_prices_pkey do update set sampled_at = m.sampled_at`;
    const started = { inserting: pool.query(text, [symbol]) };
    await waitFor('the insert to wait', async () => (await countLockWaits(pool)) === 1);
    return started;
  });
  await inserting;
  expect((await pool.query('select from margin_prices where symbol = $1', [symbol])).rowCount).toBe(1);
});

test('a turn tells if prices were due, and how old they were when it had replaced them', async () => {
  const HOUR_MS = 3_600_000;
  const hours: number[] = [];
  let clockMs = 0;
  const slowGate = (symbols: readonly string[]) => {
    clockMs += HOUR_MS;
    return market.quotesOf(symbols);
  };
  const turn = samplePrices(pool, slowGate, {
    ...SAMPLING,
    everyMs: HOUR_MS,
    monotonicMs: () => clockMs,
    onTurn: (ageMs) => hours.push(Math.round(ageMs / HOUR_MS)),
  });
  await ageSamples(market, 7_200);
  expect([await turn(), await turn()]).toEqual([true, false]);
  expect(hours).toEqual([3, 0]);
});

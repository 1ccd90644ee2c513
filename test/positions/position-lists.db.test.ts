import { listAllPositions, listPositionChanges, listPositionsAt } from '../../src/db/positions/positions';
import { listDailyProfits, UTC_DAYS } from '../../src/db/positions/profits';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** Each position buys at 1, and then sells one unit at 2 on each of its days in March 2026. */
const POSITIONS = [
  { accountId: 'acme', symbol: 'EURUSD', bought: '10', days: [2, 9, 10] },
  { accountId: 'acme', symbol: 'GBPUSD', bought: '20', days: [10] },
  { accountId: 'bolt', symbol: 'EURUSD', bought: '30', days: [2, 2, 2, 2] },
] as const;

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  const { pool } = database;
  for (const { accountId, symbol, bought, days } of POSITIONS) {
    const buy = { side: 'buy', quantity: bought, price: '1', day: 1 } as const;
    const sells = days.map((day) => ({ side: 'sell', quantity: '1', price: '2', day }) as const);
    for (const { side, quantity, price, day } of [buy, ...sells]) {
      const order = await anAcceptedOrder(pool, { accountId, symbol, side, quantity });
      const fill = anExecutionOf(order, 'FILL', { quantity, price });
      await applyTo(pool, order, fill);
      await pool.query('update position_changes set recorded_at = $1 where execution_id = $2', [
        new Date(Date.UTC(2026, 2, day, 12)).toISOString(),
        fill.executionId,
      ]);
    }
  }
});
afterAll(() => database.drop());

test('the list of all positions continues after the account and symbol of the last page', async () => {
  const page = { afterAccount: 'acme', afterSymbol: 'EURUSD', limit: 9 };
  expect(await listAllPositions(database.pool, page)).toMatchObject([
    { accountId: 'acme', symbol: 'GBPUSD' },
    { accountId: 'bolt', symbol: 'EURUSD' },
  ]);
});

test('each position of a past time has its own last change, on every page', async () => {
  const at = '2026-03-09T18:00:00Z';
  const first = { accountId: 'acme', symbol: 'EURUSD', quantity: '8' };
  const second = { accountId: 'acme', symbol: 'GBPUSD', quantity: '20' };
  const page = { accountId: 'acme', limit: 9 };
  expect(await listPositionsAt(database.pool, at, page)).toMatchObject([first, second]);
  expect(await listPositionsAt(database.pool, at, { ...page, afterSymbol: 'EURUSD' })).toMatchObject([
    second,
  ]);
});

test("the history of a position has no changes of the account's other symbols", async () => {
  const changes = await listPositionChanges(
    database.pool,
    { accountId: 'acme', symbol: 'GBPUSD' },
    { limit: 9 },
  );
  expect(changes.map(({ quantity }) => quantity)).toEqual(['19', '20']);
});

test('the profit of the first listed day does not include that of earlier days', async () => {
  const filter = { accountId: 'acme', dayEnd: UTC_DAYS, from: '2026-03-09', limit: 9 };
  expect(await listDailyProfits(database.pool, filter)).toEqual([
    { day: '2026-03-10', symbol: 'EURUSD', realisedProfit: '1' },
    { day: '2026-03-10', symbol: 'GBPUSD', realisedProfit: '1' },
    { day: '2026-03-09', symbol: 'EURUSD', realisedProfit: '1' },
  ]);
});

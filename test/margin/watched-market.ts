import type { Pool } from '../../src/db/pool';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market } from './market';

/** A database for the test file that imports this, with a new market for each test. */

let database: TestDatabase;
export let pool: Pool;
export let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
});
beforeEach(async () => {
  market = await Market.open(pool);
});
afterAll(() => database.drop());

export const rows = async (text: string) =>
  (await pool.query({ text, rowMode: 'array' })).rows as unknown[][];

export async function move(change: Parameters<Market['read']>[0]): Promise<void> {
  await market.read(change);
  await market.read();
}

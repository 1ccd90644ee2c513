import type { Pool } from '../../src/db/pool';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { openMarket } from './funded-account';

/** A database with the instruments of `openMarket`, for the test file that imports this. */

let database: TestDatabase;
export let pool: Pool;

beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
  await openMarket(pool);
});
afterAll(() => database.drop());

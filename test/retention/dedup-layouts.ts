import { createDay } from '../../src/db/retention/dedup-partitions';
import { inTransaction } from '../../src/db/transaction';
import { DAY_MS } from './dedup-rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const LONGEST_TEST_MS = 60_000;

/** Waits for the next day in UTC if it is about to begin, so that `dayAt` stays the same during a test. */
export async function passMidnight(): Promise<void> {
  await waitFor('midnight', () => Date.now() % DAY_MS < DAY_MS - LONGEST_TEST_MS);
}

/** Returns a day as `YYYY-MM-DD` in UTC; 0 is today, -1 yesterday. */
export function dayAt(distance: number): string {
  return new Date(Date.now() + distance * DAY_MS).toISOString().slice(0, 10);
}

/** Returns noon of a day as an execution's timestamp. */
export function noonOfDay(distance: number): string {
  return `${dayAt(distance)}T12:00:00Z`;
}

/** Creates a partitioned database that also has partitions for these past days, as if it had been in use for a while. */
export async function createDatabaseWithPastDays(...distances: readonly number[]): Promise<TestDatabase> {
  const database = await createTestDatabase('partitioned');
  await inTransaction(database.pool, async (connection) => {
    for (const distance of distances) await createDay(connection, dayAt(distance));
  });
  return database;
}

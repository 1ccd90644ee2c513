import { areReportsBooked, recordHeartbeat } from '../../src/db/executions/booking-heartbeats';
import type { PoolClient } from '../../src/db/pool';
import { MIN_LATE_ACCOUNTS } from '../../src/domain/backlog';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
let connection: PoolClient;
beforeAll(async () => {
  database = await createTestDatabase();
  connection = await database.pool.connect();
});
afterAll(async () => {
  connection.release();
  await database.drop();
});
// Within a transaction, the database's clock doesn't advance.
beforeEach(async () => {
  await connection.query('begin');
  await connection.query(`insert into booking_heartbeats values ('silent', now() - interval '1 min')`);
});
afterEach(() => connection.query('rollback'));

async function isBooked(venue: string): Promise<boolean | undefined> {
  const text = `select ${areReportsBooked('$1::text')} as "isBooked"`;
  return (await connection.query<{ isBooked: boolean }>(text, [venue])).rows[0]?.isBooked;
}

test('each venue has its own heartbeat', async () => {
  await recordHeartbeat(connection, 'main');
  expect([await isBooked('main'), await isBooked('silent')]).toEqual([true, false]);
  await recordHeartbeat(connection, 'silent');
  expect(await isBooked('silent')).toBe(true);
});

test.each([
  [MIN_LATE_ACCOUNTS - 1, true],
  [MIN_LATE_ACCOUNTS, false],
])('while executions of %d accounts wait, the heartbeat is renewed: %s', async (accounts, isRenewed) => {
  await connection.query(
    `insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution)
     select 'TEST', 'FILL', 'E' || n, sha256('x'), 'account-' || n, 'o-1', '{}' from generate_series(1, $1::integer) n`,
    [accounts],
  );
  await recordHeartbeat(connection, 'silent');
  expect(await isBooked('silent')).toBe(isRenewed);
});

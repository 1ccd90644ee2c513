import {
  alignHeartbeats,
  areReportsBooked,
  areWorkersBusy,
  recordHeartbeat,
} from '../../src/db/executions/booking-heartbeats';
import type { PoolClient } from '../../src/db/pool';
import { MIN_LATE_ACCOUNTS } from '../../src/domain/backlog';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
let connection: PoolClient;
beforeAll(async () => {
  database = await createTestDatabase();
  const order = await anAcceptedOrder(database.pool);
  await applyTo(database.pool, order, anExecutionOf(order, 'FILL'));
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

async function delaySeconds(venue: string): Promise<number | undefined> {
  const text =
    'select extract(epoch from now() - beat_at)::float8 as delay from booking_heartbeats where venue = $1';
  return (await connection.query<{ delay: number }>(text, [venue])).rows[0]?.delay;
}

function letWait(accounts: number, noticedSecondsAgo: number): Promise<unknown> {
  return connection.query(
    `insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution, noticed_at)
     select 'TEST', 'FILL', $2 || '-' || n, sha256('x'), 'account-' || n, 'o-1', '{}', now() - $2::integer * interval '1 s'
     from generate_series(1, $1::integer) n`,
    [accounts, noticedSecondsAgo],
  );
}

test.each([
  ['too few accounts wait', MIN_LATE_ACCOUNTS - 1, 6, 0],
  ['many accounts wait', MIN_LATE_ACCOUNTS, 6, 7],
  ['they have waited for minutes', MIN_LATE_ACCOUNTS, 241, 0],
  ['the clock was put back', MIN_LATE_ACCOUNTS, -3_600, 0],
])('the delay of the workflows if %s', async (_, accounts, noticedSecondsAgo, delay) => {
  await letWait(accounts, noticedSecondsAgo);
  await recordHeartbeat(connection, 'silent');
  expect([await delaySeconds('silent'), await areWorkersBusy(connection)]).toEqual([delay, delay > 0]);
});

test.each([
  ['count while nothing else is booked', 31, 51],
  ['are stuck if other fills pass them', 1, 0],
])('old executions %s', async (_, bookedSecondsAgo, delay) => {
  await connection.query(`update fills set booked_at = now() - $1::integer * interval '1 s'`, [
    bookedSecondsAgo,
  ]);
  await letWait(MIN_LATE_ACCOUNTS, 50);
  await recordHeartbeat(connection, 'silent');
  expect([await delaySeconds('silent'), await areWorkersBusy(connection)]).toEqual([delay, false]);
});

test('a few stuck accounts do not make the delay of the others longer', async () => {
  await letWait(MIN_LATE_ACCOUNTS - 1, 20);
  await letWait(MIN_LATE_ACCOUNTS, 1);
  await recordHeartbeat(connection, 'silent');
  expect(await delaySeconds('silent')).toBe(2);
});

test.each([
  [3_000, 5],
  [30_000, 32],
])('with reports that are unread for %d ms, the delay is %d s', async (unreadMs, delay) => {
  await letWait(MIN_LATE_ACCOUNTS, 1);
  await recordHeartbeat(connection, 'silent', unreadMs);
  expect(await delaySeconds('silent')).toBe(delay);
});

describe('the heartbeat stands still for an hour', () => {
  beforeEach(() => connection.query(`update booking_heartbeats set beat_at = now() - interval '1 hour'`));

  test('while reports stay unread', async () => {
    await recordHeartbeat(connection, 'silent', Infinity);
    expect(await delaySeconds('silent')).toBe(3_600);
  });

  test('while no workflow books them', async () => {
    await connection.query(`update fills set booked_at = now() - interval '2 hours'`);
    await letWait(MIN_LATE_ACCOUNTS, 3_599);
    await recordHeartbeat(connection, 'silent');
    expect(await delaySeconds('silent')).toBe(3_600);
  });
});

test('executions that other fills have passed long ago delay nothing in a quiet hour', async () => {
  await connection.query(`update fills set booked_at = now() - interval '1 hour'`);
  await letWait(MIN_LATE_ACCOUNTS, 7_200);
  await recordHeartbeat(connection, 'silent');
  expect(await delaySeconds('silent')).toBe(0);
});

test('bootstrap begins the heartbeat of a new venue, keeps an old one, and removes that of a retired venue', async () => {
  await connection.query(`insert into venues (name) values ('new');
    insert into booking_heartbeats values ('main', now() - interval '1 hour')`);
  await alignHeartbeats(connection);
  const delays = [await delaySeconds('new'), await delaySeconds('main'), await delaySeconds('silent')];
  expect(delays).toEqual([0, 3_600, undefined]);
});

test('a fill-bridge that has just started does not set the heartbeat back', async () => {
  await recordHeartbeat(connection, 'main');
  await recordHeartbeat(connection, 'main', Infinity);
  expect(await delaySeconds('main')).toBe(0);
});

test('a heartbeat from before the clock was put back is replaced', async () => {
  await connection.query(`insert into booking_heartbeats values ('main', now() + interval '1 hour')`);
  await recordHeartbeat(connection, 'main');
  expect(await delaySeconds('main')).toBe(0);
});

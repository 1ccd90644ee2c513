import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Query } from 'pg';
import { bookSet } from '../../src/db/executions/apply-executions';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { inTransaction } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { FundedAccount, openMarket } from '../money/funded-account';
import { anExecutionOf, anOrderCommand, verdictsOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** Half of the test's pool. */
const CONNECTIONS = 8;
/** A set on an overloaded machine. */
const SLOW_SET_MS = 600;

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  await openMarket(database.pool);
});
afterAll(() => database.drop());

function commandOf(execution: Execution) {
  return { accountId: execution.accountId, clientOrderId: execution.clientOrderId, executions: [execution] };
}

/** On a busy machine, a test may hold its lock for so long that the position counts as blocked. */
function expectLockTimeout(error: unknown): void {
  expect(String(error)).toContain('lock timeout');
}

/** An account that pays a commission, and one fill for each of its orders. */
async function setup(orders: number) {
  const { pool } = database;
  const account = await FundedAccount.open(pool);
  const { accountId } = account;
  await setSchedule(pool, { accountId, perUnit: '0.5', reason: 'price list' }, 'ann');
  account.quoteAt(10);
  const fills: Execution[] = [];
  while (fills.length < orders)
    fills.push(
      anExecutionOf(await account.accepted({ symbol: 'ACME' }), 'FILL', { quantity: '2', price: '10' }),
    );
  const afterCommit = jest.fn();
  const queue = new BookingQueue(pool, { afterCommit });
  return {
    account,
    fills,
    afterCommit,
    apply: (execution: Execution, signal?: AbortSignal) =>
      verdictsOf(queue.apply(commandOf(execution), signal)),
    expectBooked: async (booked: readonly Execution[]) => {
      expect(await accountRows(pool, accountId)).toMatchObject({
        fills: booked.map(({ executionId }) => ({ execution_id: executionId })),
        positions: [{ quantity: String(2 * booked.length) }],
      });
      expect(await account.balances()).toEqual({ USD: String(-21 * booked.length) });
    },
  };
}

/** Counts the longest chain of statements in which each was sent after the answer to the one before. */
async function countRoundTrips(work: () => Promise<unknown>): Promise<number> {
  const { submit } = Query.prototype;
  let answered = 0;
  const spy = jest.spyOn(Query.prototype, 'submit').mockImplementation(function (this: Query, connection) {
    const own = answered + 1;
    this.on('end', () => (answered = own));
    submit.call(this, connection);
  });
  try {
    await work();
    return answered;
  } finally {
    spy.mockRestore();
  }
}

test('a set takes six round trips whatever its size, and one more for a new position', async () => {
  const { fills, expectBooked } = await setup(23);
  const counts: number[] = [];
  for (const set of [fills.slice(0, 2), fills.slice(2, 3), fills.slice(3)])
    counts.push(await countRoundTrips(() => bookSet(database.pool, set.map(commandOf))));
  expect(counts).toEqual([7, 6, 6]);
  await expectBooked(fills);
});

test('sets with the same orders in opposite sequences do not deadlock', async () => {
  const { pool } = database;
  const { account, fills } = await setup(3);
  const sets = await inTransaction(pool, async (connection) => {
    await connection.query('select from orders where client_order_id = $1 for update', [
      fills[1]!.clientOrderId,
    ]);
    const begun = [fills, fills.toReversed()].map((set) => bookSet(pool, set.map(commandOf)));
    await waitFor('both to wait', async () => (await countLockWaits(pool)) === 2);
    return begun;
  });
  await Promise.all(sets);
  expect(await account.balances()).toEqual({ USD: '-63' });
});

describe('bookings that wait for the same position', () => {
  test('share the next transaction, in the sequence of their arrival', async () => {
    const { fills, apply, afterCommit, expectBooked } = await setup(55);
    expect(await Promise.all(fills.map((fill) => apply(fill)))).toEqual(fills.map(() => ['applied']));
    await expectBooked(fills);
    // The first alone, then 50 and the last 4.
    expect(afterCommit).toHaveBeenCalledTimes(3);
  });

  test.each([
    ['processed_events', 'event_id'],
    ['fills', 'execution_id'],
    ['fills', 'case when commission is not null then execution_id end'],
    ['position_changes', 'execution_id'],
    ['order_events', `detail ->> 'executionId'`],
    ['money_entries', 'reference'],
  ])('do not fail with one that %s refuses by %s', async (table, id) => {
    const { fills, apply, expectBooked } = await setup(5);
    const broken = fills[2]!;
    const constraint = broken.executionId;
    await database.pool.query(
      `alter table ${table} add constraint "${constraint}" check (${id} <> '${constraint}')`,
    );
    expect(await Promise.allSettled(fills.map((fill) => apply(fill)))).toMatchObject(
      fills.map((fill) => (fill === broken ? { reason: { constraint } } : { value: ['applied'] })),
    );
    await database.pool.query(`alter table ${table} drop constraint "${constraint}"`);
    expect(await apply(broken)).toEqual(['applied']);
    await expectBooked([...fills.toSpliced(2, 1), broken]);
  });

  test('do not move the position of an order that one of them names by mistake', async () => {
    const { account, fills, apply, expectBooked } = await setup(3);
    const stray = anExecutionOf(await account.accepted({ symbol: 'ES' }), 'FILL', { symbol: 'ACME' });
    const verdicts = await Promise.all(fills.toSpliced(1, 0, stray).map((fill) => apply(fill)));
    expect(verdicts.flat()).toEqual(['applied', 'wrong_order', 'applied', 'applied']);
    await expectBooked(fills);
  });

  test.each(['positions', 'balances'])('leave it to one to wait for a long lock in %s', async (table) => {
    const { account, fills, apply, expectBooked } = await setup(4);
    await apply(fills[0]!);
    const { first } = await inTransaction(database.pool, async (connection) => {
      await connection.query(`select from ${table} where account_id = $1 for update`, [account.accountId]);
      const begun = apply(fills[1]!);
      for (const fill of fills.slice(2)) await expect(apply(fill)).rejects.toThrow('lock timeout');
      return { first: begun };
    });
    expect(await first).toEqual(['applied']);
    for (const fill of fills.slice(2)) expect(await apply(fill)).toEqual(['applied']);
    await expectBooked(fills);
  });

  test('get more time for a lock after slow sets, and a long one still counts as blocked', async () => {
    const { pool } = database;
    const { account, fills, expectBooked } = await setup(5);
    const queue = new BookingQueue(pool, { beforeCommit: () => sleep(SLOW_SET_MS) });
    const query = jest.spyOn(Client.prototype, 'query');
    for (const fill of fills.slice(0, 3)) await queue.apply(commandOf(fill));
    const { first } = await inTransaction(pool, async (connection) => {
      await connection.query('select from positions where account_id = $1 for update', [account.accountId]);
      const begun = queue.apply(commandOf(fills[3]!));
      await expect(queue.apply(commandOf(fills[4]!))).rejects.toThrow('lock timeout');
      return { first: begun };
    });
    const limits = query.mock.calls.flatMap(
      ([text]) => /local lock_timeout = (\d+)/.exec(JSON.stringify(text))?.[1] ?? [],
    );
    query.mockRestore();
    expect(limits).toEqual(['1000', '1000', '1000', '2300']);
    await first;
    await expectBooked(fills.slice(0, 4));
  });

  test('do not begin once their time is over, and every retry runs', async () => {
    const { fills, apply, expectBooked } = await setup(3);
    const time = new AbortController();
    const running = apply(fills[0]!, time.signal);
    const waiting = apply(fills[1]!, time.signal).catch(String);
    const unaware = apply(fills[2]!);
    time.abort('time is over');
    const retries = await Promise.all(fills.map((fill) => apply(fill)));
    expect((await Promise.all([running, waiting, unaware])).flat()).toEqual([
      'applied',
      'time is over',
      'applied',
    ]);
    expect(retries.flat()).toEqual(['duplicate', 'applied', 'duplicate']);
    await expectBooked([fills[0]!, fills[2]!, fills[1]!]);
  });
});

test.each([
  ['one position', 1, () => ({ accountId: 'desk' })],
  ['one account', CONNECTIONS - 1, (index: number) => ({ accountId: 'desk', symbol: `S${index}` })],
  ['all accounts', CONNECTIONS, () => ({})],
])('the bookings of %s use %i of 16 connections', async (_, expected, termsOf) => {
  const { pool } = database;
  const queue = new BookingQueue(pool);
  const fills = Array.from({ length: 10 }, (_each, index) =>
    anExecutionOf(anOrderCommand(termsOf(index)), 'FILL'),
  );
  const bookings = await inTransaction(pool, async (connection) => {
    await connection.query('lock table orders');
    const begun = fills.map((fill) => queue.apply(commandOf(fill)).catch(expectLockTimeout));
    await waitFor('them to wait', async () => (await countLockWaits(pool)) >= expected);
    // One more holds the lock.
    expect(pool.totalCount - pool.idleCount).toBe(expected + 1);
    return begun;
  });
  await Promise.all(bookings);
});

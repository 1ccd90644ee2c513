import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder, recordRefusal } from '../../src/db/orders/accept-order';
import { findSubmission } from '../../src/db/orders/submissions';
import { inTransaction } from '../../src/db/transaction';
import { requestHash } from '../../src/domain/content-hash';
import { anExecutionOf, anOrderCommand, keyOf } from '../support/orders';
import { accountRows } from '../support/rows';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const STALE = { code: 'STALE_QUOTE', detail: 'stale quote: 1240 ms' } as const;

describe('accepting an order', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });
  const waitForLockWait = (): Promise<unknown> =>
    waitFor('a statement to wait for a lock', async () => (await countLockWaits(database.pool)) > 0);

  test('stores the key, the answer, the order and its first event', async () => {
    const command = anOrderCommand();
    const { answer, result, stored } = await storeOrder(database.pool, command, {});
    expect(stored).toBe(true);
    expect(result).toEqual({ outcome: 'accepted', status: 'PENDING_NEW', parkedExecutions: false });
    expect((await findSubmission(database.pool, command.request)).answer).toEqual(answer);
    const rows = await accountRows(database.pool, command.request.accountId);
    expect(rows).toMatchObject({
      orders: [{ status: 'PENDING_NEW', quantity: '10' }],
      keys: [{ status_code: 201 }],
      events: [{ sequence: 1, type: 'ACCEPTED' }],
    });
  });

  test('again returns the first result', async () => {
    const command = anOrderCommand();
    const first = await storeOrder(database.pool, command, {});
    expect(await storeOrder(database.pool, command, {})).toEqual({ ...first, stored: false });
  });

  test('for a venue that was removed refuses it, although main is open', async () => {
    const { answer } = await storeOrder(database.pool, anOrderCommand({ venue: 'b' }), {});
    expect(JSON.parse(answer?.body ?? '')).toMatchObject({
      code: 'VENUE_UNAVAILABLE',
      reason: 'b was removed',
    });
  });

  test('twenty times at once stores it once, and every call returns the same answer', async () => {
    const command = anOrderCommand();
    const outcomes = await Promise.all(
      Array.from({ length: 20 }, (_, index) =>
        storeOrder(database.pool, { ...command, requestId: `request-${index}` }, {}),
      ),
    );
    expect(outcomes.filter(({ stored }) => stored)).toHaveLength(1);
    expect(new Set(outcomes.map(({ answer }) => answer?.body)).size).toBe(1);
    expect(new Set(outcomes.map(({ answer }) => answer?.requestId)).size).toBe(1);
  });

  // https://github.com/idempot-dev/idempot-js/pull/186
  test('returns the answer of a concurrent transaction with the same key if that commits', async () => {
    const command = anOrderCommand();
    let second: ReturnType<typeof storeOrder> | undefined;
    const first = await inTransaction(database.pool, async (connection) => {
      const outcome = await storeOrder(connection, command, {});
      second = storeOrder(database.pool, { ...command, requestId: 'second' }, {});
      await waitForLockWait();
      return outcome;
    });
    const waiting = await second;
    expect(waiting?.stored).toBe(false);
    expect(waiting?.answer).toEqual(first.answer);
  });

  test('stores its own answer if a concurrent transaction with the same key is rolled back', async () => {
    const command = anOrderCommand();
    let second: ReturnType<typeof storeOrder> | undefined;
    const first = inTransaction(database.pool, async (connection) => {
      await storeOrder(connection, command, {});
      second = storeOrder(database.pool, { ...command, requestId: 'second' }, {});
      await waitForLockWait();
      throw new Error('rolled back by the test');
    });
    await expect(first).rejects.toThrow('rolled back by the test');
    expect(await second).toMatchObject({ stored: true, answer: { requestId: 'second' } });
  });

  test('sees an execution that is parked while it waits for the lock on its key', async () => {
    const command = anOrderCommand();
    let accepting: ReturnType<typeof storeOrder> | undefined;
    await bookExecutions(
      database.pool,
      { ...keyOf(command), executions: [anExecutionOf(command, 'FILL')] },
      {
        beforeCommit: async () => {
          accepting = storeOrder(database.pool, command, {});
          await waitForLockWait();
        },
      },
    );
    expect(await accepting).toMatchObject({ stored: true, result: { parkedExecutions: true } });
  });

  test('with a key that belongs to another request changes nothing and returns `superseded`', async () => {
    const command = anOrderCommand();
    const first = await storeOrder(database.pool, command, {});
    const request = { ...command.request, quantity: '11' };
    const before = await accountRows(database.pool, request.accountId);
    const other = await storeOrder(
      database.pool,
      { ...command, request, requestHash: requestHash(request) },
      {},
    );
    expect(other).toMatchObject({ stored: false, result: { outcome: 'superseded' }, answer: first.answer });
    expect(await accountRows(database.pool, request.accountId)).toEqual(before);
  });

  test('stores a refusal as the answer of the key', async () => {
    const command = anOrderCommand();
    const { answer, result } = await storeOrder(database.pool, command, { refusal: STALE });
    expect(result).toMatchObject({ outcome: 'refused', status: 'REFUSED', code: 'STALE_QUOTE' });
    expect(answer?.statusCode).toBe(409);
    // The next decision is to accept the order, but the stored answer stays.
    const again = await storeOrder(database.pool, command, {});
    expect(again).toMatchObject({ stored: false, answer, result: { outcome: 'refused' } });
  });

  test('after `acceptBy` refuses it as EXPIRED, regardless of the decision', async () => {
    const past = new Date(Date.now() - 1).toISOString();
    const { result, answer } = await storeOrder(database.pool, anOrderCommand({}, past), {});
    expect(result).toMatchObject({ outcome: 'refused', code: 'EXPIRED' });
    expect(JSON.parse(answer?.body ?? '')).toMatchObject({ code: 'EXPIRED', acceptBy: past });
  });

  test('again after its key was purged changes nothing', async () => {
    const command = anOrderCommand();
    await storeOrder(database.pool, command, {});
    await database.pool.query('delete from idempotency_keys where account_id = $1', [
      command.request.accountId,
    ]);
    const again = await storeOrder(database.pool, command, {});
    expect(again).toEqual({
      stored: false,
      result: { outcome: 'accepted', status: 'PENDING_NEW', parkedExecutions: false },
    });
    expect(await accountRows(database.pool, command.request.accountId)).toMatchObject({
      keys: [],
      orders: [{}],
    });
  });

  test('makes a later refusal as ABANDONED impossible', async () => {
    const command = anOrderCommand();
    const { answer } = await storeOrder(database.pool, command, {});
    const recorded = await recordRefusal(
      database.pool,
      { ...command, requestId: 'late' },
      { code: 'ABANDONED', detail: '' },
    );
    expect(recorded).toEqual(answer);
  });
});

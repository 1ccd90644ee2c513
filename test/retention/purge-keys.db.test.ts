import { storeOrder, earlierOutcome } from '../../src/db/orders/accept-order';
import { DuplicateLog, listDuplicates } from '../../src/db/orders/duplicates';
import { findSubmission } from '../../src/db/orders/submissions';
import type { OrderStatus } from '../../src/domain/order';
import { silentLogger } from '../../src/platform/logger';
import { age, DAY_MS, WINDOW_MS } from './dedup-rows';
import { anOrderCommand, keyOf } from '../support/orders';
import { aPlan, purge as runPurge, type PurgeOptions } from './purging';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('the purge of idempotency keys', () => {
  let database: TestDatabase;
  beforeEach(async () => {
    database = await createTestDatabase();
  });
  afterEach(async () => {
    await database.drop();
  });

  const purge = (options: PurgeOptions = {}) => runPurge(database.pool, options);
  const anOrder = async (status: OrderStatus, acceptedDaysAgo: number, changedDaysAgo: number) => {
    const command = anOrderCommand();
    await storeOrder(
      database.pool,
      command,
      status === 'REFUSED' ? { refusal: { code: 'STALE_QUOTE', detail: 'a test' } } : {},
    );
    const ages = { openedMsAgo: acceptedDaysAgo * DAY_MS, changedMsAgo: changedDaysAgo * DAY_MS };
    await age(database.pool, command.request, status === 'REFUSED' ? ages : { status, ...ages });
    return command;
  };
  const remainingKeys = async (): Promise<string[]> => {
    const { rows } = await database.pool.query<{ id: string }>(
      'select client_order_id as id from idempotency_keys order by created_at',
    );
    return rows.map(({ id }) => id);
  };

  test.each(['FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED', 'REFUSED'] as const)(
    'deletes the key of an order that has been %s for longer than the window',
    async (status) => {
      const command = await anOrder(status, 31, 31);
      const younger = await anOrder(status, 31, 29);
      expect((await purge()).idempotency_keys).toMatchObject({ rows: 1, done: true });
      expect(await remainingKeys()).toEqual([younger.request.clientOrderId]);
      const { rowCount } = await database.pool.query('select from orders');
      expect(rowCount).toBe(2);
      const outcome = earlierOutcome(await findSubmission(database.pool, command.request), command);
      expect(outcome).toMatchObject({ result: { outcome: status === 'REFUSED' ? 'refused' : 'accepted' } });
    },
  );

  test.each(['PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED'] as const)(
    'keeps the key of a live order in status %s, regardless of its age',
    async (status) => {
      const orders = [await anOrder(status, 400, 400), await anOrder(status, 40, 40)];
      expect((await purge()).idempotency_keys).toMatchObject({ rows: 0, done: true });
      expect(await remainingKeys()).toEqual(orders.map(({ request }) => request.clientOrderId));
    },
  );

  test("deletes what was recorded about an order's duplicates with its key", async () => {
    const [old, young] = [await anOrder('FILLED', 31, 31), await anOrder('FILLED', 31, 29)];
    const log = new DuplicateLog(database.pool, silentLogger());
    for (const order of [old, young]) log.add({ ...keyOf(order), type: 'RETRY' });
    await log.close();
    await purge();
    expect(await listDuplicates(database.pool, old.request, 9)).toEqual([]);
    expect(await listDuplicates(database.pool, young.request, 9)).toMatchObject([
      { type: 'RETRY', count: 1 },
    ]);
  });

  test('finds expired keys behind many keys of live orders with the same timestamp', async () => {
    const live = await Promise.all(Array.from({ length: 25 }, () => anOrder('NEW', 40, 40)));
    await database.pool.query("update idempotency_keys set created_at = now() - interval '40 days'");
    await Promise.all(Array.from({ length: 25 }, () => anOrder('FILLED', 35, 35)));
    const plan = aPlan({ batchSizing: { maxRows: 10, minRows: 10, slowMs: 5_000 } });
    expect((await purge({ plan })).idempotency_keys).toMatchObject({ rows: 25, done: true });
    expect((await remainingKeys()).toSorted()).toEqual(
      live.map(({ request }) => request.clientOrderId).toSorted(),
    );
  });

  test('comes with that of the times of publications, which leaves the recent ones', async () => {
    await database.pool.query(`
      insert into publications (order_id, published_at, attempt, command)
      select n, now() - interval '1 ms' * ${WINDOW_MS} - interval '1 day' * sign(n - 2.5), 1, 'NEW_ORDER' from generate_series(1, 252) n`);
    expect((await purge()).publications).toMatchObject({ rows: 250, batches: 3, done: true });
    expect((await database.pool.query('select from publications where order_id <= 2')).rowCount).toBe(2);
  });

  test('uses its own window', async () => {
    await anOrder('FILLED', 20, 20);
    const plan = aPlan({
      windowMs: { ...aPlan().windowMs, idempotency_keys: 10 * DAY_MS },
    });
    expect((await purge({ plan })).idempotency_keys).toMatchObject({ rows: 1 });
    expect(await remainingKeys()).toEqual([]);
  });

  test('does not allow an order to be accepted twice', async () => {
    const command = await anOrder('FILLED', 31, 31);
    await purge();
    const before = await accountRows(database.pool, command.request.accountId);
    const again = await storeOrder(database.pool, command, {});
    expect(again).toMatchObject({ stored: false, result: { outcome: 'accepted', status: 'FILLED' } });
    const other = { ...command, requestHash: '0'.repeat(64) };
    expect(await storeOrder(database.pool, other, {})).toMatchObject({ result: { outcome: 'superseded' } });
    expect(await accountRows(database.pool, command.request.accountId)).toEqual(before);
  });
});

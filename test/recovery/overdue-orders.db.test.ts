import { loadConfig } from '../../src/config/config';
import { forgetHandledExecutions, recordWaitingExecutions } from '../../src/db/executions/waiting-executions';
import { noteOverdueOrders, takeOverdueOrders } from '../../src/db/recovery/overdue-orders';
import { storeReplacement } from '../../src/db/orders/replacements';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import type { OrderRequest } from '../../src/domain/order';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startTasks } from '../../src/services/tasks/start-task';
import { watchDeliveries } from '../../src/services/tasks/waiting-executions';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const AT_ONCE = { orderMs: 0, replacementMs: 0, executionMs: 0 };
const LIMIT = { type: 'limit', limitPrice: '1.08' } as const;

let database: TestDatabase;
beforeEach(async () => {
  database = await createTestDatabase();
});
afterEach(() => database.drop());

async function anAcknowledgedOrder(clientOrderId: string, terms: Partial<OrderRequest> = LIMIT) {
  const order = await anAcceptedOrder(database.pool, { clientOrderId, ...terms });
  await applyTo(database.pool, order, anExecutionOf(order, 'NEW'));
  return order;
}

async function overdueOrders(limits = AT_ONCE): Promise<Record<string, boolean>> {
  await forgetHandledExecutions(database.pool);
  await noteOverdueOrders(database.pool, limits);
  const { rows } = await database.pool.query<{ id: string; needs_step: boolean }>(
    'select client_order_id as id, needs_step from overdue_orders',
  );
  return Object.fromEntries(rows.map((row) => [row.id, row.needs_step]));
}

test('an order is overdue whatever it waits for, until it goes on', async () => {
  const { pool } = database;
  const unanswered = await anAcceptedOrder(pool, { clientOrderId: 'unanswered', ...LIMIT });
  await anAcknowledgedOrder('resting');
  await anAcknowledgedOrder('market', { type: 'market' });
  await anAcknowledgedOrder('ioc', { ...LIMIT, timeInForce: 'ioc' });
  await anAcknowledgedOrder('fok', { ...LIMIT, timeInForce: 'fok' });
  await anAcceptedOrder(pool, { clientOrderId: 'silent', ...LIMIT });
  await pool.query(`update orders set status = 'UNACKNOWLEDGED' where client_order_id = 'silent'`);
  await recordCancelRequest(pool, { ...keyOf(await anAcknowledgedOrder('cancelled')), attempt: 1 });
  await storeReplacement(pool, {
    ...keyOf(await anAcknowledgedOrder('replaced')),
    replaceId: 'r',
    quantity: '1',
  });
  const filled = await anAcknowledgedOrder('filled');
  const fill = anExecutionOf(filled, 'FILL');
  await recordWaitingExecutions(pool, [fill]);
  expect(await overdueOrders({ orderMs: 600_000, replacementMs: 600_000, executionMs: 600_000 })).toEqual({});
  const others = { market: false, ioc: false, fok: false, silent: false, cancelled: true, replaced: true };
  expect(await overdueOrders()).toEqual({ ...others, unanswered: true, filled: true });
  await applyTo(pool, unanswered, anExecutionOf(unanswered, 'NEW'));
  await applyTo(pool, filled, fill);
  expect(await overdueOrders()).toEqual(others);
});

test("an order is not overdue while its venue's reports wait for fill-bridge", async () => {
  await anAcceptedOrder(database.pool, { clientOrderId: 'order' });
  await recordBacklogs(database.pool, new Map([['main', 200_000]]));
  expect(await overdueOrders()).toEqual({});
  await recordBacklogs(database.pool, new Map());
  expect(await overdueOrders()).toEqual({ order: true });
});

test('each attempt of a cancel is overdue by its own age, although the order keeps filling', async () => {
  const { pool } = database;
  const limits = { ...AT_ONCE, orderMs: 600_000 };
  const order = await anAcknowledgedOrder('order');
  await recordCancelRequest(pool, { ...keyOf(order), attempt: 1 });
  for (const attempt of [1, 2]) {
    expect(await overdueOrders(limits)).toEqual({});
    await pool.query(`
      update orders set cancel_requested_at = cancel_requested_at - interval '1 hour';
      update order_events set recorded_at = recorded_at - interval '1 hour'`);
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '1' }));
    expect(await overdueOrders(limits)).toEqual({ order: true });
    await pool.query('update overdue_orders set look_at = now()');
    expect(await takeOverdueOrders(pool, limits, { limit: 1, minAgeMs: 0 })).toMatchObject([
      { hasCancel: true },
    ]);
    await recordGivenUp(pool, { ...keyOf(order), command: 'CANCEL', attempt, sent: true });
  }
});

test('nothing is overdue during a recovery', async () => {
  await anAcceptedOrder(database.pool);
  await database.pool.query('update event_publication set recovery_from = now()');
  expect(await overdueOrders()).toEqual({});
});

test('the pause between looks doubles up to ten minutes, and one turn keeps its limit', async () => {
  const { pool } = database;
  for (const clientOrderId of ['a', 'b', 'c']) await anAcceptedOrder(pool, { clientOrderId });
  await overdueOrders();
  const pauses: unknown[] = [];
  for (let look = 0; look < 8; look += 1) {
    await pool.query(
      `update overdue_orders set look_at = now() - (client_order_id = 'a')::integer * interval '1 s'`,
    );
    // One transaction has one time.
    const connection = await pool.connect();
    await connection.query('begin');
    expect(await takeOverdueOrders(connection, AT_ONCE, { limit: 2, minAgeMs: 0 })).toHaveLength(2);
    const { rows } = await connection.query<{ seconds: number }>(
      `select extract(epoch from look_at - now())::integer as seconds from overdue_orders where client_order_id = 'a'`,
    );
    await connection.query('commit');
    connection.release();
    pauses.push(rows[0]?.seconds);
  }
  expect(pauses).toEqual([10, 20, 40, 80, 160, 320, 600, 600]);
});

test('the query reads no resting order', async () => {
  const { pool } = database;
  await pool.query(`
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, limit_price, time_in_force,
                        status, accepted_at, updated_at)
    select 'acme', n, sha256(''), 'EURUSD', 'buy', 'limit', 1, 1, 'gtc', 'NEW', now(), now() - interval '1 day'
    from generate_series(1, 20000) n;
    analyze orders`);
  const connection = await pool.connect();
  try {
    await connection.query('select pg_stat_force_next_flush()');
    await connection.query('begin');
    await noteOverdueOrders(connection as never, AT_ONCE);
    const { rows } = await connection.query(
      `select (seq_tup_read + idx_tup_fetch)::integer as read, idx_scan > 0 as has_looked from pg_stat_xact_user_tables where relname = 'orders'`,
    );
    expect(rows).toEqual([{ read: 0, has_looked: true }]);
  } finally {
    connection.release(true);
  }
});

test('fill-bridge records what its workflows have not booked, and the rest of it when it stops', async () => {
  const { pool } = database;
  const order = await anAcknowledgedOrder('order');
  const fillOf = (executionId: string) => anExecutionOf(order, 'FILL', { executionId });
  const [booked, waiting] = [fillOf('booked'), fillOf('waiting')];
  const lifecycle = new Lifecycle(silentLogger());
  const parts = {
    lifecycle,
    config: loadConfig(),
    mainPool: pool,
    metrics: createMetrics(),
    logger: silentLogger(),
  };
  const delivery = watchDeliveries(parts, { deliver: () => Promise.resolve('order') });
  startTasks('fill-bridge at once', parts);
  const recorded = async () =>
    (
      await pool.query<{ id: string }>('select execution_id as id from waiting_executions order by 1')
    ).rows.map(({ id }) => id);
  await applyTo(pool, order, booked);
  await delivery.deliver({ key: keyOf(order), executions: [booked, waiting] });
  await waitFor('the record', async () => (await recorded()).length > 0);
  await delivery.deliver({ key: keyOf(order), executions: [fillOf('last')] });
  await lifecycle.stop();
  expect(await recorded()).toEqual(['last', 'waiting']);
});

import type { CheckAnswer, CheckCommand } from '../../src/contracts/order-check';
import { countAttention } from '../../src/db/operators/backlog';
import { storeCheckAnswers } from '../../src/db/order-checks/answers';
import { countUnanswered, findOrderCheck } from '../../src/db/order-checks/views';
import { findAttention, markOrderSeen } from '../../src/db/orders/attention';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { findOrder } from '../../src/db/orders/orders';
import type { Pool } from '../../src/db/pool';
import { importInstruments } from '../../src/db/trading/instruments';
import { listVenues } from '../../src/db/venues/venues';
import { CHECK_REASONS, isUnresolved } from '../../src/domain/attention';
import type { Execution } from '../../src/domain/execution';
import { followsCheck } from '../../src/domain/venue-command';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { createCheckTurn } from '../../src/services/tasks/order-checks';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { connectAsService } from '../support/service-role';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** The interval is so long that only `pass` lets time go by. */
const INTERVAL_MS = 600_000;
const CHECKED = { venue: 'main', perMinute: 600, intervalMs: INTERVAL_MS };

let database: TestDatabase;
let service: Pool;
let sent: CheckCommand[];
const load = { hasTimedOut: jest.fn<boolean, []>(), isBehind: jest.fn<Promise<boolean>, []>() };
const metrics = createMetrics();
const query = (text: string, ...values: unknown[]) =>
  database.pool.query<Record<string, number>>(text, values);

beforeAll(async () => {
  database = await createTestDatabase();
  service = await connectAsService(database);
  await importInstruments(database.pool, [anInstrument('EURUSD')], TESTER);
});
beforeEach(async () => {
  await query(`
    update orders set status = 'CANCELLED', attention = null; delete from order_checks; delete from venue_backlogs;
    update event_publication set recovery_from = null; update instruments set trading_hours = null, open_minutes = null, time_zone = null`);
  load.hasTimedOut.mockReset().mockReturnValue(false);
  load.isBehind.mockReset().mockResolvedValue(false);
  sent = [];
  await turn();
});
afterAll(async () => {
  await service.end();
  await database.drop();
});

function turn(checked = CHECKED): Promise<void> {
  const publish = (command: unknown) => Promise.resolve(void sent.push(command as CheckCommand));
  return createCheckTurn(
    { pool: service, producer: { publish }, load, metrics, logger: silentLogger() },
    checked,
  )();
}

/** Dates everything back by some intervals, and takes a turn. */
async function pass(intervals: number, checked = CHECKED): Promise<void> {
  const ms = intervals * INTERVAL_MS;
  const earlier = (...columns: string[]) =>
    columns.map((name) => `${name} = ${name} - interval '${ms} ms'`).join();
  const member = (name: string) => `'${name}', (difference ->> '${name}')::float8 - ${ms}`;
  await query(`
    update orders set ${earlier('accepted_at')}; update order_replacements set ${earlier('updated_at')};
    update venue_checks set ${earlier('spent_until', 'renewed_at')};
    update order_checks set ${earlier('sent_at', 'asked_at', 'awaited_at', 'judge_at')},
      difference = difference || jsonb_strip_nulls(jsonb_build_object(${member('sinceMs')}, ${member('requestedAtMs')}))`);
  await turn(checked);
}

const closeMarket = () =>
  query(`update instruments set trading_hours = 'never', open_minutes = '{}', time_zone = 'UTC'`);

/** An acknowledged order to buy 100. */
async function open() {
  const { pool } = database;
  const order = await anAcceptedOrder(pool, { quantity: '100', type: 'limit', limitPrice: '1' });
  const key = keyOf(order);
  const book = (type: Execution['type'], change = {}) =>
    applyTo(pool, order, anExecutionOf(order, type, change));
  await book('NEW');
  const { id } = (await findOrder(pool, key))!;
  const checks = () => sent.filter(({ clientOrderId }) => clientOrderId === key.clientOrderId);
  return {
    id,
    key,
    book,
    checks,
    answer: async (orderStatus: CheckAnswer['orderStatus'], cumulativeQuantity = '0', change = {}) => {
      const { attempt } = checks().at(-1)!;
      await storeCheckAnswers(service, [
        { source: 'TEST', type: 'CHECKED', ...key, attempt, orderStatus, cumulativeQuantity, ...change },
      ]);
      await turn();
    },
    replace: () =>
      query(
        `insert into order_replacements (account_id, client_order_id, replace_id, attempt, quantity, sent_quantity, sent_limit_price, status)
         values ($1, $2, 'r', 1, 90, 90, 1, 'PENDING')`,
        key.accountId,
        key.clientOrderId,
      ),
    confirmedAt: async () => (await findOrderCheck(service, id))?.confirmedAt,
    /** The number of status requests, and the reasons for attention. */
    outcome: async () => {
      const { rows } = await query('select attempt from group_commands where order_id = $1', id);
      expect(rows.every(({ attempt }) => followsCheck(attempt!))).toBe(true);
      return [rows.length, ...(await findAttention(pool, key))];
    },
  };
}

/** The same after its first check has left. */
async function setup() {
  const order = await open();
  await pass(1);
  return order;
}

test('an acknowledged open order is checked once in each interval, and no other', async () => {
  const [order, ended] = [await open(), await open()];
  await anAcceptedOrder(database.pool);
  await pass(0.6);
  await ended.book('CANCELLED');
  expect(sent).toEqual([]);
  await pass(0.5);
  await pass(0.6);
  expect(sent).toMatchObject([{ command: 'CHECK', ...order.key, quantity: '100', limitPrice: '1' }]);
  await pass(0.5);
  expect(sent).toHaveLength(2);
  expect((await query('select from order_checks')).rowCount).toBe(1);
});

test('an answer that agrees confirms the order, changes nothing of it, and asks Temporal nothing', async () => {
  const { id, book, answer, outcome, confirmedAt } = await setup();
  await book('FILL', { quantity: '40' });
  const version = async () => (await query('select xmin, xmax from orders where id = $1', id)).rows;
  const before = await version();
  expect(await confirmedAt()).toBeNull();
  await answer('LIVE', '40');
  expect(await version()).toEqual(before);
  const oldestCheckAt = await confirmedAt();
  expect((await listVenues(service))[0]!.checks).toEqual({
    perMinute: 600,
    oldestCheckAt,
    fromRecords: false,
  });
  await pass(10);
  expect(await outcome()).toEqual([0]);
  expect(load.isBehind).not.toHaveBeenCalled();
});

test.each([
  ['to an earlier check', { attempt: 1 }],
  ["from the adapter's own records", { fromRecords: true }],
])('an answer %s confirms nothing', async (_name, change) => {
  const { answer, confirmedAt } = await setup();
  await answer('LIVE', '0', change);
  expect(await confirmedAt()).toBeNull();
});

test('a fill that is only late causes no status request', async () => {
  const { book, answer, outcome } = await setup();
  await answer('LIVE', '40');
  await pass(0.3);
  await book('FILL', { quantity: '40' });
  await pass(10);
  expect(await outcome()).toEqual([0]);
});

test.each([
  ['LIVE', '40', 'FILL', { quantity: '40' }],
  ['FILLED', '0', 'FILL', { quantity: '100' }],
  ['CANCELLED', '0', 'CANCELLED', {}],
  ['EXPIRED', '0', 'EXPIRED', {}],
] as const)(
  '%s with %s gets one request, and then attention until it is booked',
  async (status, total, type, change) => {
    const { key, book, answer, outcome } = await setup();
    await answer(status, total);
    await pass(0.5);
    await pass(2);
    expect(await outcome()).toEqual([1]);
    await pass(0.5);
    expect(await outcome()).toEqual([1, CHECK_REASONS.differs]);
    await answer(status, total);
    await pass(10);
    expect(await outcome()).toEqual([1, CHECK_REASONS.differs]);
    expect(await countAttention(service)).toEqual(new Map([['fills_missing', 1]]));
    expect(await findOrder(service, key)).toMatchObject({ status: 'NEW', cumulativeQuantity: '0' });
    await book(type, change);
    await pass(0.5);
    expect(await outcome()).toEqual([1]);
  },
);

test('a second lost fill gets its own request instead of attention', async () => {
  const { book, answer, outcome } = await setup();
  await answer('LIVE', '40');
  await pass(1);
  await answer('LIVE', '70');
  await book('FILL', { quantity: '40' });
  await pass(3);
  await pass(0.5);
  expect(await outcome()).toEqual([2]);
});

test('a further loss gives attention again after an operator has seen the first', async () => {
  const { key, answer, outcome } = await setup();
  for (const total of [1, 2]) {
    await answer('LIVE', String(total));
    await pass(1);
    await pass(3);
    expect(await outcome()).toEqual([total, CHECK_REASONS.differs]);
    await markOrderSeen(database.pool, key, CHECK_REASONS.differs, TESTER);
  }
});

test('an answer without a total does not take back a lost fill', async () => {
  const { answer, outcome, confirmedAt } = await setup();
  await answer('LIVE', '40');
  await pass(1);
  await answer('LIVE', '0', { cumulativeQuantity: undefined });
  await pass(3);
  expect([await confirmedAt(), ...(await outcome())]).toEqual([null, 1, CHECK_REASONS.differs]);
});

test('a lost fill outlasts the end of its order, until an operator has seen it', async () => {
  const { key, book, answer, outcome } = await setup();
  await answer('LIVE', '40');
  await book('CANCELLED');
  await pass(2);
  await pass(3);
  expect(await outcome()).toEqual([1, CHECK_REASONS.differs]);
  await markOrderSeen(database.pool, key, CHECK_REASONS.differs, TESTER);
  await pass(1);
  await pass(1);
  expect(await outcome()).toEqual([1]);
  expect((await query('select from order_checks')).rowCount).toBe(0);
});

test.each(['40', '30'])(
  'a total that the bust of a fill of %s may explain is asked about once, and calls nobody',
  async (quantity) => {
    const { book, answer, outcome } = await setup();
    await book('FILL', { quantity, executionId: `busted-${quantity}` });
    const named = { refExecutionId: `busted-${quantity}` };
    if (quantity !== '40') await book('CORRECT', { ...named, quantity: '40', price: '1' });
    await book('BUST', named);
    for (let round = 0; round < 4; round += 1) {
      await answer('LIVE', '40');
      await pass(3);
    }
    expect(await outcome()).toEqual([1]);
  },
);

test('an order that the venue denies twice stays open, with attention until it is confirmed', async () => {
  const { answer, outcome } = await setup();
  await answer('UNKNOWN');
  await pass(5);
  expect(await outcome()).toEqual([0]);
  await answer('UNKNOWN');
  expect(await outcome()).toEqual([0, CHECK_REASONS.unknown]);
  expect(isUnresolved({ status: 'NEW', attention: [CHECK_REASONS.unknown] })).toBe(true);
  await pass(1);
  await answer('LIVE');
  expect(await outcome()).toEqual([0]);
});

test('outside trading hours, a denial counts for nothing, and an end still does', async () => {
  const { answer, outcome } = await setup();
  await closeMarket();
  for (const status of ['UNKNOWN', 'UNKNOWN', 'EXPIRED'] as const) {
    expect(await outcome()).toEqual([0]);
    await answer(status);
    await pass(3);
  }
  expect(await outcome()).toEqual([1]);
});

test('silence causes no request, and counts after three rounds in trading hours', async () => {
  const { outcome } = await setup();
  await pass(2);
  expect(await countUnanswered(service, CHECKED)).toBe(0);
  await pass(2);
  expect(await countUnanswered(service, CHECKED)).toBe(1);
  await closeMarket();
  expect(await countUnanswered(service, CHECKED)).toBe(0);
  expect(await outcome()).toEqual([0]);
});

test.each(['CANCELLED', 'UNKNOWN'] as const)('%s across a replacement is ignored', async (status) => {
  const { replace, book, answer, outcome } = await setup();
  await replace();
  await answer(status);
  await pass(7);
  await book('REPLACED');
  await answer(status);
  await pass(7);
  expect(await outcome()).toEqual([0]);
});

test('the request for a fill waits for an open replacement, but not in silence', async () => {
  const { replace, book, answer, outcome } = await setup();
  await replace();
  await answer('CANCELLED', '40');
  await pass(5);
  expect(await outcome()).toEqual([0]);
  await pass(1);
  expect(await outcome()).toEqual([0, CHECK_REASONS.differs]);
  await book('REPLACED');
  await turn();
  expect(await outcome()).toEqual([1, CHECK_REASONS.differs]);
});

test.each<[string, () => unknown]>([
  ['tasks time out', () => load.hasTimedOut.mockReturnValue(true)],
  ['tasks wait in Temporal', () => load.isBehind.mockResolvedValue(true)],
  ['reports wait', () => recordBacklogs(service, new Map([['main', 3_000]]))],
  ['a recovery is due', () => query('update event_publication set recovery_from = now()')],
])('nothing is sent while %s', async (_name, disturb) => {
  const { answer, outcome } = await setup();
  await answer('FILLED', '100');
  await disturb();
  await pass(10);
  expect([sent.length, ...(await outcome())]).toEqual([1, 0]);
});

test('a locked order holds up no other', async () => {
  const [locked, other] = [await open(), await setup()];
  for (const order of [locked, other]) await order.answer('FILLED', '100');
  await query(`update order_checks set difference = difference || '{"sinceMs": 0}'`);
  await query(`update venue_checks set spent_until = 'epoch'`);
  const holder = await database.pool.connect();
  try {
    await holder.query(`begin; select from orders where id = ${locked.id} for update`);
    await turn();
    expect([await locked.outcome(), await other.outcome()]).toEqual([[0], [1]]);
  } finally {
    await holder.query('rollback');
    holder.release();
  }
  await turn();
  expect(await locked.outcome()).toEqual([1]);
});

test('workers share the rate, make up for no pause, and give exits three turns in four', async () => {
  const slow = { ...CHECKED, perMinute: 1 };
  const orders = [await open(), await open(), await open(), await open()];
  await pass(0.6, slow);
  await query('update order_checks set is_urgent = order_id >= $1', orders[2]!.id);
  for (let round = 0; round < 8; round += 1) {
    await pass(1, slow);
    await Promise.all([turn(slow), turn(slow)]);
  }
  expect(orders.map(({ checks }) => checks().length)).toEqual([1, 1, 3, 3]);
});

test('a status request uses up the room that a due check would have', async () => {
  const slow = { ...CHECKED, perMinute: 1 };
  const [order] = [await open(), await setup()];
  await order.answer('LIVE', '40');
  sent = [];
  await pass(2, slow);
  expect([await order.outcome(), sent.length]).toEqual([[1], 0]);
  await pass(0.2, slow);
  expect(sent).toHaveLength(1);
});

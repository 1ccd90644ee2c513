import { countAttention } from '../../src/db/operators/backlog';
import { countUnanswered } from '../../src/db/order-checks/views';
import { markOrderSeen } from '../../src/db/orders/attention';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { findOrder } from '../../src/db/orders/orders';
import { listVenues } from '../../src/db/venues/venues';
import { isUnresolved, REASONS } from '../../src/domain/attention';
import { TESTER } from '../support/author';
import { anAcceptedOrder } from '../support/orders';
import {
  CHECKED,
  closeMarket,
  database,
  load,
  open,
  pass,
  query,
  sent,
  service,
  setup,
  turn,
} from './checked-orders';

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

test('an order that is partly filled before its first turn is checked', async () => {
  const { book, checks } = await open();
  await book('FILL', { quantity: '40' });
  await pass(1);
  expect(checks()).toHaveLength(1);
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
  ['without a total', { cumulativeQuantity: undefined }],
])('an answer %s confirms nothing', async (_name, change) => {
  const { answer, confirmedAt } = await setup();
  await answer('LIVE', '0', change);
  expect(await confirmedAt()).toBeNull();
});

test("an adapter's records that lack a relayed fill call nobody", async () => {
  const { book, answer, outcome } = await setup();
  await book('FILL', { quantity: '40' });
  for (const intervals of [3, 10]) {
    await answer('LIVE', '0', { fromRecords: true });
    await pass(intervals);
  }
  expect(await outcome()).toEqual([0]);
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
    expect(await outcome()).toEqual([1, REASONS.check_differs]);
    await answer(status, total);
    await pass(10);
    expect(await outcome()).toEqual([1, REASONS.check_differs]);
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
    expect(await outcome()).toEqual([total, REASONS.check_differs]);
    await markOrderSeen(database.pool, key, REASONS.check_differs, TESTER);
  }
});

test('an answer without a total does not take back a lost fill', async () => {
  const { answer, outcome, confirmedAt } = await setup();
  await answer('LIVE', '40');
  await pass(1);
  await answer('LIVE', '0', { cumulativeQuantity: undefined });
  await pass(3);
  expect([await confirmedAt(), ...(await outcome())]).toEqual([null, 1, REASONS.check_differs]);
});

test('a lost fill outlasts the end of its order, until an operator has seen it', async () => {
  const { key, book, answer, outcome } = await setup();
  await answer('LIVE', '40');
  await book('CANCELLED');
  await pass(2);
  await pass(3);
  expect(await outcome()).toEqual([1, REASONS.check_differs]);
  await markOrderSeen(database.pool, key, REASONS.check_differs, TESTER);
  await pass(1);
  await pass(1);
  expect(await outcome()).toEqual([1]);
  expect((await query('select from order_checks')).rowCount).toBe(0);
});

test('the late fill of an ended order clears the attention from its check', async () => {
  const { book, answer, outcome } = await setup();
  await answer('LIVE', '40');
  await book('CANCELLED');
  await pass(2);
  await pass(3);
  expect(await outcome()).toEqual([1, REASONS.check_differs]);
  await book('FILL', { quantity: '40' });
  await pass(1);
  expect(await outcome()).toEqual([1, expect.stringContaining('arrived when the order was CANCELLED')]);
});

test('an answer that arrives after the end of its order still shows a lost fill', async () => {
  const { book, answer, outcome } = await setup();
  await book('CANCELLED');
  await pass(0.5);
  await answer('LIVE', '40');
  await pass(1);
  expect(await outcome()).toEqual([1]);
});

test.each<[string, object]>([
  ['another id', { executionId: 'other' }],
  ['the same id from another source', { source: 'OTHER' }],
])('the correction of one fill explains no total through a fill with %s', async (name, change) => {
  const { book, answer, outcome } = await setup();
  await book('FILL', { quantity: '30', executionId: name });
  await book('FILL', { quantity: '10', executionId: name, ...change });
  await book('CORRECT', { refExecutionId: name, quantity: '40', price: '1' });
  await answer('LIVE', '60');
  await pass(1);
  await pass(3);
  expect(await outcome()).toEqual([1, REASONS.check_differs]);
});

test.each(['40', '30'])(
  'a total that the bust of a fill of %s may explain is asked about once, and is never confirmed',
  async (quantity) => {
    const { book, answer, outcome, confirmedAt } = await setup();
    await book('FILL', { quantity, executionId: `busted-${quantity}` });
    const named = { refExecutionId: `busted-${quantity}` };
    if (quantity !== '40') await book('CORRECT', { ...named, quantity: '40', price: '1' });
    await book('BUST', named);
    for (let round = 0; round < 4; round += 1) {
      await answer('LIVE', '40');
      await pass(3);
    }
    expect([await confirmedAt(), ...(await outcome())]).toEqual([null, 1, REASONS.check_differs]);
    await answer('LIVE', '0');
    expect(await outcome()).toEqual([1]);
  },
);

test('a lost bust gets one request after a minute, and then attention until it is booked', async () => {
  const { book, answer, outcome, confirmedAt } = await setup();
  await book('FILL', { quantity: '40', executionId: 'lost bust' });
  for (const requests of [0, 0, 1]) {
    await answer('LIVE', '0');
    expect(await outcome()).toEqual([requests]);
    await pass(1.1);
  }
  await book('FILL', { quantity: '10' });
  await answer('LIVE', '10');
  await pass(2);
  await answer('LIVE', '0', { cumulativeQuantity: undefined });
  expect([await confirmedAt(), ...(await outcome())]).toEqual([null, 1, REASONS.check_surplus]);
  expect(await countAttention(service)).toEqual(new Map([['fills_missing', 1]]));
  await book('BUST', { refExecutionId: 'lost bust' });
  await pass(1);
  await answer('LIVE', '10');
  expect([await confirmedAt(), ...(await outcome())]).toEqual([expect.any(String), 1]);
});

test('an order that fills faster than the venue answers causes no request', async () => {
  const { book, answer, outcome, confirmedAt } = await setup();
  for (let total = 0; total < 6; total += 1) {
    await book('FILL', { quantity: '1' });
    await answer('LIVE', String(total));
    await pass(1.1);
  }
  expect([await confirmedAt(), ...(await outcome())]).toEqual([null, 0]);
});

test('an answer without a total is no lower total', async () => {
  const { book, answer, outcome } = await setup();
  await book('FILL', { quantity: '40' });
  for (const intervals of [3, 3, 10]) {
    await answer('LIVE', '0', { cumulativeQuantity: undefined });
    await pass(intervals);
  }
  expect(await outcome()).toEqual([0]);
});

test.each([
  ['0', REASONS.check_replaced],
  ['40', REASONS.check_differs],
])(
  'a replaced order that is called cancelled with %s gets no request, but attention',
  async (total, reason) => {
    const { key, replace, book, answer, outcome } = await setup();
    await replace('REPLACED');
    for (let round = 0; round < 8; round += 1) {
      await pass(1.1);
      await answer('CANCELLED', total);
    }
    expect(await outcome()).toEqual([0, reason]);
    expect(await findOrder(service, key)).toMatchObject({ status: 'NEW' });
    if (total !== '0') await book('FILL', { quantity: total });
    await pass(1);
    await answer('LIVE', total);
    expect(await outcome()).toEqual([0]);
  },
);

test('an order that the venue denies twice stays open, with attention until it is confirmed', async () => {
  const { answer, outcome } = await setup();
  await answer('UNKNOWN');
  await pass(5);
  expect(await outcome()).toEqual([0]);
  await answer('UNKNOWN');
  expect(await outcome()).toEqual([0, REASONS.check_unknown]);
  expect(isUnresolved({ status: 'NEW', attention: ['check_unknown'] })).toBe(true);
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

test('an end across a cancel is ignored', async () => {
  const { id, answer, outcome } = await setup();
  await query('update orders set cancel_requested_at = now() where id = $1', id);
  await answer('CANCELLED');
  await pass(7);
  expect(await outcome()).toEqual([0]);
});

test.each([
  ['is ignored while a replacement has no answer', 'UNANSWERED', 1, 0],
  ['is ignored if a replacement was confirmed after the check', 'REPLACED', 0, 0],
  ['counts if a replacement was rejected after the check', 'REJECTED', 0, 1],
])('an end %s', async (_name, status, intervals, requests) => {
  const { replace, answer, outcome } = await setup();
  await replace(status);
  await pass(intervals);
  await answer('CANCELLED');
  await pass(1);
  expect(await outcome()).toEqual([requests]);
});

test('the request for a fill waits for an open replacement, but not in silence', async () => {
  const { replace, book, answer, outcome } = await setup();
  await replace();
  await answer('CANCELLED', '40');
  await pass(5);
  expect(await outcome()).toEqual([0]);
  await pass(1);
  expect(await outcome()).toEqual([0, REASONS.check_differs]);
  await book('REPLACED');
  await pass(1);
  await answer('LIVE', '40');
  expect(await outcome()).toEqual([1, REASONS.check_differs]);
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

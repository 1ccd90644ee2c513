import { randomUUID } from 'node:crypto';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { listActions } from '../../src/db/audit-log';
import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { bookExecutions, bookSet } from '../../src/db/executions/apply-executions';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { endOrder } from '../../src/db/executions/end-order';
import { decide } from '../../src/db/executions/operator-decisions';
import { hasParkedExecutions } from '../../src/db/executions/parked-executions';
import { markProvisional } from '../../src/db/executions/provisional-fills';
import { storeOrder } from '../../src/db/orders/accept-order';
import { lockAcceptedOrder } from '../../src/db/orders/order-updates';
import { findOrder } from '../../src/db/orders/orders';
import { recountFills } from '../../src/db/positions/book-fills';
import { findPosition } from '../../src/db/positions/positions';
import { inTransaction } from '../../src/db/transaction';
import { DependentBookingsError } from '../../src/domain/booking-sets';
import { checkOrderId } from '../../src/domain/check-orders';
import { hashExecution } from '../../src/domain/content-hash';
import { provisionalIdOf } from '../../src/domain/content-matching';
import type { Execution } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import { TESTER } from '../support/author';
import {
  anAcceptedOrder,
  anExecutionOf,
  anOrderCommand,
  applyTo,
  keyOf,
  verdictsOf,
} from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
let adoptions = 0;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

const read = (order: AcceptOrderCommand) => findOrder(database.pool, keyOf(order));

async function isDropped(execution: Execution): Promise<boolean> {
  return (await findAlreadyHandled(database.pool, [hashExecution(execution)])).size > 0;
}

async function discardParked(execution: Execution): Promise<void> {
  const text = `select 'p' || sequence as id from parked_executions where execution_id = $1`;
  const { rows } = await database.pool.query<{ id: string }>(text, [execution.executionId]);
  const command = { eventId: rows[0]!.id, decision: 'discard', reason: 'a test', decidedBy: 'ann' } as const;
  await decide(database.pool, command, () => execution);
}

/** Books a provisional fill, as the adoption of a statement's trade without an id does. */
async function adopt(order: AcceptOrderCommand, change: Partial<Execution>): Promise<void> {
  adoptions += 1;
  const executionId = provisionalIdOf('content-0123456789abcdef-1', String(adoptions), 'second');
  const fill = anExecutionOf(order, 'FILL', { ...change, executionId, fromStatement: true });
  await applyTo(database.pool, order, fill);
  await inTransaction(database.pool, (connection) => markProvisional(connection, keyOf(order)));
}

describe.each<[string, (key: OrderKey) => Partial<OrderKey>]>([
  ['another account with the same client order id', ({ clientOrderId }) => ({ clientOrderId })],
  ['another order of the same account', ({ accountId }) => ({ accountId })],
])('%s', (_, sharedWith) => {
  async function setup() {
    const order = await anAcceptedOrder(database.pool);
    return { order, neighbour: await anAcceptedOrder(database.pool, sharedWith(keyOf(order))) };
  }

  test('is not acknowledged with an order', async () => {
    const { order, neighbour } = await setup();
    await applyAcknowledgements(database.pool, [hashExecution(anExecutionOf(order, 'NEW'))]);
    expect([await read(order), await read(neighbour)]).toMatchObject([
      { status: 'NEW' },
      { status: 'PENDING_NEW' },
    ]);
  });

  test('cannot have an execution in the batch of an order', async () => {
    const { order, neighbour } = await setup();
    await expect(applyTo(database.pool, order, anExecutionOf(neighbour, 'FILL'))).rejects.toThrow(
      'all executions of a batch belong to one order',
    );
  });

  test('keeps its parked executions when an order takes its own', async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    const neighbour = anOrderCommand(sharedWith(keyOf(order)));
    const fill = anExecutionOf(neighbour, 'FILL');
    await applyTo(pool, neighbour, fill);
    expect(await hasParkedExecutions(pool, keyOf(order))).toBe(false);
    await bookExecutions(pool, { ...keyOf(order), executions: [], includeParked: true });
    expect(await hasParkedExecutions(pool, keyOf(neighbour))).toBe(true);
    expect(await isDropped(fill)).toBe(true);
  });

  test('keeps its provisional fill when the report replaces that of an order', async () => {
    const { order, neighbour } = await setup();
    const fill = anExecutionOf(order, 'FILL', { quantity: '4' });
    const terms = { quantity: '4', executedAt: fill.executedAt };
    await adopt(neighbour, terms);
    await applyTo(database.pool, order, anExecutionOf(order, 'FILL'));
    await adopt(order, terms);
    await applyTo(database.pool, order, fill);
    expect([await read(order), await read(neighbour)]).toMatchObject([
      { cumulativeQuantity: '5' },
      { cumulativeQuantity: '4' },
    ]);
  });

  test("gets no position when its fills are recounted beside an order's bust", async () => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    const neighbour = await anAcceptedOrder(pool, { ...sharedWith(keyOf(order)), symbol: 'GBPUSD' });
    await applyTo(pool, order, anExecutionOf(order, 'BUST', { refExecutionId: randomUUID() }));
    await inTransaction(pool, async (connection) =>
      recountFills(connection, await lockAcceptedOrder(connection, keyOf(neighbour))),
    );
    expect(await findPosition(pool, neighbour.request)).toBeUndefined();
  });

  test('cannot be ended by an operator because the order of a close is unsettled', async () => {
    const { pool } = database;
    const { order, neighbour } = await setup();
    await applyTo(pool, order, anExecutionOf(order, 'CANCELLED'));
    await pool.query(
      `insert into position_closes (account_id, close_id, symbol, request, status, side, sales)
       values ($1, 'c-1', 'EURUSD', '{}', 'OPEN', 'buy', array[$2])`,
      [order.request.accountId, order.request.clientOrderId],
    );
    expect(await endOrder(pool, keyOf(neighbour), TESTER)).toHaveProperty('refusal');
    expect(await endOrder(pool, keyOf(order), TESTER)).not.toHaveProperty('refusal');
  });
});

test.each(['account', 'symbol'])('orders that differ in their %s are not booked as a set', async (field) => {
  const order = await anAcceptedOrder(database.pool);
  const { accountId } = order.request;
  const other = await anAcceptedOrder(
    database.pool,
    field === 'symbol' ? { accountId, symbol: 'GBPUSD' } : {},
  );
  const commands = [order, other].map((each) => ({
    ...keyOf(each),
    executions: [anExecutionOf(each, 'FILL')],
  }));
  await expect(bookSet(database.pool, commands)).rejects.toThrow(DependentBookingsError);
});

test('the correction of a reported fill does not replace a provisional fill', async () => {
  const order = await anAcceptedOrder(database.pool);
  const fill = anExecutionOf(order, 'FILL', { quantity: '3' });
  await applyTo(database.pool, order, fill);
  await adopt(order, { quantity: '4' });
  const correction = { refExecutionId: fill.executionId, quantity: '2', price: '1.1' };
  await applyTo(database.pool, order, anExecutionOf(order, 'CORRECT', correction));
  expect(await read(order)).toMatchObject({ cumulativeQuantity: '6' });
});

test('a conflict with a fill whose dedup row was deleted leaves the dedup rows of other executions', async () => {
  const { pool } = database;
  const order = await anAcceptedOrder(pool);
  const fill = anExecutionOf(order, 'FILL');
  await applyTo(pool, order, fill);
  await pool.query('delete from processed_events where event_id = $1', [fill.executionId]);
  const others = [
    { ...fill, source: 'OTHER' },
    anExecutionOf(order, 'NEW', { executionId: fill.executionId }),
    anExecutionOf(order, 'FILL'),
  ];
  await applyTo(pool, order, ...others);
  expect(await verdictsOf(applyTo(pool, order, { ...fill, quantity: '2' }))).toEqual(['conflict']);
  expect(await verdictsOf(applyTo(pool, order, ...others))).toEqual(['duplicate', 'duplicate', 'duplicate']);
});

test('a parked execution that an operator has discarded is dropped even after its order has appeared', async () => {
  const { pool } = database;
  const order = anOrderCommand();
  const [discarded, waiting] = [anExecutionOf(order, 'FILL'), anExecutionOf(order, 'FILL')];
  await applyTo(pool, order, discarded, waiting);
  await discardParked(discarded);
  await storeOrder(pool, order, {});
  expect([await isDropped(discarded), await isDropped(waiting)]).toEqual([true, false]);
});

test.each<[string, Partial<Execution>]>([
  ['id', { executionId: 'another' }],
  ['type', { type: 'CANCELLED' }],
])('an execution is applied if it differs from a discarded one only in its %s', async (_, change) => {
  const { pool } = database;
  const order = anOrderCommand();
  const discarded = anExecutionOf(order, 'NEW');
  await applyTo(pool, order, discarded);
  await discardParked(discarded);
  await storeOrder(pool, order, {});
  const verdicts = await verdictsOf(applyTo(pool, order, discarded, { ...discarded, ...change }));
  expect(verdicts.toSorted()).toEqual(['applied', 'duplicate']);
});

test('only the executions of a test order are discarded automatically, and each of them once', async () => {
  const { pool } = database;
  const check = anOrderCommand({ clientOrderId: checkOrderId(randomUUID()) });
  const real = anOrderCommand({ accountId: check.request.accountId });
  const decisions = async (): Promise<unknown[]> => {
    const text = 'select decision_id from parked_executions where account_id = $1 order by sequence';
    return (await pool.query(text, [check.request.accountId])).rows as unknown[];
  };
  await applyTo(pool, real, anExecutionOf(real, 'FILL'));
  const acknowledgement = anExecutionOf(check, 'NEW');
  await applyTo(pool, check, acknowledgement);
  const first = await decisions();
  expect(first).toEqual([{ decision_id: null }, { decision_id: expect.anything() as unknown }]);
  await applyTo(pool, check, acknowledgement);
  expect(await decisions()).toEqual(first);
  expect(await listActions(pool, 9, { accountId: check.request.accountId })).toMatchObject([
    { action: 'discard execution', by: 'adapter-check' },
  ]);
});

test('events are numbered in the sequence of their insertion and without gaps, a limited number at a time', async () => {
  const { pool } = database;
  await pool.query('select number_events(10000)');
  const first = await anAcceptedOrder(pool);
  const { clientOrderId } = first.request;
  await anAcceptedOrder(pool, { clientOrderId });
  await anAcceptedOrder(pool, { clientOrderId });
  await applyTo(pool, first, anExecutionOf(first, 'NEW'));
  await pool.query('select number_events(2)');
  await pool.query('select number_events(2)');
  const { rows } = await pool.query<{ place: number }>(
    `select (number - min(number) over ())::integer as place from order_events
     where client_order_id = $1 order by coalesce(inserted_at, recorded_at)`,
    [clientOrderId],
  );
  expect(rows.map(({ place }) => place)).toEqual([0, 1, 2, 3]);
});

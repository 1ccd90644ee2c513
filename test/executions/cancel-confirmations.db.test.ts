import * as fc from 'fast-check';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { applyCancelConfirmations, MAX_CANCELLED_ORDERS } from '../../src/db/executions/cancel-confirmations';
import { recordWaitingExecutions } from '../../src/db/executions/waiting-executions';
import { takeHandOvers } from '../../src/db/hand-overs';
import { findLoadSigns } from '../../src/db/load';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { hashExecution } from '../../src/domain/content-hash';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { OrderKey } from '../../src/domain/order';
import { createBudget } from '../../src/services/tasks/budget';
import { endCancelledOrders } from '../../src/services/tasks/hand-overs';
import { TemporalUnavailableError } from '../../src/temporal/interfaces';
import { AMPLE_BUDGET } from '../support/budget';
import {
  anAcceptedOrder,
  anExecutionOf,
  applyTo,
  DEADLINE_RULES,
  keyOf,
  verdictsOf,
} from '../support/orders';
import { secondText } from '../support/report-time';
import { accountRows } from '../support/rows';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());
beforeEach(() =>
  database.pool.query(
    'delete from venue_commands; delete from booking_heartbeats; delete from waiting_executions',
  ),
);

let startMs: number;
beforeEach(() => {
  startMs = Date.now();
});
const at = (second: number): string => secondText(startMs + second * 1_000);

async function requestCancel({ request }: AcceptOrderCommand): Promise<void> {
  await recordCancels(database.pool, [(await findOrder(database.pool, request))!.id]);
}

/** An acknowledged order of 10 with a pending cancel. */
async function aCancellingOrder(): Promise<AcceptOrderCommand> {
  const order = await anAcceptedOrder(database.pool, { quantity: '10' });
  await applyTo(database.pool, order, anExecutionOf(order, 'NEW', { executedAt: at(0) }));
  await requestCancel(order);
  return order;
}

const confirmationOf = (order: AcceptOrderCommand, change: Partial<Execution> = {}): Execution =>
  anExecutionOf(order, 'CANCELLED', { cumulativeQuantity: '0', executedAt: at(5), ...change });

/** Returns whether each one was booked. */
async function confirm(...executions: Execution[]): Promise<boolean[]> {
  const hashed = executions.map(hashExecution);
  const applied = await applyCancelConfirmations(database.pool, hashed);
  return hashed.map((each) => applied.has(each));
}

/** The rows of an order without what differs between two orders. */
async function effectOn({ request }: AcceptOrderCommand): Promise<unknown> {
  const rows = await accountRows(database.pool, request.accountId);
  const text = JSON.stringify(rows).replaceAll(request.accountId, 'A').replaceAll(request.clientOrderId, 'O');
  return JSON.parse(text, (name, value: unknown) =>
    value !== null && /At$|_at$|hash|^id$|request_id/.test(name) ? 'x' : value,
  );
}

const REPORTS: readonly (readonly [ExecutionType, Partial<Execution>])[] = [
  ['CANCELLED', { cumulativeQuantity: '0' }],
  ['CANCELLED', { cumulativeQuantity: '0', reason: 'on request', venueOrderId: 'V-2' }],
  ['CANCELLED', { cumulativeQuantity: '4' }],
  ['CANCELLED', {}],
  ['NEW', { venueOrderId: 'V-1' }],
  ['FILL', { quantity: '4' }],
  ['STATUS', { orderStatus: 'LIVE', attempt: 1 }],
  ['STATUS', { orderStatus: 'FILLED', attempt: 2 }],
  ['CANCEL_REJECTED', { attempt: 1 }],
  ['EXPIRED', { cumulativeQuantity: '0' }],
];

test('any reports leave the same rows, whether or not the workflow books the confirmation', async () => {
  let booked = 0;
  const aReport = fc.tuple(fc.constantFrom(...REPORTS), fc.integer({ min: 1, max: 3 }));
  const aConfirmation = fc.tuple(fc.constantFrom(...REPORTS.slice(0, 2)), fc.integer({ min: 1, max: 3 }));
  const reports = fc.tuple(
    fc.array(aReport, { maxLength: 2 }),
    aConfirmation,
    fc.array(aReport, { maxLength: 2 }),
  );
  const property = fc.property(reports, async ([before, confirmation, after]) => {
    const [direct, usual] = [await aCancellingOrder(), await aCancellingOrder()];
    for (const [index, [[type, change], second]] of [...before, confirmation, ...after].entries()) {
      const reportOf = (order: AcceptOrderCommand): Execution =>
        anExecutionOf(order, type, {
          ...change,
          executedAt: at(second),
          executionId: `${order.request.clientOrderId}-${index}`,
        });
      const [isBooked] = await confirm(reportOf(direct));
      if (isBooked === true) booked += 1;
      else await applyTo(database.pool, direct, reportOf(direct));
      await applyTo(database.pool, usual, reportOf(usual));
    }
    const withoutFirstId = (effect: unknown): string =>
      JSON.stringify(effect).replaceAll(/[0-9a-f]{8}-[0-9a-f-]{27}/g, 'x');
    expect(JSON.parse(withoutFirstId(await effectOn(direct)))).toEqual(
      JSON.parse(withoutFirstId(await effectOn(usual))),
    );
  });
  await fc.assert(property, { seed: 7, numRuns: 80 });
  expect(booked).toBeGreaterThan(20);
});

test('a confirmation and a fill give the same order in either order of arrival', async () => {
  const [first, second] = [await aCancellingOrder(), await aCancellingOrder()];
  const fillOf = (order: AcceptOrderCommand) =>
    anExecutionOf(order, 'FILL', { quantity: '4', executedAt: at(1) });
  expect(await confirm(confirmationOf(first))).toEqual([true]);
  await applyTo(database.pool, first, fillOf(first));
  await applyTo(database.pool, second, fillOf(second));
  expect(await confirm(confirmationOf(second))).toEqual([false]);
  await applyTo(database.pool, second, confirmationOf(second));
  for (const { request } of [first, second])
    expect(await findOrder(database.pool, request)).toMatchObject({
      status: 'CANCELLED',
      cumulativeQuantity: '4',
    });
});

test('many confirmations take two statements, and are duplicates afterwards', async () => {
  const orders = await Promise.all(Array.from({ length: 30 }, aCancellingOrder));
  const confirmations = orders.map((order) => confirmationOf(order));
  const query = jest.spyOn(database.pool, 'query');
  expect(await confirm(...confirmations)).toEqual(orders.map(() => true));
  expect(query).toHaveBeenCalledTimes(2);
  query.mockRestore();
  expect(await confirm(confirmations[0]!)).toEqual([false]);
  expect(await verdictsOf(applyTo(database.pool, orders[0]!, confirmations[0]!))).toEqual(['duplicate']);
});

describe('a confirmation is left to the workflow', () => {
  const change = (text: string) => (order: AcceptOrderCommand) =>
    database.pool.query(text, [order.request.accountId]);

  test.each<[string, (order: AcceptOrderCommand) => Promise<unknown>]>([
    [
      'that nobody has asked for',
      change('update orders set cancel_requested_at = null where account_id = $1'),
    ],
    [
      'beside a pending replacement',
      change('update orders set requested_quantity = 20 where account_id = $1'),
    ],
    [
      'of an order that needs attention',
      change(`update orders set reasons = '{text:look}' where account_id = $1`),
    ],
    [
      'behind a fill that waits there',
      (order) => recordWaitingExecutions(database.pool, [anExecutionOf(order, 'FILL')]),
    ],
    [
      'of a planned order that has no workflow yet',
      change(`insert into venue_commands (order_id, command, attempt, send_by, stored_in)
              select id, 'NEW_ORDER', 1, now(), '' from orders where account_id = $1`),
    ],
    [
      'while too many workflows wait for their end',
      () =>
        database.pool.query(
          `insert into venue_commands (order_id, command, attempt, hand_over_at) select generate_series(-$1::integer, -1), 'ENDED', 1, now()`,
          [MAX_CANCELLED_ORDERS],
        ),
    ],
  ])('%s', async (_, prepare) => {
    const order = await aCancellingOrder();
    await prepare(order);
    expect(await confirm(confirmationOf(order))).toEqual([false]);
  });
});

describe('the workflow of a cancelled order', () => {
  async function setup(budget = AMPLE_BUDGET) {
    const order = await aCancellingOrder();
    await confirm(confirmationOf(order));
    const told: [OrderKey, number][] = [];
    const requestCancel = jest.fn((key: OrderKey, attempt: number) => {
      told.push([key, attempt]);
      return Promise.resolve('requested' as const);
    });
    const parts = { pool: database.pool, rules: DEADLINE_RULES, budget, orders: { requestCancel } as never };
    const turn = () => endCancelledOrders(parts, new AbortController().signal);
    const setTellAt = (time: string) =>
      database.pool.query(`update venue_commands set hand_over_at = ${time}`);
    return { once: [[keyOf(order), 1]], told, requestCancel, turn, setTellAt };
  }

  test('is told once', async () => {
    const { once, told, turn, setTellAt } = await setup();
    await turn();
    await setTellAt('now()');
    await turn();
    expect(told).toEqual(once);
  });

  test('is told again if Temporal has not answered, also after the clock was put back', async () => {
    const { once, told, requestCancel, turn, setTellAt } = await setup();
    requestCancel.mockRejectedValueOnce(new TemporalUnavailableError('no answer'));
    await expect(turn()).rejects.toThrow('no answer');
    expect(await takeHandOvers(database.pool, 'ends', 1, DEADLINE_RULES)).toEqual([]);
    await setTellAt(`now() + interval '1 hour'`);
    await turn();
    expect(told).toEqual(once);
  });

  test.each([
    ['in Kafka', `insert into booking_heartbeats values ('main', now() - interval '10 s')`],
    [
      'in a single workflow',
      `insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution)
       values ('TEST', 'FILL', 'e', '', 'a', 'o', '{}')`,
    ],
  ])('waits while fills do %s', async (_, delay) => {
    const { told, turn } = await setup(createBudget(() => findLoadSigns(database.pool)));
    await database.pool.query(delay);
    await turn();
    expect(told).toEqual([]);
  });

  test('waits for long once Temporal has not answered about another one', async () => {
    const budget = createBudget(() => Promise.resolve({ isUrgentWorkLate: false, orders: 0, slowOrders: 0 }));
    const { requestCancel, turn, setTellAt } = await setup(budget);
    requestCancel.mockRejectedValueOnce(new TemporalUnavailableError('no answer'));
    await expect(turn()).rejects.toThrow('no answer');
    await setTellAt('now()');
    await turn();
    expect(requestCancel).toHaveBeenCalledTimes(1);
  });
});

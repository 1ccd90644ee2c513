import { OPERATOR_END, type Execution, type ExecutionType } from '../../src/domain/execution';
import { unsentEnd } from '../../src/domain/order-state';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { permutations } from '../support/permutations';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

type Report = readonly [ExecutionType, Partial<Execution>?];

const FILL: Report = ['FILL', { quantity: '20' }];
const BUST: Report = ['BUST'];
const FILLED: Report = ['STATUS', { orderStatus: 'FILLED' }];
const LIVE: Report = ['STATUS', { orderStatus: 'LIVE' }];
const correct = (quantity: string): Report => ['CORRECT', { quantity, price: '1' }];
const cancelled = (cumulativeQuantity: string): Report => ['CANCELLED', { cumulativeQuantity }];

// The reports are in the venue's sequence. The order is for 100, and its fill for 20.
test.each<[string, number, Report[]]>([
  ['a bust before the total', 30, [FILL, BUST, cancelled('30')]],
  ['a bust before a smaller total', 10, [FILL, BUST, cancelled('10')]],
  ['a bust after the total', 10, [FILL, cancelled('30'), BUST]],
  ['a total that ignores a bust', 0, [FILL, BUST, cancelled('20')]],
  ['a reduction before the total', 25, [FILL, correct('5'), cancelled('30')]],
  ['a reduction after the total', 10, [FILL, cancelled('30'), correct('5')]],
  ['an increase before the total', 5, [FILL, correct('25'), cancelled('30')]],
  ['a total between two amendments', 0, [FILL, correct('25'), cancelled('25'), BUST]],
  ['FILLED', 80, [FILL, LIVE, FILLED]],
  ['a bust before FILLED', 80, [FILL, BUST, FILLED]],
  ['a reduction after FILLED', 80, [FILL, FILLED, correct('5')]],
  ['LIVE after FILLED', 0, [FILLED, LIVE]],
  ['FILLED after an end without a total', 100, [['CANCELLED'], FILLED]],
  ['FILLED after an end with a total', 30, [cancelled('30'), FILLED]],
])('with %s, %i is missing in every order of arrival', async (_, missing, reports) => {
  await expectInEveryArrival(
    reports,
    `coalesce(missing_quantity, 0)::float8 as "missing",
     missing_quantity is not null and 'fills_missing' <> all (reasons) as "isSilent"`,
    { missing, isSilent: false },
  );
});

const ENDED: Report = ['CANCELLED'];
const ANSWER: Report = ['STATUS', { orderStatus: 'CANCELLED' }];
const BY_OPERATOR: Report = ['CANCELLED', OPERATOR_END];

test.each<[string, number, Report[]]>([
  ['no end', 0, [FILL]],
  ['a cancel without a total', 80, [FILL, ENDED]],
  ['an expiry without a total', 100, [['EXPIRED']]],
  ['a total', 0, [FILL, cancelled('30')]],
  ['all its fills', 0, [['FILL', { quantity: '100' }], ENDED]],
  ['an answer', 0, [LIVE, ENDED, ANSWER]],
  ['only an answer from before its end', 100, [LIVE, ENDED]],
  ['an answer that a later life has outdated', 100, [ANSWER, LIVE, ENDED]],
  ["an operator's end", 0, [LIVE, BY_OPERATOR]],
  ["an operator's end that a later life has outdated", 100, [BY_OPERATOR, LIVE, ['EXPIRED']]],
  ["a venue's cancel in an operator's words", 100, [['CANCELLED', { reason: OPERATOR_END.reason }]]],
])('with %s, %i is unconfirmed in every order of arrival', async (_, unconfirmed, reports) => {
  await expectInEveryArrival(reports, 'unconfirmed_quantity(orders)::float8 as "unconfirmed"', {
    unconfirmed,
  });
});

test.each([
  ['has nothing unconfirmed', {}, 0],
  ['counts whole if a venue knows it after all', { isKnown: true }, 100],
])('an order that Tekil has ended as unsent %s', async (_, known, unconfirmed) => {
  const order = keyOf(await anAcceptedOrder(database.pool, { quantity: '100' }));
  const { rows } = await database.pool.query(
    `update orders set status = 'EXPIRED', venue_reports = $3 where account_id = $1 and client_order_id = $2
     returning unconfirmed_quantity(orders)::float8 as "unconfirmed"`,
    [order.accountId, order.clientOrderId, { ...unsentEnd('EXPIRED', 'late'), ...known }],
  );
  expect(rows).toEqual([{ unconfirmed }]);
});

async function expectInEveryArrival(reports: Report[], columns: string, row: object): Promise<void> {
  const { pool } = database;
  const startMs = Math.floor(Date.now() / 1_000) * 1_000 + 1;
  for (const arrival of permutations(reports)) {
    const order = await anAcceptedOrder(pool, { quantity: '100' });
    const { accountId, clientOrderId } = keyOf(order);
    const idOf = (place: number) => `${accountId}-${clientOrderId}-${place}`;
    for (const report of arrival) {
      const [type, change] = report;
      const place = reports.indexOf(report);
      const execution = anExecutionOf(order, type, {
        executionId: idOf(place),
        executedAt: new Date(startMs + place).toISOString(),
        ...((type === 'BUST' || type === 'CORRECT') && { refExecutionId: idOf(0) }),
        ...change,
      });
      await applyTo(pool, order, execution);
    }
    const { rows } = await pool.query(
      `select ${columns} from orders where account_id = $1 and client_order_id = $2`,
      [accountId, clientOrderId],
    );
    expect([arrival, rows]).toEqual([arrival, [row]]);
  }
}

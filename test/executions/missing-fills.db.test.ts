import type { Execution, ExecutionType } from '../../src/domain/execution';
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
      `select coalesce(missing_quantity, 0)::float8 as "missing",
              missing_quantity is not null and ($3 = any (reasons)) is not true as "isSilent"
       from orders where account_id = $1 and client_order_id = $2`,
      [accountId, clientOrderId, 'fills_missing'],
    );
    expect([arrival, rows]).toEqual([arrival, [{ missing, isSilent: false }]]);
  }
});

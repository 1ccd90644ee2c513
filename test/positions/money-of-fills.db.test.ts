import { recomputeSettled } from '../../src/db/positions/settle-position';
import { BEFORE_FIRST_FILL } from '../../src/domain/position-steps';
import { anAcceptedOrder } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** One more than a page of fills. */
const FILLS = 10_001;
const TERMS = {
  baseCurrency: 'EUR',
  quoteCurrency: 'USD',
  multiplier: '1',
  settlement: 'full',
  moneyDecimals: 2,
} as const;

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

test('the money of a position with several pages of fills counts each fill once', async () => {
  const { pool } = database;
  const { request } = await anAcceptedOrder(pool, { quantity: String(FILLS) });
  await pool.query(
    `insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                        effective_quantity, effective_price, executed_at, position_sequence)
     select 'TEST', 'E' || n, $1, $2, 'EURUSD', 'buy', 1, 2, 1, 2, now(), n from generate_series(1, $3::integer) n`,
    [request.accountId, request.clientOrderId, FILLS],
  );
  const { fills } = await recomputeSettled(pool, request, TERMS, BEFORE_FIRST_FILL.position);
  expect(fills).toEqual({ USD: String(-2 * FILLS) });
});

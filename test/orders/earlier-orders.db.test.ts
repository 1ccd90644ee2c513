import { storeReplacement } from '../../src/db/orders/replacements';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { findOrder } from '../../src/db/orders/orders';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('an order that version 0.1.0 has stored', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const replace = (command: AcceptOrderCommand, replaceId: string, terms: Record<string, string>) =>
    storeReplacement(
      database.pool,
      { ...keyOf(command), replaceId, ...terms },
      aVerdict(command.request.symbol),
    );

  /** Removes what that version didn't store, and stores the columns as it did. */
  const storeAsBefore = async (command: AcceptOrderCommand, columns: string): Promise<void> => {
    const { accountId, clientOrderId } = keyOf(command);
    const key = [accountId, clientOrderId];
    await database.pool.query(
      `update orders set ${columns}, venue_reports = default, reported_through = default, requested_quantity = null
       where account_id = $1 and client_order_id = $2`,
      key,
    );
    await database.pool.query(
      `update order_replacements set sent_quantity = null, sent_limit_price = null
       where account_id = $1 and client_order_id = $2`,
      key,
    );
  };

  test('is open after its next message, if it was closed by a fill that overtook a replacement', async () => {
    const { pool } = database;
    const command = await anAcceptedOrder(pool);
    await replace(command, 'R1', { quantity: '20' });
    await applyTo(pool, command, anExecutionOf(command, 'FILL', { quantity: '10' }));
    await applyTo(pool, command, anExecutionOf(command, 'REPLACED'));
    await storeAsBefore(command, `status = 'FILLED'`);
    await applyTo(pool, command, anExecutionOf(command, 'NEW', { venueOrderId: 'V1' }));
    expect(await findOrder(pool, keyOf(command))).toMatchObject({
      status: 'PARTIALLY_FILLED',
      quantity: '20',
      cumulativeQuantity: '10',
      venueOrderId: 'V1',
    });
  });

  test('has all terms of its latest replacement after its next message', async () => {
    const { pool } = database;
    const command = await anAcceptedOrder(pool, { type: 'limit', limitPrice: '1.08' });
    await replace(command, 'R1', { quantity: '20' });
    await pool.query(`update order_replacements set status = 'UNANSWERED' where replace_id = 'R1'`);
    await replace(command, 'R2', { limitPrice: '1.1' });
    await applyTo(pool, command, anExecutionOf(command, 'REPLACED', { attempt: 1 }));
    await storeAsBefore(command, 'quantity = 20, limit_price = 1.08');
    await applyTo(pool, command, anExecutionOf(command, 'REPLACED', { attempt: 2 }));
    expect(await findOrder(pool, keyOf(command))).toMatchObject({ quantity: '10', limitPrice: '1.1' });
  });

  test('is listed and mended by a comparison of all orders with their messages', async () => {
    const { pool } = database;
    const filled = await anAcceptedOrder(pool);
    const { accountId } = keyOf(filled);
    const fill = anExecutionOf(filled, 'FILL', { quantity: '10' });
    await applyTo(pool, filled, fill);
    await applyTo(pool, filled, anExecutionOf(filled, 'BUST', { refExecutionId: fill.executionId }));
    await storeAsBefore(filled, `status = 'FILLED', reasons = '{surprise:FILLED:BUST:1}'`);
    // A bust of the second fill, which has the id of a correction of the first one.
    const amended = await anAcceptedOrder(pool, { accountId });
    const [x, y] = [`${accountId}-x`, `${accountId}-y`];
    const ofFirst = { executionId: y, refExecutionId: x, quantity: '5', price: '1.1' };
    await applyTo(
      pool,
      amended,
      anExecutionOf(amended, 'FILL', { executionId: x, quantity: '4' }),
      anExecutionOf(amended, 'CORRECT', ofFirst),
      anExecutionOf(amended, 'BUST', { refExecutionId: y }),
      anExecutionOf(amended, 'FILL', { executionId: y, quantity: '3' }),
    );
    await pool.query(
      `update fills set effective_quantity = case execution_id when $1 then 0 else 3 end, amended_by = 'any'
       where execution_id in ($1, $2)`,
      [x, y],
    );
    await storeAsBefore(amended, 'cumulative_quantity = 3');
    const healthy = await anAcceptedOrder(pool, { accountId });
    await applyTo(pool, healthy, anExecutionOf(healthy, 'NEW'), anExecutionOf(healthy, 'CANCELLED'));

    const differences = async (mend: boolean): Promise<string[]> => {
      const found: string[] = [];
      const count = await verifyOrders(pool, { accountId, mend: mend && TESTER }, ({ stored, right }) => {
        found.push(`${stored}; ${right}`);
        return Promise.resolve();
      });
      expect(count).toBe(3);
      return found;
    };
    const expected = ['FILLED 0 of 10; NEW 0 of 10', 'PARTIALLY_FILLED 3 of 10; PARTIALLY_FILLED 5 of 10'];
    expect(await differences(false)).toEqual(expected);
    expect(await differences(true)).toEqual(expected);
    expect(await differences(true)).toEqual([]);
    const { rows } = await pool.query('select quantity from positions where account_id = $1', [accountId]);
    expect(rows).toEqual([{ quantity: '5' }]);
    expect(await findOrder(pool, keyOf(filled))).toMatchObject({
      attention: 'the order had ended, but the venue may still work it',
    });
  });
});

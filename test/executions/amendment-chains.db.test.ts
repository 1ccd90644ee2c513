import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { findAmendedFills } from '../../src/db/orders/amended-fills';
import { findPosition, listPositionChanges } from '../../src/db/positions/positions';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf, verdictsOf } from '../support/orders';
import { secondText } from '../support/report-time';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

/** Reports executions of an order, each in its own transaction. Names that have the same scope are the same execution id. */
function reporterOf(order: AcceptOrderCommand, scope: string, source = 'TEST') {
  const { pool } = database;
  const idOf = (name: string): string => `${scope}-${name}`;
  const report = (type: Execution['type'], name: string, change: Partial<Execution>): Promise<string[]> =>
    verdictsOf(
      applyTo(pool, order, anExecutionOf(order, type, { source, executionId: idOf(name), ...change })),
    );
  return {
    key: keyOf(order),
    fill: (name: string, quantity: string) => report('FILL', name, { quantity, price: '2' }),
    bust: (name: string, of: string) => report('BUST', name, { refExecutionId: idOf(of) }),
    correct: (name: string, of: string, quantity: string, price = '2') =>
      report('CORRECT', name, { refExecutionId: idOf(of), quantity, price }),
    /** Reports a correction that is older than all others, and so replaces none of them. */
    correctLate: (of: string) =>
      report('CORRECT', 'late', {
        refExecutionId: idOf(of),
        quantity: '1',
        price: '2',
        executedAt: secondText(Date.parse(anExecutionOf(order, 'NEW').executedAt) - 1_000),
      }),
    /** The quantity with which a fill counts. */
    quantityOf: async (name: string): Promise<string | undefined> => {
      const text = 'select effective_quantity from fills where source = $1 and execution_id = $2';
      const { rows } = await pool.query<{ effective_quantity: string }>(text, [source, idOf(name)]);
      return rows[0]?.effective_quantity;
    },
  };
}

async function setup() {
  const order = await anAcceptedOrder(database.pool, { quantity: '100' });
  const { accountId, clientOrderId } = order.request;
  const beside = async (change: Partial<OrderRequest>) =>
    reporterOf(await anAcceptedOrder(database.pool, { quantity: '100', ...change }), accountId);
  return {
    order,
    own: reporterOf(order, accountId),
    others: {
      account: () => beside({ clientOrderId }),
      order: () => beside({ accountId }),
      source: () => Promise.resolve(reporterOf(order, accountId, 'OTHER')),
    },
  };
}

describe('the amendments of a fill', () => {
  test('an older correction that arrives last does not undo the correction of a correction', async () => {
    const { own } = await setup();
    await own.fill('F', '5');
    await own.correct('X', 'F', '4');
    await own.correct('Y', 'X', '3');
    await own.correctLate('F');
    expect(await own.quantityOf('F')).toBe('3');
  });

  test('a bust of a correction moves to a fill that arrives later with the id of that correction', async () => {
    const { own } = await setup();
    await own.fill('F', '5');
    await own.correct('X', 'F', '4');
    await own.bust('Y', 'X');
    await own.fill('X', '7');
    expect([await own.quantityOf('F'), await own.quantityOf('X')]).toEqual(['4', '0']);
  });

  test('a correction of a bust moves to a fill that arrives later with the id of that bust', async () => {
    const { own } = await setup();
    await own.fill('F', '5');
    await own.bust('X', 'F');
    await own.correct('Y', 'X', '3');
    await own.fill('X', '7');
    expect([await own.quantityOf('F'), await own.quantityOf('X')]).toEqual(['0', '3']);
  });

  test.each([
    ['another price changes the position', '3', 2],
    ['the same terms is no change of the position', '2', 1],
  ])('a correction to %s', async (_, price, changes) => {
    const { order, own } = await setup();
    await own.fill('F', '5');
    await own.correct('X', 'F', '5', price);
    expect(await findPosition(database.pool, order.request)).toMatchObject({ averagePrice: price });
    expect(await listPositionChanges(database.pool, order.request, { limit: 9 })).toHaveLength(changes);
  });

  test('belong only to that fill, not to others of its order or to its id in another source', async () => {
    const { order, own, others } = await setup();
    const other = await others.source();
    await own.fill('F', '5');
    await own.fill('G', '6');
    await other.fill('F', '7');
    await own.bust('X', 'F');
    expect(await other.quantityOf('F')).toBe('7');
    expect((await findAmendedFills(database.pool, own.key))?.fills).toHaveLength(1);
    await other.correct('Y', 'F', '4');
    expect([await own.quantityOf('F'), await other.quantityOf('F')]).toEqual(['0', '4']);
    expect(await findPosition(database.pool, order.request)).toMatchObject({ quantity: '10' });
  });
});

describe.each(['account', 'order', 'source'] as const)('an id that another %s uses, too', (kind) => {
  test('for a fill does not break a chain of corrections', async () => {
    const { own, others } = await setup();
    const other = await others[kind]();
    await other.fill('X', '7');
    await own.fill('F', '5');
    await own.correct('X', 'F', '4');
    await own.correct('Y', 'X', '3');
    await own.correctLate('F');
    expect([await own.quantityOf('F'), await other.quantityOf('X')]).toEqual(['3', '7']);
  });

  test('for a correction does not take over the correction of a bust', async () => {
    const { own, others } = await setup();
    const other = await others[kind]();
    await other.fill('G', '7');
    await other.correct('X', 'G', '6');
    await own.fill('F', '5');
    await own.bust('X', 'F');
    await own.correct('Y', 'X', '3');
    await own.correctLate('F');
    expect([await own.quantityOf('F'), await other.quantityOf('G')]).toEqual(['3', '6']);
  });

  test('for a bust does not take a correction away from its fill', async () => {
    const { own, others } = await setup();
    const other = await others[kind]();
    await own.fill('F', '5');
    await own.correct('X', 'F', '4');
    await other.fill('G', '7');
    await other.bust('F', 'G');
    await own.correctLate('F');
    expect([await own.quantityOf('F'), await other.quantityOf('G')]).toEqual(['4', '0']);
  });
});

describe.each(['account', 'order'] as const)('the amendments of another %s', (kind) => {
  test('are quarantined if they refer to a fill or a bust of this order', async () => {
    const { own, others } = await setup();
    const other = await others[kind]();
    await own.fill('F', '5');
    await own.bust('X', 'F');
    expect(await other.correct('Y', 'F', '3')).toEqual(['wrong_order']);
    expect(await other.correct('Z', 'X', '3')).toEqual(['wrong_order']);
    expect(await findAmendedFills(database.pool, other.key)).toBeUndefined();
  });

  test('do not change a fill of this order that they named before it arrived', async () => {
    const { own, others } = await setup();
    const other = await others[kind]();
    await other.bust('X', 'F');
    await own.fill('F', '5');
    expect(await own.quantityOf('F')).toBe('5');
    await other.correct('Y', 'X', '3');
    expect(await own.quantityOf('F')).toBe('5');
    expect(await findAmendedFills(database.pool, own.key)).toBeUndefined();
  });
});

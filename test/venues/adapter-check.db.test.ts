import { randomUUID } from 'node:crypto';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { checkOrderId } from '../../src/domain/check-orders';
import { anExecutionOf, anOrderCommand, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;

beforeAll(async () => {
  database = await createTestDatabase();
});

afterAll(async () => {
  await database.drop();
});

/** Delivers three fills of an unknown order, two of them twice, and counts what operators see. */
async function park(clientOrderId: string) {
  const order = anOrderCommand({ clientOrderId });
  const fills = [1, 2, 3].map(() => anExecutionOf(order, 'FILL'));
  await applyTo(database.pool, order, ...fills.slice(0, 2));
  await applyTo(database.pool, order, ...fills);
  const count = async (decided: boolean) =>
    (await listSetAside(database.pool, { accountId: order.request.accountId, decided, limit: 100 })).length;
  return { open: await count(false), stored: await count(true) };
}

test('the executions of a test order are kept, and leave nothing to decide', async () => {
  expect(await park(checkOrderId(randomUUID()))).toEqual({ open: 0, stored: 3 });
});

test.each(['tekil-check-1', 'check-5f0c1b1e-7a52-4c0e-9d43-0b6f6f1f2a11'])(
  'those of the unknown order %s wait for a decision',
  async (clientOrderId) => {
    expect(await park(clientOrderId)).toEqual({ open: 3, stored: 3 });
  },
);

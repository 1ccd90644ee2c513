import { bookExecutionsWithin, bookSet } from '../../src/db/executions/apply-executions';
import { MONEY_FEED, numberMoneyEntries } from '../../src/db/money/money-events';
import { listEvents } from '../../src/db/orders/event-stream';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { anInstrument, FULL } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  await importInstruments(database.pool, [anInstrument('ACME', FULL)], TESTER);
});
afterAll(() => database.drop());

const BUST = { type: 'BUST' } as const;
const CORRECTION = { type: 'CORRECT', quantity: '4', price: '2' } as const;

/** Two orders of one position, which has the first fill of 10. */
async function setup(batchSize: number) {
  const { pool } = database;
  const accountId = crypto.randomUUID();
  const accept = (clientOrderId: string) =>
    anAcceptedOrder(pool, { accountId, clientOrderId, symbol: 'ACME', quantity: '100' });
  const [a, b] = [await accept('a'), await accept('b')];
  const fill = (order: typeof a, quantity: string) => anExecutionOf(order, 'FILL', { quantity });
  const first = fill(a, '10');
  await applyTo(pool, a, first);
  const amend = (change: typeof BUST | typeof CORRECTION, { executionId }: Execution = first) =>
    anExecutionOf(a, change.type, { ...change, refExecutionId: executionId });
  const page = { accountId, afterNumber: 0, limit: 100 };
  const events = async () => {
    await waitFor('all events to be numbered', async () => {
      await pool.query('select number_events($1)', [batchSize]);
      return (await pool.query('select from order_events where number is null')).rowCount === 0;
    });
    return listEvents(pool, page);
  };
  const positions = async () =>
    (await events()).flatMap(
      ({ detail }) => (detail['position'] as { quantity: string } | undefined)?.quantity ?? [],
    );
  return { pool, a, b, fill, amend, page, events, positions };
}

describe.each([1, 2, 5_000])('in batches of %i, events are numbered as they were booked', (batchSize) => {
  test.each([
    ['fill', undefined, '31'],
    ['bust', BUST, '20'],
    ['correction', CORRECTION, '24'],
  ])('if the transaction of a %s is overtaken', async (_, change, last) => {
    const { pool, a, b, fill, amend, page, positions } = await setup(batchSize);
    await inTransaction(pool, async (connection) => {
      await applyTo(pool, b, fill(b, '20'));
      const executions = [change === undefined ? fill(a, '1') : amend(change)];
      await bookExecutionsWithin(connection, { ...keyOf(a), executions });
    });
    expect(await positions()).toEqual(['10', '30', last]);
    await numberMoneyEntries(pool);
    expect(await MONEY_FEED.list(pool, page)).toMatchObject([
      { sequence: 1 },
      { sequence: 2 },
      { sequence: 3 },
    ]);
  });

  test('within a set', async () => {
    const { pool, a, b, fill, positions } = await setup(batchSize);
    await bookSet(
      pool,
      [b, a].map((order) => ({ ...keyOf(order), executions: [fill(order, '1'), fill(order, '2')] })),
    );
    expect(await positions()).toEqual(['10', '11', '13', '14', '16']);
  });

  test.each([
    [BUST, '1'],
    [CORRECTION, '5'],
  ])('within a batch that ends with %j', async (change, last) => {
    const { pool, a, fill, amend, positions } = await setup(batchSize);
    await applyTo(pool, a, fill(a, '1'), amend(change));
    expect(await positions()).toEqual(['10', last, last]);
  });

  test('within a batch that has amendments before and after their fills', async () => {
    const { pool, a, fill, amend, positions } = await setup(batchSize);
    const late = fill(a, '7');
    await applyTo(pool, a, fill(a, '1'), amend(BUST), amend(CORRECTION, late), late, fill(a, '2'));
    expect((await positions()).at(-1)).toBe('7');
  });

  test('within an order, although the clock was put back', async () => {
    const { pool, page, events } = await setup(batchSize);
    await pool.query(
      `update order_events set inserted_at = now() - sequence * interval '1 hour' where account_id = $1`,
      [page.accountId],
    );
    const own = (await events()).filter(({ clientOrderId }) => clientOrderId === 'a');
    expect(own.map(({ type }) => type)).toEqual(['ACCEPTED', 'FILL']);
  });
});

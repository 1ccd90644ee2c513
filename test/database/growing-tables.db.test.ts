import { allRows } from '../../src/db/pool';
import { growJournal, growOrders, openOrderPools, stepsOfOrder, type OrderPools } from './grown-books';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const ORDERS = 4_000;
/** PostgreSQL may keep a plan from the sixth call on. */
const FIRST_ORDERS = 8;
const MAX_ROWS_READ = 200;

describe.each([
  ['were never analyzed', 'select'],
  [
    'were analyzed while they were small',
    'analyze orders, idempotency_keys, fills, processed_events, grown.orders, grown.commands, grown.reports',
  ],
])('on connections that stay open, with tables that %s', (_, analysis) => {
  let database: TestDatabase;
  let pools: OrderPools;
  beforeAll(async () => {
    database = await createTestDatabase();
    pools = await openOrderPools(database.url, 100);
    await runOrders(FIRST_ORDERS);
    await database.pool.query(analysis);
    await runOrders(1);
  });
  afterAll(async () => {
    await Promise.all(Object.values(pools).map((pool) => pool.end()));
    await database.drop();
  });

  const runOrders = async (count: number): Promise<void> => {
    for (let order = 0; order < count; order += 1)
      for (const step of Object.values(stepsOfOrder(pools))) await step();
  };
  const askAll = async (text: string): Promise<Record<string, unknown>[]> =>
    (await Promise.all(Object.values(pools).map((pool) => allRows(pool, { text })))).flat();
  const rowsRead = async (): Promise<Map<string, number>> => {
    await askAll('select pg_stat_force_next_flush()');
    const rows = await allRows<{ name: string; count: number }>(database.pool, {
      text: `select oid::regclass::text as name, pg_stat_get_tuples_returned(oid)::int as count
             from pg_class where relnamespace::regnamespace::text in ('public', 'grown')`,
    });
    return new Map(rows.map(({ name, count }) => [name, count]));
  };

  test('no statement of an order is planned at every call', async () => {
    expect(await askAll('select name from pg_prepared_statements where custom_plans > 5')).toEqual([]);
  });

  test('an order reads only a few rows after they have grown', async () => {
    const backends = await askAll('select pg_backend_pid()');
    await Promise.all([growOrders, growJournal].map((grow) => grow(database.pool, 0, ORDERS)));
    await waitFor('an order that scans nothing', async () => {
      const before = await rowsRead();
      await runOrders(1);
      const scanned = [...(await rowsRead())].filter(
        ([name, count]) => count - before.get(name)! > MAX_ROWS_READ,
      );
      expect(scanned).toEqual([]);
      return true;
    });
    expect(await askAll('select pg_backend_pid()')).toEqual(backends);
  });
});

// runs: system
import { Client } from 'pg';
import { listDifferences } from '../../src/db/reconciliation/differences';
import { listOpenDays } from '../../src/db/reconciliation/open-days';
import { listUnresolved } from '../../src/db/reconciliation/unresolved';
import { listActions } from '../../src/db/audit-log';
import { listMinutes, listTasks } from '../../src/db/operators/overview';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { listDuplicates } from '../../src/db/orders/duplicates';
import { listAccounts } from '../../src/db/operators/accounts';
import { countOrders, findOrderOrigin, listOrderEvents, listOrders } from '../../src/db/orders/orders';
import { listAllFills, listFills, listSources, withOrderFees } from '../../src/db/positions/fill-list';
import { listAllPositions, listPositionChanges } from '../../src/db/positions/positions';
import { listPeriodProfits } from '../../src/db/positions/profits';
import { inTransaction } from '../../src/db/transaction';
import { rowRanges } from '../support/row-ranges';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** The tables that grow with every order. */
const LARGE = new Set([
  'orders',
  'order_events',
  'idempotency_keys',
  'fills',
  'position_changes',
  'duplicates',
]);
const SETUP_TIMEOUT_MS = 180_000;
const KEY = { accountId: 'a1', clientOrderId: 'o1' };

interface PlanNode {
  readonly 'Node Type': string;
  readonly 'Relation Name'?: string;
  readonly Plans?: readonly PlanNode[];
}

interface Query {
  readonly text: string;
  readonly values?: readonly unknown[];
}

/** The large tables that a plan reads from beginning to end. */
function scannedTables(node: PlanNode): string[] {
  const table = node['Relation Name'] ?? '';
  const own = node['Node Type'] === 'Seq Scan' && LARGE.has(table) ? [table] : [];
  return [...own, ...(node.Plans ?? []).flatMap(scannedTables)];
}

describe('with 100,000 orders, no table is read completely', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
    const connection = await database.pool.connect();
    // Without triggers and foreign keys, because the rows agree with each other.
    await connection.query('set session_replication_role = replica');
    const key = `'a' || n % 100, 'o' || n`;
    const time = `now() - n * interval '1 minute'`;
    const inserts = (range: string): string[] => [
      `insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force,
                          status, accepted_at)
      select ${key}, sha256(n::text::bytea), 'EURUSD', 'buy', 'market', 1, 'day', 'FILLED', ${time} from ${range}`,
      `insert into idempotency_keys
        (account_id, client_order_id, request_hash, request_id, status_code, answer, created_at)
      select ${key}, sha256(n::text::bytea), n::text, 201, '{}', ${time} from ${range}`,
      `insert into duplicates (account_id, client_order_id, minute, source, type, execution_id, count)
      select ${key}, ${time}, '', 'RETRY', '', 1 from ${range}`,
      `insert into order_events (account_id, client_order_id, sequence, type, detail)
      select ${key}, 1, 'ACCEPTED', jsonb_build_object('requestId', 'r' || n) from ${range}`,
      `insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                         effective_quantity, effective_price, executed_at, booked_at, position_sequence)
      select 'TEST', 'e' || n, ${key}, 'EURUSD', 'buy', 1, 1, 1, 1, ${time}, ${time}, n from ${range}`,
      `insert into position_changes (account_id, symbol, sequence, source, event_type, execution_id, client_order_id,
                                    quantity, average_price, realised_profit)
      select 'a' || n % 100, 'EURUSD', n, 'TEST', 'FILL', 'e' || n, 'o' || n, 1, 1, 0 from ${range}`,
    ];
    for (const insert of rowRanges(1, 100_000).flatMap(inserts)) await connection.query(insert);
    connection.release(true);
    await database.pool.query('analyze');
  }, SETUP_TIMEOUT_MS);
  afterAll(async () => {
    await database.drop();
  });

  test(`an account's orders of a busy month don't cost all orders of that month`, () =>
    inTransaction(database.pool, async (connection) => {
      const minutes = 31 * 1_440;
      const from = new Date(Date.now() - minutes * 60_000).toISOString();
      const orders = await listOrders(connection, { accountId: 'a1', from, limit: 1_000 });
      const { rows } = await connection.query<{ read: number }>(`
        select (pg_stat_get_xact_tuples_returned('orders'::regclass)
                + pg_stat_get_xact_tuples_returned('orders_accepted_at'::regclass))::integer as read`);
      expect(orders).toHaveLength(Math.ceil(minutes / 100));
      expect(rows[0]!.read).toBeLessThan(0.75 * minutes);
    }));

  const page = { limit: 200 };
  test.each<[string, () => Promise<unknown>]>([
    ['what needs a person', () => listTasks(database.pool)],
    ['the last hour', () => listMinutes(database.pool)],
    ['all orders', () => listOrders(database.pool, page)],
    ['orders by a part of their id', () => listOrders(database.pool, { ...page, text: '99' })],
    ['an order by an execution', () => listOrders(database.pool, { ...page, executionId: 'e7' })],
    ['the number of orders', () => countOrders(database.pool, {}, 10_000)],
    [
      'the fees of orders',
      () =>
        withOrderFees(
          database.pool,
          Array.from({ length: 200 }, () => KEY),
        ),
    ],
    ['all fills', () => listAllFills(database.pool, page)],
    ['the fills of an order', () => listAllFills(database.pool, { ...page, ...KEY })],
    ['what is unresolved', () => listUnresolved(database.pool)],
    ['all accounts', () => listAccounts(database.pool)],
    ['all sources', () => listSources(database.pool)],
    ['profits', () => listPeriodProfits(database.pool, { ...page, from: '2026-01-01T00:00:00Z' })],
    ['open orders', () => listOrders(database.pool, { ...page, statuses: ['NEW'], accountId: 'a1' })],
    ['the open orders of all', () => listOrders(database.pool, { ...page, statuses: ['NEW'] })],
    ['open days', () => listOpenDays(database.pool, { minuteOfDay: 0, timeZone: 'UTC' })],
    ['orders that need attention', () => listOrders(database.pool, { ...page, needsAttention: true })],
    ['an order by a request id', () => listOrders(database.pool, { ...page, requestId: 'r7' })],
    ['the origin of an order', () => findOrderOrigin(database.pool, KEY)],
    ['its duplicates', () => listDuplicates(database.pool, KEY, 200)],
    ['its events', () => listOrderEvents(database.pool, KEY, { ...page, afterSequence: 0 })],
    [
      'its executions that were set aside',
      () => listSetAside(database.pool, { ...KEY, ...page, decided: true }),
    ],
    ['all positions', () => listAllPositions(database.pool, page)],
    [
      'the fills of a position',
      () => listFills(database.pool, { accountId: 'a1', symbol: 'EURUSD', ...page }),
    ],
    ['its changes', () => listPositionChanges(database.pool, { accountId: 'a1', symbol: 'EURUSD' }, page)],
    ['differences', () => listDifferences(database.pool, { ...page, closed: false })],
    ['the log of operators', () => listActions(database.pool, 50)],
  ])('for %s', async (_, read) => {
    const query = jest.spyOn(Client.prototype, 'query');
    await read();
    const queries = (query.mock.calls as unknown as [Query][])
      .map(([statement]) => statement)
      // The ends of the days are one row for each night.
      .filter(({ text }) => !text.endsWith('as "endsMs" from nights'));
    query.mockRestore();
    expect(queries).toHaveLength(1);
    const [{ text, values = [] }] = queries as [Query];
    const { rows } = await database.pool.query<{ 'QUERY PLAN': [{ Plan: PlanNode }] }>(
      `explain (format json) ${text}`,
      [...values],
    );
    expect(scannedTables(rows[0]!['QUERY PLAN'][0].Plan)).toEqual([]);
  });
});

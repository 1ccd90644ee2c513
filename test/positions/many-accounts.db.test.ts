import { refuseMisspeltNames } from '../../src/db/known-names';
import { firstRow, type PoolClient } from '../../src/db/pool';
import { closeDay, listDays } from '../../src/db/reconciliation/day-reports';
import { inTransaction } from '../../src/db/transaction';
import { formatReport } from '../../src/http/reconciliation/day-report-formats';
import { TESTER } from '../support/author';
import { DEADLINE_RULES } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const ACCOUNTS = 2_000;
const day = '2026-03-03';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  const all = `from generate_series(1, ${ACCOUNTS}) n`;
  await database.pool.query(`
    set local session_replication_role = replica;
    insert into api_keys (key_id, account_id, key_hash) select left(md5(n::text), 16), 'a' || n, sha256(n::text::bytea) ${all};
    insert into positions (account_id, symbol, quantity) select 'a' || n, 'ACME', 0 ${all};
    insert into balances select 'a' || n, 'USD', 0, 0, 0, 0, now() ${all};
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force, status, accepted_at)
    select 'A_' || n, 'o', sha256(''), 'ACME', 'buy', 'market', 1, 'gtc', 'NEW', now() ${all};
    insert into adjustments (id, account_id, symbol, kind, terms, reason, proposed_by)
    select n, 'a' || n, 'ACME', 'TRANSFER', '{"quantity":"1"}', 'moved', 'ann' ${all};
    insert into money_entries select 'a999', 'USD', n, 1, n, 'FEE', null, n, null, '${day}'::date - n, now() ${all};
    update balances set entry_count = ${ACCOUNTS} where account_id = 'a999';
    analyze api_keys, positions, balances, orders, adjustments, money_entries`);
});
afterAll(() => database.drop());

async function countReadRows(connection: PoolClient): Promise<number> {
  const row = await firstRow<{ count: number }>(connection, {
    text: `select sum(pg_stat_get_xact_tuples_returned(oid))::integer as count from pg_class where relnamespace = current_schema()::regnamespace`,
  });
  return row!.count;
}

test('closing and printing a day reads neither the other accounts nor the earlier days', async () => {
  await inTransaction(database.pool, async (connection) => {
    await connection.query('set transaction isolation level repeatable read');
    const before = await countReadRows(connection);
    expect(await listDays(connection, { day, afterAccount: 'a1', limit: 5 })).toHaveLength(5);
    const report = await closeDay(
      connection,
      { accountId: 'a999', day },
      DEADLINE_RULES.tradingDayEnd,
      TESTER,
    );
    await formatReport(connection, report, 'page', undefined);
    expect(report.notes).toEqual(['this applies to a999, not to A_999']);
    expect(await refuseMisspeltNames(connection, { accountId: 'A_999' })).toEqual([
      'this applies to A_999, not to a999',
    ]);
    expect((await countReadRows(connection)) - before).toBeLessThan(ACCOUNTS / 10);
  });
});

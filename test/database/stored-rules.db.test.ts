import { migrate, MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { listTradingRules } from '../../src/db/trading/trading-rules';
import { silentLogger } from '../../src/platform/logger';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';

/** The migrations of 0.1.0. */
const RELEASED_MIGRATIONS = 17;

describe('what version 0.1.0 stored', () => {
  let database: TestDatabase;
  const stored = `
    insert into trading_rules (account_id, symbol, state, max_open_orders, reason, changed_by)
    values ('called', '', 'HALTED', 20, 'yearly review', 'cli'), ('', 'USDCHF', 'REDUCE_ONLY', null, 'a thin market', 'cli');
    insert into trading_rule_changes (account_id, symbol, rule, reason, changed_by)
    values ('called', '', '{"state":"HALTED"}', 'a mistake', 'cli'), ('called', '', '{"state":"ACTIVE"}', 'sorry', 'cli'),
           ('called', '', '{"state":"HALTED"}', 'margin call', 'cli'),
           ('called', '', '{"state":"HALTED"}', 'yearly review', 'cli');
    insert into instruments (symbol, base_currency, quote_currency, lot_size, tick_size, min_quantity, max_quantity,
                             trading_hours, time_zone, open_minutes)
    values ('NIGHT', 'A', 'B', 1, 1, 1, 1, 'Mon 22:00-02:00, Sun 22:00-02:00', 'UTC', '{[1320,10080),[0,120)}'),
           ('WEEK', 'A', 'B', 1, 1, 1, 1, 'Sun 17:00-Fri 17:00, Sat 09:00-24:00', 'UTC', '{[9660,10080),[0,6780),[7740,8640)}'),
           ('ALWAYS', 'A', 'B', 1, 1, 1, 1, null, null, null)`;

  beforeAll(async () => {
    database = await createEmptyDatabase();
    const { runner } = await import('node-pg-migrate');
    await runner({
      databaseUrl: database.url,
      ...{
        dir: MIGRATIONS_DIRECTORY,
        direction: 'up',
        migrationsTable: 'pgmigrations',
        count: RELEASED_MIGRATIONS,
      },
      log: () => undefined,
    });
    await database.pool.query(stored);
    await migrate({ connectionString: database.url }, silentLogger());
  });
  afterAll(async () => {
    await database.drop();
  });

  test('halts with the reason for which they were set', async () => {
    const rules = await listTradingRules(database.pool);
    expect(rules.map(({ state, stateReason }) => [state, stateReason])).toEqual([
      ['ACTIVE', null],
      ['REDUCE_ONLY', 'a thin market'],
      ['HALTED', 'margin call'],
    ]);
  });

  test('trading hours that end after midnight end on the next day', async () => {
    const { rows } = await database.pool.query(
      'select symbol, open_minutes::text as minutes from instruments order by symbol',
    );
    expect(rows).toEqual([
      { symbol: 'ALWAYS', minutes: null },
      { symbol: 'NIGHT', minutes: '{[0,120),[1320,1560),[9960,10080)}' },
      { symbol: 'WEEK', minutes: '{[0,6780),[7740,8640),[9660,10080)}' },
    ]);
  });
});

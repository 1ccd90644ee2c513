import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { findPendingMigrations, migrate, MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { silentLogger } from '../../src/platform/logger';
import {
  countLockWaits,
  createEmptyDatabase,
  createTestDatabase,
  type TestDatabase,
} from '../support/test-database';
import { waitFor } from '../support/wait-for';

/** The tables that grow with trading, in Tekil's schema and in a journal. */
const LARGE = `
  orders order_events order_groups order_replacements position_closes idempotency_keys processed_events duplicates fills position_changes
  money_entries movements transfers charges audit_log day_reports statement_trades content_trades quote_minutes commands reports`;

/** The exceptions run while the processes are stopped, and rewrite few rows. The changelog says how long they take. */
const SCANS: Readonly<Record<string, string[]>> = {
  'reason_codes.sql': ['order_groups', 'orders'],
  'begun_closes.sql': ['position_closes'],
};

let database: TestDatabase;
let client: Client;

async function setup(create: () => Promise<TestDatabase>): Promise<void> {
  database = await create();
  client = new Client({ connectionString: database.url });
  await client.connect();
}

afterEach(async () => {
  await client.end();
  await database.drop();
});

function migrationsIn(
  folder: string,
  from: string,
  before = '9999',
): (readonly [file: string, text: string])[] {
  return readdirSync(join(MIGRATIONS_DIRECTORY, folder))
    .filter((file) => file.endsWith('.sql') && file >= from && file < before)
    .map((file) => [file, readFileSync(join(MIGRATIONS_DIRECTORY, folder, file), 'utf8')]);
}

async function apply(...range: Parameters<typeof migrationsIn>): Promise<void> {
  // A migration may read the migrator's own table.
  await client.query('create table if not exists pgmigrations (name text, run_on timestamp)');
  await client.query(
    migrationsIn(...range)
      .map(([, text]) => text)
      .join('\n'),
  );
}

/** Runs SQL, and returns the large tables that it has read from beginning to end. */
async function scannedBy(text: string): Promise<string[]> {
  await client.query('select pg_stat_force_next_flush()');
  await client.query(`begin; set local enable_seqscan = off; ${text}`);
  const { rows } = await client.query<{ relname: string }>(
    'select relname from pg_stat_xact_user_tables where seq_scan > 0 and relname = any ($1)',
    [LARGE.split(/\s+/)],
  );
  await client.query('commit');
  return rows.map(({ relname }) => relname);
}

test.each([
  ['Tekil', '.', '0097'],
  ['a journal', 'venues', '0007'],
])('no migration of %s after 0.8.0 indexes or scans a large table', async (_, folder, first) => {
  await setup(createEmptyDatabase);
  await apply(folder, '0000', first);
  // Put an index into LARGE_INDEXES, add a constraint as "not valid", and find the rows of an update by an index.
  for (const [file, text] of migrationsIn(folder, first))
    expect([file, (await scannedBy(text)).toSorted()]).toEqual([file, SCANS[file.slice(5)] ?? []]);
  for (const forbidden of [
    'create index on orders (side)',
    `alter table orders add check (side <> '')`,
    'alter table orders add column luck float8 default random()',
    'update orders set luck = 0',
  ])
    expect(await scannedBy(forbidden)).toEqual(['orders']);
});

test('a close of 0.8.0 stays unsettled while it is open, or its overdue order needs attention', async () => {
  await setup(createEmptyDatabase);
  await apply('.', '0000', '0097');
  await client.query(`
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force, status, accepted_at, attention)
    select 'a', id, sha256(''), 'ACME', 'sell', 'market', 1, 'day', 'CANCELLED', now(), nullif(id, 'seen') from unnest('{seen,unseen}'::text[]) id;
    insert into position_closes (account_id, close_id, symbol, request, side, sales, is_overdue, status)
    select 'a', id, 'ACME', '{}', 'sell', array[id], true, case id when 'open' then 'OPEN' else 'INCOMPLETE' end
    from unnest('{open,seen,unseen}'::text[]) id`);
  await apply('.', '0097');
  const { rows } = await client.query('select close_id from position_closes where is_settled');
  expect(rows).toEqual([{ close_id: 'seen' }]);
});

test('a close that has begun waits at no venue, and another one goes on waiting', async () => {
  await setup(createEmptyDatabase);
  await apply('.', '0000', '0115');
  await client.query(`
    insert into position_closes (account_id, close_id, symbol, request, side, status, is_overdue, stop_venues, has_begun, waits_at)
    select 'a', id, id, '{}', 'sell', status, status <> 'OPEN', '{main}', has_begun, waits_at::text[] from (values
      ('begun', 'OPEN', true, '{main}'), ('new', 'OPEN', false, null), ('unsettled', 'INCOMPLETE', true, null),
      ('waiting', 'OPEN', false, '{main}')) c (id, status, has_begun, waits_at)`);
  await apply('.', '0115');
  const { rows } = await client.query('select waits_at from position_closes order by close_id');
  expect(rows).toEqual([[], null, [], ['main']].map((venues) => ({ waits_at: venues })));
});

test('orders are written while an index is built, and the next run replaces an interrupted one', async () => {
  await setup(() => createTestDatabase());
  const { pool, url } = database;
  const upgrade = () => migrate({ connectionString: url }, silentLogger());
  const write = 'update orders set end_reason = null where id = 0';
  await pool.query('drop index orders_ended');
  await client.query(`begin; ${write}`);
  const interrupted = upgrade().catch(String);
  await waitFor('the build to wait', async () => (await countLockWaits(pool)) > 0);
  await pool.query(write);
  await pool.query(
    `select pg_cancel_backend(pid) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`,
  );
  expect(await interrupted).toContain('the index orders_ended is missing');
  expect(await findPendingMigrations(pool)).toEqual(['orders_ended']);
  await client.query('commit');
  await Promise.all([upgrade(), upgrade()]);
  expect(await findPendingMigrations(pool)).toEqual([]);
});

import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Client } from 'pg';
import { prepareDatabase } from '../../src/db/roles/prepare-database';
import { rolesOf } from '../../src/db/roles/server';
import { silentLogger } from '../../src/platform/logger';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const USER = `analyst_${randomUUID().slice(0, 8)}`;

let database: TestDatabase;
let analyst: Client;
beforeAll(async () => {
  database = await createTestDatabase();
  const bootstrap = () => prepareDatabase({ DATABASE_URL: database.url }, {}, silentLogger());
  const url = Object.assign(new URL(database.url), { username: USER, password: randomUUID() });
  await bootstrap();
  await database.pool.query(
    `create role ${USER} login password '${url.password}' in role ${rolesOf(url.pathname.slice(1)).analyst}`,
  );
  await bootstrap();
  analyst = new Client({ connectionString: url.href });
  await analyst.connect();
});
afterAll(async () => {
  await analyst.end();
  await database.pool.query(`drop role ${USER}`);
  await database.drop();
});

const list = async (text: string): Promise<unknown[]> =>
  (await analyst.query<unknown[]>({ text, rowMode: 'array' })).rows.flat();

test("the manual's query counts a corrected fill with its new quantity", async () => {
  const order = await anAcceptedOrder(database.pool, { accountId: 'acme' });
  const fill = anExecutionOf(order, 'FILL', { quantity: '10' });
  await applyTo(database.pool, order, fill);
  await applyTo(
    database.pool,
    order,
    anExecutionOf(order, 'CORRECT', { refExecutionId: fill.executionId, quantity: '8', price: '1.1' }),
  );
  const query = /```sql\n([^`]+)/.exec(readFileSync('docs/database.md', 'utf8'))![1]!;
  expect(await list(query)).toEqual(['EURUSD', 'buy', '8']);
});

test('an analyst can change no table', async () => {
  const writable = await list(`
    select relname from pg_class
    where relnamespace = 'public'::regnamespace and has_table_privilege(oid, 'insert, update, delete, truncate')`);
  expect(writable).toEqual([]);
});

test('an analyst sees no secret, and only the hashes that tell duplicates', async () => {
  const readable = await list(`
    select distinct column_name::text from information_schema.columns
    where table_schema = 'public' and column_name ~ 'hash|sealed|secret|token|password' order by 1`);
  expect(readable).toEqual(['content_hash', 'request_hash']);
  await expect(list('select key_hash from api_keys')).rejects.toThrow('permission denied');
  expect(await list('select key_id, account_id from api_keys')).toEqual([]);
});

test('an analyst has time limits, and the owner gets none', async () => {
  expect(await list('show statement_timeout')).toEqual(['5min']);
  expect(await list('show idle_in_transaction_session_timeout')).toEqual(['1min']);
  const ownersLimits = await list(`
    select setconfig from pg_db_role_setting join pg_database d on (d.oid, datdba) = (setdatabase, setrole)
    where datname = current_database()`);
  expect(ownersLimits).toEqual([]);
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '../../src/config/config';
import { databaseFault } from '../../src/db/errors';
import { createPool, type Pool } from '../../src/db/pool';
import { silentLogger } from '../../src/platform/logger';
import { connectRecovery } from '../../src/services/shared/connect-recovery';
import { connectAsService } from './service-role';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
const pools: Pool[] = [];
beforeAll(async () => {
  database = await createTestDatabase();
  await database.pool.query(`grant connect on database ${new URL(database.url).pathname.slice(1)} to public`);
});
afterAll(async () => {
  await Promise.all(pools.map((pool) => pool.end()));
  await database.drop();
});

function open(url: URL): Pool {
  const limits = { size: 1, statementTimeoutMs: 20_000, connectTimeoutMs: 20_000 };
  const pool = createPool({ connectionString: url.href, applicationName: 'test', ...limits }, silentLogger());
  pools.push(pool);
  return pool;
}

const outcomeOf = (pool: Pool): Promise<string> => pool.query('select').then(() => 'works', databaseFault);

test.each(["password 'rotated'", 'nologin'])(
  'a user that gets %s is an outage, unless it has never worked',
  async (change) => {
    const url = new URL(database.url);
    Object.assign(url, { username: `${url.pathname.slice(1)}_${change.length}`, password: 'first' });
    const pool = open(url);
    expect(await outcomeOf(pool)).toBe('permanent');
    await database.pool.query(`create role ${url.username} login password 'first'`);
    (await pool.connect()).release(true);
    await database.pool.query(`alter role ${url.username} ${change}`);
    expect(await outcomeOf(pool)).toBe('unreachable');
    await database.pool.query(`alter role ${url.username} login password 'first'`);
    expect(await outcomeOf(pool)).toBe('works');
    await database.pool.query(`drop role ${url.username}`);
  },
);

test('a certificate that can no longer be read is an outage, also for a caller that waits', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-'));
  const url = new URL(database.url);
  url.search = new URLSearchParams({ sslmode: 'disable', sslrootcert: join(folder, 'ca.pem') }).toString();
  writeFileSync(join(folder, 'ca.pem'), '');
  const pool = open(url);
  const only = await pool.connect();
  const waiting = outcomeOf(pool);
  rmSync(folder, { recursive: true });
  only.release(true);
  expect(await waiting).toBe('unreachable');
});

test('a refused login that a pooler passes on to a statement is an outage', async () => {
  const refused = database.pool.query('do $$ begin raise invalid_password; end $$');
  expect(await refused.catch(databaseFault)).toBe('unreachable');
});

test("a protocol violation that PostgreSQL itself reports is Tekil's fault", async () => {
  const error: unknown = await database.pool
    .query('select $1::text', ['a', 'b'])
    .catch((each: unknown) => each);
  expect([error, databaseFault(error)]).toMatchObject([{ code: '08P01' }, 'permanent']);
});

test('a recovery does not begin with the rights of the processes', async () => {
  const service = await connectAsService(database);
  pools.push(service);
  const config = loadConfig({ ...process.env, DATABASE_URL: service.options.connectionString });
  const work = jest.fn();
  await expect(connectRecovery(config, silentLogger(), jest.fn(), true, work)).rejects.toThrow(
    /must name the owner of the tables, .* and not tekil_service_of_\w+; nothing was changed/,
  );
  expect(work).not.toHaveBeenCalled();
});

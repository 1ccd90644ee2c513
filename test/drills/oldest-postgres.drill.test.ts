import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { startPostgres } from '../../src/dev/postgres';
import { run } from '../../src/dev/programs/commands';
import { OLDEST_MAJOR } from '../../src/dev/programs/postgres';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { readPage } from '../support/documentation';
import { freeTestPort } from '../support/ports';

const RUN_TIMEOUT_MS = 30 * 60_000;
const CONNECT_TIMEOUT_MS = 10_000;

/** These depend on the server's catalogue, roles and functions, which differ between versions. */
const SERVER_TESTS = [
  'releases/stored-data.db',
  'repository/password-rotation.db',
  'repository/service-role.db',
  'retention/dedup-partitions.db',
  'database/analyst-role.db',
  'database/installations.db',
  'database/online-upgrade.db',
  'monitoring/probe.db',
];

/** These run the main statements of each subject. */
const SUBJECT_TESTS = [
  'executions/apply-executions.db',
  'margin/close-out.db',
  'money/cash-check.db',
  'nights/statement.db',
  'operators/backlog.db',
  'operators/operator-views.db',
  'operators/search.db',
  'order-groups/closes.db',
  'orders/accept-order.db',
  'plans/plans.db',
  'reconciliation/statements.db',
  'recovery/overdue-orders.db',
  'database/due-work.db',
  'venues/order-checks.db',
  'venues/venue-adapter-reports.db',
];

jest.setTimeout(2 * RUN_TIMEOUT_MS);

const lifecycle = new Lifecycle(silentLogger());
let url: string;

beforeAll(async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-oldest-postgres-'));
  lifecycle.started('data', () => rm(dataDir, { recursive: true, force: true }));
  const port = await freeTestPort();
  const server = await startPostgres({ dataDir, port, durable: false, major: OLDEST_MAJOR });
  lifecycle.started('PostgreSQL', () => server.stop());
  url = server.url;
});
afterAll(() => lifecycle.stop());

test('the server has the oldest version that the manual allows', async () => {
  const client = new Client({ connectionString: url, connectionTimeoutMillis: CONNECT_TIMEOUT_MS });
  await client.connect();
  lifecycle.started('client', () => client.end());
  const { rows } = await client.query(
    `select split_part(current_setting('server_version'), '.', 1) as "major"`,
  );
  const major = /PostgreSQL +\| version (\d+) or later/.exec(readPage('docs/production.md'))?.[1];
  expect(rows).toEqual([{ major }]);
});

test.each([
  { part: 'the migrations, the roles and the probe', names: SERVER_TESTS },
  { part: 'each subject', names: SUBJECT_TESTS },
])('the tests of $part pass on it', async ({ names }) => {
  const { projects, testTimeout } = jest.requireActual<{ projects: object[]; testTimeout: number }>(
    '../../jest.config.cjs',
  );
  const config = { ...projects[0], testTimeout, testMatch: ['<rootDir>/test/support/load-files.ts'] };
  const options = [`--config=${JSON.stringify(config)}`, '--runInBand', '--forceExit'];
  await run(process.execPath, ['node_modules/jest/bin/jest.js', ...options], {
    name: 'Jest',
    cwd: packageRoot(),
    env: { DATABASE_URL: url, TEKIL_TEST_FILES: JSON.stringify(names) },
    timeoutMs: RUN_TIMEOUT_MS,
  });
});

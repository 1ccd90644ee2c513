import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { packageRoot } from '../../src/platform/package-root';
import { freeTestPort } from '../support/ports';
import { startService, type ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** A command that leaves a login unfinished would run until PostgreSQL ends that, after a minute. */
const COMMAND_TIMEOUT_MS = 55_000;

const folder = mkdtempSync(join(tmpdir(), 'tekil-rotated-'));
const [passwordFile, urlFile] = [join(folder, 'password'), join(folder, 'url')];
const processes: ServiceProcess[] = [];
let postgres: PostgresServer;
let system: TestSystem;
let url: string;
let files: Record<string, string>;

async function rotate(): Promise<void> {
  const password = `p@ss/${randomUUID()}`;
  await system.database.pool.query(`alter role tekil password '${password}'`);
  writeFileSync(passwordFile, `${password}\n`);
}

async function endSessions(): Promise<void> {
  await system.database.pool.query(
    `select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = 'tekil'`,
  );
}

async function fillAnOrder(): Promise<void> {
  const client = await system.client();
  const body = aBody();
  await waitFor('an accepted order', async () => (await client.submit(body)).status === 201);
  const path = `/v1/orders/${body.clientOrderId}`;
  await waitFor('the fill', async () => (await client.request('GET', path)).json['status'] === 'FILLED');
}

function tekil(...words: readonly string[]): Promise<{ stdout: string }> {
  const main = join(packageRoot(), 'dist', 'src', 'cli', 'main.js');
  return promisify(execFile)(process.execPath, [main, ...words], {
    cwd: folder,
    env: files,
    timeout: COMMAND_TIMEOUT_MS,
  });
}

// The server is the test's own, because one that the developer names may not ask for a password.
beforeAll(async () => {
  postgres = await startPostgres({ dataDir: folder, durable: false });
  process.env['DATABASE_URL'] = postgres.url;
  system = await startSystem({ services: ['quote-health'] });
  await system.database.pool.query('create role tekil superuser login');
  await rotate();
  url = system.database.url.replace(/\/\/[^@]+@/, '//tekil@');
  writeFileSync(urlFile, `${url}\n`);
  files = { DATABASE_URL: '', DATABASE_URL_FILE: urlFile, DATABASE_PASSWORD_FILE: passwordFile };
  await Promise.all([
    ...(['order-api', 'order-worker', 'fill-bridge'] as const).map(async (name) => {
      processes.push(await system.start(name, files));
    }),
    startService('dist/src/services/simulated-venue.js', {
      KAFKA_BROKERS: system.env['KAFKA_BROKERS']!,
      KAFKA_TOPIC_PREFIX: system.topics.prefix,
      QUOTE_FEED_PORT: String(await freeTestPort('udp')),
      VENUE_GROUP_ID: `${system.topics.prefix}simulated`,
      VENUE_CONTROL_PORT: '0',
      VENUE_DATABASE_URL: url,
      VENUE_DATABASE_PASSWORD_FILE: passwordFile,
    }).then((venue) => processes.push(venue)),
  ]);
});
afterAll(async () => {
  await Promise.all(processes.map((each) => each.stop()));
  await system.stop();
  await postgres.stop();
  rmSync(folder, { recursive: true });
});

test('an order fills without a restart after the password has changed and all sessions have ended', async () => {
  await fillAnOrder();
  await rotate();
  await endSessions();
  await fillAnOrder();
});

test('commands read the files, and keep the password from the URL of --database-url', async () => {
  await tekil('migrate');
  expect((await tekil('installation', 'show')).stdout).toContain('not pinned');
  await expect(tekil('installation', 'show', '--database-url', url)).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('password') as string,
  });
  await tekil('installation', 'show', '--database-url', `${url}?password_file=${passwordFile}`);
});

test('an order fills while the file is missing, and each process logs that', async () => {
  rmSync(passwordFile);
  // The probe of each process opens a new connection by itself.
  await Promise.all(
    processes.map((each) =>
      waitFor(`the warning of ${each.name}`, () => each.log().includes("a secret's file is unusable")),
    ),
  );
  await endSessions();
  await fillAnOrder();
});

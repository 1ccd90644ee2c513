import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { packageRoot } from '../../src/platform/package-root';
import { startService, type ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { STANDARD, startMarket, type Market } from '../venues/fix-market';
import { fixEngine } from '../venues/fix-venues';

/** A command that leaves a login unfinished would run until PostgreSQL ends that, after a minute. */
const COMMAND_TIMEOUT_MS = 55_000;

const folder = mkdtempSync(join(tmpdir(), 'tekil-rotated-'));
const [passwordFile, urlFile] = [join(folder, 'password'), join(folder, 'url')];
const processes: ServiceProcess[] = [];
let postgres: PostgresServer;
let system: TestSystem;
let venue: Market;
let adapter: ServiceProcess;
let url: string;
let files: Record<string, string>;

/** Changes the password in PostgreSQL, and returns the step that brings it into the file. */
async function changePassword(): Promise<() => void> {
  const password = `p@ss/ş+%\t${randomUUID()}`;
  await system.database.pool.query(`alter role tekil password '${password}'`);
  return () => {
    writeFileSync(passwordFile, `${password}\n`);
  };
}

async function startAdapter(): Promise<void> {
  const engine = await fixEngine();
  venue = await startMarket({ ...STANDARD, numbers: 'keep' });
  const session = { host: '127.0.0.1', port: venue.port, tls: false, senderCompId: 'A', targetCompId: 'B' };
  writeFileSync(join(folder, 'fix.json'), JSON.stringify(session));
  adapter = await startService('dist/src/services/fix-adapter.js', {
    KAFKA_BROKERS: system.env['KAFKA_BROKERS']!,
    KAFKA_TOPIC_PREFIX: system.topics.prefix,
    FIX_GROUP_ID: `${system.topics.prefix}fix`,
    FIX_SETTINGS_FILE: join(folder, 'fix.json'),
    FIX_ENGINE_FOLDER: engine.folder,
    FIX_JAVA: engine.java,
    VENUE_DATABASE_URL: url,
    VENUE_DATABASE_PASSWORD_FILE: passwordFile,
  });
  processes.push(adapter);
}

const askAdapter = async (path: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${adapter.adminPort}${path}`)).text();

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
  (await changePassword())();
  url = system.database.url.replace(/\/\/[^@]+@/, '//tekil@');
  writeFileSync(urlFile, `${url}\n`);
  files = { DATABASE_URL: '', DATABASE_URL_FILE: urlFile, DATABASE_PASSWORD_FILE: passwordFile };
  await Promise.all([
    ...(['order-api', 'order-worker', 'fill-bridge'] as const).map(async (name) => {
      processes.push(await system.start(name, files));
    }),
    startAdapter(),
  ]);
});
afterAll(async () => {
  await Promise.all(processes.map((each) => each.stop()));
  await Promise.all([system.stop(), venue.stop()]);
  await postgres.stop();
  rmSync(folder, { recursive: true });
});

test('a FIX order fills without a restart after the password has changed and all sessions have ended', async () => {
  await fillAnOrder();
  (await changePassword())();
  await endSessions();
  await fillAnOrder();
});

test('the adapter is not ready while its file has the old password, says why, and then sends each order once', async () => {
  const updateFile = await changePassword();
  await endSessions();
  for (const reason of [
    /"line":"[^"]*password authentication failed/,
    /"journal":.*may not have the new one yet/,
  ])
    await waitFor(reason.source, async () => reason.test(await askAdapter('/readyz')));
  await waitFor('the metric', async () => /^tekil_fix_line_up.* 0$/m.test(await askAdapter('/metrics')));
  expect(adapter.log()).toMatch(
    /"level":(40|"warn").*password authentication failed.*can't reach its database/,
  );
  updateFile();
  await waitFor('readiness', async () => (await askAdapter('/readyz')).includes('"ready":true'));
  await fillAnOrder();
  expect(venue.received.filter((message) => message.get(35) === 'D')).toHaveLength(3);
});

test('commands read the files, and keep the password from the URL of --database-url', async () => {
  await tekil('migrate');
  expect((await tekil('installation', 'show')).stdout).toContain('not pinned');
  await expect(tekil('installation', 'show', '--database-url', url)).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('the URL has none') as string,
  });
  await tekil('installation', 'show', '--database-url', `${url}?password_file=${passwordFile}`);
});

test("the owner's URL keeps its password beside the file of the processes", async () => {
  const settings = files;
  files = { DATABASE_URL: system.database.url, DATABASE_PASSWORD_FILE: passwordFile };
  try {
    expect((await tekil('migrate')).stdout).toContain('nothing to migrate');
    await expect(tekil('status')).rejects.toThrow('give only one of them');
  } finally {
    files = settings;
  }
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

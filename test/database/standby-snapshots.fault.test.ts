// runs: every-landing
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { findOldestSnapshot } from '../../src/db/operators/backlog';
import { filesOf } from '../../src/dev/data-directory';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { waitFor } from '../support/wait-for';

const primaryDir = mkdtempSync(join(tmpdir(), 'tekil-primary-'));
const standbyDir = `${primaryDir}-standby`;
const servers: PostgresServer[] = [];
const clients: Client[] = [];
afterAll(async () => {
  for (const client of clients) await client.end();
  for (const server of servers.toReversed()) await server.stop();
  for (const folder of [primaryDir, standbyDir]) rmSync(folder, { recursive: true, force: true });
});

async function start(dataDir: string, ...settings: string[]): Promise<PostgresServer> {
  const server = await startPostgres({ dataDir, durable: false, settings });
  servers.push(server);
  return server;
}

async function connect({ url }: PostgresServer): Promise<Client> {
  const client = new Client({ connectionString: url });
  await client.connect();
  clients.push(client);
  return client;
}

test('a plain user sees the snapshot of a standby, with and without a slot', async () => {
  await (await start(primaryDir)).stop();
  execFileSync('cp', ['-a', primaryDir, standbyDir]);
  writeFileSync(join(filesOf(standbyDir, 'postgres').folder, 'cluster', 'standby.signal'), '');
  const primary = await start(primaryDir, 'autovacuum=off');
  const standby = await start(
    standbyDir,
    `primary_conninfo=${primary.url}`,
    'hot_standby_feedback=on',
    'wal_receiver_status_interval=1',
  );
  const [tekil, report, admin] = await Promise.all([connect(primary), connect(standby), connect(standby)]);
  await report.query('begin isolation level repeatable read; select');
  await tekil.query(`select pg_create_physical_replication_slot('reports')`);
  await tekil.query('create role plain; set role plain');
  const held = await waitFor('the feedback', () => findOldestSnapshot(tekil));
  expect(held).toMatch(/^\d+ \d+$/);

  await admin.query(`alter system set primary_slot_name = 'reports'`);
  await admin.query('select pg_reload_conf()');
  await waitFor('the slot', async () => (await findOldestSnapshot(tekil)) === held.replace(/\d+/, 'reports'));
  await report.query('commit');
  await waitFor('its end', async () => (await findOldestSnapshot(tekil)) === undefined);
});

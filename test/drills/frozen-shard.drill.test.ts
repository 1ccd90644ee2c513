import { randomUUID } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Connection } from '@temporalio/client';
import { Client as PostgresClient } from 'pg';
import { startPostgres } from '../../src/dev/postgres';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { waitFor } from '../support/wait-for';
import { prepareTemporalOnPostgres, type TemporalMember } from '../temporal/temporal-on-postgres';

const HOSTS = ['127.0.0.11', '127.0.0.12', '127.0.0.13'];
/** Enough to meet each of the 16 shards almost always. */
const WORKFLOWS = 128;
const WRITERS = 8;
const RPC_TIMEOUT_MS = 10_000;
/** A running member never leaves a transaction idle for so long. */
const IDLE_MS = 1_000;
const FREEZE_TIMEOUT_MS = 300_000;

const lifecycle = new Lifecycle(silentLogger(), 60_000);
afterAll(() => lifecycle.stop());

async function startCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-shard-'));
  lifecycle.started('folder', () => rm(folder, { recursive: true }));
  const postgres = await startPostgres({ dataDir: join(folder, 'postgres'), durable: false });
  lifecycle.started('PostgreSQL', () => postgres.stop());
  const start = await prepareTemporalOnPostgres(postgres.url, folder);
  const members: TemporalMember[] = [];
  for (const host of HOSTS) {
    const member = await start(host);
    lifecycle.started(host, member.kill);
    members.push(member);
  }
  const database = new PostgresClient({ connectionString: postgres.url });
  await database.connect();
  lifecycle.started('database', () => database.end());
  const connection = await Connection.connect({ address: members[1]!.address });
  lifecycle.started('connection', () => connection.close());
  return { pid: members[0]!.pid, database, client: new Client({ connection }) };
}

/** True if Temporal has stored a new workflow. */
function startsOne(client: Client): Promise<boolean> {
  const start = () => client.workflow.start('unused', { taskQueue: 'unused', workflowId: randomUUID() });
  return client.withDeadline(Date.now() + RPC_TIMEOUT_MS, start).then(
    () => true,
    () => false,
  );
}

function awaitAllShards(client: Client): Promise<boolean> {
  return waitFor('all shards to take workflows', async () =>
    (await Promise.all(Array.from({ length: WORKFLOWS }, () => startsOne(client)))).every(Boolean),
  );
}

/** Leaves the member frozen only if it has a transaction that has written or locked a row. */
async function freezeInTransaction(pid: number, database: PostgresClient): Promise<boolean> {
  process.kill(pid, 'SIGSTOP');
  await sleep(IDLE_MS);
  const { rowCount } = await database.query(
    `select from pg_stat_activity
     where state = 'idle in transaction' and backend_xid is not null and state_change < now() - $1 * interval '1 ms'`,
    [IDLE_MS / 2],
  );
  if (rowCount !== 0) return true;
  process.kill(pid, 'SIGCONT');
  await sleep(IDLE_MS);
  return false;
}

test('the other members of Temporal take over the shards of one that has frozen in a transaction', async () => {
  const { pid, database, client } = await startCluster();
  await awaitAllShards(client);
  const frozen = new AbortController();
  const writers = Array.from({ length: WRITERS }, async () => {
    while (!frozen.signal.aborted) await startsOne(client);
  });
  try {
    await waitFor('a frozen transaction', () => freezeInTransaction(pid, database), FREEZE_TIMEOUT_MS);
  } finally {
    frozen.abort();
    await Promise.all(writers);
  }
  expect(await awaitAllShards(client)).toBe(true);
}, 1_800_000);

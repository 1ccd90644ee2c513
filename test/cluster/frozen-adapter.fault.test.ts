// runs: waiting
import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withAdmin } from '../../src/kafka/connections';
import { JOURNAL_LOCK_CLASS } from '../../src/venues/kit/journal-lock';
import { createAdapterStage, type AdapterStage } from '../venues/kit-adapters';
import { aCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';
import { startProgram } from '../torture/program';
import type { Protocol } from '../torture/venue/habits';
import { startVenue } from '../torture/venue-side';
import { signalFamily } from './signal-family';

let stage: AdapterStage;
beforeEach(async () => {
  stage = await createAdapterStage();
});
afterEach(() => stage.close());

async function setup(protocol: Protocol) {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-frozen-'));
  stage.atEnd(() => rm(folder, { recursive: true, force: true }));
  const venue = await startVenue({ protocol, seed: 4, folder });
  stage.atEnd(venue.stop);
  await venue.endHabits();
  const { database, topics } = stage;
  const env = {
    DATABASE_URL: database.url,
    KAFKA_BROKERS: topics.brokers.join(','),
    KAFKA_TOPIC_PREFIX: topics.prefix,
  };
  const active = await venue.startAdapter(env);
  stage.atEnd(active.kill);
  const startStandby = async () => {
    const isReady = (output: string) => output.includes('another process uses the journal');
    const standby = await startProgram({ ...(await venue.adapterProgram(env)), isReady });
    stage.atEnd(standby.kill);
    return standby;
  };
  return { venue, active, startStandby };
}

async function trade(clientOrderId: string): Promise<void> {
  await stage.publish(aCommand({ clientOrderId, sendBy: new Date(Date.now() + 600_000).toISOString() }));
  await stage.awaitPublished({ clientOrderId, type: 'FILL' });
}

test('a standby takes the journal and the FIX session from a frozen adapter, which ends when it wakes up', async () => {
  const { venue, active, startStandby } = await setup('fix');
  const [, spare] = await Promise.all([startStandby(), startStandby()]);
  await spare.stop();
  expect(await spare.exited).toBe(0);

  await waitFor('the FIX line', () => active.log().includes('the FIX line is up'));
  const engine = `from pg_stat_activity where datname = current_database() and application_name = 'tekil FIX engine'`;
  const { pool } = stage.database;
  const { rows } = await pool.query<{ pid: number }>(`select pid, pg_terminate_backend(pid) ${engine}`);
  await waitFor(
    'the engine to reconnect',
    async () => (await pool.query(`select ${engine} and pid <> $1`, [rows[0]!.pid])).rowCount === 1,
  );
  await trade('before');
  expect(active.log()).not.toContain('the FIX engine ended');

  const signal = signalFamily(active.pid, 'freeze');
  try {
    await trade('during');
  } finally {
    signal('SIGCONT');
  }
  expect(await active.exited).toBe(1);
  await trade('after');
  expect((await venue.ledger()).orders.map(({ status }) => status)).toEqual(['FILLED', 'FILLED', 'FILLED']);
}, 400_000);

test('an adapter that has lost its journal leaves its consumer group before it ends', async () => {
  const { active } = await setup('rest');
  await trade('before');
  const { pool } = stage.database;
  const lock = `from pg_locks where classid = ${JOURNAL_LOCK_CLASS}
    and database = (select oid from pg_database where datname = current_database())`;
  const successor = await pool.connect();
  try {
    const locked = successor.query(`select pg_advisory_lock(classid::int, objid::int) ${lock}`);
    await waitFor('the wait', async () => (await pool.query(`select ${lock}`)).rowCount === 2);
    await pool.query(`select pg_terminate_backend(pid) ${lock} and granted`);
    await locked;
    expect(await active.exited).toBe(1);
  } finally {
    successor.release(true);
  }
  const { kafka, prefix } = stage.topics;
  const { groups } = await withAdmin(kafka, (admin) => admin.describeGroups([`${prefix}acme-adapter`]));
  expect(groups).toMatchObject([{ state: 'Empty', members: [] }]);
});

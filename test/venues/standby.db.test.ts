import { silentLogger } from '../../src/platform/logger';
import { JournalLock } from '../../src/venues/kit/journal-lock';
import { startTcpRelay } from '../support/tcp-relay';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

test('a standby waits on one connection, replaces it if it breaks, and takes over', async () => {
  const database = await createEmptyDatabase();
  const relay = await startTcpRelay(Number(new URL(database.url).port));
  const lockAt = (databaseUrl: string) =>
    new JournalLock({ databaseUrl, schema: 'venue', onFatal: jest.fn() }, silentLogger());
  const holder = lockAt(database.url);
  const standby = lockAt(Object.assign(new URL(database.url), { port: relay.port }).href);
  await holder.acquire();
  const { rows } = await holder.query<{ pid: number }>({ text: 'select pg_backend_pid() as pid' });
  const ofStandby = `from pg_stat_activity
    where datname = current_database() and application_name = 'tekil venue adapter lock' and pid <> ${rows[0]!.pid}`;
  const awaitSecondPoll = () =>
    waitFor('a later poll on the same connection', async () => {
      const polled = await database.pool.query(
        `select ${ofStandby} and query_start > backend_start + interval '900 ms'`,
      );
      return polled.rowCount === 1;
    });

  const takeover = standby.acquire();
  await awaitSecondPoll();
  await database.pool.query(`select pg_terminate_backend(pid, 10000) ${ofStandby}`);
  await awaitSecondPoll();
  await expect(standby.check()).rejects.toThrow('does not hold the lock');
  await holder.release();
  await takeover;
  await standby.check();
  // The first attempt, two waits and the takeover.
  expect(relay.connections()).toBe(4);

  await standby.release();
  await Promise.all([relay.stop(), database.drop()]);
});

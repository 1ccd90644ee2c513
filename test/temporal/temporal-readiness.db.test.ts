import { loadConfig } from '../../src/config/config';
import { failureOf } from '../../src/platform/admin-server';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { startTemporalReadiness } from '../../src/services/shared/temporal-readiness';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const passes = (): Promise<void> => Promise.resolve();
const fails = (): Promise<void> => Promise.reject(new Error('it is down'));

test('a process without Temporal stays ready if the only one with it fails its check of the database', async () => {
  const database = await createTestDatabase();
  const env = { DATABASE_URL: database.url, TEMPORAL_ADDRESS: 'unused:7233', KAFKA_BROKERS: 'unused:9092' };
  const parts = { config: loadConfig(env), logger: silentLogger() };
  const [lifecycle, ofOther] = [new Lifecycle(parts.logger), new Lifecycle(parts.logger)];
  try {
    const other = startTemporalReadiness(ofOther, parts, 'order-api', passes);
    const checks = startTemporalReadiness(lifecycle, parts, 'order-api', fails);
    const isReady = () =>
      checks.temporal().then(
        () => true,
        () => false,
      );
    await waitFor('it to leave its requests to the other', async () => !(await isReady()));
    // Only the other process connects again, and finds the database read-only.
    await database.pool.query(
      `alter database "${new URL(database.url).pathname.slice(1)}" set default_transaction_read_only = on`,
    );
    await database.pool.query(`
      select pg_terminate_backend(pid) from pg_stat_activity
      where datname = current_database() and application_name = 'tekil order-api with Temporal'`);
    await expect(waitFor('its check to fail', () => failureOf(other.database))).resolves.toBeDefined();
    await waitFor('both to announce that they take no requests from others', async () => {
      const { rowCount } = await database.pool.query(`
        select from pg_stat_activity where datname = current_database() and application_name = 'tekil order-api without Temporal'`);
      return rowCount === 2;
    });
    await expect(waitFor('it to take them again', isReady)).resolves.toBe(true);
  } finally {
    await Promise.all([lifecycle.stop(), ofOther.stop()]);
    await database.drop();
  }
});

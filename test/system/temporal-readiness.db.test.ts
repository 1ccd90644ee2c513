import { loadConfig } from '../../src/config/config';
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
  const lifecycle = new Lifecycle(parts.logger);
  let checkOtherDatabase = passes;
  try {
    startTemporalReadiness(lifecycle, parts, 'order-api', passes, () => checkOtherDatabase());
    const check = startTemporalReadiness(lifecycle, parts, 'order-api', fails, passes);
    const isReady = () =>
      check().then(
        () => true,
        () => false,
      );
    await waitFor('it to leave its requests to the other', async () => !(await isReady()));
    checkOtherDatabase = fails;
    await expect(waitFor('it to take them again', isReady)).resolves.toBe(true);
  } finally {
    await lifecycle.stop();
    await database.drop();
  }
});

import { createLogger } from '../../src/platform/logger';
import { openJournal } from '../../src/venues/kit/open-journal';
import {
  checkReadiness,
  findAdminUrl,
  isLineReported,
  keepReportingReadiness,
} from '../../src/venues/kit/readiness';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const logger = createLogger('test', 'silent');
let database: TestDatabase;

beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

async function startAdapter(
  schema: string,
  commandTopic: string,
  line: () => Promise<void>,
  adminUrl = `http://${schema}:1`,
) {
  const place = { databaseUrl: database.url, schema, commandTopic, adminUrl: () => adminUrl };
  const journal = await openJournal({ ...place, onFatal: () => undefined }, logger);
  await journal.close();
  return keepReportingReadiness(place, { line }, logger);
}

const awaitResult = (topic: string, state: string, detail: string) =>
  waitFor(detail, async () => {
    expect(await checkReadiness(database.pool, topic)).toEqual({ state, detail });
    return true;
  });

describe('the readiness of an adapter', () => {
  test('follows its line, and ends with its stop', async () => {
    let isUp = false;
    const line = () => (isUp ? Promise.resolve() : Promise.reject(new Error('the line is down')));
    const adapter = await startAdapter('one', 'commands', line);
    await awaitResult('commands', 'FAILED', 'one is not ready: the line is down; read its log');
    isUp = true;
    await awaitResult('commands', 'ok', 'one is ready');
    expect(await checkReadiness(database.pool, 'b.commands')).toBeUndefined();
    await adapter.stop();
    await awaitResult('commands', 'FAILED', 'one is not ready: it has stopped; read its log');
  });

  test('lapses if it was killed, and is that of its successor from then on', async () => {
    await database.pool.query(
      `update one.readiness set fault = null, reported_at = now() - interval '1 hour'`,
    );
    expect(await checkReadiness(database.pool, 'commands')).toEqual({
      state: 'FAILED',
      detail: expect.stringContaining('it has not reported for 36') as string,
    });
    expect(await findAdminUrl(database.pool, 'commands')).toBeUndefined();
    const successor = await startAdapter('two', 'commands', () => Promise.resolve());
    await awaitResult('commands', 'ok', 'two is ready');
    expect(await findAdminUrl(database.pool, 'commands')).toBe('http://two:1');
    await successor.stop();
  });

  test("says nothing about the line if it has only the kit's checks", async () => {
    const adapter = await startAdapter('three', 'own', () => Promise.resolve(), '');
    await awaitResult('own', 'ok', 'three is ready');
    await adapter.stop();
    expect(await findAdminUrl(database.pool, 'own')).toBeUndefined();
    expect(await isLineReported(database.pool, 'own')).toBe(false);
    expect(await isLineReported(database.pool, 'commands')).toBe(true);
  });

  test('is unknown in a journal that its adapter has not migrated', async () => {
    await database.pool.query('drop table one.readiness, two.readiness');
    expect(await checkReadiness(database.pool, 'commands')).toBeUndefined();
  });
});

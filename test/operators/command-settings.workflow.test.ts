import { randomUUID } from 'node:crypto';
import { listDifferences } from '../../src/db/reconciliation/differences';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { runSimulatedVenue } from '../../src/services/simulated-venue';
import { readSchedules } from '../../src/temporal/schedules';
import { serverAddress } from '../support/environment';
import { temporalClient } from '../support/temporal-client';
import { createEmptyDatabase } from '../support/test-database';
import { aSceneAt, hashTables } from './all-cases';
import {
  DATABASE,
  DAY,
  KAFKA,
  NOT_TRIED,
  SERVERS,
  TEMPORAL,
  TRIALS,
  WITH_ALL_SERVERS,
  type Server,
} from './command-trials';
import { COMMANDS, hasOption, openDesk, type Desk, type Fields } from './desk';

const NAME = `test-${randomUUID()}`;

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
});
afterAll(async () => {
  await desk.stop();
  const { client, close } = await temporalClient();
  for (const { id, exists } of await readSchedules(client, NAME))
    if (exists) await client.schedule.getHandle(id).delete();
  await close();
});

const ownUrl = () => `http://127.0.0.1:${desk.api.port}`;

async function withOnly<T>(settings: NodeJS.ProcessEnv, work: () => Promise<T>): Promise<T> {
  const { env } = process;
  process.env = {
    QUOTE_GATE_URL: ownUrl(),
    TEMPORAL_TASK_QUEUE: NAME,
    TEMPORAL_SCHEDULE_PREFIX: NAME,
    ...settings,
  };
  try {
    return await work();
  } finally {
    process.env = env;
  }
}

/** Returns the error of a command that has only these servers. It gets the database by its option, if it has that. */
async function run(
  way: string,
  fields: Fields,
  servers: readonly Server[],
  settings: NodeJS.ProcessEnv = {},
) {
  const addresses = Object.fromEntries(servers.map((server) => [server, serverAddress(server)]));
  const { DATABASE_URL: databaseUrl, ...others } = addresses;
  const takesOption = databaseUrl !== undefined && hasOption(way, '--database-url');
  const all = {
    ...(hasOption(way, '--reason') && { reason: 'a test' }),
    ...(takesOption && { databaseUrl }),
    ...fields,
  };
  const { refusal } = await withOnly({ ...(takesOption ? others : addresses), ...settings }, () =>
    desk.run(way, all),
  );
  return refusal;
}

async function expectRefusal(text: string, command: () => Promise<string | undefined>): Promise<void> {
  const tables = await hashTables(desk.api.pool);
  expect(await command()).toContain(text);
  expect(await hashTables(desk.api.pool)).toEqual(tables);
}

test('each command has a trial', () => {
  expect(new Set([...TRIALS.map(({ way }) => way), ...WITH_ALL_SERVERS, ...NOT_TRIED])).toEqual(
    new Set(COMMANDS.keys()),
  );
});

test.each(TRIALS)('$way needs only the servers that it uses, and checks that first', async (trial) => {
  const { way, needs = [DATABASE], given, endsWith } = trial;
  const fields = (await given?.(await aSceneAt(desk))) ?? {};
  for (const missing of needs.filter((server) => server !== DATABASE)) {
    const others = needs.filter((server) => server !== missing);
    await expectRefusal(`${missing}: not set`, () => run(way, fields, others));
  }
  const error = await run(way, fields, needs);
  expect(error).toEqual(endsWith && expect.stringContaining(endsWith));
  for (const server of SERVERS) expect(error ?? '').not.toContain(server);
});

test.each(WITH_ALL_SERVERS)('%s names the missing servers before it changes anything', async (way) => {
  await expectRefusal(`${TEMPORAL}: not set\n  ${KAFKA}: not set`, () => run(way, {}, [DATABASE]));
});

test('the simulated venue needs no Temporal', async () => {
  await expect(withOnly({}, runSimulatedVenue)).rejects.toThrow(`${DATABASE}: not set\n  ${KAFKA}: not set`);
});

test('a day stays open if a setting of its report is wrong, but other settings do not matter', async () => {
  const { accountId } = await aSceneAt(desk);
  const close = (settings: NodeJS.ProcessEnv) =>
    run('statement close-day', { accountId, day: DAY }, [DATABASE], settings);
  for (const name of ['FIRM_NAME', 'TRADING_DAY_END'])
    await expectRefusal(name, () => close({ [name]: 'x'.repeat(1_000) }));
  expect(await close({ KAFKA_TLS_KEY_FILE: 'missing.pem' })).toBeUndefined();
});

test('adopting a trade needs Temporal only for the approval, which is not stored without it', async () => {
  const { pool, accountId, order } = await aSceneAt(desk);
  const content = `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt
lost,${accountId},${order.request.clientOrderId},EURUSD,buy,2,1.1,${new Date().toISOString()}`;
  await importStatementFile(pool, {
    source: 'B',
    name: 'day.csv',
    file: () => [Buffer.from(content)],
    importedBy: 'ann',
  });
  const [difference] = await listDifferences(pool, { source: 'B', closed: false, limit: 1 });
  const approval = { id: difference!.id, by: 'bob' };
  expect(await run('reconcile adopt', { ...approval, by: 'ann' }, [DATABASE])).toBeUndefined();
  expect(await run('reconcile adopt', { ...approval, dryRun: true }, [DATABASE])).toBeUndefined();
  await expectRefusal(`${TEMPORAL}: not set`, () => run('reconcile adopt', approval, [DATABASE]));
  await expectRefusal('missing.keys', () =>
    run('reconcile adopt', approval, [DATABASE, TEMPORAL], { TEMPORAL_ENCRYPTION_KEYS_FILE: 'missing.keys' }),
  );
  expect(await run('reconcile adopt', approval, [DATABASE, TEMPORAL])).toBeUndefined();
});

test('bootstrap migrates nothing if a file of its settings is missing', async () => {
  const empty = await createEmptyDatabase();
  try {
    for (const settings of [
      { TEMPORAL_ENCRYPTION_KEYS_FILE: 'missing.keys' },
      { KAFKA_SASL_MECHANISM: 'oauthbearer', KAFKA_SASL_TOKEN_MODULE: 'missing.cjs' },
    ])
      expect(await run('bootstrap', {}, SERVERS, { ...settings, DATABASE_URL: empty.url })).toContain(
        'missing.',
      );
    expect(await hashTables(empty.pool)).toEqual([]);
  } finally {
    await empty.drop();
  }
});

// runs: system
import { randomUUID } from 'node:crypto';
import { Socket } from 'node:net';
import { Client as GrpcClient } from '@grpc/grpc-js';
import { Client as TemporalClient, Connection } from '@temporalio/client';
import { Client } from 'pg';
import { hasMigrationsTable } from '../../src/db/migrations';
import { countMessages } from '../../src/kafka/topic-reader';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { findPin } from '../../src/platform/stored-pin';
import { readSchedules } from '../../src/temporal/schedules';
import { aSceneAt, hashTables } from '../operators/all-cases';
import { NOT_TRIED, TRIALS, type Trial } from '../operators/command-trials';
import { COMMANDS, hasOption, openDesk, type Desk, type Fields } from '../operators/desk';
import { serverAddress } from '../support/environment';
import { createTestTopics } from '../support/kafka-topics';
import { anAcceptedOrder } from '../support/orders';
import { createEmptyDatabase, createTestDatabase, type TestDatabase } from '../support/test-database';

type Settings = Readonly<Record<string, string | undefined>>;
type Installation = Awaited<ReturnType<typeof install>>;

const TOPIC = /[\w.-]*(venue-commands|executions|movements|order-events|operator-actions)/g;
const WITHOUT_NAMESPACE = /GetSystemInfo|GetClusterInfo|Health/;

/** These get as far as the servers. No adapter answers the check, and the broker has no ACLs. */
const FULL_TRIALS: readonly Trial[] = [
  ...['bootstrap', 'installation pin', 'status'].map((way) => ({ way })),
  { way: 'recover', given: () => ({ dryRun: true }) },
  { way: 'kafka-acls', endsWith: 'Security features are disabled' },
  { way: 'adapter-check', given: () => ({ tradeForReal: true, timeout: 20, silence: 1 }) },
];
// Last, because the others are to run on a pinned database.
const ALL_TRIALS = [...FULL_TRIALS, ...TRIALS].toSorted(
  (a, b) => Number(a.way === 'installation unpin') - Number(b.way === 'installation unpin'),
);

const lifecycle = new Lifecycle(silentLogger());
let spies: readonly { mockRestore: () => void }[] = [];
let connection: Connection;
let desk: Desk;
let live: Installation;
let staging: Installation;

beforeAll(async () => {
  connection = await Connection.connect({ address: serverAddress('TEMPORAL_ADDRESS') });
  lifecycle.started('Temporal', () => connection.close());
  const [liveDatabase, stagingDatabase] = [await createTestDatabase(), await createTestDatabase()];
  lifecycle.started('database', () => liveDatabase.drop());
  desk = await openDesk(stagingDatabase);
  lifecycle.started('desk', () => desk.stop());
  live = await install(liveDatabase);
  staging = await install(stagingDatabase);
  await anAcceptedOrder(liveDatabase.pool, { type: 'limit', limitPrice: '1.1' });
});
afterEach(() => {
  for (const spy of spies) spy.mockRestore();
});
afterAll(() => lifecycle.stop());

async function install(database: TestDatabase) {
  const topics = await createTestTopics(1);
  lifecycle.started('topics', () => topics.drop());
  const namespace = `test-${randomUUID()}`;
  const settings = {
    DATABASE_URL: database.url,
    KAFKA_BROKERS: topics.brokers.join(),
    KAFKA_TOPIC_PREFIX: topics.prefix,
    KAFKA_PARTITIONS: '1',
    KAFKA_REPLICATION_FACTOR: '1',
    TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
    TEMPORAL_NAMESPACE: namespace,
    QUOTE_GATE_URL: `http://127.0.0.1:${desk.api.port}`,
    LOG_LEVEL: 'error',
  };
  expect(await run('bootstrap', settings)).toBeUndefined();
  lifecycle.started('namespace', async () => {
    await connection.operatorService.deleteNamespace({ namespace });
  });
  return { database, topics, namespace, settings };
}

/** Returns the command's error. */
async function run(way: string, settings: Settings, fields: Fields = {}): Promise<string | undefined> {
  const { env } = process;
  process.env = settings;
  try {
    return (await desk.run(way, { ...(hasOption(way, '--reason') && { reason: 'a test' }), ...fields }))
      .refusal;
  } finally {
    process.env = env;
  }
}

async function stateOf({ database, topics, namespace }: Installation) {
  const names = (await topics.admin.listTopics())
    .filter((topic) => topic.startsWith(topics.prefix))
    .toSorted();
  const schedules = await readSchedules(new TemporalClient({ connection, namespace }), '');
  return {
    tables: await hashTables(database.pool),
    messages: await Promise.all(names.map(async (name) => [name, await countMessages(topics.admin, name)])),
    schedules: schedules.map(({ id, exists, paused }) => ({ id, exists, paused })),
  };
}

/** Records what this process asks of the three servers. Returns a function that lists what isn't the installation's own. */
function watchRequests({ database, topics, namespace }: Installation): () => string[] {
  const logins = jest.spyOn(Client.prototype, 'connect');
  const writes = jest.spyOn(Socket.prototype, 'write');
  const calls = jest.spyOn(GrpcClient.prototype, 'makeUnaryRequest');
  spies = [logins, writes, calls];
  const ownDatabase = new URL(database.url).pathname.slice(1);
  // A request to Kafka begins with its length.
  const isKafkaRequest = (data: unknown): data is Buffer =>
    Buffer.isBuffer(data) && data.length > 14 && data.readInt32BE(0) === data.length - 4;
  return () => [
    ...(logins.mock.contexts as Client[])
      .map((client) => client.database!)
      .filter((name) => name !== ownDatabase),
    ...writes.mock.calls
      .flatMap(([data]) => (isKafkaRequest(data) ? (data.toString('latin1').match(TOPIC) ?? []) : []))
      .filter((topic) => !topic.includes(topics.prefix)),
    ...calls.mock.calls
      .filter(
        ([path, , , request]) => !WITHOUT_NAMESPACE.test(path) && !(request as Buffer).includes(namespace),
      )
      .map(([path]) => path),
  ];
}

test('bootstrap has created the namespace and the pin', async () => {
  const { config } = await connection.workflowService.describeNamespace({ namespace: live.namespace });
  expect(Number(config?.workflowExecutionRetentionTtl?.seconds)).toBe(7 * 86_400);
  expect(await findPin(live.database.pool)).toMatchObject({
    topicPrefixes: [live.topics.prefix],
    temporal: { namespace: live.namespace },
  });
});

test("the watch of requests sees a command that has the other installation's settings", async () => {
  const foreign = watchRequests(staging);
  await run('recover', live.settings, { dryRun: true });
  expect(foreign()).toEqual(
    expect.arrayContaining([
      new URL(live.database.url).pathname.slice(1),
      expect.stringContaining(live.topics.names.orderEvents),
      expect.stringContaining('WorkflowService'),
    ]),
  );
});

describe.each(['KAFKA_TOPIC_PREFIX', 'TEMPORAL_NAMESPACE'] as const)(
  "with a stopped installation's %s",
  (name) => {
    test('the bootstrap of a new one is refused', async () => {
      const empty = await createEmptyDatabase();
      lifecycle.started('empty database', () => empty.drop());
      const refusal = await run('bootstrap', { ...live.settings, DATABASE_URL: empty.url, ...unlike(name) });
      expect(refusal).toMatch(
        name === 'KAFKA_TOPIC_PREFIX' ? /^another .* has the topics [^;]*$/ : /^another .* has the namespace/,
      );
      expect(await hasMigrationsTable(empty.pool)).toBe(false);
    });

    test.each(['bootstrap', 'recover', 'order repair', 'schedules apply', 'adapter-check'])(
      '"%s" of a pinned one is refused',
      async (way) => {
        expect(await run(way, { ...staging.settings, [name]: live.settings[name] })).toContain(
          `pinned to ${name}`,
        );
      },
    );
  },
);

test('a bootstrap that is refused creates no namespace', async () => {
  const empty = await createEmptyDatabase();
  lifecycle.started('empty database', () => empty.drop());
  const namespace = `test-${randomUUID()}`;
  const settings = { ...live.settings, DATABASE_URL: empty.url, TEMPORAL_NAMESPACE: namespace };
  expect(await run('bootstrap', settings)).toContain('has the topics');
  await expect(connection.workflowService.describeNamespace({ namespace })).rejects.toThrow('not found');
});

/** Gives the other one of the two settings a value that nobody has. */
function unlike(name: string): Settings {
  return name === 'KAFKA_TOPIC_PREFIX'
    ? { TEMPORAL_SCHEDULE_PREFIX: 'new-' }
    : { KAFKA_TOPIC_PREFIX: `${live.topics.prefix}new.` };
}

test("adapter-check doesn't trade on an installation's topics without the database that shows its halt", async () => {
  const settings = { ...live.settings, DATABASE_URL: undefined };
  expect(await run('adapter-check', settings, { tradeForReal: true })).toContain('its halt would not stop');
  expect(await countMessages(live.topics.admin, live.topics.names.venueCommands)).toBe(0);
});

describe('with the settings of one installation', () => {
  let before: Awaited<ReturnType<typeof stateOf>>;
  beforeAll(async () => {
    before = await stateOf(live);
  });

  test('each command is tried', () => {
    expect(new Set([...ALL_TRIALS.map(({ way }) => way), ...NOT_TRIED])).toEqual(new Set(COMMANDS.keys()));
  });

  test.each(ALL_TRIALS)('$way asks the servers about nothing else', async ({ way, given, endsWith }) => {
    const fields = await given?.(await aSceneAt(desk));
    const foreign = watchRequests(staging);
    expect(await run(way, staging.settings, fields)).toEqual(endsWith && expect.stringContaining(endsWith));
    expect(foreign()).toEqual([]);
  });

  test('the other one is unchanged', async () => {
    expect(await countMessages(staging.topics.admin, staging.topics.names.venueCommands)).toBeGreaterThan(0);
    expect(await stateOf(live)).toEqual(before);
  });
});

// Last, because it replaces an installation.
test('a new database takes over the topics and the namespace only if it is told to', async () => {
  const successor = await createTestDatabase();
  lifecycle.started('successor', () => successor.drop());
  // Copies of one template have the same id.
  await successor.pool.query(`update pgmigrations set run_on = run_on + interval '1 s'`);
  const settings = { ...live.settings, DATABASE_URL: successor.url };
  expect(await run('bootstrap', settings)).toContain('--take-over');
  expect(await run('bootstrap', settings, { takeOver: true })).toBeUndefined();
  expect(await run('bootstrap', settings)).toBeUndefined();
  expect(await run('bootstrap', live.settings)).toMatch(/has the topics .* has the namespace/);
});

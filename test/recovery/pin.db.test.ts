import { Command } from 'commander';
import { loadConfig } from '../../src/config/config';
import { listActions } from '../../src/db/audit-log';
import { databaseFault } from '../../src/db/errors';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { addressOf, PinError } from '../../src/platform/pin';
import { findPin, storePin } from '../../src/platform/stored-pin';
import { noteMissingPin, pinInstallation } from '../../src/services/shared/installation-pin';
import { openDatabase, openPool } from '../../src/services/shared/process-resources';
import { readStatus } from '../../src/services/shared/status';
import { startVenueAdapter } from '../../src/venues/kit';
import { openJournal, refuseCopiedJournal } from '../../src/venues/kit/open-journal';
import { registerAll } from '../operators/desk';
import { freeTestPort } from '../support/ports';
import { runTekil } from '../support/run-tekil';
import { grantServiceRole, serviceRoleOf } from '../database/service-role';
import { startTcpRelay, type TcpRelay } from '../support/tcp-relay';
import { createEmptyDatabase, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const logger = silentLogger();
const REFUSAL = /is pinned to .* run "tekil installation pin --address /;

let database: TestDatabase;
/** Leads to the same rows under another address, which is all that tells a copy. */
let relay: TcpRelay;
/** Stands in for Kafka and Temporal, and counts the attempts to reach them. */
let servers: TcpRelay;
/** Nothing listens on it. */
let gatePort: number;
let lifecycle: Lifecycle;

beforeAll(async () => {
  database = await createTestDatabase();
  await grantServiceRole(database.pool);
  relay = await startTcpRelay(Number(new URL(database.url).port));
  servers = await startTcpRelay(relay.port);
  servers.turn('off');
  gatePort = await freeTestPort();
});
beforeEach(async () => {
  lifecycle = new Lifecycle(logger);
  await tekil('installation unpin');
  await tekil('installation pin', { DATABASE_URL: asService(database.url) });
});
afterEach(() => lifecycle.stop());
afterAll(() => Promise.all([relay.stop(), servers.stop(), database.drop()]));

const copyOf = (url: string) => Object.assign(new URL(url), { port: relay.port }).href;
const asService = (url: string) => asRole(serviceRoleOf(url), url);
const asRole = (role: string, url: string) =>
  Object.assign(new URL(url), { search: `options=-c role=${role}` }).href;
const onCopy = () => ({ DATABASE_URL: copyOf(database.url) });

function settings(change: NodeJS.ProcessEnv = {}) {
  const address = `127.0.0.1:${servers.port}`;
  return {
    DATABASE_URL: database.url,
    DATABASE_CONNECT_TIMEOUT_MS: '20000',
    KAFKA_BROKERS: address,
    TEMPORAL_ADDRESS: address,
    QUOTE_GATE_URL: `http://127.0.0.1:${gatePort}`,
    ...change,
  };
}

async function tekil(line: string, change: NodeJS.ProcessEnv = {}) {
  const env = jest.replaceProperty(process, 'env', { ...process.env, ...settings(change) });
  try {
    return await runTekil(registerAll, line.split(' '));
  } finally {
    env.restore();
  }
}

function startProcess(change: NodeJS.ProcessEnv, fail = jest.fn()) {
  return openDatabase(
    lifecycle,
    { config: loadConfig(settings(change)), logger, metrics: createMetrics(), fail },
    'test',
  );
}

const notes = (change: NodeJS.ProcessEnv = {}) => noteMissingPin(database.pool, loadConfig(settings(change)));

describe('a command', () => {
  test.each([
    'bootstrap',
    'recover',
    'recover --dry-run',
    'recover --apply all --reason test',
    'order repair',
    'order verify --mend',
    'schedules apply',
    'kafka-acls',
    'adapter-check --trade-for-real',
    'executions try-decoder --topic fills --decoder decoder.mjs',
    'installation pin',
  ])('"%s" on a copy reaches neither Kafka nor Temporal', async (line) => {
    await expect(tekil(line, onCopy())).rejects.toThrow(REFUSAL);
    expect(servers.connections()).toBe(0);
  });

  test.each([
    ['order repair', 'KAFKA_BROKERS'],
    ['kafka-acls', 'TEMPORAL_ADDRESS'],
  ])('"%s" on a copy is also refused without %s', async (line, unused) => {
    await expect(tekil(line, { ...onCopy(), [unused]: undefined })).rejects.toThrow(REFUSAL);
  });

  test('is refused if only --database-url names the copy', async () => {
    await expect(tekil(`order repair --database-url ${copyOf(database.url)}`)).rejects.toThrow(REFUSAL);
  });

  test('sends no test order to a pinned installation unless it is told to', async () => {
    await expect(tekil('adapter-check')).rejects.toThrow('add --trade-for-real');
    expect(servers.connections()).toBe(0);
  });

  test.each([
    ['trading set', 'HALTED'],
    ['trading set', 'REDUCE_ONLY'],
    ['trading set --symbol EURUSD', 'HALTED'],
    ['venues set main', 'HALTED'],
  ])('sends no test order after "%s --state %s", even if it is told to', async (command, state) => {
    await tekil(`${command} --state ${state} --reason outage`);
    await expect(tekil('adapter-check --trade-for-real')).rejects.toThrow(`trading is ${state} (outage)`);
    expect(servers.connections()).toBe(0);
    await tekil(`${command} --state ACTIVE --reason over`);
  });

  test('can halt trading under any address', async () => {
    expect((await tekil('trading set --state HALTED --reason test', onCopy())).out).toContain('HALTED');
  });

  test.each(['bootstrap', 'installation pin', 'installation unpin'])(
    '%s refuses the journals of another installation, and changes neither database',
    async (line) => {
      const staging = await createTestDatabase();
      lifecycle.started('staging', () => staging.drop());
      const before = await findPin(database.pool);
      const mixed = {
        DATABASE_URL: staging.url,
        VENUE_DATABASE_URL: database.url,
        KAFKA_TOPIC_PREFIX: 'staging.',
        TEMPORAL_NAMESPACE: 'staging',
      };
      await expect(tekil(line, mixed)).rejects.toThrow(
        /^VENUE_DATABASE_URL leads to .* another installation/,
      );
      expect([await findPin(database.pool), await findPin(staging.pool)]).toEqual([before, undefined]);
    },
  );

  test.each(['installation pin', 'installation unpin'])(
    '"%s" changes nothing while it cannot tell whose a journal is',
    async (line) => {
      const before = await findPin(database.pool);
      const away = { VENUE_DATABASE_URL: `postgres://127.0.0.1:${gatePort}/tekil` };
      await expect(tekil(line, away)).rejects.toThrow(
        /^the pin was not changed: VENUE_DATABASE_URL leads to/,
      );
      expect(await findPin(database.pool)).toEqual(before);
    },
  );

  test("prints the pin once Tekil's database has it, and then names a journal that doesn't answer", async () => {
    const away = `127.0.0.1:${await freeTestPort()}/tekil`;
    const env = jest.replaceProperty(process, 'env', settings({ VENUE_DATABASE_URL: `postgres://${away}` }));
    const out = jest.spyOn(console, 'log').mockImplementation(() => undefined);
    const program = new Command();
    registerAll(program);
    const failure = await program
      .parseAsync(['installation', 'pin', '--address', away], { from: 'user' })
      .catch(String);
    const printed = out.mock.calls.join('\n');
    out.mockRestore();
    env.restore();
    expect(printed).toBe((await tekil('installation show')).out);
    expect(printed).toContain(away);
    expect(failure).toMatch(`has the change, but the journals at ${away} don't`);
  });

  test.each(['db', 'db:99999/tekil', 'postgres://db/tekil', 'user:secret@db/tekil', 'a/tekil,b/tekil'])(
    'refuses to pin %s',
    async (address) => {
      await expect(tekil(`installation pin --address ${address}`)).rejects.toThrow('It must be one address');
    },
  );
});

describe('bootstrap', () => {
  const pinWith = (change: NodeJS.ProcessEnv, ownerUrl = database.url) =>
    pinInstallation(loadConfig(settings(change)), ownerUrl);
  const addresses = async () => (await findPin(database.pool))?.addresses;

  test("adds a second address of the owner's database, and a new venue", async () => {
    await pinWith({ ...onCopy(), VENUES: 'b' });
    expect(await findPin(database.pool)).toMatchObject({
      addresses: [database.url, copyOf(database.url)].map(addressOf),
      topicPrefixes: ['', 'b.'],
    });
  });

  test.each(['DATABASE_URL', 'VENUE_DATABASE_URL'])('does not add a copy that %s names', async (setting) => {
    const copy = await createTestDatabase();
    lifecycle.started('copy', () => copy.drop());
    await storePin(copy.pool, 'public', await findPin(database.pool));
    await expect(pinWith({ [setting]: copy.url })).rejects.toThrow(REFUSAL);
    expect(await addresses()).toEqual([addressOf(database.url)]);
  });

  test('leaves the pin of a foreign journal that it could not read at its start', async () => {
    const other = await createTestDatabase();
    lifecycle.started('other', () => other.drop());
    await tekil('installation pin', { DATABASE_URL: other.url });
    await expect(pinWith({ VENUE_DATABASE_URL: other.url })).rejects.toThrow('another installation');
    expect(await addresses()).toEqual([addressOf(database.url)]);
  });

  test('leaves a staging copy the pin of its original', async () => {
    const before = await findPin(database.pool);
    const staging = { ...onCopy(), KAFKA_TOPIC_PREFIX: 'staging.', TEMPORAL_NAMESPACE: 'staging' };
    await pinWith(staging, staging.DATABASE_URL);
    expect(await findPin(database.pool)).toEqual(before);
  });
});

describe('a process', () => {
  test('needs a pin, unless an operator has removed it', async () => {
    await database.pool.query('delete from installation_pin');
    await expect(startProcess({})).rejects.toThrow(/is not pinned.*"tekil bootstrap"/);
    await pinInstallation(loadConfig(settings()), database.url);
    await startProcess({});
    await tekil('installation unpin');
    await startProcess({});
  });

  test('starts under a new address after the remedy that its refusal names, and still under the old one', async () => {
    const refusal = await startProcess(onCopy()).then(() => '', String);
    expect(refusal).toMatch(REFUSAL);
    await tekil(/"tekil (.*)"/.exec(refusal)![1]!, onCopy());
    await startProcess(onCopy());
    expect(JSON.parse((await tekil('installation show --json')).out)).toMatchObject({
      addresses: [database.url, copyOf(database.url)].map(addressOf),
    });
  });

  test('starts on a copy with its own prefix and namespace, and is not asked to pin it', async () => {
    const staging = { ...onCopy(), KAFKA_TOPIC_PREFIX: 'staging.', TEMPORAL_NAMESPACE: 'staging' };
    await startProcess(staging);
    expect(await notes(staging)).toEqual([]);
  });

  test('that runs is not stopped by a pin without its address', async () => {
    await tekil('installation unpin');
    await startProcess(onCopy());
    await tekil('installation pin');
    const pool = openPool(lifecycle, loadConfig(settings(onCopy())), logger, 'test');
    await expect(pool.query('select')).resolves.toBeDefined();
  });

  test.each([
    ['goes on with the original', true, 'works', []],
    ['reads nothing of a copy, and ends', false, 'unreachable', [[expect.any(PinError)]]],
  ])('starts while PostgreSQL is away, and then %s', async (_, isPinned, outcome, failures) => {
    if (isPinned) await tekil(`installation pin --address ${addressOf(copyOf(database.url))}`);
    const fail = jest.fn();
    relay.turn('off');
    const pools = [
      await startProcess(onCopy(), fail),
      openPool(lifecycle, loadConfig(settings(onCopy())), logger, 'test'),
    ];
    relay.turn('on');
    for (const pool of pools.toReversed())
      expect(await pool.query('select').then(() => 'works', databaseFault)).toBe(outcome);
    expect(fail.mock.calls).toEqual(failures);
  });
});

describe('an adapter', () => {
  const kafka = (topicPrefix = '') => ({ brokers: [settings().KAFKA_BROKERS], topicPrefix });

  test("on a copy of Tekil's database is refused, also for a second venue and with a role without grants", async () => {
    await tekil('installation pin', { VENUES: 'b' });
    const databaseUrl = asRole('pg_read_all_settings', copyOf(database.url));
    const options = { source: 'B', groupId: 'b', databaseUrl, kafka: kafka('b.'), send: jest.fn(), logger };
    await expect(startVenueAdapter({ ...options, remembersEndedOrders: true })).rejects.toThrow(REFUSAL);
    expect(servers.connections()).toBe(0);
    await refuseCopiedJournal(databaseUrl, 'b', kafka('staging.b.'));
  });

  test('does not reach Kafka while its database is away', async () => {
    const databaseUrl = `postgres://127.0.0.1:${await freeTestPort()}/tekil`;
    const options = { source: 'B', groupId: 'b', databaseUrl, kafka: kafka(), send: jest.fn(), logger };
    await expect(startVenueAdapter({ ...options, remembersEndedOrders: true })).rejects.toThrow(
      'ECONNREFUSED',
    );
    expect(servers.connections()).toBe(0);
  });

  test('with a database of its own is refused on a copy of it, from the pin until its removal', async () => {
    const own = await createEmptyDatabase();
    lifecycle.started('database', () => own.drop());
    await (await openJournal({ databaseUrl: own.url, schema: 'acme', onFatal: jest.fn() }, logger)).close();
    const journal = { VENUE_DATABASE_URL: own.url };
    expect(await notes(journal)).toEqual([expect.stringContaining('the journal acme is not pinned')]);
    await tekil('installation pin', journal);
    expect(await notes(journal)).toEqual([]);
    await refuseCopiedJournal(own.url, 'acme', kafka());
    await expect(refuseCopiedJournal(copyOf(own.url), 'acme', kafka())).rejects.toThrow(REFUSAL);
    await tekil('installation unpin', journal);
    await refuseCopiedJournal(copyOf(own.url), 'acme', kafka());
  });

  test("follows Tekil's pin if that of its journal is older", async () => {
    await (
      await openJournal({ databaseUrl: database.url, schema: 'acme', onFatal: jest.fn() }, logger)
    ).close();
    await tekil('installation pin');
    const moved = copyOf(database.url);
    await tekil(`installation pin --address ${addressOf(moved)}`, {
      DATABASE_URL: asService(moved),
    });
    await expect(refuseCopiedJournal(moved, 'acme', kafka())).resolves.toBeUndefined();
  });
});

test('the status notes a pin that is missing, or older than the settings', async () => {
  expect(await notes()).toEqual([]);
  for (const change of [{ VENUES: 'b' }, { KAFKA_BROKERS: 'moved:9092' }, { TEMPORAL_NAMESPACE: 'moved' }])
    expect(await notes(change)).toEqual([expect.stringContaining('the pin lacks')]);
  await tekil('installation unpin');
  expect(await notes()).toEqual([expect.stringContaining('the database is not pinned')]);
});

test('removing the pin has one audit entry, and fails without it', async () => {
  await database.pool.query(`alter table audit_log add check (reason <> 'unrecordable')`);
  await expect(tekil('installation unpin --reason unrecordable')).rejects.toThrow('audit_log');
  await tekil('installation unpin --by ann --reason moved');
  await tekil('installation unpin --by ann --reason again');
  expect(await listActions(database.pool, 1)).toMatchObject([
    {
      action: 'unpin database',
      subject: 'PostgreSQL',
      by: 'ann',
      reason: 'moved',
      before: { addresses: [addressOf(database.url)] },
      after: null,
    },
  ]);
});

// Last, because it does try the servers.
test('the status fails with settings that a process would refuse', async () => {
  const line = await waitFor('a check that answers in time', async () =>
    (await readStatus(loadConfig(settings(onCopy())), 0)).find(({ name }) => name === 'pin'),
  );
  expect(line).toMatchObject({ state: 'FAILED', detail: expect.stringMatching(REFUSAL) as string });
});

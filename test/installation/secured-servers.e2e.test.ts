import { execFile, execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Server } from 'node:tls';
import { promisify } from 'node:util';
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from 'kafkajs';
import { Client } from 'pg';
import { loadConfig } from '../../src/config/config';
import { publishedAction, publishedEvent } from '../../src/contracts/published';
import { createApiKey, revokeApiKey } from '../../src/db/operators/api-keys';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import type { KafkaServer } from '../../src/dev/kafka';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { createKafka } from '../../src/kafka/client';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { readerGroupsOf, readLast } from '../../src/kafka/topic-reader';
import { packageRoot } from '../../src/platform/package-root';
import { silentLogger } from '../../src/platform/logger';
import { withTemporal } from '../../src/services/shared/temporal-client';
import { readSchedules } from '../../src/temporal/schedules';
import { createFirmTopic } from '../executions/firm-topic';
import { aTrade } from '../executions/firm-trades';
import { balancesOf } from '../money/movements';
import { isMovementMissing } from '../../src/recovery/lost-movements';
import { createKafkaClient, executionFeeds } from '../../src/services/shared/kafka-settings';
import { grantServiceRole, serviceRoleOf } from '../database/service-role';
import { TESTER } from '../support/author';
import { createCertificates, type Certificates } from '../support/certificates';
import { freeTestPort } from '../support/ports';
import { securePostgres } from '../database/secured-postgres';
import { startServedVenue, type ServedVenue } from '../venues/served-venue';
import { aBody, startSystem, SYMBOL, type TestSystem } from '../support/system';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { describeWith } from '../support/outside';
import { bootstrapVenues } from '../torture/two-venues';
import { PASSWORD, startSecuredKafka, startTlsProxy } from './secured-servers';

const HOST = 'localhost';

describeWith('openssl')('servers that demand TLS and logins', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'tekil-secured-'));
  let certificates: Certificates;
  let postgres: PostgresServer;
  let kafka: KafkaServer;
  let temporal: Server;
  let system: TestSystem;
  let venue: ServedVenue;
  /** For every process; the Kafka user differs. */
  let env: Record<string, string>;
  const kafkaUser = (name: string) => ({ KAFKA_SASL_USERNAME: name, KAFKA_SASL_PASSWORD: PASSWORD });

  beforeAll(async () => {
    certificates = createCertificates();
    const kafkaPort = await freeTestPort();
    [postgres, kafka, temporal] = await Promise.all([
      startPostgres({ dataDir, durable: false }),
      startSecuredKafka(dataDir, certificates, kafkaPort),
      startTlsProxy(process.env['TEMPORAL_ADDRESS']!, certificates),
    ]);
    await securePostgres(postgres, certificates);
    process.env['DATABASE_URL'] = postgres.url;
    process.env['KAFKA_BROKERS'] = kafka.brokers;
    system = await startSystem({ services: [], env: { VENUES: 'b' } });
    await bootstrapVenues(system);
    const { pool, url } = system.database;
    await grantServiceRole(pool);
    await pool.query(`create role tekil login password '${PASSWORD}' in role ${serviceRoleOf(url)}`);
    const database = new URL(url);
    [database.username, database.password, database.host] = ['tekil', PASSWORD, `${HOST}:${postgres.port}`];
    database.search = `?sslmode=verify-full&sslrootcert=${certificates.ca}`;
    const { ca, cert, key } = certificates;
    env = {
      DATABASE_URL: database.href,
      TEMPORAL_ADDRESS: `${HOST}:${(temporal.address() as { port: number }).port}`,
      TEMPORAL_TLS: 'on',
      TEMPORAL_TLS_CA_FILE: ca,
      TEMPORAL_TLS_CERT_FILE: cert,
      TEMPORAL_TLS_KEY_FILE: key,
      KAFKA_BROKERS: `127.0.0.1:${kafkaPort}`,
      KAFKA_TLS: 'on',
      KAFKA_TLS_CA_FILE: ca,
      KAFKA_TLS_CERT_FILE: cert,
      KAFKA_TLS_KEY_FILE: key,
      KAFKA_SASL_MECHANISM: 'scram-sha-512',
      API_TLS_CERT_FILE: cert,
      API_TLS_KEY_FILE: key,
      GATE_TLS_CERT_FILE: cert,
      GATE_TLS_KEY_FILE: key,
      QUOTE_GATE_URL: `https://${HOST}:${system.env['GATE_PORT']}`,
      NODE_EXTRA_CA_CERTS: ca,
    };
  });
  afterAll(async () => {
    await venue.stop();
    await system.stop();
    temporal.close();
    await Promise.all([postgres.stop(), kafka.stop()]);
    rmSync(dataDir, { recursive: true, force: true });
    rmSync(dirname(certificates.ca), { recursive: true, force: true });
  });

  /** How a Kafka client of this process connects to the secured listener. */
  const serversOf = (username: string) => {
    const read = (name: string): string => readFileSync(env[name]!, 'utf8');
    const [ca, cert, key] = [
      read('KAFKA_TLS_CA_FILE'),
      read('KAFKA_TLS_CERT_FILE'),
      read('KAFKA_TLS_KEY_FILE'),
    ];
    const login = { mechanism: 'scram-sha-512', username, password: PASSWORD } as const;
    return { brokers: [env['KAFKA_BROKERS']!], tls: { ca, cert, key }, login };
  };

  const tekil = (...args: readonly string[]): string =>
    execFileSync(process.execPath, [join(packageRoot(), 'dist', 'src', 'cli', 'main.js'), ...args], {
      // The administrator of this broker is the anonymous user of its other listener.
      env: { ...process.env, ...system.env },
      encoding: 'utf8',
    });

  const submit = async (key: string, body: unknown): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = {
        method: 'POST',
        ca: readFileSync(certificates.ca),
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
      };
      request(`https://${HOST}:${system.env['API_PORT']}/v1/orders`, options, (response) => {
        response.resume();
        resolve(String(response.statusCode));
      })
        .on('error', reject)
        .end(JSON.stringify(body));
    });

  /** Leaves the broker as an administrator has set it up for 0.3.0. */
  async function removeMovements(): Promise<void> {
    const { admin, names, prefix } = system.topics;
    await admin.deleteTopics({ topics: [names.movements] });
    await admin.deleteAcls({
      filters: [names.movements, `${prefix}bridge.movements`].map((resourceName) => ({
        resourceName,
        resourceType: AclResourceTypes.ANY,
        resourcePatternType: ResourcePatternTypes.ANY,
        operation: AclOperationTypes.ANY,
        permissionType: AclPermissionTypes.ANY,
      })),
    });
  }

  test('an order is accepted, sent and filled with the rights that the scripts give, even without those for movements', async () => {
    const { names } = system.topics;
    expect(tekil('kafka-acls', '--group', 'secured-venue').split('\n')).toEqual(
      expect.arrayContaining([
        `User:tekil-orders  topic ${names.operatorActions}: describe, describe configs, read, write`,
        `User:tekil-orders  group ${readerGroupsOf(names.operatorActions)}*: read, delete`,
      ]),
    );
    await removeMovements();
    venue = await startServedVenue(system.topics, serversOf('tekil-venue-adapter'), 'secured-venue', 'SIM', {
      rate: '0.05',
      currency: 'USD',
    });
    const [gate] = await Promise.all([
      ...(['quote-health', 'order-api', 'order-worker'] as const).map((name) =>
        system.start(name, { ...env, ...kafkaUser('tekil-orders') }),
      ),
      system.start('fill-bridge', { ...env, ...kafkaUser('tekil-fill-bridge') }),
    ]);
    const expiry = await gate.metric('tekil_certificate_expiry_timestamp_seconds', {
      setting: 'GATE_TLS_CERT_FILE',
    });
    expect(expiry * 1_000).toBe(Date.parse(new X509Certificate(readFileSync(certificates.cert)).validTo));
    const { pool } = system.database;
    const { key, keyId } = await createApiKey(pool, 'secured');
    const body = aBody();
    await waitFor('an accepted order', async () => (await submit(key, body)) === '201');
    await waitFor('the fill', async () => {
      const { rows } = await pool.query<{ status: string }>('select status from orders where symbol = $1', [
        SYMBOL,
      ]);
      return rows[0]?.status === 'FILLED';
    });
    // What a restarted order-api needs to find out that the database is old.
    const { brokers, tls, login } = serversOf('tekil-orders');
    const kafka = createKafka(
      { brokers, tls, login, clientId: 'orders', requestTimeoutMs: 5_000 },
      silentLogger(),
    );
    await waitFor(
      'the events',
      async () => (await readLast(kafka, names.orderEvents, publishedEvent)).length > 0,
    );
    await revokeApiKey(pool, keyId, TESTER);
    await waitFor('the revocation', async () => {
      const actions = await readLast(kafka, names.operatorActions, publishedAction);
      return actions.some(({ subject }) => subject.includes(keyId));
    });
  });

  test('its fee waits until an administrator allows movements, and nothing has to be restarted', async () => {
    const { names, prefix } = system.topics;
    const { pool, url } = system.database;
    const run = async (command: string, user: string): Promise<string> => {
      const settings = {
        ...system.env,
        ...env,
        ...kafkaUser(user),
        DATABASE_URL: url,
        TEMPORAL_SCHEDULE_PREFIX: prefix,
      };
      const main = join(packageRoot(), 'dist', 'src', 'cli', 'main.js');
      const ran = promisify(execFile)(process.execPath, [main, command], {
        env: { ...process.env, ...settings },
      });
      // A single broker is unsafe, which the exit code of `status` says.
      return (await ran.catch((error: unknown) => error as { stdout: string })).stdout;
    };
    expect(await run('bootstrap', 'tekil-orders')).toContain('Kafka are ready');
    const lines = [
      /^ok +Kafka +has all topics for orders/m,
      /^UNSAFE +Kafka +fees .* wait for \S+movements/m,
      /^ok +fill-bridge/m,
      /^ok +stores/m,
    ];
    await waitFor('a status whose checks answer in time', async () => {
      const status = await run('status', 'tekil-orders');
      return lines.every((line) => line.test(status));
    });
    expect(await system.topics.admin.listTopics()).not.toContain(names.movements);
    expect(await balancesOf(pool, 'secured')).toEqual({});
    await venue.checks.kafka();

    await run('bootstrap', 'admin');
    await withTemporal(loadConfig(system.env), silentLogger(), async (client) => {
      for (const { id } of await readSchedules(client, prefix)) await client.schedule.getHandle(id).delete();
    });
    tekil('kafka-acls', '--group', 'secured-venue');
    await waitFor('the fee', async () => (await balancesOf(pool, 'secured'))['USD'] === '-0.5');
  });

  test('these rights show a lost movement, and a forbidden topic or group holds up nothing', async () => {
    const backup = await createTestDatabase();
    const isLostFor = (user: string, change = {}) =>
      isMovementMissing({
        pool: backup.pool,
        kafka: createKafka({ ...serversOf(user), clientId: user, requestTimeoutMs: 20_000 }, silentLogger()),
        executionFeeds: executionFeeds(loadConfig(system.env)).map((feed) => ({ ...feed, ...change })),
      });
    try {
      await waitFor('the loss', () => isLostFor('tekil-orders'));
      expect([
        await isLostFor('tekil-orders', { groupId: 'forbidden' }),
        await isLostFor('stranger'),
      ]).toEqual([false, false]);
    } finally {
      await backup.drop();
    }
  });

  test('a further venue trades with a Kafka user of its own', async () => {
    tekil('kafka-acls', '--venue', 'b', '--venue-adapter', 'User:adapter-b', '--group', 'secured-b');
    const servers = { ...serversOf('adapter-b'), topicPrefix: `${system.topics.prefix}b.` };
    const further = await startServedVenue(system.topics, servers, 'secured-b', 'B');
    try {
      const { pool } = system.database;
      const { key } = await createApiKey(pool, 'routed');
      await applyRuleChange(pool, { accountId: 'routed', venues: ['b'], reason: 'a test' }, 'ann');
      expect(await submit(key, aBody())).toBe('201');
      await waitFor(
        'the fill',
        async () => (await pool.query(`select from fills where source = 'B'`)).rowCount === 1,
      );
    } finally {
      await further.stop();
    }
  });

  test('tekil adapter-check reaches the venue adapter with the same settings', async () => {
    // The test orders need an administrator, or a user that may write commands and read executions.
    const { stdout } = await promisify(execFile)(
      process.execPath,
      [
        join(packageRoot(), 'dist', 'src', 'cli', 'main.js'),
        'adapter-check',
        '--silence',
        '300',
        '--trade-for-real',
      ],
      {
        env: {
          ...process.env,
          ...system.env,
          ...env,
          ...kafkaUser('admin'),
          DATABASE_URL: system.database.url,
        },
      },
    );
    expect(stdout).toContain('the venue adapter fulfils all duties');
  });

  test("fill-relay and try-decoder work with their rights, which only read the firm's topic", async () => {
    const firm = await createFirmTopic(system.topics, 1);
    const run = async (user: string, ...args: string[]) => {
      const main = join(packageRoot(), 'dist', 'src', 'cli', 'main.js');
      const settings = { ...system.env, ...env, ...kafkaUser(user), FILL_TOPIC: firm.topic };
      return (await promisify(execFile)(process.execPath, [main, ...args], { env: settings })).stdout;
    };
    const granted = await run('admin', 'kafka-acls', '--fill-relay', 'User:relay');
    expect(granted).toContain(`User:relay  topic ${firm.topic}: read\n`);
    const producer = createAcknowledgedProducer(system.topics.kafka, 30_000);
    await producer.send(firm.topic, [{ value: aTrade(0) }]);
    await producer.close();
    await firm.startRelay({ ...env, ...kafkaUser('relay') });
    try {
      await firm.awaitEnd();
    } finally {
      await firm.killRelays();
    }
    const tried = await run(
      'relay',
      'executions',
      'try-decoder',
      '--decoder',
      'docs/examples/json-fills.mjs',
    );
    expect(tried).toMatch(/^0:0 {2}execution/);
  });

  test.each(['stranger', 'adapter-b'])('the Kafka user %s can report no fill of main', async (user) => {
    const options = { ...serversOf(user), clientId: user, requestTimeoutMs: 5_000 };
    const stranger = createKafka(options, silentLogger());
    const producer = createAcknowledgedProducer(stranger, 10_000);
    await expect(producer.send(system.topics.names.executions, [{ value: '{}' }])).rejects.toThrow();
    await producer.close();
  });

  test('a Kafka client reads the file with its password for each login', async () => {
    const file = join(dataDir, 'kafka-password');
    writeFileSync(file, 'an old password\n');
    const login = { KAFKA_SASL_USERNAME: 'admin', KAFKA_SASL_PASSWORD_FILE: file };
    const logger = silentLogger();
    const warn = jest.spyOn(logger, 'warn');
    const admin = createKafkaClient(loadConfig({ ...env, ...login }), logger, 'admin').admin();
    await expect(admin.connect()).rejects.toThrow(/authentication failed/i);
    expect(warn.mock.calls.flat()).toContainEqual(
      expect.objectContaining({ hint: expect.stringContaining(file) as string }),
    );
    writeFileSync(file, `${PASSWORD}\n`);
    await admin.connect();
    await admin.disconnect();
  });

  test('the database user of the processes can neither delete fills nor change tables', async () => {
    const client = new Client({ connectionString: env['DATABASE_URL'] });
    await client.connect();
    for (const statement of [
      'delete from fills',
      'alter table fills add column x text',
      'create table x ()',
    ]) {
      await expect(client.query(statement)).rejects.toThrow(/permission denied|must be owner/);
    }
    await client.end();
  });

  test('the database refuses the same user without TLS', async () => {
    const url = new URL(env['DATABASE_URL']!);
    url.search = '';
    const client = new Client({ connectionString: url.href });
    await expect(client.connect()).rejects.toThrow(/no encryption/);
  });
});

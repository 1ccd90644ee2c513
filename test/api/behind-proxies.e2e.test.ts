import { databaseFault } from '../../src/db/errors';
import { migrate } from '../../src/db/migrations';
import { createPool } from '../../src/db/pool';
import { requireSessionPooling } from '../../src/db/session-pooling';
import { silentLogger } from '../../src/platform/logger';
import { serverAddress } from '../support/environment';
import { anEvent } from '../support/execution-events';
import { startPgBouncer, type PgBouncer } from '../database/pgbouncer';
import { aBody, startSystem, SYMBOL, type TestSystem } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { createEmptyDatabase } from '../support/test-database';
import { giveUncheckedTerms } from '../support/unchecked';
import { waitFor } from '../support/wait-for';
import { describeWith, testWith } from '../support/outside';

/** The time for which Google Cloud's load balancer keeps an idle connection is 600 seconds. */
const KEEP_ALIVE_SECONDS = 610;

describeWith('pgbouncer')('the whole system behind proxies', () => {
  let pooler: PgBouncer;
  let system: TestSystem;
  beforeAll(async () => {
    pooler = await startPgBouncer('session');
    const database = await createEmptyDatabase();
    await migrate({ connectionString: pooler.through(database.url) }, silentLogger());
    system = await startSystem({
      services: ['order-api', 'order-worker', 'quote-health', 'fill-bridge'],
      env: { HTTP_KEEP_ALIVE_MS: String(KEEP_ALIVE_SECONDS * 1_000) },
      through: pooler.through,
      database,
    });
  });
  afterAll(async () => {
    await system.stop();
    await pooler.stop();
  });

  test('accepts, fills and answers an order if PgBouncer lets clients keep their connections', async () => {
    const client = await system.client();
    await giveUncheckedTerms(system.database.pool, client.accountId);
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    const order = { accountId: client.accountId, clientOrderId: body.clientOrderId };
    await system.venue.report(anEvent({ ...order, symbol: SYMBOL, quantity: '10' }));
    await waitFor('the fill', async () => {
      const { json } = await client.request('GET', `/v1/orders/${body.clientOrderId}`);
      return json['status'] === 'FILLED';
    });
    expect(await client.submit(body)).toMatchObject({ status: 201, replayed: true });
  });

  test('keeps idle HTTP connections for longer than a load balancer, if it is told to', async () => {
    const { apiUrl, env } = system;
    for (const url of [apiUrl, env['QUOTE_GATE_URL']!]) {
      const response = await fetch(url);
      expect(response.headers.get('keep-alive')).toBe(`timeout=${KEEP_ALIVE_SECONDS}`);
      await response.text();
    }
  });
});

testWith('pgbouncer')(
  'Tekil refuses to run if PgBouncer gives each transaction another connection',
  async () => {
    const pooler = await startPgBouncer('transaction');
    const pool = createPool(
      {
        connectionString: pooler.through(serverAddress('DATABASE_URL')),
        size: 1,
        statementTimeoutMs: 5_000,
        connectTimeoutMs: 5_000,
        applicationName: 'test',
      },
      silentLogger(),
    );
    await expect(requireSessionPooling(pool)).rejects.toThrow('pool_mode = session');
    await pool.end();
    await pooler.stop();
  },
);

testWith('pgbouncer')('a server that goes away behind PgBouncer is an outage', async () => {
  const url = new URL(serverAddress('DATABASE_URL'));
  const relay = await startTcpRelay(Number(url.port));
  url.port = String(relay.port);
  const pooler = await startPgBouncer('session', url.href);
  const limits = { size: 1, statementTimeoutMs: 20_000, connectTimeoutMs: 20_000 };
  const pool = createPool(
    { connectionString: pooler.through(url.href), applicationName: 'test', ...limits },
    silentLogger(),
  );
  try {
    const connection = await pool.connect();
    const failing = connection.query('select pg_sleep(10)').catch((error: unknown) => error);
    relay.turn('off');
    const error = await failing;
    connection.release(true);
    expect([error, databaseFault(error)]).toMatchObject([{ code: '08P01' }, 'unreachable']);
  } finally {
    await Promise.all([pool.end(), pooler.stop(), relay.stop()]);
  }
});

import { loadConfig } from '../../src/config/config';
import { connectionsOf } from '../../src/services/shared/connection-budget';
import { readPage } from '../support/documentation';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type TestSystem } from '../support/system';
import { startTcpRelay } from '../support/tcp-relay';
import { waitFor } from '../support/wait-for';

let system: TestSystem;
beforeAll(async () => {
  system = await startSystem({ services: ['quote-health'] });
});
afterAll(() => system.stop());

test('the pools of each program add up to what the warning and the manual count', async () => {
  const size = loadConfig(system.env).DATABASE_POOL_SIZE;
  const budget = connectionsOf(size);
  const manual = readPage('docs/processes.md');
  const env = {
    CONSOLE_PORT: String(await freeTestPort()),
    // It takes one more connection. Any address that answers will do.
    VENUE_HEALTH_URLS: `main=${system.env['QUOTE_GATE_URL']}/v1/gate/EURUSD`,
  };
  for (const name of ['order-api', 'order-worker', 'fill-bridge', 'console'] as const) {
    const service = await system.start(name, env);
    const logged = await waitFor('the log', () => /"maxDatabaseConnections":(\d+)/.exec(service.log())?.[1]);
    await service.kill();
    const documented = new RegExp(String.raw`\| \`${name}\` +\|[^|]+\| (\d+) `).exec(manual)?.[1];
    expect([name, logged, documented]).toEqual([name, String(budget[name]), logged]);
  }
  const twice = budget['order-api'] + budget['order-worker'] + budget['fill-bridge'];
  const probes = 7 * 2;
  expect(manual).toContain(`one console need ${2 * twice + budget.console + probes} with their probes`);
});

test('an order-api without Temporal leaves its requests to one with it; if none has it, all answer cancels and retries', async () => {
  const port = Number(serverAddress('TEMPORAL_ADDRESS').split(':').at(-1));
  const [line, otherLine] = await Promise.all([startTcpRelay(port), startTcpRelay(port)]);
  const [api, other, client] = await Promise.all([
    system.start('order-api', {
      TEMPORAL_ADDRESS: `127.0.0.1:${line.port}`,
      TEMPORAL_RPC_TIMEOUT_MS: '3000',
    }),
    system.start('order-api', {
      TEMPORAL_ADDRESS: `127.0.0.1:${otherLine.port}`,
      TEMPORAL_RPC_TIMEOUT_MS: '3000',
      API_PORT: String(await freeTestPort()),
    }),
    system.client(),
  ]);
  const statusOf = async ({ adminPort }: ServiceProcess) =>
    (await fetch(`http://127.0.0.1:${adminPort}/readyz`)).status;
  const awaitReadiness = (...statuses: number[]) =>
    waitFor(
      `/readyz to answer ${statuses.join()}`,
      async () => (await Promise.all([api, other].map(statusOf))).join() === statuses.join(),
    );
  try {
    const order = aBody({ type: 'limit', limitPrice: '1' });
    await waitFor('the order', async () => (await client.submit(order)).status === 201);
    await system.venue.awaitCommand(order.clientOrderId, 'NEW_ORDER');

    line.turn('off');
    await awaitReadiness(503, 200);

    otherLine.turn('off');
    await awaitReadiness(200, 200);
    expect(await client.submit(order)).toMatchObject({ status: 201, replayed: true });
    expect(await client.request('POST', `/v1/orders/${order.clientOrderId}/cancel`)).toMatchObject({
      status: 202,
    });

    line.turn('on');
    await awaitReadiness(200, 503);

    api.freeze();
    await waitFor(
      'the other to stop counting on a frozen process',
      async () => (await statusOf(other)) === 200,
    );
  } finally {
    await Promise.all([api.kill(), other.kill(), line.stop(), otherLine.stop()]);
  }
});

test('an order-api whose main pool is full stays ready, but not one without its database', async () => {
  const size = 4;
  const url = new URL(system.database.url);
  const line = await startTcpRelay(Number(url.port));
  url.port = String(line.port);
  const [api, client] = await Promise.all([
    system.start('order-api', {
      DATABASE_URL: url.href,
      DATABASE_POOL_SIZE: String(size),
      DATABASE_STATEMENT_TIMEOUT_MS: '300000',
    }),
    system.client(),
  ]);
  const readiness = async () => {
    const response = await fetch(`http://127.0.0.1:${api.adminPort}/readyz`);
    return { status: response.status, ...((await response.json()) as { failing: object }) };
  };
  const holder = await system.database.pool.connect();
  try {
    await holder.query('begin; set local idle_in_transaction_session_timeout = 0; lock table orders');
    await waitFor('every connection of the main pool to wait for the lock', async () => {
      const { rowCount } = await system.database.pool.query(`
        select from pg_stat_activity
        where datname = current_database() and application_name = 'tekil order-api' and wait_event_type = 'Lock'`);
      if (rowCount === size) return true;
      client.request('GET', `/v1/orders/${aBody().clientOrderId}`).catch(() => undefined);
      return false;
    });
    // A stall of the machine can fail a single check.
    await waitFor('it to be ready', async () => (await readiness()).status === 200);

    line.turn('off');
    expect(await readiness()).toMatchObject({
      status: 503,
      failing: { database: expect.any(String) as string },
    });
  } finally {
    holder.release(true);
    await Promise.all([api.kill(), line.stop()]);
  }
});

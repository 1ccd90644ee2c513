import { Client } from 'pg';
import { loadConfig } from '../../src/config/config';
import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { storeOrder } from '../../src/db/orders/accept-order';
import { registerVenues, requireAllVenues } from '../../src/db/venues/register-venues';
import { claimSources } from '../../src/db/venues/venue-sources';
import { changeVenue, listVenueNames, listVenues } from '../../src/db/venues/venues';
import { inTransaction } from '../../src/db/transaction';
import { hashExecution } from '../../src/domain/content-hash';
import { startAdminServer } from '../../src/platform/admin-server';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { planByKey } from '../../src/platform/postgres-pool';
import { startTask } from '../../src/services/tasks/start-task';
import type { TaskTurn } from '../../src/services/tasks/task';
import { venueHealth } from '../../src/services/tasks/venue-health';
import { anOrder, startHttpApi, type HttpApi } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo } from '../support/orders';
import { waitFor } from '../support/wait-for';
import { aRoutedAccount, RoutedAccount } from './routed-account';

/** Version 0.3.0 has produced these texts for the same order, with more statements than these. */
const RELEASED = {
  hash: 'bb2116a2f2ba1a703c3f1556ecad39b0bd1dc496338c547b464aef1bdc1b920a',
  answer:
    '{"accountId":"acme","clientOrderId":"one","symbol":"EURUSD","side":"buy","quantity":"10","type":"market","timeInForce":"gtc","status":"PENDING_NEW","cumulativeQuantity":"0","averagePrice":null,"overfilled":false,"attention":null,"acceptedAt":"…","updatedAt":"…"}',
  filled:
    '{"accountId":"acme","clientOrderId":"one","symbol":"EURUSD","side":"buy","quantity":"10","type":"market","timeInForce":"gtc","status":"FILLED","cumulativeQuantity":"10","averagePrice":"1.1","overfilled":false,"attention":null,"acceptedAt":"…","updatedAt":"…"}',
  rule: '{"accountId":null,"symbol":null,"state":"ACTIVE","stateReason":null,"maxOrderQuantity":"100000000","maxOrderValue":null,"valueCurrency":null,"maxPriceDistance":"75","maxPriceDifference":null,"maxOpenQuantity":null,"maxPosition":null,"maxOpenOrders":null,"exceptions":[],"reason":"default","changedBy":"tekil","changedAt":"…"}',
  statements: [
    'insert-order',
    'acknowledge-orders',
    'begin lock-orders claim-executions lock-position create-position lock-position insert-fills',
    'update-position update-order commit',
  ].join(' '),
};

const withoutTimes = ({ body }: { readonly body: string }) =>
  body.replaceAll(/\d{4}-[\d-]{5}T[\d:]{8}\.\d{6}Z/g, '…');

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
});
afterAll(() => api.stop());

describe('with one venue', () => {
  test('an order has the answers of version 0.3.0, and costs no further statement', async () => {
    const { pool } = api;
    const order = anOrderCommand({ accountId: 'acme', clientOrderId: 'one' });
    const spy = jest.spyOn(Client.prototype, 'query');
    const { answer, result } = await storeOrder(pool, order, {});
    await applyAcknowledgements(pool, [hashExecution(anExecutionOf(order, 'NEW'))]);
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '10' }));
    const statements = spy.mock.calls.map(([query]) => (query as { name?: string }).name ?? query);
    spy.mockRestore();
    // The planner's settings are sent together with `begin`.
    expect(statements.join(' ').replaceAll(`; ${planByKey('local')}`, '')).toBe(RELEASED.statements);
    expect([order.requestHash, withoutTimes(answer!)]).toEqual([RELEASED.hash, RELEASED.answer]);
    expect(result).toStrictEqual({ outcome: 'accepted', status: 'PENDING_NEW', parkedExecutions: false });
    const [client, observer] = [await api.client('acme'), await api.client('desk', 'observer')];
    expect(withoutTimes(await client.get('/v1/orders/one'))).toBe(RELEASED.filled);
    expect(withoutTimes(await observer.get('/v1/operator/trading-rules'))).toBe(
      `{"rules":[${RELEASED.rule}]}`,
    );
    expect((await client.get('/v1/orders/one/events')).body).toContain('"type":"ACCEPTED","detail":{},');
    expect((await observer.get('/v1/operator/positions/acme/EURUSD')).json).not.toHaveProperty('venues');
    expect(await client.submit(anOrder({ venue: 'main' }))).toMatchObject({
      status: 400,
      json: { errors: [{ field: 'venue' }] },
    });
  });

  test('the orders of an account do not wait for each other', async () => {
    const account = new RoutedAccount(api.pool);
    await inTransaction(api.pool, async (connection) => {
      await storeOrder(connection, anOrderCommand({ accountId: account.accountId }), {});
      expect(await account.route()).toBe('no route');
    });
  });

  test('its halt refuses orders and larger replacements', async () => {
    const account = new RoutedAccount(api.pool);
    const order = await account.accepted({});
    await changeVenue(api.pool, 'main', { state: 'HALTED', reason: 'a test' }, 'ann');
    expect(await account.route()).toBe('VENUE_UNAVAILABLE: main is halted (a test)');
    expect(await account.replace(order, { quantity: '11' })).toMatchObject({ status: 'REFUSED' });
    expect(await account.replace(order, { quantity: '9' })).toMatchObject({ status: 'PENDING' });
    await changeVenue(api.pool, 'main', { state: 'ACTIVE', reason: 'a test' }, 'ann');
  });

  test('orders are refused while none of its addresses says that it can trade', async () => {
    const parts = { logger: silentLogger(), metrics: createMetrics() };
    const lifecycle = new Lifecycle(parts.logger);
    let isOpen = false;
    const tradingChecks = {
      schedule: () => (isOpen ? Promise.resolve() : Promise.reject(new Error('closed'))),
    };
    const adapter = await startAdminServer({
      host: '127.0.0.1',
      port: 0,
      checks: {},
      tradingChecks,
      ...parts,
    });
    lifecycle.started('adapter', () => adapter.close());
    const url = `http://127.0.0.1:${adapter.port}`;
    const config = loadConfig({
      ...process.env,
      DATABASE_URL: api.pool.options.connectionString,
      VENUE_HEALTH_URLS: `main=${url}/none,main=${url}/readyz`,
    });
    const { create } = venueHealth as { create: (parts: object) => TaskTurn };
    const check = create({ ...parts, config, pool: api.pool, venue: 'main' });
    startTask(lifecycle, parts, 'venue_health', check, { ...venueHealth, pauseMs: 10 });
    const routeWhen = async (health: string): Promise<string> => {
      await waitFor(health, async () => (await listVenues(api.pool))[0]?.health === health);
      return new RoutedAccount(api.pool).route();
    };
    try {
      expect(await routeWhen('down')).toBe('VENUE_UNAVAILABLE: main is down');
      expect((await fetch(`${url}/readyz`)).status).toBe(200);
      isOpen = true;
      expect(await routeWhen('up')).toBe('no route');
    } finally {
      await lifecycle.stop();
    }
  });
});

test('a further venue gets no source of main, and can only be removed when it is not in use', async () => {
  const { pool } = api;
  const early = await anAcceptedOrder(pool);
  await applyTo(pool, early, anExecutionOf(early, 'NEW', { source: 'OLD' }), anExecutionOf(early, 'FILL'));
  const account = await aRoutedAccount(pool);
  expect(Object.fromEntries(await claimSources(pool, 'b', ['OLD', 'TEST', 'NEW']))).toEqual({
    OLD: 'main',
    TEST: 'main',
    NEW: 'b',
  });
  await expect(requireAllVenues(pool, ['c'])).rejects.toThrow('VENUES must contain b');
  const order = await account.accepted({ venue: 'b' });
  await expect(registerVenues(pool)).rejects.toThrow('VENUES must contain b, which has open orders');
  await applyTo(pool, order, anExecutionOf(order, 'FILL', { source: 'B', quantity: '10' }));
  await expect(registerVenues(pool)).rejects.toThrow('holds positions');
  await account.trade('b', -10);
  await expect(registerVenues(pool)).rejects.toThrow('is listed in a trading rule');
  await account.setRule({ venues: null });
  await registerVenues(pool);
  expect(await listVenueNames(pool)).toEqual(['main']);
  const { accountId, ...retry } = order.request;
  expect(await (await api.client(accountId)).submit(retry)).toMatchObject({
    status: 201,
    json: { venue: 'b' },
  });
});

import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { storeOrder } from '../../src/db/orders/accept-order';
import { endOrder } from '../../src/db/executions/end-order';
import { findOrder } from '../../src/db/orders/orders';
import type { Pool } from '../../src/db/pool';
import { findPosition } from '../../src/db/positions/positions';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { changeVenue, recordVenueHealth } from '../../src/db/venues/venues';
import { hashExecution } from '../../src/domain/content-hash';
import type { TradingState } from '../../src/domain/trading-rules';
import { TESTER } from '../support/author';
import { anOrder, startHttpApi, type HttpApi } from '../support/http-api';
import { anExecutionOf, anOrderCommand, applyTo, keyOf, verdictsOf } from '../support/orders';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { aRoutedAccount, sell, type RoutedAccount } from './routed-account';

let api: HttpApi;
let pool: Pool;
let account: RoutedAccount;

beforeAll(async () => {
  api = await startHttpApi();
  ({ pool } = api);
});
afterAll(() => api.stop());
beforeEach(async () => {
  account = await aRoutedAccount(pool);
});

const setState = (venue: string, state: TradingState) =>
  changeVenue(pool, venue, { state, reason: 'a test' }, 'ann');

/** Starts something while the transaction of an order is open, and requires that it waits for it. */
async function duringOrder<T>(change: object, other: () => Promise<T>): Promise<T> {
  const { waiting } = await inTransaction(pool, async (connection) => {
    await storeOrder(connection, anOrderCommand({ accountId: account.accountId, ...change }), {});
    const started = other();
    await waitFor('a wait for the order', async () => (await countLockWaits(pool)) > 0);
    return { waiting: started };
  });
  return waiting;
}

describe('an order that opens a position', () => {
  test('follows the most specific list, and goes to main if no rule has one', async () => {
    const symbol = 'USDCHF';
    await changeTradingRule(pool, { symbol, venues: ['b'], reason: 'only there' }, 'ann');
    expect(await account.route({ symbol })).toBe('main by rule');
    await account.setRule({ venues: null });
    expect([await account.route({ symbol }), await account.route()]).toEqual(['b by rule', 'main by rule']);
    expect(await account.route({ venue: 'b' })).toBe(
      'VENUE_UNAVAILABLE: b is not listed for this account and symbol',
    );
    await account.setRule({ symbol, venues: ['main'] });
    await account.setRule({ symbol, maxOpenOrders: 9 });
    expect(await account.route({ symbol })).toBe('main by rule');
  });

  test('fails over unless it requests a venue, and its answer stays when the venue is back', async () => {
    const client = await api.client(account.accountId);
    const orders = [anOrder(), anOrder({ venue: 'main' })];
    await recordVenueHealth(pool, 'main', false);
    const answers = await Promise.all(orders.map((order) => client.submit(order)));
    const route = { venue: 'b', routedBy: 'failover' };
    expect(answers).toMatchObject([
      { status: 201, json: route },
      { status: 409, json: { code: 'VENUE_UNAVAILABLE', reason: 'main is down' } },
    ]);
    await recordVenueHealth(pool, 'main', true);
    for (const [index, order] of orders.entries())
      expect((await client.submit(order)).body).toBe(answers[index]!.body);
    const path = `/v1/orders/${orders[0]!.clientOrderId}`;
    expect((await client.get(path)).body).toBe(answers[0]!.body);
    expect((await client.get(`${path}/events`)).json).toMatchObject({
      events: [{ type: 'ACCEPTED', detail: route }],
    });
  });

  test('is told the obstacle of each venue, until a result that nobody renews has expired', async () => {
    await setState('main', 'HALTED');
    await recordVenueHealth(pool, 'b', false);
    expect(await account.route()).toBe('VENUE_UNAVAILABLE: main is halted (a test); b is down');
    await pool.query(`update venues set checked_at = checked_at - interval '61 seconds'`);
    expect(await account.route()).toBe('b by failover');
    await recordVenueHealth(pool, 'b', false);
    expect(await account.route()).toContain('b is down');
  });

  test('with a stop price only goes to a venue that takes stop orders', async () => {
    await pool.query(`
      insert into instruments (symbol, base_currency, quote_currency, lot_size, tick_size, min_quantity, max_quantity, stop_orders)
      values ('EURUSD', 'EUR', 'USD', 1, 0.1, 1, 1000, 'stop')`);
    await account.setRule({ venues: ['b', 'main'] });
    const before = await account.route({ stopPrice: '1.1' });
    await changeVenue(pool, 'b', { stopOrders: true, reason: 'certified' }, 'ann');
    const after = await account.route({ stopPrice: '1.1' });
    await pool.query('delete from instruments');
    expect([before, after]).toEqual(['main by failover', 'b by rule']);
  });

  test('is stored before the halt of its venue returns', async () => {
    expect(await duringOrder({}, () => setState('main', 'HALTED'))).toMatchObject({ state: 'HALTED' });
    expect(await account.route()).toBe('b by failover');
  });
});

describe('a requested venue', () => {
  test.each([
    [{}, { venue: 'main' }],
    [{ venue: 'main' }, {}],
    [{ venue: 'b' }, { venue: 'main' }],
  ])('is a part of the request: %j is not retried by %j', async (first, second) => {
    const client = await api.client(account.accountId);
    const order = anOrder();
    expect((await client.submit({ ...order, ...first })).status).toBe(201);
    expect(await client.submit({ ...order, ...second })).toMatchObject({
      status: 422,
      json: { fields: ['venue'] },
    });
  });

  test.each(['c', 'B', '', 'b"', 1, null])('%j is invalid, and leaves the key unused', async (venue) => {
    const client = await api.client(account.accountId);
    const order = anOrder();
    expect(await client.submit({ ...order, venue })).toMatchObject({
      status: 400,
      json: { errors: [{ field: 'venue' }] },
    });
    expect((await client.submit(order)).status).toBe(201);
  });
});

describe('an order that reduces a position', () => {
  test('never closes the same quantity as another one at the same time', async () => {
    await account.trade('main', 50);
    await account.trade('b', 50);
    expect(await duringOrder(sell(50), () => account.route(sell(50)))).toBe('b by position');
    expect(await account.route(sell(50))).toBe('main by position');
  });

  test('must name its venue if none holds enough, and P&L is that of the net position', async () => {
    account.quote = { ...account.quote, bid: 10, ask: 10.5 };
    account.quote = { ...account.quote, bid: 10, ask: 10 };
    await account.trade('main', 60, { price: '10' });
    await account.trade('b', 40, { price: '11' });
    const client = await api.client(account.accountId);
    const venues = [
      { venue: 'main', quantity: '60' },
      { venue: 'b', quantity: '40' },
    ];
    expect((await client.submit(anOrder(sell(100)))).json).toMatchObject({ code: 'VENUE_REQUIRED', venues });
    expect((await client.get('/v1/positions/EURUSD/venues')).json).toEqual({ venues });
    const { order } = await account.trade('b', -40, { price: '12' });
    expect(await account.held()).toEqual(['60', '0']);
    expect(await findPosition(pool, order.request)).toMatchObject({
      averagePrice: '10.4',
      realisedProfit: '64',
    });
  });

  test.each([100, -100])('of %i never fails over to a venue that holds nothing', async (held) => {
    await account.trade('b', held);
    const side = held > 0 ? 'sell' : 'buy';
    await recordVenueHealth(pool, 'b', false);
    expect(await account.route({ side, quantity: '100' })).toBe(
      'VENUE_UNAVAILABLE: b holds the position and is down',
    );
    await recordVenueHealth(pool, 'b', true);
    expect(await account.route({ side, quantity: '150' })).toBe('b by position');
  });

  test('can use a venue that is neither active nor listed, but not for more than it holds', async () => {
    await account.trade('b', 100);
    await account.setRule({ venues: ['main'] });
    await setState('b', 'REDUCE_ONLY');
    expect(await account.route(sell(101))).toContain('reduce a position there, by up to 100 ');
    const order = await account.accepted(sell(60));
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { source: 'B', quantity: '30' }));
    expect(await account.replace(order, { quantity: '101' })).toMatchObject({ status: 'REFUSED' });
    expect(await account.replace(order, { quantity: '100' })).toMatchObject({ status: 'PENDING' });
    expect(await account.route(sell(1))).toContain('reduce a position there, by up to 0 ');
  });

  test('is offered a part at a venue that may only reduce, unless other orders cover it', async () => {
    await account.trade('main', 60);
    await account.trade('b', 40);
    await setState('b', 'REDUCE_ONLY');
    const atMain = { venue: 'main', quantity: '60' };
    expect(await account.refused(sell(100))).toMatchObject({
      venues: [atMain, { venue: 'b', quantity: '40' }],
    });
    await account.accepted({ ...sell(40), venue: 'b' });
    expect(await account.refused(sell(100))).toMatchObject({ venues: [atMain] });
  });

  test('counts fills that the venue has announced but not reported', async () => {
    await account.trade('b', 100);
    const order = await account.accepted(sell(100));
    await applyTo(pool, order, anExecutionOf(order, 'CANCELLED', { source: 'B', cumulativeQuantity: '70' }));
    await account.trade('main', 1);
    expect(await account.refused(sell(31))).toMatchObject({ code: 'VENUE_REQUIRED' });
    expect(await account.route(sell(30))).toBe('b by position');
  });

  test.each([10, -10])('of %i stays at its venue although a resting order covers it', async (held) => {
    await account.trade('b', held);
    const closing = { side: held > 0 ? 'sell' : 'buy', quantity: '10' } as const;
    await account.accepted(closing);
    expect(await account.route(closing)).toBe('b by position');
    await recordVenueHealth(pool, 'b', false);
    expect(await account.route(closing)).toBe('VENUE_UNAVAILABLE: b holds the position and is down');
  });
});

describe('limits', () => {
  test('apply to the net position', async () => {
    await account.setRule({ maxPosition: '100' });
    await account.trade('main', 70);
    expect(await account.refused({ quantity: '40', venue: 'b' })).toMatchObject({
      code: 'LIMIT_EXCEEDED',
      allowedQuantity: '30',
    });
  });

  test.each([
    [70, 20, '20'],
    [-70, 100, '30'],
  ])('with %i at main and %i at b exempt a sell of %s at b', async (atMain, atB, allowedQuantity) => {
    await account.trade('main', atMain);
    await account.trade('b', atB);
    await account.setRule({ maxOrderQuantity: '5' });
    expect(await account.refused({ ...sell(31), venue: 'b' })).toMatchObject({ allowedQuantity });
    expect(await account.route({ side: 'sell', quantity: allowedQuantity, venue: 'b' })).toBe('b by request');
  });
});

describe.each([
  ['main', 'B'],
  ['b', 'MAIN'],
  ['b', 'UNKNOWN'],
])('for an order at %s, a report of the source %s', (venue, source) => {
  test.each(['NEW', 'FILL', 'CANCELLED'] as const)('is quarantined: %s', async (type) => {
    const order = await account.accepted({ venue });
    const outcome = await applyTo(pool, order, anExecutionOf(order, type, { source }));
    expect(outcome.result).toMatchObject({
      status: 'PENDING_NEW',
      needsAttention: true,
      foreignSources: [source],
    });
    expect(
      await listSetAside(pool, { accountId: account.accountId, decided: false, limit: 9 }),
    ).toMatchObject([
      { reason: 'wrong_order', detail: expect.stringContaining(`but the order is at ${venue}`) as string },
    ]);
  });

  test('is no acknowledgement', async () => {
    const order = await account.accepted({ venue });
    const acknowledge = (by: string) =>
      applyAcknowledgements(pool, [hashExecution(anExecutionOf(order, 'NEW', { source: by }))]);
    expect([(await acknowledge(source)).size, (await acknowledge(venue.toUpperCase())).size]).toEqual([0, 1]);
  });

  test('is quarantined if it was parked', async () => {
    const order = anOrderCommand({ accountId: account.accountId, venue });
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { source }));
    await storeOrder(pool, order, {});
    expect(
      await verdictsOf(bookExecutions(pool, { ...keyOf(order), executions: [], includeParked: true })),
    ).toEqual(['wrong_order']);
  });
});

describe('an operator', () => {
  test('can end an order at any venue', async () => {
    const { request } = await account.accepted({ venue: 'b' });
    await pool.query(`update orders set status = 'UNACKNOWLEDGED' where account_id = $1`, [
      account.accountId,
    ]);
    await endOrder(pool, request, TESTER);
    expect(await findOrder(pool, request)).toMatchObject({ status: 'CANCELLED' });
  });

  test('sees the venues and the open orders of each', async () => {
    for (const venue of ['main', 'b', 'b']) await account.accepted({ venue });
    await recordVenueHealth(pool, 'b', false);
    const observer = await api.client('desk', 'observer');
    const count = async (query: string) => (await observer.get(`/v1/operator/cancel-all?${query}`)).json;
    expect(await count(`venue=b&accountId=${account.accountId}`)).toMatchObject({ openOrders: 2 });
    expect(await count('venue=c')).toMatchObject({
      detail: 'venue must name main or b; there is no venue c',
    });
    expect((await observer.get('/v1/operator/venues')).json['venues']).toMatchObject([
      { name: 'main', health: 'unknown', sources: ['MAIN'] },
      { name: 'b', health: 'down', openOrders: (await count('venue=b'))['openOrders'] },
    ]);
  });

  test('cannot list an unknown venue', async () => {
    await expect(account.setRule({ venues: ['b', 'c'] })).rejects.toMatchObject({ field: 'venues' });
  });
});

import { checkBackpressure } from '../../src/db/orders/late-orders';
import { EXECUTION_TYPES } from '../../src/domain/execution';
import { OrderQueue } from '../../src/http/orders/order-queue';
import { SharedReads } from '../../src/http/orders/shared-reads';
import { api, BRACKET, OCO, setup as openAccount, TWAP } from '../order-groups/played-venues';
import { anOrder, type HttpClient } from '../support/http-api';
import { anAcceptedOrder } from '../support/orders';
import { waitFor } from '../support/wait-for';

const LIMIT = 6;
const SHARE = LIMIT / 2;
const ORDER = { symbol: 'ACME', type: 'limit', limitPrice: '100', timeInForce: 'gtc' };

beforeEach(async () => {
  const orderQueue = new OrderQueue({ maxOrders: 100, acceptWindowMs: 600_000, maxWaitMs: 25_000 });
  Object.assign(api.deps, { orderQueue, reads: new SharedReads(api.deps.pool, LIMIT) });
  await api.pool.query(`
    delete from booking_heartbeats; delete from waiting_executions; update orders set accepted_at = now() - interval '1 day'`);
});

function setHeartbeat(secondsAgo: number, venue = 'main'): Promise<unknown> {
  return api.pool.query(
    `insert into booking_heartbeats values ($1, now() - $2::integer * interval '1 s')
     on conflict (venue) do update set beat_at = excluded.beat_at`,
    [venue, secondsAgo],
  );
}

function letExecutionsWait(
  { accountId }: HttpClient,
  orders: number,
  secondsAgo: number,
  type = 'FILL',
): Promise<unknown> {
  return api.pool.query(
    `insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution, noticed_at)
     select 'TEST', $4, $1 || n, '', $1, n, '{}', now() - $3::integer * interval '1 s' from generate_series(1, $2::integer) n`,
    [accountId, orders, secondsAgo, type],
  );
}

/** Sends orders one after the other, and returns how many were accepted. */
async function countAccepted(client: HttpClient, count: number): Promise<number> {
  const statuses: number[] = [];
  while (statuses.length < count) statuses.push((await client.submit(anOrder(ORDER))).status);
  expect(statuses.filter((status) => status !== 201 && status !== 503)).toEqual([]);
  return statuses.filter((status) => status === 201).length;
}

/** Stores one open order each for as many accounts as the limit allows. */
async function fillBacklog(count = LIMIT): Promise<void> {
  for (let order = 0; order < count; order += 1) await anAcceptedOrder(api.pool, { symbol: 'ACME' });
}

const state = async (): Promise<string> => (await checkBackpressure(api.pool, LIMIT)).detail;

describe('while fills are booked late', () => {
  test("the ticket's preview says whose orders would be refused", async () => {
    const [late, other, desk] = [
      await api.client(),
      await api.client(),
      await api.client('desk', 'observer'),
    ];
    await letExecutionsWait(late, SHARE, 10);
    const preview = async ({ accountId }: HttpClient) =>
      (await desk.get(`/v1/operator/allowed-quantity?accountId=${accountId}&symbol=ACME&side=buy`)).json;
    expect([await countAccepted(late, 1), await countAccepted(other, 1)]).toEqual([0, 1]);
    expect(await preview(late)).toEqual({ allowedQuantity: '0', code: 'OVERLOADED' });
    expect((await preview(other))['allowedQuantity']).not.toBe('0');
  });

  test('a bounded number of orders is accepted, and further ones are not started', async () => {
    await setHeartbeat(10);
    await fillBacklog(LIMIT - 1);
    const client = await api.client();
    expect(await state()).toBe('accepted: fills are booked late, so at most 6 may wait');
    expect(await countAccepted(client, 1)).toBe(1);
    const { length: starts } = api.workflows.starts;
    const refused = await client.submit(anOrder(ORDER));
    expect(refused).toMatchObject({
      status: 503,
      headers: { 'retry-after': '1' },
      json: { code: 'OVERLOADED' },
    });
    expect(refused.json['detail']).toContain('fills are booked late');
    expect(api.workflows.starts).toHaveLength(starts);
    expect(await checkBackpressure(api.pool, LIMIT)).toEqual({
      state: 'FAILED',
      detail: 'refused: fills are booked late',
      headline: 'New orders refused',
    });
  });

  test('orders that come at once keep to the bound', async () => {
    await setHeartbeat(10);
    const clients = await Promise.all(Array.from({ length: 5 }, () => api.client()));
    let release = (): void => undefined;
    const isReleased = new Promise<void>((resolve) => (release = resolve));
    const onStart = jest.spyOn(api.workflows, 'onStart').mockImplementation(async (command) => {
      await isReleased;
      return api.workflows.acceptHere(command);
    });
    const sent = clients.flatMap((client) => [1, 2, 3, 4].map(() => client.submit(anOrder(ORDER))));
    let answered = 0;
    for (const answer of sent) void answer.then(() => (answered += 1));
    await waitFor('the refusals', () => answered >= sent.length - LIMIT).finally(release);
    const statuses = (await Promise.all(sent)).map(({ status }) => status);
    onStart.mockRestore();
    expect(statuses.filter((status) => status === 201)).toHaveLength(LIMIT);
  });

  test('a retry is answered although its own order has just taken the last place', async () => {
    await setHeartbeat(10);
    await fillBacklog(LIMIT - 1);
    const [client, order] = [await api.client(), anOrder(ORDER)];
    const { reads, orderQueue } = api.deps;
    const key = { accountId: client.accountId, clientOrderId: order.clientOrderId };
    const unstored = await reads.findSubmission(key, api.deps.keyLookups);
    const first = await client.submit(order);
    // The retry's lookup has come just before the acceptance.
    await orderQueue.begin(key);
    jest.spyOn(reads, 'findSubmission').mockImplementationOnce(() => {
      orderQueue.end(key);
      return Promise.resolve(unstored);
    });
    expect(await client.submit(order)).toMatchObject({ status: 201, body: first.body });
  });

  test.each([
    ['decided', 201, '38'],
    ['in doubt', 202, '1'],
  ])(
    'beside an order of its batch that is %s, a refused one gets its wait',
    async (_, status, retryAfter) => {
      await setHeartbeat(10);
      await fillBacklog(LIMIT - 1);
      const { answerDeadlineMs, orderQueue } = api.deps;
      const next = jest.spyOn(orderQueue.retries, 'next').mockReturnValue(38_000);
      // An order that is accepted and answered within the other one's count of the backlog would be missing from it.
      const onStart = jest.spyOn(api.workflows, 'onStart').mockImplementation(async (command) => {
        await waitFor('the refusal', () => next.mock.calls.length > 0);
        return status === 202 ? 'elsewhere' : api.workflows.acceptHere(command);
      });
      if (status === 202) Object.assign(api.deps, { answerDeadlineMs: 200 });
      const [client, orders] = [await api.client(), [anOrder(ORDER), anOrder(ORDER)]];
      const body = JSON.stringify({ orders });
      const { json } = await client.call('POST', '/v1/orders/batch', {
        headers: { 'content-type': 'application/json' },
        body,
      });
      Object.assign(api.deps, { answerDeadlineMs });
      for (const spy of [next, onStart]) spy.mockRestore();
      const results = (json['results'] as { status: number }[]).toSorted((a, b) => a.status - b.status);
      expect(results).toMatchObject([{ status }, { status: 503, headers: { 'Retry-After': retryAfter } }]);
    },
  );

  test('an order is accepted again for each one that ends', async () => {
    await setHeartbeat(10);
    await fillBacklog();
    await api.pool.query(`update orders set status = 'CANCELLED' where id = (select max(id) from orders)`);
    expect(await countAccepted(await api.client(), 2)).toBe(1);
  });

  test('retries, cancels, exits and what only reduces go on, and groups that open do not', async () => {
    const { client, submit, post, hold } = await openAccount();
    await hold(1_000);
    const known = anOrder(ORDER);
    const first = await client.submit(known);
    await setHeartbeat(10);
    await fillBacklog();
    const reducing = anOrder({
      symbol: 'ACME',
      side: 'sell',
      type: 'market',
      timeInForce: 'day',
      limitPrice: undefined,
      reduceOnly: true,
    });
    const slices = { ...TWAP, groupId: 'r', side: 'sell', twap: { ...TWAP.twap, reduceOnly: true } };
    expect({
      order: (await client.submit(anOrder(ORDER))).status,
      bracket: (await submit(BRACKET)).status,
      twap: (await submit(TWAP)).status,
      retry: (await client.submit(known)).body === first.body,
      cancel: (await post(`/v1/orders/${known.clientOrderId}/cancel`)).status,
      exits: (await submit({ ...OCO, groupId: 'exits' })).status,
      reducing: (await client.submit(reducing)).status,
      reducingTwap: (await submit(slices)).status,
      close: (await post('/v1/positions/ACME/close', { closeId: 'c', quantity: '1' })).status,
    }).toEqual({
      ...{ order: 503, bracket: 503, twap: 503, retry: true, cancel: 202 },
      ...{ exits: 201, reducing: 201, reducingTwap: 201, close: 201 },
    });
  });

  test('one account gets half of the orders, and stops no other with more', async () => {
    const [flood, other] = [await api.client(), await api.client()];
    expect(await countAccepted(flood, 2 * LIMIT)).toBe(2 * LIMIT);
    await setHeartbeat(10);
    expect(await state()).toBe(`refused for ${flood.accountId}: fills are booked late`);
    expect([await countAccepted(flood, 1), await countAccepted(other, LIMIT)]).toEqual([0, SHARE]);
  });

  test('only for one account, the others go on', async () => {
    const [locked, other] = [await api.client(), await api.client()];
    await letExecutionsWait(locked, SHARE, 100);
    expect([await countAccepted(locked, 1), await countAccepted(other, 2 * LIMIT)]).toEqual([0, 2 * LIMIT]);
    expect(await state()).toBe(`refused for ${locked.accountId}: fills are booked late`);
  });
});

describe.each([
  ['resting orders', ORDER, ['FILL', 'REJECTED', 'BUST', 'CORRECT']],
  ['stops', { type: 'market', stopPrice: '200' }, ['FILL', 'REJECTED', 'BUST', 'CORRECT']],
  ['market orders', { type: 'market' }, EXECUTION_TYPES],
  ['immediate limit orders', { ...ORDER, timeInForce: 'ioc' }, EXECUTION_TYPES],
] as const)('late reports about many %s', (_, terms, refusing) => {
  test(`refuse their account only if they are ${refusing.join(', ')}`, async () => {
    const client = await api.client();
    for (let order = 1; order <= SHARE; order += 1)
      await anAcceptedOrder(api.pool, {
        symbol: 'ACME',
        ...terms,
        accountId: client.accountId,
        clientOrderId: String(order),
      });
    const refused: string[] = [];
    for (const type of EXECUTION_TYPES) {
      await api.pool.query('delete from waiting_executions');
      await letExecutionsWait(client, SHARE, 10, type);
      if ((await countAccepted(client, 1)) === 0) refused.push(type);
    }
    expect(refused).toEqual(refusing);
  });
});

describe('many open orders stop nobody', () => {
  test.each<[string, (client: HttpClient) => Promise<unknown>]>([
    ['at a slow venue', () => setHeartbeat(-60)],
    ['without any heartbeat', () => Promise.resolve()],
    ['long after another venue was retired', () => setHeartbeat(86_400, 'retired')],
    ['just after another venue was retired', () => setHeartbeat(10, 'retired')],
    ['beside a stuck execution', (client) => letExecutionsWait(client, 1, 10)],
    [
      'beside an execution from before the clock was put back',
      (client) => letExecutionsWait(client, SHARE, -3_600),
    ],
  ])('%s', async (_, prepare) => {
    const client = await api.client();
    await prepare(client);
    await fillBacklog();
    expect(await countAccepted(client, LIMIT)).toBe(LIMIT);
    expect((await checkBackpressure(api.pool, LIMIT)).state).toBe('ok');
  });

  test.each([
    ['before the delay began', `now() - interval '20 s'`],
    ['before the clock was put back', `now() + interval '1 hour'`],
  ])('if they were accepted %s', async (_, acceptedAt) => {
    await fillBacklog();
    await api.pool.query(`update orders set accepted_at = ${acceptedAt}`);
    await setHeartbeat(10);
    expect(await countAccepted(await api.client(), SHARE)).toBe(SHARE);
  });
});

describe.each([301, 86_400])('after fills have not been booked for %d s', (seconds) => {
  beforeEach(() => api.pool.query(`update orders set accepted_at = now() - interval '2 days'`));

  test('the limit still holds, also for a bracket', async () => {
    const { client, submit } = await openAccount();
    await setHeartbeat(seconds);
    expect(await countAccepted(client, LIMIT)).toBe(SHARE);
    expect((await submit(BRACKET)).status).toBe(503);
  });

  test('an account whose own fills wait is still refused', async () => {
    const client = await api.client();
    await letExecutionsWait(client, SHARE, seconds);
    expect(await countAccepted(client, 1)).toBe(0);
  });
});

test.each([10, 600])('orders that end do not hide those that have waited for %d s', async (seconds) => {
  await setHeartbeat(seconds);
  await fillBacklog();
  const { accountId } = await api.client();
  for (let order = 0; order < 10 * LIMIT; order += 1)
    await anAcceptedOrder(api.pool, { accountId, symbol: 'ACME' });
  await api.pool.query(`update orders set status = 'CANCELLED' where account_id = $1`, [accountId]);
  expect(await state()).toBe('refused: fills are booked late');
});

describe('a replacement while fills are booked late', () => {
  /** An account with resting orders from before the delay. */
  async function setup(terms: object = {}) {
    const world = await openAccount();
    await world.hold(1_000);
    const ids: string[] = [];
    while (ids.length <= SHARE) {
      const order = anOrder({ ...ORDER, quantity: '10', ...terms });
      expect((await world.client.submit(order)).status).toBe(201);
      ids.push(order.clientOrderId);
    }
    await api.pool.query(`update orders set accepted_at = now() - interval '1 day'`);
    await setHeartbeat(10);
    const replace = async (id: string | undefined, change: object) =>
      (await world.post(`/v1/orders/${id}/replace`, { replaceId: 'r', ...change })).status;
    return { ...world, ids, replace };
  }

  test.each([{ quantity: '20' }, { limitPrice: '101' }])('counts like a new order: %j', async (change) => {
    const { client, ids, replace } = await setup();
    const statuses: number[] = [];
    for (const id of ids) statuses.push(await replace(id, change));
    expect(statuses).toEqual([202, 202, 202, 503]);
    expect(await countAccepted(client, 1)).toBe(0);
    expect([await replace(ids[0], change), await replace(ids[SHARE], { quantity: '5' })]).toEqual([202, 202]);
  });

  test('is refused for an operator, too', async () => {
    const { accountId, ids } = await setup();
    await fillBacklog();
    const operator = await api.client('desk', 'operator');
    const answer = await operator.call('POST', `/v1/operator/orders/${accountId}/${ids[0]}/replace`, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ replaceId: 'r', quantity: '20', reason: 'a test' }),
    });
    expect(answer).toMatchObject({ status: 503, json: { code: 'OVERLOADED' } });
  });

  test('passes if its order still only closes the position', async () => {
    const { ids, replace } = await setup({
      side: 'sell',
      type: 'market',
      limitPrice: undefined,
      stopPrice: '95',
    });
    await fillBacklog();
    expect(await replace(ids[0], { stopPrice: '96' })).toBe(202);
    expect(await replace(ids[1], { quantity: '2000' })).toBe(503);
  });
});

test.each([
  [{}, []],
  [{ side: 'sell', twap: { ...TWAP.twap, reduceOnly: true } }, ['t:slice:2 10']],
])('at the limit, the TWAP %j has the next slices %j', async (change, slices) => {
  const { submit, hold, report, pass, settle } = await openAccount(LIMIT);
  await hold(1_000);
  await submit({ ...TWAP, ...change });
  await report('t:slice:1', 'FILL');
  await pass(60);
  await setHeartbeat(10);
  await fillBacklog();
  expect(await settle('t')).toEqual(slices);
  await setHeartbeat(0);
  expect(await settle('t')).toEqual(['t:slice:2 10']);
});

import type { FillBody } from '../../src/contracts/fill-api';
import { insertQuarantined } from '../../src/db/executions/quarantine';
import { checkBooking } from '../../src/db/operators/lights';
import { countOrders } from '../../src/db/orders/orders';
import { hashExecution } from '../../src/domain/content-hash';
import { aFee, deliverMovements } from '../money/movements';
import { startHttpApi, type HttpAnswer, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { claimPlans } from '../support/outbox';
import { waitFor } from '../support/wait-for';

const JSON_TYPE = { 'content-type': 'application/json' };

describe('operators', () => {
  let api: HttpApi;
  let ops: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi({
      checkSystem: () => Promise.resolve([{ name: 'fill-bridge', state: 'ok', detail: '0 messages behind' }]),
      readQuotes: () => Promise.reject(new Error('refused')),
    });
    ops = await api.client('ops', 'operator');
  });
  afterAll(async () => {
    await api.stop();
  });

  const get = async (path: string): Promise<HttpAnswer['json']> =>
    (await ops.get(`/v1/operator/${path}`)).json;
  const post = (path: string, body: unknown): Promise<HttpAnswer> =>
    ops.call('POST', `/v1/operator/${path}`, { headers: JSON_TYPE, body: JSON.stringify(body) });

  test('see what needs a person and what happened in the last hour', async () => {
    const order = await anAcceptedOrder(api.pool);
    const fill = anExecutionOf(order, 'FILL', { quantity: '11' });
    await applyTo(api.pool, order, fill);
    const refused = { ...hashExecution(fill), reason: 'conflict' as const, detail: 'a test' };
    await insertQuarantined(api.pool, [refused]);
    const { tasks, checks, minutes } = await get('overview');
    expect(tasks).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ kind: 'quarantined', count: 1 }),
        expect.objectContaining({ kind: 'attention', count: 1 }),
      ]),
    );
    expect(checks).toMatchObject([
      { name: 'recovery', isGood: true },
      { name: 'fill-bridge', isGood: true },
      { name: 'venues', isGood: true },
      {
        name: 'processes',
        isGood: false,
        detail: expect.stringContaining('order-api is not connected') as string,
      },
    ]);
    const sum = (minutes as { accepted: number; fills: number }[]).reduce(
      (total, { fills }) => total + fills,
      0,
    );
    expect(sum).toBe(1);
  });

  test('page through the fills of all accounts and sources, and see the fees of each order', async () => {
    const span = 'from=2020-01-01T00:00:00Z&to=2020-01-02T00:00:00Z';
    const orders = [await anAcceptedOrder(api.pool), await anAcceptedOrder(api.pool)];
    for (const [index, hour] of ['09', '11', '11', '10', '11'].entries()) {
      const order = orders[index % 2]!;
      const fill = {
        source: index < 3 ? 'A' : 'TEST',
        executionId: `P${index}`,
        quantity: '2',
        price: '1.5',
      };
      await applyTo(
        api.pool,
        order,
        anExecutionOf(order, 'FILL', { ...fill, executedAt: `2020-01-01T${hour}:00:00Z` }),
      );
    }
    const pages: string[][] = [];
    for (let cursor: unknown = ''; typeof cursor === 'string';) {
      const page = await get(`fills?${span}&limit=2${cursor === '' ? '' : `&cursor=${cursor}`}`);
      pages.push((page['fills'] as FillBody[]).map(({ executionId }) => executionId));
      cursor = page['nextCursor'];
    }
    expect(pages).toEqual([['P4', 'P2'], ['P1', 'P3'], ['P0']]);
    const { accountId } = orders[0]!.request;
    await deliverMovements(api.pool, [
      aFee(accountId, { movementId: '0', source: 'A', executionId: 'P0' }),
      aFee(accountId, { movementId: '0', source: 'A', executionId: 'P0', revision: 2, amount: '-0.25' }),
      aFee(accountId, { movementId: '4', executionId: 'P4' }),
    ]);
    const usd = (amount: string) => [{ currency: 'USD', amount }];
    expect((await get(`fills?accountId=${accountId}&limit=1`))['fills']).toMatchObject([
      { accountId, executionId: 'P4', notional: '3', currency: null, fees: usd('-1') },
    ]);
    const [other, charged] = (await get('orders?limit=2'))['orders'] as object[];
    expect(charged).toMatchObject({ accountId, fees: usd('-1.25') });
    expect(other).not.toHaveProperty('fees');
  });

  test('find orders of all accounts by each filter', async () => {
    const { accountId, symbol, clientOrderId } = (await anAcceptedOrder(api.pool, { symbol: 'FOUND' }))
      .request;
    const client = await api.client(accountId);
    const requestId = `find-me-${accountId}`;
    await client.submit({ ...ORDER, clientOrderId: 'second', symbol }, { 'x-request-id': requestId });
    const idsOf = async (query: string): Promise<unknown[]> =>
      ((await get(`orders?${query}`))['orders'] as { clientOrderId: string }[]).map(
        (each) => each.clientOrderId,
      );
    expect(await idsOf('symbol=FOUND')).toEqual(['second', clientOrderId]);
    expect(await idsOf(`accountId=${accountId}&status=open&limit=1`)).toEqual(['second']);
    expect(await idsOf(`clientOrderId=${clientOrderId}`)).toEqual([clientOrderId]);
    expect(await idsOf(`requestId=${requestId}`)).toEqual(['second']);
    expect(await idsOf('symbol=FOUND&attention=true')).toEqual([]);
    expect(await idsOf(`text=${accountId.slice(2).toUpperCase()}`)).toEqual(['second', clientOrderId]);
    expect(await idsOf('text=fou/nd')).toEqual(['second', clientOrderId]);
    expect(await idsOf('text=ound&refusalCode=NO_QUOTE')).toEqual([]);
    expect(await get(`order-count?accountId=${accountId}`)).toEqual({
      ...{ orders: 2, openOrders: 2, cancelsRequested: 0, accounts: 1, accountIds: [accountId] },
    });
    expect(await countOrders(api.pool, { accountId }, 1)).toMatchObject({ orders: 1, openOrders: 2 });
    expect((await get('accounts'))['accounts']).toContainEqual({ accountId, openOrders: 2 });
    expect(await idsOf('symbol=FOUND&to=2020-01-01T00:00:00Z')).toEqual([]);
  });

  test('see the whole life of an order, and act on it with a reason', async () => {
    const order = await anAcceptedOrder(api.pool);
    const { accountId, clientOrderId } = keyOf(order);
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL'));
    const path = `orders/${accountId}/${clientOrderId}`;
    expect(await get(path)).toMatchObject({
      order: { clientOrderId, status: 'PARTIALLY_FILLED' },
      answer: { statusCode: 201, body: expect.stringContaining('PENDING_NEW') as string },
      events: [{ type: 'ACCEPTED' }, { type: 'FILL', detail: { position: { quantity: '1' } } }],
      setAside: [],
    });
    expect((await post(`${path}/ask`, { reason: 'nothing heard' })).status).toBe(202);
    const claimed = await claimPlans(api.pool, 60_000);
    expect(claimed.filter((each) => each.order.accountId === accountId)).toMatchObject([
      { command: 'STATUS_REQUEST', order: order.request },
    ]);
    expect((await post(`${path}/cancel`, { reason: 'asked by phone' })).status).toBe(202);
    expect(await get(path)).toMatchObject({
      events: expect.arrayContaining([
        expect.objectContaining({
          type: 'CANCEL_REQUESTED',
          detail: expect.objectContaining({ attempt: 1 }) as unknown,
        }),
      ]) as unknown,
    });
    expect((await post(`${path}/cancel`, {})).json).toMatchObject({ code: 'INVALID_REQUEST' });
    const log = await get('log?limit=1');
    const cancelled = { action: 'cancel order', reason: 'asked by phone' };
    expect(log).toMatchObject({ entries: [{ ...cancelled, subject: `${accountId} ${clientOrderId}` }] });
    const earlier = await get(`log?limit=1&cursor=${String(log['nextCursor'])}`);
    expect(earlier).toMatchObject({ entries: [{ action: 'ask venue' }] });
    expect(await get(path)).toMatchObject({ actions: [cancelled, { action: 'ask venue' }] });
    expect(await get(`${path}/events?after=1&limit=1`)).toMatchObject({
      events: [{ sequence: 2, type: 'FILL' }],
    });
    await api.pool.query(`update orders set reasons = '{text:look}' where client_order_id = $1`, [
      clientOrderId,
    ]);
    expect((await post(`${path}/seen`, { reason: 'known' })).json).toMatchObject({ attention: null });
    expect(await get(path)).toMatchObject({
      order: { attention: null },
      actions: [{ action: 'mark order as seen' }, cancelled, {}],
    });
  });

  test('see the lights, which name a halt beside a process that is missing', async () => {
    await api.pool.query(
      `insert into trading_rules (account_id, state, reason, changed_by) values ('lit', 'HALTED', 'x', 'ann')`,
    );
    const { lights } = await get('lights');
    await api.pool.query(`delete from trading_rules where account_id = 'lit'`);
    expect(lights).toContainEqual({ name: 'trading', state: 'warn', text: 'lit halted' });
    expect(lights).toContainEqual({ name: 'system', state: 'warn', text: 'order-api is not connected' });
  });

  test('see that booking stands still, however few reports wait', async () => {
    const after = async (seconds: number) => {
      await api.pool.query('delete from booking_heartbeats');
      await api.pool.query(`insert into booking_heartbeats values ('main', now() - $1 * interval '1 s')`, [
        seconds,
      ]);
      return checkBooking(api.pool);
    };
    expect(await after(84)).toMatchObject({
      state: 'FAILED',
      headline: expect.stringMatching(/^Executions 1 min \d+ s behind$/) as string,
    });
    expect(await after(0)).toMatchObject({ state: 'ok', headline: 'Executions up to date' });
    await api.pool.query('delete from booking_heartbeats');
  });

  test('see the retries of a client and the duplicates of a venue', async () => {
    const client = await api.client();
    const body = { ...ORDER, clientOrderId: 'again', symbol: 'EURUSD' };
    for (const quantity of ['1', '1', '1', '2']) await client.submit({ ...body, quantity });
    const key = { accountId: client.accountId, clientOrderId: 'again' };
    api.deps.duplicates.add({ ...key, source: 'LMAX', type: 'FILL', executionId: 'E-1' });
    const path = `orders/${client.accountId}/again`;
    const life = async () => (await get(path))['duplicates'] as readonly unknown[];
    await waitFor('the duplicates', async () => (await life()).length === 3);
    expect(await life()).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ source: null, type: 'RETRY', count: 2 }),
        expect.objectContaining({ source: null, type: 'KEY_REUSED', count: 1 }),
        expect.objectContaining({ source: 'LMAX', type: 'FILL', executionId: 'E-1', count: 1 }),
      ]),
    );
    const minutes = (await get('overview'))['minutes'] as readonly object[];
    // Duplicates are stored a second later, which can be the next minute.
    expect(minutes).toContainEqual(expect.objectContaining({ duplicates: { clients: 3, LMAX: 1 } }));
    expect(minutes).toContainEqual(expect.objectContaining({ answerMs: expect.any(Number) as number }));
  });

  test('see what each position has realised in a period', async () => {
    const buy = await anAcceptedOrder(api.pool);
    const { accountId, symbol } = buy.request;
    const sell = await anAcceptedOrder(api.pool, { accountId, symbol, side: 'sell' });
    await applyTo(api.pool, buy, anExecutionOf(buy, 'FILL', { quantity: '2', price: '1.1' }));
    const { rows } = await api.pool.query<{ now: string }>(`select clock_timestamp()::text as now`);
    const between = new Date(rows[0]!.now).toISOString();
    await applyTo(api.pool, sell, anExecutionOf(sell, 'FILL', { quantity: '2', price: '1.4' }));
    const profits = async (period: string): Promise<unknown> =>
      (await get(`profits?accountId=${accountId}&${period}`))['profits'];
    const position = { accountId, symbol };
    expect(await profits(`from=${between}`)).toEqual([{ ...position, realisedProfit: '0.6' }]);
    expect(await profits(`from=2020-01-01T00:00:00Z&to=${between}`)).toEqual([
      { ...position, realisedProfit: '0' },
    ]);
    expect(await profits('from=2100-01-01T00:00:00Z')).toEqual([]);
  });

  test('see positions, quotes and API keys of all accounts, and revoke a key', async () => {
    const order = await anAcceptedOrder(api.pool);
    const { accountId, symbol } = order.request;
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity: '3' }));
    expect(await get(`positions?accountId=${accountId}`)).toMatchObject({ positions: [{ quantity: '3' }] });
    const [{ source, executionId }] = (await get(`positions/${accountId}/${symbol}/fills`))['fills'] as [
      FillBody,
    ];
    expect((await get('sources'))['sources']).toContain(source);
    expect(await get(`orders?executionId=${executionId}`)).toMatchObject({ orders: [{ accountId }] });
    expect(await get('instruments')).toEqual({ instruments: [] });
    expect(await get(`positions/${accountId}/${symbol}`)).toMatchObject({
      position: { quantity: '3' },
      changes: [{ sequence: 1 }],
      fills: [{ quantity: '3' }],
    });
    expect(await get('quotes')).toMatchObject({ code: 'GATE_UNAVAILABLE' });
    const client = await api.client(accountId);
    const { keys } = (await get('api-keys')) as { keys: { keyId: string; accountId: string }[] };
    const { keyId } = keys.find((key) => key.accountId === accountId)!;
    expect(client.key).toContain(keyId);
    await post(`api-keys/${keyId}/revoke`, { reason: 'leaked' });
    expect((await client.get('/v1/orders')).status).toBe(401);
    expect((await post('api-keys/0123456789abcdef/revoke', { reason: 'x' })).status).toBe(404);
  });

  test('compare a statement, and two of them decide about a difference', async () => {
    const order = await anAcceptedOrder(api.pool);
    const { accountId, clientOrderId } = keyOf(order);
    const content = `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt
E-1,${accountId},${clientOrderId},EURUSD,buy,2,1.1,2026-03-14 09:26:53`;
    const statement = { source: 'API', name: 'a.csv', content };
    expect((await post('statements', { ...statement, content: 'side\nup' })).json).toMatchObject({
      code: 'INVALID_REQUEST',
      errors: [{ field: 'content' }],
    });
    expect((await post('statements', statement)).json).toMatchObject({ trades: 1, name: 'a.csv' });
    expect(await get('statements')).toMatchObject({ statements: [{ name: 'a.csv' }] });
    const { differences } = (await get('differences?source=API')) as { differences: { id: string }[] };
    expect(differences).toMatchObject([{ kind: 'MISSING_HERE', executionId: 'E-1' }]);
    const path = `differences/${differences[0]!.id}/accept`;
    expect((await post(path, { reason: 'known' })).json).toMatchObject({ decision: null });
    const other = await api.client('ops-2', 'operator');
    const body = JSON.stringify({ reason: 'yes' });
    const consent = await other.call('POST', `/v1/operator/${path}`, { headers: JSON_TYPE, body });
    expect(consent.json).toMatchObject({ decision: { decision: 'accept', reason: 'known' } });
    expect((await post('differences/999/accept', { reason: 'x' })).json).toMatchObject({
      code: 'DIFFERENCE_NOT_FOUND',
    });
  });
});

const ORDER = { side: 'buy', quantity: '1', type: 'market', timeInForce: 'gtc' };

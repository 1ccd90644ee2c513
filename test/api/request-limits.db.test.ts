// runs: system, waiting
import { createApiKey, limitAccount } from '../../src/db/operators/api-keys';
import type { ApiKeyScope } from '../../src/domain/api-key-scopes';
import { RequestLimits, type RequestLimitRules } from '../../src/http/request-limits';
import { TESTER } from '../support/author';
import {
  anOrder,
  GENEROUS_LIMITS,
  send,
  startHttpApi,
  type HttpAnswer,
  type HttpApi,
} from '../support/http-api';
import { waitFor } from '../support/wait-for';

describe('what an API key may do', () => {
  let api: HttpApi;
  const start = async (rules: Partial<RequestLimitRules> = {}): Promise<void> => {
    api = await startHttpApi({
      requestLimits: new RequestLimits({ ...GENEROUS_LIMITS, ...rules }),
    });
  };
  afterEach(() => api.stop());

  const get = (key: string, path = '/v1/orders'): Promise<HttpAnswer> =>
    send(api.port, 'GET', path, { headers: { authorization: `Bearer ${key}` } });
  const statusesOf = async (requests: readonly Promise<HttpAnswer>[]): Promise<number[]> =>
    (await Promise.all(requests)).map(({ status }) => status).toSorted();

  test.each<[keyof RequestLimitRules, RegExp]>([
    ['keyRequestsPerSecond', /^"key";q=3;w=1$/],
    ['accountRequestsPerSecond', /^"account";q=3;w=1$/],
  ])('requests above %s are refused until the next second', async (rule, policy) => {
    await start({ [rule]: 3 });
    const client = await api.client();
    const answers = await Promise.all(Array.from({ length: 5 }, () => client.get('/v1/orders')));
    expect(answers.map(({ status }) => status).toSorted()).toEqual([200, 200, 200, 429, 429]);
    const refused = answers.find(({ status }) => status === 429);
    expect(refused).toMatchObject({ json: { code: 'RATE_LIMITED' }, headers: { 'retry-after': '1' } });
    expect(refused?.headers['ratelimit-policy']).toMatch(policy);
    await waitFor('another answer', async () => (await client.get('/v1/orders')).status === 200);
  });

  test('an account can have a limit of its own', async () => {
    await start({ keyRequestsPerSecond: 2 });
    const client = await api.client();
    await limitAccount(api.pool, client.accountId, 5, TESTER);
    const requests = Array.from({ length: 6 }, () => client.get('/v1/orders'));
    expect(await statusesOf(requests)).toEqual([200, 200, 200, 200, 200, 429]);
  });

  test('an account can only have so many requests in progress', async () => {
    await start({ accountConcurrentRequests: 2 });
    const client = await api.client();
    let accept = (): void => undefined;
    const accepted = new Promise<void>((resolve) => (accept = resolve));
    api.workflows.onStart = async (command) => {
      await accepted;
      return api.workflows.acceptHere(command);
    };
    const waiting = [client.submit(anOrder()), client.submit(anOrder())];
    await waitFor('two orders in progress', () => api.workflows.starts.length === 2);
    expect(await client.get('/v1/orders')).toMatchObject({
      status: 429,
      headers: { 'ratelimit-policy': '"account";q=2;qu="concurrent-requests"', ratelimit: '"account";r=0' },
    });
    // Cancels have a share of their own.
    expect(await client.call('POST', '/v1/orders/unknown/cancel')).toMatchObject({ status: 404 });
    accept();
    expect(await statusesOf(waiting)).toEqual([201, 201]);
    expect(await client.get('/v1/orders')).toMatchObject({ status: 200 });
  });

  test('unknown keys are limited by address and looked up once; valid keys are not affected', async () => {
    await start({ unknownKeysPerSecond: 4 });
    const client = await api.client();
    expect(await client.get('/v1/orders')).toMatchObject({ status: 200 });
    const queries = jest.spyOn(api.deps.keyPool, 'query');
    const unknown = `tk_${'0'.repeat(16)}_${'A'.repeat(43)}`;
    expect(await statusesOf(Array.from({ length: 6 }, () => get(unknown)))).toEqual([
      401, 401, 401, 401, 429, 429,
    ]);
    expect(queries).toHaveBeenCalledTimes(1);
    queries.mockRestore();
    expect(await client.get('/v1/orders')).toMatchObject({ status: 200 });
  });

  test('many keys that wait for a slow database share a statement, and each gets its own account', async () => {
    await start();
    const accountIds = Array.from({ length: 40 }, (_, number) => `client-${number}`);
    const keys = await Promise.all(accountIds.map(async (id) => (await createApiKey(api.pool, id)).key));
    const forged = `${keys[0]!.slice(0, -1)}${keys[0]!.endsWith('A') ? 'B' : 'A'}`;
    const holder = await api.pool.connect();
    await holder.query('begin; lock table api_keys');
    const queries = jest.spyOn(api.deps.keyPool, 'query');
    const looks = jest.spyOn(api.deps.requestLimits, 'isSuspicious');
    const answers = Promise.all([...keys, forged].map((key) => get(key, '/v1/api-key')));
    await waitFor('all requests', () => looks.mock.calls.length === keys.length + 1);
    await holder.query('commit');
    holder.release();
    expect((await answers).map(({ json }) => json['accountId'] ?? json['code'])).toEqual([
      ...accountIds,
      'UNAUTHENTICATED',
    ]);
    expect(queries.mock.calls.length).toBeLessThanOrEqual(2);
    queries.mockRestore();
  });

  test('a key works only from its addresses and until it expires', async () => {
    await start();
    const expiresAt = new Date(Date.now() + 60_000);
    const keys = await Promise.all(
      [['10.0.0.0/8'], ['10.0.0.0/8', '127.0.0.1']].map((addresses) =>
        createApiKey(api.pool, 'acme', 'trade', { addresses, expiresAt }),
      ),
    );
    expect(await get(keys[0]!.key)).toMatchObject({ status: 403, json: { code: 'NOT_PERMITTED' } });
    expect(await get(keys[1]!.key)).toMatchObject({ status: 200 });
    const expired = await createApiKey(api.pool, 'acme');
    await api.pool.query(
      `update api_keys set created_at = now() - interval '2 days', expires_at = now() - interval '1 day'
       where key_id = $1`,
      [expired.keyId],
    );
    expect(await get(expired.key)).toMatchObject({ status: 401 });
  });

  test.each<[ApiKeyScope, number, number, number]>([
    ['read', 200, 403, 403],
    ['cancel', 200, 202, 403],
    ['trade', 200, 202, 201],
  ])('the scope %s', async (scope, read, cancel, trade) => {
    await start();
    const trader = await api.client('acme');
    const order = anOrder();
    await trader.submit(order);
    const client = await api.client('acme', scope);
    const path = `/v1/orders/${order.clientOrderId}`;
    expect((await client.get(path)).status).toBe(read);
    expect((await client.call('POST', `${path}/cancel`)).status).toBe(cancel);
    expect((await client.submit(anOrder())).status).toBe(trade);
  });

  test('the timeline of an order names the API key and the request', async () => {
    await start();
    const client = await api.client();
    const order = anOrder();
    await client.submit(order, { 'x-request-id': 'my-request' });
    const { json } = await client.get(`/v1/orders/${order.clientOrderId}/events`);
    expect(json).toMatchObject({
      events: [{ type: 'ACCEPTED', detail: { keyId: client.key.slice(3, 19), requestId: 'my-request' } }],
    });
  });
});

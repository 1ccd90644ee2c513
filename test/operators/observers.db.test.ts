import { openApiDocument } from '../../src/http/openapi';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';

const JSON_TYPE = { 'content-type': 'application/json' };
const CHANGING_METHODS = ['post', 'put', 'patch', 'delete'];
/** Shows how a statement would be read. */
const PREVIEW = '/v1/operator/statements/preview';

const STATEMENT = `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt
E-1,acme,1,EURUSD,buy,2,1.1,2026-03-14 09:26:53`;

/** Every request that the API offers, by method. */
const requests = Object.entries(openApiDocument().paths ?? {}).flatMap(([template, item]) =>
  Object.keys(item).map((method) => ({ method, path: template.replaceAll(/\{\w+\}/g, 'x') })),
);

describe('an observer', () => {
  let api: HttpApi;
  let operator: HttpClient;
  let observer: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    operator = await api.client('ops', 'operator');
    observer = await api.client('ana', 'observer');
  });
  afterAll(() => api.stop());

  test('is refused by every route that changes something, with the scope that it needs', async () => {
    const changing = requests.filter(
      ({ method, path }) => CHANGING_METHODS.includes(method) && path !== PREVIEW,
    );
    expect(changing).toContainEqual({ method: 'post', path: '/v1/operator/orders' });
    for (const { method, path } of changing) {
      const { json } = await observer.call(method.toUpperCase(), path, { headers: JSON_TYPE, body: '{}' });
      expect({ path, ...json }).toMatchObject({
        path,
        code: 'NOT_PERMITTED',
        detail: expect.stringMatching(
          /\/(transfers|charges|commissions|plans)/.test(path)
            ? /--funds/
            : /the scope (cancel|trade|operator); yours has observer/,
        ) as string,
      });
    }
  });

  test('reads whatever an operator reads', async () => {
    const streams = /events$/;
    for (const { path } of requests.filter((each) => each.method === 'get' && !streams.test(each.path))) {
      expect({ path, status: (await observer.get(path)).status }).not.toEqual({ path, status: 403 });
    }
    const body = JSON.stringify({ content: STATEMENT });
    expect((await observer.call('POST', PREVIEW, { headers: JSON_TYPE, body })).status).toBe(200);
  });

  test('learns who it is and what it may do, as every client does', async () => {
    expect((await observer.get('/v1/api-key')).json).toEqual({
      keyId: observer.key.slice(3, 19),
      accountId: 'ana',
      scope: 'observer',
      permissions: ['read', 'observe'],
      mayMoveMoney: false,
      expiresAt: null,
    });
    const client = await api.client('acme');
    expect((await client.get('/v1/api-key')).json['permissions']).toEqual(['read', 'cancel', 'trade']);
  });

  test('gets its key from an operator, whose log names it', async () => {
    const create = (change: object) => {
      const body = JSON.stringify({ accountId: 'ben', scope: 'observer', reason: 'new here', ...change });
      return operator.call('POST', '/v1/operator/api-keys', { headers: JSON_TYPE, body });
    };
    const { status, json } = await create({ days: 1 });
    expect(status).toBe(201);
    const headers = { authorization: `Bearer ${String(json['key'])}` };
    const own = await observer.call('GET', '/v1/api-key', { headers });
    expect(own.json).toMatchObject({ accountId: 'ben', scope: 'observer' });
    expect(Date.parse(String(own.json['expiresAt'])) - Date.now()).toBeGreaterThan(86_000_000);
    expect((await operator.get('/v1/operator/log?limit=1')).json).toMatchObject({
      entries: [{ action: 'create API key', subject: `${String(json['keyId'])} of ben, observer` }],
    });
    expect((await create({ scope: 'operator' })).json).toMatchObject({ errors: [{ field: 'scope' }] });
  });

  test("is all that an operator can create: a client's key also takes the right to move money, and never has it", async () => {
    const treasurer = await api.client('ann', 'operator', { mayMoveMoney: true });
    const payments = await api.client('bank', 'read', { mayMoveMoney: true });
    const create = (by: typeof operator, change: object) =>
      by.call('POST', '/v1/operator/api-keys', {
        headers: JSON_TYPE,
        body: JSON.stringify({ accountId: 'north', reason: 'signed', ...change }),
      });
    for (const scope of ['cancel', 'trade']) {
      for (const by of [operator, payments]) expect((await create(by, { scope })).status).toBe(403);
      const headers = { authorization: `Bearer ${String((await create(treasurer, { scope })).json['key'])}` };
      expect((await operator.call('GET', '/v1/api-key', { headers })).json).toMatchObject({
        scope,
        mayMoveMoney: false,
      });
    }
    for (const change of [{ scope: 'operator' }, { scope: 'trade', mayMoveMoney: true }])
      expect((await create(treasurer, change)).status).toBe(400);
  });
});

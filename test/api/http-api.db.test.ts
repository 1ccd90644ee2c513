import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { gzipSync } from 'node:zlib';
import { createApiKey, KEY_CACHE_TTL_MS, revokeApiKey } from '../../src/db/operators/api-keys';
import type { Pool, Statement } from '../../src/db/pool';
import { loadConfig } from '../../src/config/config';
import { createApp } from '../../src/http/app';
import { openApiDocument } from '../../src/http/openapi';
import { startApiServer } from '../../src/http/server';
import { serve } from '../../src/platform/http-server';
import { TESTER } from '../support/author';
import { anOrder, send, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const JSON_TYPE = { 'content-type': 'application/json' };

describe('the HTTP API', () => {
  let api: HttpApi;
  let client: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi();
    client = await api.client();
  });
  afterAll(() => api.stop());

  const raw = (body: string | Buffer, headers: Readonly<Record<string, string>> = JSON_TYPE) =>
    client.call('POST', '/v1/orders', { headers, body });

  describe('authentication', () => {
    const withHeader = (authorization?: string) =>
      send(api.port, 'GET', '/v1/orders', { headers: authorization === undefined ? {} : { authorization } });

    test.each([
      undefined,
      '',
      'Bearer',
      'Bearer ',
      'Bearer nonsense',
      'Bearer tk_0123456789abcdef_',
      `Bearer tk_0123456789abcdef_${'a'.repeat(43)}`,
      'Basic dGVraWw6dGVraWw=',
    ])('%j is refused with a WWW-Authenticate header', async (authorization) => {
      const answer = await withHeader(authorization);
      expect(answer).toMatchObject({ status: 401, json: { code: 'UNAUTHENTICATED' } });
      expect(answer.headers['www-authenticate']).toBe('Bearer');
    });

    test('an error links to its documentation, which needs no key', async () => {
      const { json } = await withHeader();
      const page = await fetch(new URL(String(json['type']), `http://127.0.0.1:${api.port}`));
      expect(page.status).toBe(200);
      expect(await page.text()).toContain('<h3 id="unauthenticated">');
    });

    test('the OpenAPI document needs no key', async () => {
      const { status, json } = await send(api.port, 'GET', '/openapi.json', {});
      expect([status, json]).toEqual([200, JSON.parse(JSON.stringify(openApiDocument()))]);
    });

    test('a key with one character changed is refused', async () => {
      const last = client.key.endsWith('A') ? 'B' : 'A';
      expect((await withHeader(`Bearer ${client.key.slice(0, -1)}${last}`)).status).toBe(401);
    });

    test('the name of the scheme is case-insensitive', async () => {
      expect((await withHeader(`bearer ${client.key}`)).status).toBe(200);
    });

    test('an unknown path without a key gives 401, not 404', async () => {
      expect((await send(api.port, 'GET', '/v1/nothing')).status).toBe(401);
    });

    test('a revoked key stops working when its cache entry expires', async () => {
      const { key, keyId } = await createApiKey(api.pool, 'revoked');
      expect((await withHeader(`Bearer ${key}`)).status).toBe(200);
      await revokeApiKey(api.pool, keyId, TESTER);
      const clock = jest.spyOn(performance, 'now').mockReturnValue(performance.now() + KEY_CACHE_TTL_MS);
      const { status } = await withHeader(`Bearer ${key}`);
      clock.mockRestore();
      expect(status).toBe(401);
    });
  });

  describe('paths and methods', () => {
    test.each([
      ['PUT', '/v1/orders', 'GET, HEAD, POST'],
      ['DELETE', '/v1/orders/x', 'GET, HEAD'],
      ['GET', '/v1/orders/x/cancel', 'POST'],
      ['POST', '/v1/orders/x/events', 'GET, HEAD'],
      ['POST', '/v1/positions', 'GET, HEAD'],
      ['OPTIONS', '/v1/positions/EURUSD', 'GET, HEAD'],
    ])('%s %s answers 405 and allows %s', async (method, path, allowed) => {
      const answer = await client.call(method, path);
      expect(answer).toMatchObject({ status: 405, json: { code: 'METHOD_NOT_ALLOWED' } });
      expect(answer.headers.allow).toBe(allowed);
    });

    test.each(['/', '/v1', '/v2/orders', '/v1/orders/', '/V1/orders', '//v1/orders', '/v1/orders//cancel'])(
      '%s answers 404',
      async (path) => {
        expect(await client.get(path)).toMatchObject({ status: 404, json: { code: 'NOT_FOUND' } });
      },
    );

    test.each(['/v1/orders/%', '/v1/orders/%zz/cancel', '/v1/orders/%ff', '/v1/positions/%E0%A4%A'])(
      '%s answers 400 because it is not correctly percent-encoded',
      async (path) => {
        const method = path.endsWith('cancel') ? 'POST' : 'GET';
        expect(await client.call(method, path)).toMatchObject({
          status: 400,
          json: { code: 'INVALID_PATH' },
        });
      },
    );

    test('HEAD answers like GET, without a body', async () => {
      const head = await send(api.port, 'HEAD', '/v1/orders', {
        headers: { authorization: `Bearer ${client.key}` },
      });
      const get = await client.get('/v1/orders');
      expect(head).toMatchObject({ status: 200, body: '' });
      expect(head.headers['content-length']).toBe(get.headers['content-length']);
    });
  });

  describe('headers', () => {
    test('a valid request id is returned in the header and the problem document', async () => {
      const headers = { 'x-request-id': 'my-request.1' };
      const answer = await client.call('GET', '/v1/orders/none', { headers });
      expect(answer.headers['x-request-id']).toBe('my-request.1');
      expect(answer.json['requestId']).toBe('my-request.1');
    });

    test.each(['', 'two words', 'x'.repeat(65), 'a"b', '{"a":1}'])(
      'the invalid request id %j is replaced',
      async (given) => {
        const answer = await client.call('GET', '/v1/orders', { headers: { 'x-request-id': given } });
        expect(answer.headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/);
      },
    );

    test('forbid sniffing, framing, scripts and caching, and do not name the server', async () => {
      const { headers } = await client.get('/v1/orders');
      expect(headers).toMatchObject({
        'x-content-type-options': 'nosniff',
        'x-frame-options': 'DENY',
        'content-security-policy': "default-src 'none';frame-ancestors 'none'",
        'cache-control': 'no-store',
        'referrer-policy': 'no-referrer',
      });
      expect(headers['strict-transport-security']).toContain('max-age=');
      expect(headers).not.toHaveProperty('x-powered-by');
      expect(headers).not.toHaveProperty('etag');
    });

    test('that belong to responses are ignored in a request', async () => {
      const answer = await client.submit(anOrder(), {
        'idempotency-replayed': 'true',
        'x-account-id': 'someone-else',
      });
      expect(answer).toMatchObject({ status: 201, json: { accountId: client.accountId } });
      expect(answer.headers).not.toHaveProperty('idempotency-replayed');
    });

    test('an Idempotency-Key must equal clientOrderId', async () => {
      const order = anOrder();
      expect(await client.submit(order, { 'idempotency-key': 'another' })).toMatchObject({
        status: 400,
        json: { code: 'IDEMPOTENCY_KEY_MISMATCH' },
      });
      expect((await client.get(`/v1/orders/${order.clientOrderId}`)).status).toBe(404);
      expect(await client.submit(order, { 'idempotency-key': order.clientOrderId })).toMatchObject({
        status: 201,
      });
    });
  });

  describe('a request body', () => {
    test.each([
      ['text/plain'],
      ['application/jsonx'],
      ['application/json; charset=latin1'],
      ['application/json;charset="utf-16"'],
      ['application/x-www-form-urlencoded'],
      [''],
    ])('of the type %j answers 415', async (type) => {
      const answer = await raw(JSON.stringify(anOrder()), { 'content-type': type });
      expect(answer).toMatchObject({ status: 415, json: { code: 'UNSUPPORTED_MEDIA_TYPE' } });
    });

    test.each([
      'Application/JSON',
      'application/json;charset=UTF-8',
      'application/json; charset="utf-8"; x=y',
    ])('of the type %j is accepted', async (type) => {
      expect((await raw(JSON.stringify(anOrder()), { 'content-type': type })).status).toBe(201);
    });

    test('that is compressed answers 415', async () => {
      const body = gzipSync(JSON.stringify(anOrder()));
      expect((await raw(body, { ...JSON_TYPE, 'content-encoding': 'gzip' })).status).toBe(415);
    });

    test('above the size limit answers 413, with or without a Content-Length', async () => {
      const body = JSON.stringify(anOrder({ symbol: 'X'.repeat(5_000) }));
      const answer = await raw(body);
      expect(answer).toMatchObject({ status: 413, json: { code: 'PAYLOAD_TOO_LARGE' } });
      expect(answer.json['detail']).toContain('4096 bytes');
      expect((await raw(body, { ...JSON_TYPE, 'transfer-encoding': 'chunked' })).status).toBe(413);
    });

    test.each([
      ['empty', ''],
      ['incomplete', '{"clientOrderId": "a"'],
      ['not JSON', 'hello'],
      ['two values', '{} {}'],
      ['an object with a duplicate key', '{"symbol": "EURUSD", "symbol": "EURUSD"}'],
      ['an object with a duplicate key that is escaped once', '{"side": "buy", "\\u0073ide": "sell"}'],
      ['nested too deeply', '['.repeat(9) + ']'.repeat(9)],
    ])('that is %s answers 400', async (_, body) => {
      expect(await raw(body)).toMatchObject({ status: 400, json: { code: 'MALFORMED_JSON' } });
    });

    test('that is not UTF-8 answers 400', async () => {
      const body = Buffer.from(JSON.stringify(anOrder({ clientOrderId: 'ä' })), 'latin1');
      expect((await raw(body)).json['code']).toBe('MALFORMED_JSON');
    });

    test('with a JSON number instead of a decimal string is refused with the reason', async () => {
      const answer = await client.submit(anOrder({ quantity: 10, limitPrice: 1.0845 }));
      const because = expect.stringContaining('a JSON number is refused') as unknown;
      expect(answer.json).toMatchObject({
        code: 'INVALID_REQUEST',
        errors: [
          { field: 'quantity', message: because },
          { field: 'limitPrice', message: because },
        ],
      });
    });

    test.each(['accountId', '__proto__', 'constructor', 'toString'])(
      'with the unknown field %s is refused because of it',
      async (name) => {
        const body = `${JSON.stringify(anOrder()).slice(0, -1)},${JSON.stringify(name)}:{"x":1}}`;
        expect(await raw(body)).toMatchObject({ status: 400, json: { errors: [{ field: name }] } });
      },
    );

    test('with null is told to leave the field out, unless it is required', async () => {
      const { json } = await raw(JSON.stringify({ ...anOrder(), stopPrice: null, quantity: null }));
      expect(json['errors']).toEqual([
        { field: 'quantity', message: expect.stringContaining('must be a decimal string') as string },
        { field: 'stopPrice', message: 'must not be null: leave it out' },
      ]);
    });

    test.each(['null', '[]', '"order"', '1', 'true'])('that is %s is refused', async (body) => {
      expect((await raw(body)).json['code']).toBe('INVALID_REQUEST');
    });

    test('with an invalid order stores nothing', async () => {
      const order = anOrder({ quantity: '0' });
      expect(await client.submit(order)).toMatchObject({ status: 400 });
      expect((await client.get(`/v1/orders/${order.clientOrderId}`)).status).toBe(404);
    });
  });

  describe('failures', () => {
    test('an unexpected error is logged in full, but the client only gets its request id', async () => {
      const order = anOrder();
      await client.submit(order);
      api.workflows.onCancel = () => Promise.reject(new Error('a secret detail'));
      const headers = { 'x-request-id': 'unexpected-1' };
      const answer = await client.call('POST', `/v1/orders/${order.clientOrderId}/cancel`, { headers });
      expect(answer).toMatchObject({ status: 500, json: { code: 'INTERNAL', requestId: 'unexpected-1' } });
      expect(answer.body).not.toContain('secret');
      const line = api.log.find(({ requestId, level }) => requestId === 'unexpected-1' && level === 50);
      expect(line).toMatchObject({
        err: {
          message: 'a secret detail',
          stack: expect.stringContaining('http-api.db.test') as unknown,
        },
      });
    });

    test('API keys are not logged', () => {
      expect(JSON.stringify(api.log)).not.toContain(client.key.slice(-20));
    });

    test('a request that exceeds its deadline is answered once', async () => {
      const reads: Promise<unknown>[] = [];
      const query = (statement: Statement): Promise<unknown> => {
        const read = api.pool.query(statement.text, [...(statement.values ?? [])]);
        reads.push(read);
        return read;
      };
      const pool = Object.assign(Object.create(api.pool) as Pool, { query });
      const app = createApp({ ...api.deps, cancelPool: pool, requestDeadlineMs: 100 });
      const listening = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
      const order = anOrder();
      await client.submit(order);
      let finish = (): void => undefined;
      const finished = new Promise<'requested'>((resolve) => {
        finish = () => {
          resolve('requested');
        };
      });
      api.workflows.onCancel = () => finished;
      try {
        const answer = await send(listening.port, 'POST', `/v1/orders/${order.clientOrderId}/cancel`, {
          headers: { authorization: `Bearer ${client.key}` },
        });
        expect(answer).toMatchObject({ status: 503, json: { code: 'DEADLINE_EXCEEDED' } });
        expect(answer.headers['retry-after']).toBe('1');
        const errorsBefore = api.log.filter(({ level }) => level === 50);
        const readsBefore = reads.length;
        finish();
        await waitFor('the handler to continue', () => reads.length > readsBefore);
        await Promise.all(reads);
        await new Promise((resolve) => setImmediate(resolve));
        expect(api.log.filter(({ level }) => level === 50)).toEqual(errorsBefore);
      } finally {
        await listening.close();
      }
    });
  });

  test('a client that sends its headers too slowly is disconnected', async () => {
    const config = loadConfig({
      DATABASE_URL: 'postgres://unused',
      TEMPORAL_ADDRESS: 'unused:1',
      KAFKA_BROKERS: 'unused:1',
      API_PORT: '0',
    });
    const listening = await startApiServer({ ...api.deps, config });
    const socket = connect(listening.port, '127.0.0.1').setEncoding('utf8');
    socket.write('GET /v1/orders HTTP/1.1\r\nHost:');
    const [answer] = (await once(socket, 'data')) as [string];
    expect(answer).toContain('408 Request Timeout');
    await once(socket, 'close');
    await listening.close();
  });

  test('request metrics are labelled with the route, not with the path', async () => {
    api.deps.metrics.registry.resetMetrics();
    await client.get('/v1/orders/some-order');
    await client.get('/nowhere');
    const metric = await waitFor('both requests to be measured', async () => {
      const { values } = await api.deps.metrics.httpRequestSeconds.get();
      const counts = values.filter(({ metricName }) => metricName?.endsWith('_count'));
      return counts.length === 2 && counts;
    });
    expect(metric.map(({ labels }) => labels)).toEqual([
      { route: '/v1/orders/:clientOrderId', method: 'GET', status: '404' },
      { route: 'unmatched', method: 'GET', status: '404' },
    ]);
  });
});

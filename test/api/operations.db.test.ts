import { createServer } from 'node:http';
import { z } from 'zod';
import { API_KEY_SCOPES, PERMISSIONS_OF } from '../../src/domain/api-key-scopes';
import { SUBJECTS } from '../../src/http/api';
import { createApi } from '../../src/http/app';
import { fundsNeedOf } from '../../src/http/funds-rule';
import { operation } from '../../src/http/operation';
import { serve } from '../../src/platform/http-server';
import { send, startHttpApi, type HttpApi } from '../support/http-api';

const OPERATIONS = SUBJECTS.flatMap((subject) => Object.values(subject));

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
});
afterAll(() => api.stop());

describe('every operation', () => {
  test('has a route of its own, and declares the parameters of its path', () => {
    expect(new Set(OPERATIONS.map(({ route }) => route)).size).toBe(OPERATIONS.length);
    for (const { route, params } of OPERATIONS) {
      expect([route, Object.keys(params?.shape ?? {})]).toEqual([route, route.match(/(?<=\{)\w+/g) ?? []]);
    }
  });

  test.each(API_KEY_SCOPES)(
    'checks the permission of a %s key, then refuses an unknown parameter',
    async (scope) => {
      const client = await api.client('acme', scope);
      for (const [id, declared] of SUBJECTS.flatMap((subject) => Object.entries(subject))) {
        const { route, method, path, permission } = declared;
        const { status, body } = await client.call(method, `${path.replaceAll(/\{\w+\}/g, '1')}?typo=1`);
        const expected =
          PERMISSIONS_OF[scope].some((each) => each === permission) && fundsNeedOf(id, declared) !== 'always'
            ? [400, true]
            : [403, false];
        expect([route, status, body.includes('typo is not a known')]).toEqual([route, ...expected]);
      }
    },
  );
});

test('one declaration gives the route, its parsing, the type of its result and its 405', async () => {
  const declared = {
    route: 'POST /v1/operator/greetings/{name}',
    permission: 'observe',
    summary: 'Greet',
    params: z.object({ name: z.string() }),
    body: { schema: z.strictObject({ word: z.string() }), example: { word: 'Hello' } },
    answer: { status: 201, schema: z.strictObject({ text: z.string() }) },
  } as const;
  // @ts-expect-error -- the result doesn't fit its schema
  operation({ ...declared, handle: () => ({ text: 1 }) });
  const greet = operation({
    ...declared,
    handle: (_deps, { params, body }) => ({ text: `${body.word} ${params.name}` }),
  });
  const { key } = await api.client('desk', 'observer');
  const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json' };
  const server = await serve(createServer(createApi(api.deps, [], [{ greet }])), {
    host: '127.0.0.1',
    port: 0,
  });
  const call = (method: string, body: string) =>
    send(server.port, method, '/v1/operator/greetings/a%2Fb', { headers, body });
  try {
    expect(await call('POST', '{"word":"Hello"}')).toMatchObject({
      status: 201,
      json: { text: 'Hello a/b' },
    });
    expect(await call('POST', '{"word":1}')).toMatchObject({
      status: 400,
      json: { errors: [{ field: 'word' }] },
    });
    expect(await call('PUT', '{}')).toMatchObject({ status: 405, headers: { allow: 'POST' } });
  } finally {
    await server.close();
  }
});

describe('the database role of the API', () => {
  test.each([
    'delete from orders',
    'delete from fills',
    'delete from positions',
    'delete from audit_log',
    `update audit_log set reason = ''`,
    'create table mine ()',
  ])('may not %s', async (statement) => {
    await expect(api.deps.pool.query(statement)).rejects.toThrow('permission denied');
  });

  test.each([
    'delete from instruments',
    'delete from holidays',
    'delete from account_limits',
    'update audit_log set is_published = true',
  ])('may %s', async (statement) => {
    await expect(api.deps.pool.query(statement)).resolves.toBeDefined();
  });
});

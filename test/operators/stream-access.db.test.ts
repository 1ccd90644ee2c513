import { createServer } from 'node:http';
import { randomBytes } from 'node:crypto';
import { openAccount } from '../../src/db/operators/open-account';
import { createApiKey, revokeApiKey } from '../../src/db/operators/api-keys';
import { listLapsed } from '../../src/db/operators/lapsed-access';
import { deletePersonSession, storePersonSession } from '../../src/db/operators/person-sessions';
import { setPlan } from '../../src/db/plans/plans';
import { SUBJECTS } from '../../src/http/api';
import { createConsole } from '../../src/http/console';
import type { Operation } from '../../src/http/operation';
import { serve } from '../../src/platform/http-server';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const STREAMS = SUBJECTS.flatMap((each) => Object.values<Operation<never>>(each))
  .filter(({ answer }) => answer.isStream === true)
  .map(({ path }) => (path === '/v1/quote-stream' ? `${path}?symbols=EURUSD` : path));
const OF_OPERATORS = STREAMS.filter((path) => path.startsWith('/v1/operator/'));
const OF_CLIENTS = STREAMS.filter((path) => !OF_OPERATORS.includes(path));

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
});
afterAll(() => api.stop());

const bearer = ({ key }: { readonly key: string }) => ({ authorization: `Bearer ${key}` });

async function open(path: string, headers: Readonly<Record<string, string>>, port = api.port) {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
  const stream = { path, status: response.status, hasEnded: false };
  // A broken connection doesn't count.
  response.text().then(
    () => (stream.hasEnded = true),
    () => undefined,
  );
  return stream;
}

const openAll = (paths: readonly string[], headers: Readonly<Record<string, string>>, port?: number) =>
  Promise.all(paths.map((path) => open(path, headers, port)));

async function expectToEnd(streams: Awaited<ReturnType<typeof openAll>>): Promise<void> {
  await waitFor('the streams to end', () => {
    expect(streams.filter(({ status, hasEnded }) => status !== 200 || !hasEnded)).toEqual([]);
    return true;
  });
}

test('every stream ends when its key is revoked or expires, and no other does', async () => {
  await setPlan(api.pool, { plan: 'retail', funds: 'cash', reason: TESTER.reason }, TESTER.by);
  await openAccount(api.pool, { accountId: 'acme', plan: 'retail' }, { ...TESTER, isBackend: true }, 0);
  const [client, observer, backend, expiring, kept] = await Promise.all([
    createApiKey(api.pool, 'acme', 'read'),
    createApiKey(api.pool, 'desk', 'observer'),
    createApiKey(api.pool, 'app', 'read', { backend: ['trade', 'events'] }),
    createApiKey(api.pool, 'acme', 'read'),
    createApiKey(api.pool, 'acme', 'read'),
  ]);
  const staying = await openAll(OF_CLIENTS, bearer(kept));
  const ending = [
    ...(await openAll(OF_CLIENTS, bearer(client))),
    ...(await openAll(OF_CLIENTS, bearer(expiring))),
    ...(await openAll(OF_CLIENTS, { ...bearer(backend), 'tekil-account': 'acme' })),
    ...(await openAll(OF_OPERATORS, bearer(backend))),
    ...(await openAll(OF_OPERATORS, bearer(observer))),
  ];
  for (const { keyId } of [client, observer, backend]) await revokeApiKey(api.pool, keyId, TESTER);
  await api.pool.query('update api_keys set expires_at = now() where key_id = $1', [expiring.keyId]);
  await expectToEnd(ending);
  expect(staying.filter(({ hasEnded }) => hasEnded)).toEqual([]);
});

test('a key that is still in the cache opens no stream once it is revoked', async () => {
  const client = await api.client();
  await client.get('/v1/orders');
  await revokeApiKey(api.pool, client.key.split('_')[1]!, TESTER);
  expect((await open('/v1/events', bearer(client))).status).toBe(401);
});

test('one query checks all streams', async () => {
  const { keyId, key } = await createApiKey(api.pool, 'many', 'read');
  const streams = await openAll(
    Array.from({ length: 50 }, () => '/v1/events'),
    bearer({ key }),
  );
  const queries = jest.spyOn(api.deps.keyPool, 'query');
  await revokeApiKey(api.pool, keyId, TESTER);
  await expectToEnd(streams);
  const checked = queries.mock.calls.map(([query]) => JSON.stringify(query).split(keyId).length - 1);
  queries.mockRestore();
  expect(new Set(checked.filter((count) => count > 0))).toEqual(new Set([50]));
});

test("the console's streams end with their session, and those of its key's other sessions go on", async () => {
  const app = createConsole({
    ...api.deps,
    pages: '/nowhere',
    temporalUiUrl: undefined,
    temporalNamespace: 'default',
  });
  const server = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
  const session = (method: string, headers: Readonly<Record<string, string>>) =>
    fetch(`http://127.0.0.1:${server.port}/v1/operator/session`, { method, headers });
  const operator = await createApiKey(api.pool, 'ops', 'operator');
  const signIn = async () => {
    const cookie = (await session('POST', bearer(operator))).headers.get('set-cookie')!.split(';')[0]!;
    const headers = { cookie, 'x-tekil-console': '1' };
    return { headers, streams: await openAll(OF_OPERATORS, headers, server.port) };
  };
  const [first, second] = [await signIn(), await signIn()];
  try {
    await session('DELETE', first.headers);
    await expectToEnd(first.streams);
    expect(second.streams.filter(({ hasEnded }) => hasEnded)).toEqual([]);
    await api.pool.query('update console_sessions set ends_at = now()');
    await expectToEnd(second.streams);
  } finally {
    await server.close();
  }
});

test("a person's stream ends with the session, and when the provider's check is due", async () => {
  const { keyId } = await createApiKey(api.pool, 'ann', 'operator');
  const [signedOut, due, providerDown, kept] = [1, 2, 3, 4].map(() => ({
    keyId,
    sessionHash: randomBytes(32),
  }));
  const all = [signedOut!, due!, providerDown!, kept!];
  for (const { sessionHash } of all)
    await storePersonSession(api.pool, sessionHash, keyId, sessionHash, 3_600_000);
  await deletePersonSession(api.pool, signedOut!.sessionHash);
  const age = `update person_sessions set confirmed_at = now() - interval '1 hour', asked_at = now() + $2::interval where id_hash = $1`;
  await api.pool.query(age, [due!.sessionHash, '-1 hour']);
  await api.pool.query(age, [providerDown!.sessionHash, '0']);
  expect(await listLapsed(api.pool, all)).toEqual([signedOut, due]);
});

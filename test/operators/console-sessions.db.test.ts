import { createServer } from 'node:http';
import { createApiKey } from '../../src/db/operators/api-keys';
import { claimCheck, storePersonSession } from '../../src/db/operators/person-sessions';
import { createConsole } from '../../src/http/console';
import { serve } from '../../src/platform/http-server';
import { startHttpApi, type HttpApi } from '../support/http-api';

describe('a session of the console', () => {
  let api: HttpApi;
  const running: { close(): Promise<void> }[] = [];
  beforeAll(async () => {
    api = await startHttpApi();
  });
  afterAll(async () => {
    await Promise.all(running.map((server) => server.close()));
    await api.stop();
  });

  /** Starts one more console on the same database. Returns a function that asks it about the session. */
  const startConsole = async () => {
    const app = createConsole({
      ...api.deps,
      pages: '/nowhere',
      temporalUiUrl: undefined,
      temporalNamespace: 'default',
    });
    const server = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
    running.push(server);
    return (method: string, headers: Readonly<Record<string, string>>): Promise<Response> =>
      fetch(`http://127.0.0.1:${server.port}/v1/operator/session`, {
        method,
        headers: { 'x-tekil-console': '1', ...headers },
      });
  };
  const cookieOf = (response: Response): { readonly cookie: string } => ({
    cookie: response.headers.get('set-cookie')?.split(';')[0] ?? '',
  });

  test('outlives the process, until it ends or its key is revoked', async () => {
    const [first, second] = [await startConsole(), await startConsole()];
    const { key } = await api.client('ops', 'operator');
    const session = cookieOf(await first('POST', { authorization: `Bearer ${key}` }));
    const known = await second('GET', session);
    expect(await known.json()).toMatchObject({
      keyId: key.split('_')[1],
      endsAt: expect.any(String) as string,
    });
    const renewed = cookieOf(await second('POST', session));
    expect((await first('GET', session)).status).toBe(401);
    expect((await first('GET', renewed)).status).toBe(200);
    await first('DELETE', renewed);
    expect((await second('GET', renewed)).status).toBe(401);

    const late = cookieOf(await first('POST', { authorization: `Bearer ${key}` }));
    await api.pool.query('update console_sessions set ends_at = now()');
    expect((await first('GET', late)).status).toBe(401);
  });

  test('is of no use to somebody who reads the database', async () => {
    const signIn = await startConsole();
    const { key } = await api.client('ops', 'operator');
    const { cookie } = cookieOf(await signIn('POST', { authorization: `Bearer ${key}` }));
    const { rows } = await api.pool.query<{ stored: string }>(
      `select encode(id_hash || sealed_key, 'hex') as stored from console_sessions`,
    );
    expect(rows).not.toEqual([]);
    const secrets = [Buffer.from(key), Buffer.from(cookie.split('=')[1]!, 'base64url')];
    for (const secret of secrets) expect(JSON.stringify(rows)).not.toContain(secret.toString('hex'));
  });

  test("is checked once with its own token, and leaves another person's check due", async () => {
    const people = [Buffer.from('ann'), Buffer.from('bob')];
    for (const person of people) {
      const { keyId } = await createApiKey(api.pool, person.toString(), 'operator');
      await storePersonSession(api.pool, person, keyId, person, 3_600_000);
    }
    await api.pool.query(
      `update person_sessions set confirmed_at = now() - interval '1 hour', asked_at = now() - interval '1 hour'`,
    );
    for (const person of people) {
      expect(String(await claimCheck(api.pool, person))).toBe(String(person));
      expect(await claimCheck(api.pool, person)).toBeUndefined();
    }
  });
});

import { registerApiKey } from '../../src/cli/api-key';
import { listActions } from '../../src/db/audit-log';
import { createApiKey, findKeyHolder, listApiKeys, revokeApiKey } from '../../src/db/operators/api-keys';
import { TESTER } from '../support/author';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

describe('API keys', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(() => database.drop());

  test('a key belongs to its account, and only its hash is stored', async () => {
    const { key, keyId } = await createApiKey(database.pool, 'acme');
    expect(key).toMatch(new RegExp(`^tk_${keyId}_[A-Za-z0-9_-]{43}$`));
    expect((await findKeyHolder(database.pool, key))?.accountId).toBe('acme');
    const { rows } = await database.pool.query<{ row: string }>('select k::text as row from api_keys k');
    expect(rows.some(({ row }) => row.includes(keyId))).toBe(true);
    expect(JSON.stringify(rows)).not.toContain(key.slice(20));
  });

  test('an account can have several keys', async () => {
    const keys = [await createApiKey(database.pool, 'twice'), await createApiKey(database.pool, 'twice')];
    expect(keys[0]!.key).not.toBe(keys[1]!.key);
    for (const { key } of keys) expect((await findKeyHolder(database.pool, key))?.accountId).toBe('twice');
  });

  test.each([
    ['another secret', (key: string) => `${key.slice(0, 20)}${'A'.repeat(43)}`],
    ['the id of another key', (key: string) => `tk_0000000000000000${key.slice(19)}`],
    ['an additional character', (key: string) => `${key}A`],
    ['upper-case letters', (key: string) => key.toUpperCase()],
  ])('a key with %s is not valid', async (_, change) => {
    const { key } = await createApiKey(database.pool, 'acme');
    expect(await findKeyHolder(database.pool, change(key))).toBeUndefined();
  });

  test('a revoked key is not valid, and revoking it again changes nothing', async () => {
    const { key, keyId } = await createApiKey(database.pool, 'revoked');
    expect(await revokeApiKey(database.pool, keyId, TESTER)).toBe(true);
    expect(await findKeyHolder(database.pool, key)).toBeUndefined();
    const [before] = await listApiKeys(database.pool, 'revoked');
    expect(await revokeApiKey(database.pool, keyId, TESTER)).toBe(true);
    expect(await listApiKeys(database.pool, 'revoked')).toEqual([before]);
    expect(await revokeApiKey(database.pool, '0000000000000000', TESTER)).toBe(false);
  });

  test('an invalid account id is refused', async () => {
    await expect(createApiKey(database.pool, 'a:b')).rejects.toThrow('bad account id "a:b"');
  });
});

describe('tekil api-key', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const tekil = async (...words: readonly string[]): Promise<readonly string[]> => {
    const { out } = await runTekil(registerApiKey, ['api-key', ...words, '--database-url', database.url]);
    return out.split('\n');
  };

  test('creates, lists and revokes keys', async () => {
    const [key = ''] = await tekil('create', '--account', 'acme');
    await tekil('create', '--account', 'other');
    expect((await findKeyHolder(database.pool, key))?.accountId).toBe('acme');
    const keyId = key.slice(3, 19);
    expect(await tekil('list', '--account', 'acme')).toEqual([
      expect.stringMatching(new RegExp(`^${keyId}  acme  created \\S+$`)),
    ]);
    expect(await tekil('list')).toHaveLength(2);
    expect(await tekil('revoke', keyId, '--reason', 'it leaked', '--by', 'ann')).toEqual([
      `revoked ${keyId}`,
    ]);
    expect(await listActions(database.pool, 1)).toMatchObject([
      { action: 'revoke API key', subject: keyId, reason: 'it leaked', by: 'ann' },
    ]);
    expect(await findKeyHolder(database.pool, key)).toBeUndefined();
    expect((await tekil('list', '--account', 'acme'))[0]).toMatch(/ revoked \S+$/);
  });

  test('rotates a key, and the old one expires', async () => {
    const [old = ''] = await tekil(
      'create',
      '--account',
      'turns',
      '--scope',
      'read',
      '--address',
      '10.0.0.0/8',
    );
    const [key = ''] = await tekil('rotate', old.slice(3, 19), '--overlap-hours', '1');
    const [first, second] = await listApiKeys(database.pool, 'turns');
    expect(second).toMatchObject({ scope: 'read', addresses: ['10.0.0.0/8'], expiresAt: null });
    expect(first!.expiresAt!.getTime() - Date.now()).toBeLessThanOrEqual(3_600_000);
    expect((await findKeyHolder(database.pool, old))?.accountId).toBe('turns');
    expect((await findKeyHolder(database.pool, key))?.accountId).toBe('turns');
  });

  test('gives the new key the lifetime of the old one again, however often that is replaced', async () => {
    const DAY_MS = 86_400_000;
    const lifetimes = async (accountId: string): Promise<readonly (number | undefined)[]> =>
      (await listApiKeys(database.pool, accountId)).map(({ createdAt, expiresAt }) =>
        expiresAt === null ? undefined : Math.round((expiresAt.getTime() - createdAt.getTime()) / DAY_MS),
      );
    for (const [accountId, days, expected] of [
      ['a-year', ['--days', '365'], 365],
      ['for-ever', [], undefined],
    ] as const) {
      const [old = ''] = await tekil('create', '--account', accountId, ...days);
      await database.pool.query(
        `update api_keys set created_at = created_at - interval '360 days', expires_at = expires_at - interval '360 days'
         where account_id = $1`,
        [accountId],
      );
      for (let time = 0; time < 2; time += 1) await tekil('rotate', old.slice(3, 19));
      expect(await lifetimes(accountId)).toEqual([361, expected, expected]);
    }
  });

  test.each(['10.0.0.0/33', 'localhost', '10.0.0.0/8/8'])('refuses %s as an address', async (address) => {
    await expect(tekil('create', '--account', 'acme', '--address', address)).rejects.toThrow('a network');
  });

  test('creates a key with the operator scope and marks it in the list', async () => {
    const [key = ''] = await tekil('create', '--account', 'ops', '--operator');
    expect(await findKeyHolder(database.pool, key)).toEqual({
      keyId: key.slice(3, 19),
      accountId: 'ops',
      scope: 'operator',
      mayMoveMoney: false,
      addresses: null,
      expiresAt: null,
      requestsPerSecond: null,
    });
    expect((await tekil('list', '--account', 'ops'))[0]).toContain('  ops  operator  created ');
  });

  test('refuses an invalid account id and an unknown key id', async () => {
    await expect(tekil('create', '--account', 'a:b')).rejects.toThrow('letters, digits');
    await expect(tekil('create')).rejects.toThrow("required option '--account");
    await expect(tekil('revoke', '0123456789abcdef')).rejects.toThrow('there is no key 0123456789abcdef');
    await expect(tekil('revoke', 'tk_0123456789abcdef_secret')).rejects.toThrow(/no key 0123456789abcdef$/);
  });
});

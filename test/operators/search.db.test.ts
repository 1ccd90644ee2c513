import { listActions } from '../../src/db/audit-log';
import { listAccounts, nameAccount } from '../../src/db/operators/accounts';
import { createApiKey } from '../../src/db/operators/api-keys';
import { listOrders } from '../../src/db/orders/orders';
import { anAcceptedOrder } from '../support/orders';
import { createDatabaseWith, type TestDatabase } from '../support/test-database';

const NAMES = {
  a1: 'Özdemir Çelik',
  a2: 'IŞIK İnşaat',
  a3: 'Yılmaz Gül'.normalize('NFD'),
  a4: 'Οδυσσέας Иванов',
  a5: 'Strauß (a.b) \\ 𠮷',
  a6: 'İlker'.toLowerCase(),
  'IBIS-1': 'Zed',
};

describe.each([`locale 'C'`, `locale 'C' locale_provider icu icu_locale 'tr-TR'`])('with %s', (locale) => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createDatabaseWith(locale);
    for (const [accountId, displayName] of Object.entries(NAMES)) {
      await createApiKey(database.pool, accountId);
      await nameAccount(database.pool, { accountId, displayName }, { by: displayName, reason: 'a test' });
    }
  });
  afterAll(() => database.drop());

  const accounts = async (text: string) =>
    (await listAccounts(database.pool, { text })).map(({ accountId }) => accountId);

  test.each([
    ['a1', ['özdemir', 'ÖZDEMİR ÇELİK', 'ÖZDEMIR', 'çelik'.normalize('NFD')]],
    ['a2', ['ışık', 'işik', 'inşaat', 'INŞAAT', 'İnşaat'.toLowerCase()]],
    ['a3', ['YILMAZ', 'yilmaz gül', 'GÜL']],
    ['a4', ['ΟΔΥΣ', 'ΟΔΥΣΣΈΑΣ', 'иванов']],
    ['a5', ['STRAUẞ', '(A.B', '.', '\\', '𠮷']],
    ['a6', ['İlker', 'ilker']],
  ])('the name of %s is found among accounts and operators by %j', async (accountId, texts) => {
    for (const text of texts) {
      expect([text, await accounts(text)]).toEqual([text, [accountId]]);
      expect([text, await listActions(database.pool, 9, { by: text, action: 'NAME' })]).toMatchObject([
        text,
        [{ subject: accountId }],
      ]);
    }
  });

  test('a text is no pattern, and can be long', async () => {
    for (const text of ['.*', '[', 'x|', '***=', '(?i)z', 'İö'.repeat(500)])
      expect(await accounts(text)).toEqual([]);
  });

  test('ids and actions are found with any form of the letter i', async () => {
    const { pool } = database;
    await anAcceptedOrder(pool, { clientOrderId: 'FIX-it', symbol: 'INR.X' });
    const { keyId } = await createApiKey(pool, 'IRIS', 'operator');
    await pool.query(
      `insert into audit_log (action, subject, reason, done_by, input) values ('create API key', 'k', 'a test', $1, '{}')`,
      [`api-key:${keyId}`],
    );
    for (const i of 'iIıİ') {
      expect(await accounts(`${i}b${i}s`)).toEqual(['IBIS-1']);
      for (const text of [`f${i}x-${i}t`, `${i}nr/x`])
        expect(await listOrders(pool, { text, limit: 9 })).toHaveLength(1);
      expect(await listActions(pool, 1, { by: `${i}r${i}s` })).toHaveLength(1);
      expect(await listActions(pool, 1, { action: `ap${i} key` })).toHaveLength(1);
    }
  });
});

import { randomBytes } from 'node:crypto';
import type { LogEntryBody } from '../../src/contracts/audit-log';
import type { Risk } from '../../src/contracts/risks';
import { recordAction } from '../../src/db/audit-log';
import { createApiKey, revokeApiKey } from '../../src/db/operators/api-keys';
import { storeAttention } from '../../src/db/orders/attention';
import { inTransaction } from '../../src/db/transaction';
import { MarginAccount, Market } from '../margin/market';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';

let api: HttpApi;
let observer: HttpClient;
let market: Market;
beforeAll(async () => {
  api = await startHttpApi({ askGate: (symbol) => Promise.resolve(market.verdict(symbol)) });
  observer = await api.client('desk', 'observer');
  market = await Market.open(api.pool);
});
afterAll(() => api.stop());

const get = async (path: string) => (await observer.get(`/v1/operator/${path}`)).json;

async function risks(query = '') {
  const found = (await get(`risks?${query}`))['risks'] as Risk[];
  return Object.fromEntries(
    found.map(({ kind, count, first }) => [kind, [count, ...first.map(({ equity }) => equity)]]),
  );
}

test('the allowed quantity is accepted, and one lot more is not', async () => {
  const account = await market.account('10000');
  expect(await get(`allowed-quantity?accountId=${account.accountId}&symbol=EURUSD&side=buy`)).toEqual({
    allowedQuantity: '227000',
    code: 'INSUFFICIENT_FUNDS',
  });
  await account.refused({ quantity: '228000' });
  await account.accepted({ quantity: '227000' });
  await account.setRule({ closeOut: false });
});

test('each risk is counted and named, the worst first, until it is over', async () => {
  const closed = await market.accountA('9000');
  await market.accountA('13000', { closeOut: false });
  for (const deposit of ['18000', '15000', '17000', '16000', '50000']) await market.accountA(deposit);
  expect(await risks()).toEqual({});
  const unchecked = new MarginAccount(market);
  const { accountId, clientOrderId } = await unchecked.trade('EURUSD', '1000', '1.1');
  await storeAttention(api.pool, { accountId, clientOrderId }, ['silent', 'unprotected']);
  await market.hold({ EURUSD: '1.05' });
  const lasting = { UNCOVERED: [1, '3000'], MARGIN_CALL: [4, '5000', '6000', '7000'] };
  expect(await risks()).toEqual({
    ...lasting,
    CLOSING: [1, '-1000'],
    DEBT: [2, '-1000', '-50'],
    NO_TERMS: [1, '-50'],
    NO_STOP: [1, '-50'],
  });
  expect(await risks(`accountId=${closed.accountId}&symbol=EURUSD`)).toEqual({ CLOSING: [1, '-1000'] });
  expect(await risks('symbol=ES')).toEqual({});

  await market.closeOut();
  await closed.report('close-out:EURUSD:1', 'FILL', { quantity: '200000', price: '1.05' });
  await unchecked.trade('EURUSD', '-1000', '1.05');
  await storeAttention(api.pool, { accountId, clientOrderId }, ['silent']);
  await market.hold();
  expect(await risks()).toEqual({ ...lasting, DEBT: [2, '-1000', '-50'], CLOSED_OUT: [1, '-1000'] });
  await api.pool.query(
    `set local session_replication_role = replica; update audit_log set done_at = now() - interval '4 days' where action = 'close out'`,
  );
  expect(await risks()).not.toHaveProperty('CLOSED_OUT');
});

test('an unchecked holder without any money is in debt, or else counted as not valued', async () => {
  const account = new MarginAccount(market);
  await account.trade('EURUSD', '2790000', '1.1');
  await account.setRule({ plan: 'unchecked' });
  await market.hold();
  expect((await risks())['DEBT']).toEqual([3, '-139500', '-1000', '-50']);
  expect(await get('exposure')).toMatchObject({
    currencies: [{ currency: 'USD', negativeEquities: '-140550' }],
    debtors: [{ accountId: account.accountId, equity: '-139500' }, { equity: '-1000' }, { equity: '-50' }],
    unvaluedAccounts: 0,
  });
  expect((await get('margin?equity=negative'))['accounts']).toHaveLength(1);
  await market.sample({ EURUSD: null });
  expect((await risks())['UNVALUED']).toEqual([1, null]);

  await market.hold({ EURUSD: '1.05' });
  await api.pool.query(`
    insert into positions select copy.* from positions p, generate_series(1, 505) n,
      jsonb_populate_record(p, jsonb_build_object('account_id', 'copy-' || n)) copy where p.quantity = 2790000`);
  expect((await risks())['UNVALUED']).toEqual([7]);
});

test('the audit log is filtered by account, person and action, page by page', async () => {
  const by = `api-key:${(await createApiKey(api.pool, 'night-shift', 'operator')).keyId}`;
  for (const [subject, input] of [
    ['t1 of elm', {}],
    ['t2 of elm-2', {}],
    ['t3 of oak', { toAccountId: 'elm' }],
  ] as const)
    await recordAction(api.pool, { action: 'transfer money', subject, input, by, reason: 'a test' });
  const { keyId } = await createApiKey(api.pool, 'elm');
  await revokeApiKey(api.pool, keyId, TESTER);
  const subjects = async (query: string) =>
    ((await get(`log?${query}`))['entries'] as LogEntryBody[]).map(({ subject }) => subject);
  expect(await subjects('accountId=elm')).toEqual([keyId, 't3 of oak', 't1 of elm']);
  expect(await subjects('accountId=elm&action=api%20key')).toEqual([keyId]);
  const { nextCursor } = await get('log?by=Night&limit=1');
  expect(await subjects(`by=Night&cursor=${String(nextCursor)}`)).toEqual(['t2 of elm-2', 't1 of elm']);
  expect(await subjects('by=%25')).toEqual([]);
  expect((await observer.get('/v1/operator/log?by=%00')).status).toBe(400);
  expect(await get('api-keys?only=staff')).toMatchObject({
    keys: [{ accountId: 'desk' }, { accountId: 'night-shift' }],
  });
});

test('the pages of the audit log have each entry of a transaction once, whatever its subject', async () => {
  const subjects = ['a', 'b', 'c', 'd', randomBytes(4_000).toString('hex')].map((name) => `${name} of ash`);
  await inTransaction(api.pool, async (connection) => {
    for (const subject of subjects)
      await recordAction(connection, { ...TESTER, action: 'name account', subject });
  });
  for (const filter of ['accountId=ash', 'action=name']) {
    const pages = [await get(`log?${filter}&limit=2`)];
    while (pages.length < 4 && pages.at(-1)!['nextCursor'] !== null)
      pages.push(await get(`log?${filter}&limit=2&cursor=${String(pages.at(-1)!['nextCursor'])}`));
    const listed = pages.flatMap((page) => page['entries'] as LogEntryBody[]).map(({ subject }) => subject);
    expect(listed).toEqual(subjects.toReversed());
  }
});

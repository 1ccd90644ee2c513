import { registerAccounts } from '../../src/cli/accounts';
import type { AccountBody } from '../../src/contracts/accounts';
import { Market } from '../margin/market';
import { setState } from '../margin/symbol-states';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { aDeposit, publishAtOnce } from '../money/transfers';

let api: HttpApi;
let operator: HttpClient;
let market: Market;
beforeAll(async () => {
  api = await startHttpApi();
  operator = await api.client('desk', 'operator');
  market = await Market.open(api.pool);
  for (const accountId of ['north-1', 'north-1', 'north-2', 'south']) await api.client(accountId);
});
afterAll(() => api.stop());

const get = async (path: string) => (await operator.get(`/v1/operator/${path}`)).json;
const ids = async (query: string) =>
  ((await get(`accounts?${query}`))['accounts'] as AccountBody[]).map(({ accountId }) => accountId);
const name = (displayName: string | null) =>
  operator.call('PATCH', '/v1/operator/accounts/south', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ displayName, reason: 'a test' }),
  });

async function listed(text: string) {
  const url = api.pool.options.connectionString!;
  return (await runTekil(registerAccounts, ['accounts', 'list', '--text', text, '--database-url', url])).out;
}

test('accounts come in pages, and are found by a part of their id or display name', async () => {
  await name(' Northern 100% Ltd ');
  expect(await ids('text=NORTH&limit=2')).toEqual(['north-1', 'north-2']);
  const { nextCursor } = await get('accounts?text=NORTH&limit=2');
  expect(await get(`accounts?text=NORTH&limit=2&cursor=${String(nextCursor)}`)).toEqual({
    accounts: [{ accountId: 'south', openOrders: 0, displayName: 'Northern 100% Ltd' }],
    nextCursor: null,
  });
  expect([await ids('text=north_2'), await ids('text=%25')]).toEqual([['north-2'], ['south']]);
  await name(null);
  expect(await get('accounts?accountId=south,desk')).toEqual({
    accounts: [{ accountId: 'south', openOrders: 0 }],
  });
});

test('a display name is one line, and stays text in a spreadsheet', async () => {
  for (const text of [' ', 'a\nb', 'a\u202eb', 'a'.repeat(101)])
    expect((await name(text)).json).toMatchObject({ errors: [{ field: 'displayName' }] });
  await name('=1+1');
  expect(await listed('south')).toBe("accountId,openOrders,displayName\nsouth,0,'=1+1");
});

test('the time of opening has the same column with and without display names', async () => {
  await api.pool.query(
    `insert into trading_rules (account_id, opened_at, reason, changed_by) values ('west', '2026-01-02Z', 'a test', 'desk')`,
  );
  expect(await listed('west')).toMatch(/^accountId,openOrders,displayName,openedAt\nwest,0,,2026-01-02/);
});

test.each([
  // 10,000 + 200,000 × (p − 1.1) = 200,000 × p × 2 %
  ['a long position', 'EURUSD', '200000', '1.1', {}, '1.0714286'],
  ['a short one', 'EURUSD', '-200000', '1.1', {}, '1.127451'],
  ['one that is margined at its entry', 'EURUSD', '200000', '1.1', { marginPrice: 'higher' }, '1.072'],
  // 10,000 + 200,000 × (p − 150) / p = 4,000
  ['one that converts its own P&L', 'USDJPY', '200000', '150', {}, '145.63107'],
  ['one that the balance covers', 'EURUSD', '1000', '1.1', {}, null],
] as const)('the close-out price of %s', async (_, symbol, quantity, entry, rule, price) => {
  const account = await market.account('10000', rule);
  await account.trade(symbol, quantity, entry);
  expect(await get(`margin/close-out-price?accountId=${account.accountId}&symbol=${symbol}`)).toEqual({
    price,
    isKnown: true,
  });
});

test('the close-out is reached below the maintenance margin', async () => {
  const account = await market.account('10000');
  await account.trade('EURUSD', '200000', '1.14');
  expect(await get(`margin/close-out-price?accountId=${account.accountId}&symbol=EURUSD`)).toEqual({
    price: null,
    isKnown: true,
    isReached: true,
  });
});

test('margin limits what can be withdrawn, and nothing is guessed without a price', async () => {
  const { accountId } = await market.accountB();
  expect(await get(`balances/${accountId}/USD`)).toMatchObject({
    available: '25000',
    payable: '3700',
    missing: null,
  });
  await market.sample({ ES: null });
  expect(await get(`balances/${accountId}/USD`)).toMatchObject({ missing: 'a good price of ES' });
  expect(await get(`margin/close-out-price?accountId=${accountId}&symbol=EURUSD`)).toEqual({
    price: null,
    isKnown: false,
  });
});

test('a withdrawal beside a doubtful price names it, also in a repeat, and one beside a lapsed price waits', async () => {
  await publishAtOnce(api.pool);
  await market.hold({ ES: '5000' });
  const account = await market.account('260000');
  const { accountId } = account;
  await account.trade('ES', '1', '4000');
  const bank = await api.client('bank', 'read', { mayMoveMoney: true });
  const withdraw = async (amount: string) => {
    const body = aDeposit({ accountId, kind: 'WITHDRAWAL', transferId: amount, amount });
    const request = { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return (await bank.call('POST', '/v1/operator/transfers', request)).json;
  };
  await setState(market, { symbol: 'ES' }, 'HALTED');
  const detail = '260000 USD is required, and 250000 is available while the price of ES is doubtful';
  expect(await withdraw('260000')).toMatchObject({ code: 'INSUFFICIENT_FUNDS', detail });
  await setState(market, { symbol: 'ES' }, 'ACTIVE');
  await market.hold({ ES: null });
  expect(await withdraw('260000')).toMatchObject({ detail });
  expect(await get(`balances/${accountId}/USD`)).toMatchObject({ payable: '60000', missing: null });
  expect(await withdraw('60001')).toMatchObject({ status: 503, code: 'GATE_UNAVAILABLE' });
  expect(await withdraw('60000')).toMatchObject({ amount: '60000' });
});

import { randomUUID } from 'node:crypto';
import { transferRequestBody } from '../../src/contracts/transfers';
import { transferMoney } from '../../src/db/money/transfers';
import { anOrder, startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { waitFor } from '../support/wait-for';

const EURUSD = {
  ...{
    symbol: 'EURUSD',
    baseCurrency: 'EUR',
    quoteCurrency: 'USD',
    settlement: 'profit',
    moneyDecimals: '2',
  },
  ...{ lotSize: '1', tickSize: '0.00001', minQuantity: '1', maxQuantity: '100000' },
};
const daysAgo = (days: number) => new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);
const swap = (long: string) => ({ symbol: 'EURUSD', long, short: '0', pointSize: '0.00001' });

let api: HttpApi;
let ops: HttpClient;
let acme: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
  ops = await api.client('ops', 'operator', { mayMoveMoney: true });
  acme = await api.client('acme');
  await api.client('north');
  await change('POST instruments', EURUSD);
  for (const plan of ['p1', 'p2', 'p3']) await change('POST plans', { plan, margin: 'USD' });
  await change('POST swaps', { from: daysAgo(4), rates: [swap('-1')] });
});
afterAll(() => api.stop());

function send(route: string, body: object, key: string = randomUUID()) {
  const [method, path] = route.split(' ');
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  return ops.call(method!, `/v1/operator/${path}`, {
    headers,
    body: JSON.stringify({ ...body, reason: 'a test' }),
  });
}

async function change(route: string, body: object) {
  const answer = await send(route, body);
  if (answer.status >= 300) throw new Error(answer.body);
  return answer.json;
}

const countEntries = async () => (await api.pool.query('select from audit_log')).rowCount;

/** Each has a value, the request that sets it, and three settings of which each is looser than the one before. */
const EDITS = [
  [
    'PATCH trading-rules',
    'maxPosition',
    (maxPosition) => ({ accountId: 'north', maxPosition }),
    ['1', '2', '3'],
  ],
  ['PATCH venues/main', 'state', (state) => ({ state }), ['HALTED', 'REDUCE_ONLY', 'ACTIVE']],
  ['POST plans', 'convert', (convert) => ({ plan: 'p1', convert }), ['1', '2', '3']],
  ['POST plans/default', 'defaultPlan', (plan) => ({ plan, existing: 'unchecked' }), ['p1', 'p2', 'p3']],
  ['PATCH accounts/acme', 'displayName', (displayName) => ({ displayName }), ['A', 'B', 'C']],
  ['POST commissions', 'minimum', (minimum) => ({ accountId: 'north', minimum }), ['1', '2', '3']],
  ['POST swaps', 'long', (long) => ({ rates: [swap(long)] }), ['-1.1', '-1.2', '-1.3']],
  [
    `POST nights/${daysAgo(3)}`,
    'price',
    (price) => ({ prices: [{ symbol: 'EURUSD', price }] }),
    ['1.1', '1.11', '1.12'],
  ],
  [
    'POST instruments',
    'maxQuantity',
    (maxQuantity) => ({ ...EURUSD, maxQuantity }),
    ['1000', '2000', '3000'],
  ],
] satisfies [string, string, (value: string) => object, string[]][];

describe.each(EDITS)('%s', (route, name, setting, [read, colleagues, wanted]) => {
  const expecting = (value: string) => ({ ...setting(wanted), expected: { [name]: value } });

  test('is refused after a colleague’s change, and then goes through once from the new value', async () => {
    await change(route, setting(read));
    await change(route, setting(colleagues));
    const [key, entries] = [randomUUID(), await countEntries()];
    expect(await send(route, expecting(read), key)).toMatchObject({
      status: 409,
      json: { code: 'CHANGED_MEANWHILE', changes: [{ name, expected: read, present: colleagues }] },
    });
    expect(await countEntries()).toBe(entries);
    expect(await send(route, expecting(colleagues), key)).toMatchObject({ status: 200 });
    await change(route, setting(read));
    expect(await send(route, expecting(colleagues), key)).toMatchObject({
      status: 200,
      headers: { 'idempotency-replayed': 'true' },
    });
    const { rowCount } = await api.pool.query(`select from audit_log a where a::text like '%expected%'`);
    expect(rowCount).toBe(0);
  });

  test('is refused if the colleague’s change commits while it waits', async () => {
    await change(route, setting(read));
    const holder = await api.pool.connect();
    const waiting = (count: number) =>
      waitFor(`${count} waiting requests`, async () => {
        const text = `select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
        return (await api.pool.query(text)).rowCount === count;
      });
    await holder.query('begin; lock table audit_log in exclusive mode');
    const first = send(route, setting(colleagues));
    await waiting(1);
    const second = send(route, expecting(read));
    await waiting(2);
    await holder.query('commit');
    holder.release();
    expect([(await first).status, (await second).json['code']]).toEqual([200, 'CHANGED_MEANWHILE']);
    await change(route, setting(wanted));
  });
});

test('the removal of a commission is refused if it has changed', async () => {
  await change('POST commissions', { plan: 'p2', minimum: '2', expected: { minimum: null } });
  const remove = (minimum: string) => send('POST commissions/remove', { plan: 'p2', expected: { minimum } });
  expect((await remove('1')).json).toMatchObject({ code: 'CHANGED_MEANWHILE' });
  expect((await remove('2.00')).json).toEqual({ removed: true });
});

test.each([
  [200, { state: 'HALTED' }],
  [200, { state: 'REDUCE_ONLY' }],
  [200, { maxPosition: '40' }],
  [200, { stopWithdrawals: 'always' }],
  [409, { state: 'ACTIVE' }],
  [409, { state: 'REDUCE_ONLY', exception: true }],
  [409, { maxPosition: '60' }],
  [409, { maxPosition: null }],
  [409, { venues: ['main'] }],
])('a rule that a colleague has restricted answers %i to %j', async (status, members) => {
  await change('PATCH trading-rules', { accountId: 'north', state: 'REDUCE_ONLY', maxPosition: '50' });
  const expected = { state: 'ACTIVE', maxPosition: '100' };
  expect(await send('PATCH trading-rules', { accountId: 'north', ...members, expected })).toMatchObject({
    status,
  });
});

test('a venue is halted whatever a colleague has done', async () => {
  await change('PATCH venues/main', { state: 'REDUCE_ONLY' });
  const halted = await change('PATCH venues/main', { state: 'HALTED', expected: { state: 'ACTIVE' } });
  await change('PATCH venues/main', { state: 'ACTIVE' });
  expect(halted).toMatchObject({ state: 'HALTED' });
});

test.each([
  ['PATCH accounts/acme', { displayName: 'D', expected: { name: 'C' } }, 'is not known; use displayName'],
  ['PATCH accounts/acme', { displayName: 'D', expected: { displayName: { a: {} } } }, 'as the API shows it'],
  ['PATCH accounts/acme', { displayName: 'D', expected: 'C' }, 'must be an object'],
  ['POST swaps', { rates: [swap('1'), { long: '0', short: '0' }], expected: {} }, 'exactly one symbol'],
])('%s names the fault of %j', async (route, body, message) => {
  expect((await send(route, body)).json).toMatchObject({
    code: 'INVALID_REQUEST',
    detail: expect.stringContaining(message) as string,
  });
});

describe('the replacement of an order of 100 that its sender has read as 1,000', () => {
  async function setup() {
    const order = anOrder({ symbol: 'EURUSD', quantity: '100', type: 'limit', limitPrice: '1.05' });
    expect(await acme.submit(order)).toMatchObject({ status: 201 });
    return (body: object, quantity = '1000') =>
      send(`POST orders/acme/${order.clientOrderId}/replace`, {
        ...body,
        expected: { quantity, limitPrice: '1.050' },
      });
  }

  test('is refused, also in its retry, and goes through from the new terms', async () => {
    const replace = await setup();
    const refusal = {
      code: 'CHANGED_MEANWHILE',
      changes: [{ name: 'quantity', expected: '1000', present: '100' }],
    };
    expect((await replace({ replaceId: 'r1', quantity: '500' })).json).toMatchObject(refusal);
    expect((await replace({ replaceId: 'r1', quantity: '500' })).json).toMatchObject(refusal);
    const applied = await replace({ replaceId: 'r2', limitPrice: '1.06' }, '100');
    expect(applied.status).toBe(202);
    await api.pool.query(`update orders set limit_price = 1.06 where account_id = 'acme'`);
    expect((await replace({ replaceId: 'r2', limitPrice: '1.06' }, '100')).body).toBe(applied.body);
  });

  test('goes through if it shrinks the order further', async () => {
    const replace = await setup();
    expect(await replace({ replaceId: 'r1', quantity: '50' })).toMatchObject({ status: 202 });
  });
});

test('a payment that another account has is refused on request, and keeps its id', async () => {
  const deposit = {
    transferId: 'bank-1',
    kind: 'DEPOSIT',
    currency: 'USD',
    amount: '100',
    refuseDuplicate: true,
  };
  const pay = (members: object) =>
    transferMoney(
      api.pool,
      transferRequestBody.parse({ ...deposit, ...members, reason: 'a test' }),
      'ann',
      0,
    );
  const booked = async () =>
    (await api.pool.query<object>('select account_id, amount::integer from transfers order by 1')).rows;
  await api.client('south');
  await pay({ accountId: 'acme', transferId: 'bank-1~2' });
  await expect(pay({ accountId: 'north' })).rejects.toThrow('is already booked on the account acme');
  expect(await booked()).toHaveLength(1);
  await pay({ accountId: 'north', refuseDuplicate: false });
  await pay({ accountId: 'south', amount: '50' });
  await expect(pay({ accountId: 'south', transferId: 'bank-1~3' })).rejects.toThrow('is already booked');
  expect(await pay({ accountId: 'acme', transferId: 'bank-1~2' })).toMatchObject({ kind: 'pending' });
  expect(await booked()).toEqual([
    { account_id: 'acme', amount: 100 },
    { account_id: 'north', amount: 100 },
    { account_id: 'south', amount: 50 },
  ]);
});

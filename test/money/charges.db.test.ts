import { registerCharge } from '../../src/cli/transfer';
import { Tekil } from '../../src/client/tekil';
import { findFunds } from '../../src/db/money/balances';
import { verifyBalances } from '../../src/db/positions/verify-balances';
import { nextDay, tradingDayOf } from '../../src/domain/trading-day';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { DEADLINE_RULES } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { aCharge, publishAtOnce } from './transfers';

let api: HttpApi;
let bank: HttpClient;
let client: HttpClient;
beforeAll(async () => {
  api = await startHttpApi({ answerDeadlineMs: 0 });
  bank = await api.client('bank', 'operator', { mayMoveMoney: true });
});
beforeEach(async () => {
  client = await api.client();
  await publishAtOnce(api.pool);
});
afterAll(() => api.stop());

const send = (change: object = {}) =>
  bank.call('POST', '/v1/operator/charges', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(aCharge({ accountId: client.accountId, ...change })),
  });
const balance = async () => (await findFunds(api.pool, client.accountId, 'USD')).balance;

test('a charge that is sent three times at once is booked once, and its id is refused for other terms', async () => {
  const answers = await Promise.all(['15', '15.0', '15.00'].map((debit) => send({ debit })));
  expect(new Set(answers.map(({ status, body }) => `${status} ${body}`)).size).toBe(1);
  expect(answers.filter(({ headers }) => headers['idempotency-replayed'] === 'true')).toHaveLength(2);
  for (const change of [
    { debit: '16' },
    { debit: undefined, credit: '15' },
    { kind: 'TAX' },
    { currency: 'EUR' },
    { reason: 'other' },
  ])
    expect(await send(change)).toMatchObject({
      status: 422,
      json: { chargeId: 'c1', fields: Object.keys(change) },
    });
  const verified = jest.fn();
  await verifyBalances(api.pool, client.accountId, verified);
  expect([await balance(), verified.mock.calls]).toEqual(['-15', [[[]]]]);
});

test.each([
  [{ debit: undefined }, 'debit'],
  [{ debit: '1', credit: '1' }, 'debit'],
  [{ debit: '-15' }, 'debit'],
  [{ credit: '0' }, 'credit'],
  [{ kind: 'CONVERSION' }, 'kind'],
])('%j is refused for its %s', async (change, field) => {
  expect(await send(change)).toMatchObject({ status: 400, json: { errors: [{ field }] } });
});

test('a mistyped currency is refused', async () => {
  await send();
  expect((await send({ chargeId: 'c2', currency: 'UDS' })).body).toContain('none has UDS');
});

test('a charge is answered once it is published, alike by the API, the client and the command', async () => {
  const { accountId } = client;
  const words = `charge --charge-id c1 --account ${accountId} --kind FEE --currency USD --debit 15 --wait-seconds 0`;
  const command = () =>
    runTekil(registerCharge, [
      ...words.split(' '),
      '--reason',
      'market data',
      '--database-url',
      api.pool.options.connectionString!,
    ]);
  await publishAtOnce(api.pool, false);
  expect(await send()).toMatchObject({ status: 202, json: { chargeId: 'c1', outcome: 'pending' } });
  await expect(command()).rejects.toThrow('with the same --charge-id');
  await api.pool.query('update audit_log set is_published = true');
  const { charge, replayed } = await new Tekil({
    url: `http://127.0.0.1:${api.port}`,
    apiKey: bank.key,
  }).charge(aCharge({ accountId }));
  expect((await command()).out).toBe(`c1  FEE  ${accountId}  debit 15 USD  booked ${charge?.at}`);
  expect([replayed, await balance()]).toEqual([true, '-15']);
});

test("a credit lowers the firm's income, and the client sees its id but not its reason", async () => {
  const { json } = await send({ chargeId: 'interest-3', kind: 'FINANCING', currency: 'CHF', credit: '4' });
  const day = tradingDayOf(Date.parse(json['at'] as string), DEADLINE_RULES.tradingDayEnd);
  const income = await bank.get(`/v1/operator/income?from=${nextDay(day, -30)}&to=${day}`);
  expect(income.json['days']).toContainEqual({
    day,
    currency: 'CHF',
    commissions: '0',
    swaps: '0',
    conversionFees: '0',
    charges: '-4',
    total: '-4',
  });
  const { body } = await client.get(`/v1/days/${day}?format=page`);
  expect(body).toMatch(/Financing.*>interest-3</);
  expect(body).not.toMatch(/market data|Swap/);
});

test.each([
  ['2026-03-01', '2026-04-01', 400],
  ['2026-03-02', '2026-03-01', 400],
  ['2026-02-30', '2026-03-01', 400],
  ['9999-12-31', '9999-12-31', 200],
])('the income from %s to %s gets %i', async (from, to, status) => {
  expect((await bank.get(`/v1/operator/income?from=${from}&to=${to}`)).status).toBe(status);
});

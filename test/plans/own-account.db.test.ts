import { randomUUID } from 'node:crypto';
import { Tekil } from '../../src/client/tekil';
import { numberMoneyEntries } from '../../src/db/money/money-events';
import { findClosedHolders } from '../../src/db/operators/close-account';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import { TESTER } from '../support/author';
import { publishAtOnce } from '../money/transfers';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { anInstrument, FULL, FundedAccount, openMarket } from '../money/funded-account';
import { aClient, desk, market, pool, refusalOf, succeed } from './plan-desk';

async function setup(plan?: string, deposit?: string) {
  const account = await aClient(plan, deposit);
  const http = await desk.api.client(account.accountId, 'read');
  const tekil = new Tekil({ url: `http://127.0.0.1:${desk.api.port}`, apiKey: http.key });
  return { account, http, tekil };
}

test('a client reads what an order needs under its plan, and can withdraw exactly what is payable', async () => {
  await market.hold({ EURUSD: '1.087' }, 8);
  await succeed('setPlan', { plan: 'pro', minMarginRate: '5%' });
  const { account, tekil } = await setup('pro', '1000');
  expect(await tekil.orderCost({ symbol: 'EURUSD', side: 'buy', quantity: '25000' })).toEqual({
    margin: { currency: 'USD', required: '1358.75', available: '1000' },
    commission: null,
  });
  await account.trade('EURUSD', '10000', '1.087');
  expect((await tekil.account()).balances).toMatchObject([{ available: '1000', payable: '456.5' }]);
  expect(await account.transfer('WITHDRAWAL', '456.51')).toBe('refused');
  expect(await account.transfer('WITHDRAWAL', '456.5')).toBe('booked');
});

test('a client cannot ask for the cost in another account', async () => {
  const { http } = await setup('pro');
  const { json } = await http.get('/v1/order-cost?symbol=EURUSD&side=buy&quantity=1000&accountId=other');
  expect(json).toMatchObject({ status: 400, errors: [{ field: 'accountId' }] });
});

test('the equity is the balance plus the open P&L, although the account changes while it is read', async () => {
  const { account, http, tekil } = await setup('pro', '20000');
  await account.trade('EURUSD', '10000', '1.1');
  await account.trade('ES', '-1', '5000');
  await market.hold({ EURUSD: '1.1009/1.1011', ES: '5001' });
  await numberMoneyEntries(pool);
  const { reading } = await inTransaction(pool, async (connection) => {
    await connection.query('lock table margin_levels');
    const begun = http.get('/v1/account');
    await waitFor('the valuation to wait', async () => (await countLockWaits(pool)) > 0);
    await account.transfer('DEPOSIT', '7');
    return { reading: begun };
  });
  const { json } = await reading;
  expect(json).toMatchObject({
    plan: 'pro',
    closedAt: null,
    margin: { equity: '19960' },
    balances: [{ currency: 'USD', balance: '20000', lastSequence: 1 }],
    positions: [
      { symbol: 'ES', quantity: '-1', multiplier: '50', price: '5001', unrealisedProfit: '-50' },
      { symbol: 'EURUSD', currency: 'USD', price: '1.101', unrealisedProfit: '10' },
    ],
  });
  await numberMoneyEntries(pool);
  for await (const event of tekil.moneyEvents({ after: json['lastMoneyEvent'] as number })) {
    expect(event).toMatchObject({ sequence: 2, amount: '7', balance: '20007' });
    break;
  }
});

test('nothing is payable under a stop of withdrawals, below the margin, or without a price', async () => {
  const { account, tekil } = await setup('pro', '60');
  const payable = async () => (await tekil.account()).balances[0]?.payable;
  await account.trade('EURUSD', '10000', '1.1');
  await account.setRule({ stopWithdrawals: 'always' });
  expect(await payable()).toBe('0');
  await account.setRule({ stopWithdrawals: null });
  expect(await payable()).toBe('5');
  await market.hold({ EURUSD: '1.099' });
  expect(await payable()).toBe('0');
  await pool.query('delete from margin_prices');
  expect(await tekil.account()).toMatchObject({
    margin: { equity: null },
    balances: [{ payable: '0' }],
    positions: [{ price: null, unrealisedProfit: null }],
  });
});

test('an account without terms or money has an empty snapshot, and no terms among its limits', async () => {
  const { http, tekil } = await setup();
  const { json } = await http.get('/v1/account');
  expect(json).toMatchObject({ plan: null, balances: [], positions: [], lastMoneyEvent: 0 });
  expect(Object.keys(await tekil.limits('ES')).join()).not.toMatch(/marginRate|commission|swap/);
});

test('a client reads the margin rate, commission and swap of its own plan', async () => {
  const swap = { long: '-7.2', short: '2.1', pointSize: '0.00001', tripleDay: 'Wed' };
  await succeed('importSwapRates', { rates: [{ symbol: 'EURUSD', ...swap }] });
  await succeed('importSwapRates', { plan: 'pro', rates: [{ long: '0', short: '0' }] });
  await succeed('commission set', { plan: 'pro', perUnit: '0.00003', minimum: '2' });
  const termsOf = async (plan: string, symbol = 'EURUSD') => {
    const { json } = await (await setup(plan)).http.get(`/v1/limits/${symbol}`);
    return [json['marginRate'], json['commission'], json['swap']];
  };
  expect(await termsOf('retail')).toEqual(['0.0333', undefined, swap]);
  expect(await termsOf('pro')).toEqual([
    '0.005',
    { perUnit: '0.00003', percent: '0', minimum: '2', currency: 'USD' },
    { long: '0', short: '0' },
  ]);
  expect(await termsOf('pro', 'UNKNOWN')).toEqual([undefined, undefined, undefined]);
});

async function aPayer(plan: string | null, deposit: string) {
  await openMarket(pool);
  await publishAtOnce(pool);
  await succeed('setPlan', { plan: 'cash', funds: 'cash' });
  const account = await FundedAccount.open(pool);
  const { accountId } = account;
  await account.setRule({ plan });
  await account.transfer('DEPOSIT', deposit);
  const observer = await desk.api.client('risk', 'observer');
  const funds = async (currency = 'USD') =>
    (await observer.get(`/v1/operator/balances/${accountId}/${currency}`)).json;
  return { account, accountId, funds };
}

describe('an account pays nothing out', () => {
  test('without terms', async () => {
    const { account, funds } = await aPayer(null, '100');
    expect(await account.transfer('WITHDRAWAL', '1')).toBe('refused');
    expect(await funds()).toMatchObject({ payable: '0', stopped: expect.stringContaining('plan') as string });
    await account.setRule({ plan: 'unchecked' });
    expect(await account.transfer('WITHDRAWAL', '100')).toBe('booked');
  });

  test.each(['cash', 'unchecked'])(
    'on the plan %s while a fill has overdrawn another currency',
    async (plan) => {
      const { account } = await aPayer(plan, '10000');
      await importInstruments(
        pool,
        [anInstrument('EUR.SPOT', { ...FULL, baseCurrency: 'EUR', settlement: 'spot' })],
        TESTER,
      );
      await account.trade('EUR.SPOT', '9000', '1.1', { price: '1.13' });
      const other = await aClient('pro');
      const payOut = async () => [
        await account.transfer('WITHDRAWAL', '8000', { currency: 'EUR' }),
        await account.transfer('TRANSFER', '1000', { currency: 'EUR', toAccountId: other.accountId }),
      ];
      expect(await account.balances()).toEqual({ EUR: '9000', USD: '-170' });
      expect(await payOut()).toEqual(['refused', 'refused']);
      await account.transfer('DEPOSIT', '170');
      await account.report('-0.004');
      expect(await payOut()).toEqual(['booked', 'booked']);
    },
  );

  test.each([
    ['unchecked', 'ACME', 'is short ACME'],
    ['cash', 'ACME', 'is short ACME'],
    ['cash', 'ES', 'holds ES'],
  ])('on the plan %s until it has bought %s back', async (plan, symbol, reason) => {
    const { account, funds } = await aPayer('unchecked', '1');
    await account.trade(symbol, '-1000', '100');
    await account.setRule({ plan });
    expect(await funds()).toMatchObject({ payable: '0', stopped: expect.stringContaining(reason) as string });
    for (const amount of ['100000', '1'])
      expect(await account.transfer('WITHDRAWAL', amount)).toBe('refused');
    await account.trade(symbol, '1000', '100');
    expect(await account.transfer('WITHDRAWAL', '1')).toBe('booked');
  });
});

test('a margin account pays out what its equity covers, although a balance is negative', async () => {
  const { account, tekil } = await setup('pro', '1000');
  await account.transfer('CORRECTION', '-61400', { currency: 'JPY' });
  const payable = (await tekil.account()).balances.find(({ currency }) => currency === 'USD')?.payable;
  expect(payable).toBe('590.66');
  expect(await account.transfer('WITHDRAWAL', '590.67')).toBe('refused');
  expect(await account.transfer('WITHDRAWAL', '590.66')).toBe('booked');
});

describe.each(['transfer', 'charge'])('a %s', (way) => {
  const send = (accountId: string, currency: string, amount: string, id = randomUUID()) =>
    refusalOf(way, {
      accountId,
      currency,
      ...(way === 'charge'
        ? { chargeId: id, kind: 'FEE', debit: amount }
        : { transferId: id, kind: 'WITHDRAWAL', amount }),
    });

  test('has whole cents or yen, and a currency that is in use; a coin has any decimals', async () => {
    const { account, accountId } = await aPayer('unchecked', '100');
    expect(await send(accountId, 'USD', '0.141666666666666667')).toMatch(
      /(amount|debit) must be a multiple of 0.01 USD/,
    );
    expect(await send(accountId, 'JPY', '0.5')).toContain('must be a multiple of 1 JPY');
    for (const currency of ['UDS', 'NOK']) {
      expect(await send(accountId, currency, '500')).toContain(`none has ${currency}`);
      await expect(account.transfer('DEPOSIT', '500', { currency })).rejects.toThrow(`none has ${currency}`);
    }
    await account.transfer('DEPOSIT', '1.000000000000000001', { currency: 'BTC' });
    expect(await send(accountId, 'BTC', '0.000000000000000001')).toBeUndefined();
    expect(await account.balances()).toEqual({ BTC: '1', USD: '100' });
  });

  test('can take a balance whole, whatever its currency and its decimals, and its retry is no error', async () => {
    const { account, accountId } = await aPayer('unchecked', '100');
    await account.report('0.004');
    await account.report('500', { currency: 'XYZ' });
    const id = randomUUID();
    for (let attempt = 0; attempt < 2; attempt += 1)
      expect(await send(accountId, 'USD', '100.004', id)).toBeUndefined();
    expect(await send(accountId, 'XYZ', '500')).toBeUndefined();
    expect(await account.balances()).toEqual({ USD: '0', XYZ: '0' });
  });
});

test('an account that has withdrawn what is payable can be closed with its dust', async () => {
  const { account, accountId, funds } = await aPayer('cash', '100');
  await account.report('0.014');
  expect(await funds()).toMatchObject({ available: '100.014', payable: '100.01' });
  await account.transfer('WITHDRAWAL', '100');
  expect(await refusalOf('closeAccount', { accountId })).toContain('a balance of 0.014 USD');
  await account.transfer('WITHDRAWAL', '0.01');
  await succeed('closeAccount', { accountId });
  expect(await findClosedHolders(pool)).toBeUndefined();
});

import { Tekil } from '../../src/client/tekil';
import { numberMoneyEntries } from '../../src/db/money/money-events';
import { inTransaction } from '../../src/db/transaction';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { aClient, desk, market, pool, succeed } from './plan-desk';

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
  await account.setRule({ stopWithdrawals: 'while_negative' });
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

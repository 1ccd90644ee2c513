import { acceptClose } from '../../src/db/closes/accept-close';
import { findAccountSnapshot } from '../../src/db/margin/account-snapshot';
import { findFunds } from '../../src/db/money/balances';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { gateRefusal, storeOrder } from '../../src/db/orders/accept-order';
import { findTightestLimit } from '../../src/db/orders/allowed-quantity';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FULL, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anOrderCommand } from '../support/orders';
import type { MarginAccount } from './market';
import { ageSamples, CLOSED, setHours, setState } from './symbol-states';
import { market, pool } from './watched-market';

/** A price that has lapsed costs a client what its positions and orders can lose, and no more. One ES at 5,000 is worth 250,000. */

const reason = 'a test';
const SENDER = { keyId: 'k', requestId: '1' };
const limit = (side: 'buy' | 'sell', limitPrice: string, quantity = '1') =>
  ({ symbol: 'ES', side, quantity, type: 'limit', limitPrice }) as const;
const stop = (side: 'buy' | 'sell', stopPrice: string, quantity = '1') =>
  ({ symbol: 'ES', side, quantity, stopPrice }) as const;

const lapse = (...symbols: string[]) => market.hold(Object.fromEntries(symbols.map((each) => [each, null])));
const payable = async ({ accountId }: MarginAccount, currency = 'USD') =>
  (await findFunds(pool, accountId, currency)).payable;
const lacking = (symbols: string) => ({ kind: 'unvalued', missing: `a good price of ${symbols}` });

async function holding(quantity: string, cost = '5000', deposit = '1000000', rule = {}) {
  const account = await market.account(deposit, rule);
  if (quantity !== '0') {
    // A fill far from its order's quote would be impossible.
    market.quote({ ES: cost });
    await account.trade('ES', quantity, cost);
    market.quote({ ES: '5000' });
  }
  await market.hold();
  return account;
}

function bracket({ accountId }: MarginAccount, groupId: string, quantity: string) {
  const terms = { symbol: 'EURUSD', side: 'buy', quantity, stopLoss: { stopPrice: '1' } } as const;
  const entry = { type: 'market', timeInForce: 'gtc' } as const;
  return acceptGroup({ ...market.parts, maxOpenGroups: 10 }, { accountId, groupId, ...terms, entry });
}

describe('of 1,000,000, a client can withdraw', () => {
  test.each([
    ['750000', '1', '5000'],
    ['800000', '1', '4000'],
    ['700000', '1', '6000'],
    ['750000', '-1', '5000'],
    ['750000', '-1', '6000'],
    ['700000', '-1', '4000'],
  ])('%s with a position of %s from %s', async (amount, held, cost) => {
    const accounts = [
      await holding(held, cost),
      await holding(held, cost, '1000000', { marginCheck: 'strict' }),
    ];
    await lapse('ES');
    for (const account of accounts) {
      expect(await account.transfer('WITHDRAWAL', `${amount}.01`)).toEqual(lacking('ES'));
      expect(await account.transfer('WITHDRAWAL', amount)).toBe('booked');
    }
  });

  test.each([
    ['800000', '0', [limit('buy', '4000')]],
    ['700000', '0', [limit('buy', '6000')]],
    ['725000', '0', [stop('buy', '5500')]],
    ['749950', '0', [{ symbol: 'ES', side: 'buy', quantity: '1' }]],
    ['750000', '0', [{ symbol: 'ES', side: 'sell', quantity: '1' }]],
    ['750000', '0', [limit('sell', '6000')]],
    ['750000', '0', [stop('sell', '4000')]],
    ['750000', '0', [limit('buy', '4000'), limit('sell', '6000')]],
    ['550000', '1', [limit('buy', '4000')]],
    ['750000', '1', [stop('sell', '4000')]],
    ['500000', '1', [stop('sell', '4000', '2')]],
    ['750000', '-1', [stop('buy', '5500')]],
    ['550000', '-1', [limit('buy', '4000', '2')]],
  ] as const)('%s with a position of %s and the orders %j', async (amount, held, orders) => {
    await market.hold({ ES: '4999/5001' });
    const account = await holding(held);
    for (const order of orders) await account.accepted(order);
    await lapse('ES');
    expect(await payable(account)).toBe(amount);
  });

  test('less once a replacement may have raised a limit', async () => {
    const account = await holding('0');
    await account.replace(await account.accepted(limit('buy', '4000')), { limitPrice: '4500' });
    await lapse('ES');
    expect(await payable(account)).toBe('775000');
  });

  test.each([
    ['stops', '757500', () => Promise.resolve()],
    ['is halted and stops', '520000', () => setState(market, { symbol: 'ES' }, 'HALTED')],
  ])('beside a short position whose feed shows a tenth and %s: %s', async (_, amount, interfere) => {
    const account = await holding('-1', '400');
    await market.hold({ ES: '500' });
    await interfere();
    await lapse('ES');
    expect(await payable(account)).toBe(amount);
  });

  test.each([
    ['1', '750000'],
    ['-1', '500000'],
  ])('beside a position of %s whose feed jumps up and stops: %s', async (held, amount) => {
    const account = await holding(held);
    market.jumps = undefined;
    await market.hold({ ES: held === '1' ? '10000' : '7500' });
    await lapse('ES');
    expect(await payable(account)).toBe(amount);
  });

  test('no more than with a good price if the margin exceeds the value', async () => {
    const terms = { ...PROFIT, marginRate: '0.05', minMargin: '300000' };
    await importInstruments(pool, [anInstrument('OIL', terms)], TESTER);
    await market.hold({ OIL: '10' });
    const account = await holding('0');
    await account.trade('OIL', '1', '10');
    await lapse('OIL');
    expect(await payable(account)).toBe('700000');
  });

  test('what is left after each of several symbols, and a refusal names them', async () => {
    const account = await holding('1');
    await account.trade('EURUSD', '100000', '1.1');
    await lapse('ES');
    expect(await payable(account)).toBe('745600');
    await lapse('EURUSD');
    expect(await payable(account)).toBe('640000');
    expect(await account.transfer('WITHDRAWAL', '640001')).toEqual(lacking('ES, EURUSD'));
  });

  test('as much if nothing is sampled any more', async () => {
    const account = await holding('1');
    await ageSamples(market, 7_200);
    expect(await payable(account)).toBe('750000');
  });

  test('nothing beside a symbol that has had no price, or only one reading', async () => {
    await importInstruments(pool, [anInstrument('NEW', { ...PROFIT, marginRate: '0.05' })], TESTER);
    const account = await holding('1');
    await account.hold(1, 'NEW');
    await lapse('ES', 'NEW');
    expect(await account.transfer('WITHDRAWAL', '1')).toEqual(lacking('NEW'));
    await market.sample({ NEW: '1' });
    await lapse('NEW');
    expect(await account.transfer('WITHDRAWAL', '1')).toEqual(lacking('NEW'));
    expect(await account.refused({ quantity: '1000' })).toMatchObject({ code: 'NO_QUOTE' });
  });
});

test('a share that is paid in full counts as nothing, and a cash account needs no price', async () => {
  await importInstruments(pool, [anInstrument('SHARE', FULL)], TESTER);
  await market.hold({ SHARE: '10' });
  const account = await market.account('10000', { margin: null, closeOut: false, funds: 'cash' });
  await account.trade('SHARE', '100', '8');
  await lapse('SHARE');
  expect(await findFunds(pool, account.accountId, 'USD')).toMatchObject({ payable: '9200', missing: null });
  await account.setRule({ funds: null, margin: 'USD' });
  await account.trade('EURUSD', '100000', '1.1');
  await market.hold();
  expect(await payable(account)).toBe('4800');
});

describe('a currency whose pair has lapsed', () => {
  async function withPounds(amount: string): Promise<MarginAccount> {
    const account = await holding('1', '5000', '100000');
    await account.transfer('DEPOSIT', amount, { kind: 'CORRECTION', currency: 'GBP' });
    return account;
  }

  test('is worthless as a balance, and counts twice as a debt, a margin or a payout', async () => {
    const [owning, owing, trading] = [
      await withPounds('80000'),
      await withPounds('-8000'),
      await holding('0'),
    ];
    await trading.trade('UK100', '10', '8000');
    await trading.trade('USDJPY', '100000', '150');
    await lapse('GBPUSD');
    expect([await payable(owning), await payable(owning, 'GBP')]).toEqual(['87500', '35000']);
    expect([await payable(owing), await payable(trading)]).toEqual(['67500', '986000']);
    expect(await owning.transfer('WITHDRAWAL', '35001', { currency: 'GBP' })).toEqual(lacking('GBPUSD'));
  });

  test('counts twice as a debt also if its pair divides', async () => {
    const account = await market.account('100000');
    await account.transfer('DEPOSIT', '-1500000', { kind: 'CORRECTION', currency: 'JPY' });
    await lapse('USDJPY');
    expect(await payable(account)).toBe('80000');
  });

  test('keeps nothing from an account without positions and debts', async () => {
    const account = await market.account('100');
    await account.transfer('DEPOSIT', '8000', { currency: 'GBP' });
    await lapse('GBPUSD');
    expect([await payable(account), await payable(account, 'GBP')]).toEqual(['100', '8000']);
  });

  test("is named if only an order's margin or commission is in it", async () => {
    const account = await market.account('10000');
    await lapse('GBPUSD');
    const refusal = { code: 'NO_QUOTE', reason: 'a good price of GBPUSD' };
    const index = await account.refused({ symbol: 'UK100', quantity: '11' });
    expect(index).toMatchObject({ ...refusal, allowedQuantity: '10' });
    await setSchedule(
      pool,
      { accountId: account.accountId, minimum: '3000', currency: 'GBP', reason },
      'ann',
    );
    expect(await account.refused({ quantity: '57000' })).toMatchObject(refusal);
    await account.accepted({ quantity: '56000' });
  });
});

describe('with 10,000 beyond the value of its position, a client', () => {
  async function setup(rule = {}): Promise<MarginAccount> {
    const account = await holding('1', '5000', '260000', rule);
    await lapse('ES');
    return account;
  }

  test.each([{}, { marginCheck: 'strict' }])('orders what that covers, with %j', async (rule) => {
    const account = await setup(rule);
    const order = { accountId: account.accountId, symbol: 'EURUSD', side: 'buy' } as const;
    const most = await findTightestLimit(pool, order, { bid: 1.1, ask: 1.1 }, () =>
      Promise.resolve(undefined),
    );
    expect(most).toMatchObject({ code: 'NO_QUOTE', allowedQuantity: '227000' });
    expect(await account.refused({ quantity: '228000' })).toMatchObject({
      ...{ status: 409, code: 'NO_QUOTE' },
      detail: "the account's margin can't be calculated without a good price of ES; up to 227000 is possible",
    });
    await account.accepted({ quantity: '227000' });
  });

  test('replaces orders, sends groups and transfers within that', async () => {
    const account = await setup();
    const order = await account.accepted({ quantity: '1000', type: 'limit', limitPrice: '1' });
    expect(await account.replace(order, { quantity: '228000' })).toMatchObject({
      reason: expect.stringContaining('a good price of ES') as unknown,
    });
    expect(await account.replace(order, { quantity: '100000' })).toMatchObject({ status: 'PENDING' });
    expect(await bracket(account, 'large', '128000')).toMatchObject({ statusCode: 409 });
    expect(await bracket(account, 'small', '100000')).toMatchObject({ statusCode: 201 });
    const transfer = { kind: 'TRANSFER', toAccountId: (await market.account('1')).accountId };
    expect(await account.transfer('WITHDRAWAL', '1201', transfer)).toEqual(lacking('ES'));
    expect(await account.transfer('WITHDRAWAL', '1200', transfer)).toBe('booked');
  });

  test('needs the whole value of what it opens in that symbol, once the gate is open again', async () => {
    const account = await setup();
    market.quote({ ES: '5200' });
    const reversal = { symbol: 'ES', side: 'sell', quantity: '2' } as const;
    await account.transfer('DEPOSIT', '249999');
    for (const order of [{ symbol: 'ES', quantity: '1' }, reversal])
      expect(await account.refused(order)).toMatchObject({ code: 'NO_QUOTE' });
    await account.transfer('DEPOSIT', '1');
    await account.accepted(reversal);
  });

  test('sees no figures but what it can withdraw, and earlier processes pay nothing', async () => {
    const account = await setup();
    expect(await account.margin()).toMatchObject({ equity: null, missing: 'a good price of ES' });
    expect(await findAccountSnapshot(pool, account.accountId)).toMatchObject({
      balances: [{ payable: '10000' }],
    });
    expect(await account.list(`select amount from withdrawable($1, 'USD')`)).toEqual([null]);
  });
});

test("a client that doesn't cover the loss is neither called nor closed out, and can close another position", async () => {
  const account = await market.accountB();
  const { accountId } = account;
  await account.accepted({ quantity: '1000', type: 'limit', limitPrice: '1' });
  await lapse('ES');
  await market.closeOut();
  expect([await account.levels(), await account.closingOrders(), await account.cancelled()]).toEqual([
    [],
    [],
    [],
  ]);
  const close = await acceptClose(market.parts, { accountId, closeId: 'c', symbol: 'EURUSD' }, SENDER);
  expect(close.kind).toBe('accepted');
});

test('a refusal for lack of margin names a doubtful symbol, in no new member', async () => {
  const account = await market.accountB();
  const order = { quantity: '100000' };
  const plain = await account.refused(order);
  expect(plain['detail']).toMatch(/^3700 USD is available, and/);
  await setState(market, { symbol: 'ES' }, 'HALTED');
  const refusal = await account.refused(order);
  expect(refusal['detail']).toMatch(/^3700 USD is available while the price of ES is doubtful, and/);
  expect(Object.keys(refusal)).toEqual(Object.keys(plain));
});

test('a closed market without quotes is said to be closed, under the code of the gate', async () => {
  const account = await market.accountA('100000');
  const { accountId } = account;
  const resting = await account.accepted({ quantity: '1000', type: 'limit', limitPrice: '1' });
  await lapse('EURUSD');
  const close = (closeId: string) =>
    acceptClose(market.parts, { accountId, closeId, symbol: 'EURUSD' }, SENDER);
  expect(await close('open')).toMatchObject({ body: { detail: 'stale quote' } });
  await setHours(market, 'EURUSD', CLOSED);
  const detail = `the market is closed: the symbol can be traded ${CLOSED.tradingHours} UTC; stale quote`;
  const refusal = { code: 'STALE_QUOTE', detail };
  const evidence = market.verdict('EURUSD');
  const decision = { evidence, refusal: gateRefusal(evidence)! };
  expect((await storeOrder(pool, anOrderCommand({ accountId }), decision)).result).toMatchObject({
    ...{ code: 'STALE_QUOTE', reason: detail },
  });
  expect(await close('closed')).toMatchObject({ body: refusal });
  expect(await bracket(account, 'g', '1000')).toMatchObject({
    body: expect.stringContaining(detail) as unknown,
  });
  account.quote = evidence;
  expect(await account.replace(resting, { quantity: '2000' })).toMatchObject({ reason: detail });
});

test('a feed that has died before its market pays out at the weekend only what covers the whole position', async () => {
  const [account, rich] = [await market.accountA(), await market.accountA('230000')];
  await market.hold({ EURUSD: '1.13' }, 8);
  await ageSamples(market, 75);
  await lapse('EURUSD');
  await setHours(market, 'EURUSD', CLOSED);
  await market.hold();
  expect(await account.transfer('WITHDRAWAL', '6000')).toMatchObject({ missing: 'a good price of EURUSD' });
  expect(await rich.transfer('WITHDRAWAL', '10000')).toBe('booked');
});

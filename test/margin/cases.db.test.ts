import { forgetPrice } from '../../src/db/valuation/prices';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { anInstrument, FULL, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market, type MarginAccount } from './market';

/** The best case decides what is done against a client, and the worst case what it may do. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  const instruments = [
    anInstrument('ACME', FULL),
    anInstrument('CFD', { ...PROFIT, marginRate: '0.2' }),
    anInstrument('OIL', { ...PROFIT, multiplier: '1000', marginRate: '0.1', minMargin: '500' }),
  ];
  await importInstruments(database.pool, instruments, TESTER);
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const SIDES = [
  { sign: '', opens: 'buy', closes: 'sell', worse: '1.09', stopPrice: '1.05', target: '1.2' },
  { sign: '-', opens: 'sell', closes: 'buy', worse: '1.11', stopPrice: '1.15', target: '1' },
] as const;

const bestCase = (account: MarginAccount) =>
  account.list(`
    select trim_scale(round(equity, 2)), trim_scale(round(maintenance_margin, 2)) from value_account($1, false, valued => 'best')`);

async function holding(sign: string, rule = {}): Promise<MarginAccount> {
  const account = await market.account('10000', rule);
  await account.trade('EURUSD', `${sign}200000`, '1.1');
  return account;
}

describe('the best case', () => {
  test.each([
    ['', '1.03/1.1001', ['10020', '4400.4']],
    ['-', '1.0999/1.17', ['10020', '4399.6']],
  ])('of %s200,000 at %s takes the side of the spread that favours it', async (sign, quote, figures) => {
    const account = await holding(sign);
    await market.hold({ EURUSD: quote });
    expect([(await account.margin()).equity, await bestCase(account)]).toEqual(['3010', figures]);
  });

  test.each([
    ['1', '10', '10', 0, '-1998'],
    ['-1', '10', '10', 0, '-1998'],
    ['1', '10', '10', 2, '-1994'],
    ['1', '1', '1', 0, '-2000'],
    ['-1', '100', '100', 0, '-2000'],
    ['1', '10', '1', 0, '-1998'],
    ['-1', '10', '100', 0, '-1998'],
  ])(
    'of %s unquoted from 10, at %s and last at %s, %i days ago, has no loss or margin',
    async (held, recent, last, days, equity) => {
      await market.hold({ CFD: recent });
      const account = await holding('');
      await account.trade('CFD', held, '10');
      await market.hold({ CFD: last });
      await market.hold({ CFD: null, EURUSD: '1.04' });
      await market.pool.query(
        `update margin_prices set priced_at = priced_at - $1 * interval '25 h' where symbol = 'CFD'`,
        [days],
      );
      expect(await bestCase(account)).toEqual([equity, '4160']);
      await market.pool.query(`delete from margin_prices where symbol = 'CFD'`);
      expect(await bestCase(account)).toEqual([null, null]);
    },
  );

  test.each([
    ['GBP', '100', 0, '10130'],
    ['GBP', '-100', 0, '9880'],
    ['JPY', '15000', 0, '10104'],
    ['JPY', '-15000', 0, '9904'],
    ['JPY', '15000', 49, '10300'],
    ['JPY', '-15000', 49, '10000'],
  ])('moves %s %s, unquoted for %i days, in its favour', async (currency, amount, days, equity) => {
    const account = await holding('');
    await account.transfer('DEPOSIT', '1', { currency });
    const { pool } = market;
    const change = 'update balances set balance = $3 where account_id = $1 and currency = $2';
    await pool.query(change, [account.accountId, currency, amount]);
    await market.hold({ GBPUSD: null, USDJPY: null });
    await pool.query(`update margin_prices set priced_at = now() - $1 * interval '24 h'`, [days]);
    expect(await bestCase(account)).toEqual([equity, '4400']);
  });
});

describe('one tick', () => {
  test.each(SIDES)('at $target pays for no withdrawal and no order', async ({ sign, opens, target }) => {
    const account = await holding(sign);
    await market.sample({ EURUSD: target });
    expect(await account.transfer('WITHDRAWAL', '1201')).toBe('refused');
    expect(await account.refused({ side: opens, quantity: '28000' })).toMatchObject({ available: '1200' });
  });

  test.each(SIDES)('at $stopPrice may be a gap, so no money leaves', async ({ sign, stopPrice }) => {
    const account = await holding(sign);
    await market.sample({ EURUSD: stopPrice });
    expect([(await account.margin()).available, await account.transfer('WITHDRAWAL', '1')]).toEqual([
      '1200',
      'refused',
    ]);
    expect(await account.refused({ symbol: 'GBPUSD', quantity: '1000' })).toMatchObject({
      code: 'INSUFFICIENT_FUNDS',
    });
    await market.hold({ EURUSD: '1.1' });
    expect(await account.transfer('WITHDRAWAL', '1200')).toBe('booked');
  });

  test('does not keep an account without positions and orders from withdrawing everything', async () => {
    const account = await market.account('1', { marginCheck: 'strict' });
    await account.transfer('DEPOSIT', '100', { currency: 'GBP' });
    await market.sample({ GBPUSD: '1' });
    expect(await account.transfer('WITHDRAWAL', '100', { currency: 'GBP' })).toBe('booked');
  });
});

test.each([
  ['100', '1000'],
  ['100', '10'],
  ['-100', '1000'],
  ['-100', '10'],
])('%s shares that are halted for a split, and quoted at %s, pay for nothing', async (held, quote) => {
  await market.hold({ CFD: '100' });
  const account = await market.account('2500');
  await account.trade('CFD', held, '100');
  await changeTradingRule(market.pool, { symbol: 'CFD', state: 'HALTED', reason: 'a test' }, 'ann');
  await market.hold({ CFD: quote });
  expect(await account.margin()).toMatchObject({ equity: '2500', level: 'OK' });
  expect(await account.refused({ quantity: '12000' })).toMatchObject({ code: 'INSUFFICIENT_FUNDS' });
  expect(await account.transfer('WITHDRAWAL', '501')).toBe('refused');
});

describe('with 1,000 at a rate of 0.2 % and a spread of 30 pips', () => {
  async function setup(rule = {}) {
    await market.hold({ EURUSD: '1.0985/1.1015' });
    return market.account('1000', { marginRate: '0.002', ...rule });
  }

  test.each([
    [{}, {}, '384000'],
    [{ side: 'sell' }, {}, '384000'],
    [{ type: 'limit', limitPrice: '1.15' }, {}, '384000'],
    [{ type: 'limit', limitPrice: '1' }, {}, '400000'],
    [{ stopPrice: '1.5' }, {}, '333000'],
    [{ side: 'sell', stopPrice: '1' }, {}, '400000'],
    [{}, { marginCheck: 'strict' }, '192000'],
  ] as const)('an order %j under the rule %j may have %s', async (order, rule, allowedQuantity) => {
    const account = await setup(rule);
    for (const quantity of ['454000', '900000', String(Number(allowedQuantity) + 1_000)])
      expect(await account.refused({ ...order, quantity })).toMatchObject({
        code: 'INSUFFICIENT_FUNDS',
        allowedQuantity,
      });
    await account.accepted({ ...order, quantity: allowedQuantity });
    expect(await account.refused({ ...order, quantity: '1000' })).toMatchObject({ allowedQuantity: '0' });
  });

  test('the largest order is not closed out when it is filled', async () => {
    const account = await setup();
    await account.trade('EURUSD', '384000', '1.1015');
    await market.hold();
    expect(await account.margin()).toMatchObject({ equity: '424', maintenanceMargin: '422.4', level: 'OK' });
  });

  test('the spread counts before it is sampled, also for the orders before', async () => {
    const account = await market.account('1000', { marginRate: '0.002' });
    market.quote({ EURUSD: '1.0985/1.1015' });
    await account.accepted({ quantity: '300000' });
    expect(await account.refused({ quantity: '100000' })).toMatchObject({ allowedQuantity: '84000' });
  });

  test('an order that turns the position around pays the spread for all of its quantity', async () => {
    const account = await setup();
    await account.trade('EURUSD', '300000', '1.1');
    expect(await account.refused({ side: 'sell', quantity: '600000' })).toMatchObject({
      allowedQuantity: '446000',
    });
  });

  test('a replacement is checked in the same way', async () => {
    const account = await setup();
    const order = await account.accepted({ type: 'limit', limitPrice: '1', quantity: '400000' });
    await account.report(order.request.clientOrderId, 'NEW');
    expect(await account.replace(order, { limitPrice: '1.11' })).toMatchObject({ status: 'REFUSED' });
  });

  test('an entry on the other side shares the margin', async () => {
    const account = await market.account('1000', { marginRate: '0.002' });
    await account.accepted({ stopPrice: '1.11', quantity: '454000' });
    await account.accepted({ side: 'sell', stopPrice: '1.09', quantity: '454000' });
    expect((await account.margin()).usedMargin).toBe('998.8');
  });
});

describe.each(SIDES)(
  'a $closes that adds no margin',
  ({ sign, opens, closes: side, worse, stopPrice, target }) => {
    const whole = { side, quantity: '200000' };

    test.each([worse, stopPrice])('is accepted beside a stop at %s, up to the position', async (price) => {
      const account = await holding(sign);
      await account.accepted({ ...whole, stopPrice });
      await market.hold({ EURUSD: price });
      await account.accepted({ side, quantity: '100000' });
      expect(await account.refused({ side, quantity: '101000' })).toMatchObject({
        allowedQuantity: '100000',
      });
      expect(await account.refused({ side: opens, quantity: '1000' })).toMatchObject({
        allowedQuantity: '0',
      });
    });

    test('can be a stop beside a take profit, but a third such order adds margin', async () => {
      const account = await holding(sign);
      await account.accepted({ ...whole, type: 'limit', limitPrice: target });
      await market.hold({ EURUSD: worse });
      await account.accepted({ ...whole, stopPrice });
      expect(await account.refused({ ...whole, stopPrice })).toMatchObject({ code: 'INSUFFICIENT_FUNDS' });
    });

    test('needs no price of another symbol', async () => {
      const account = await holding(sign);
      await account.trade('GBPUSD', '1000', '1.25');
      await account.accepted({ ...whole, stopPrice });
      await market.hold({ GBPUSD: null });
      expect((await account.submit(whole)).refusal).toBeUndefined();
    });

    test('must trade at once, and only reduce, while the close-out has claimed the position', async () => {
      const account = await holding(sign);
      await account.accepted({ side, quantity: '50000', stopPrice });
      await market.hold({ EURUSD: stopPrice });
      await market.closeOut();
      const resting = {
        side,
        quantity: '1000',
        type: 'limit',
        limitPrice: target,
        reduceOnly: true,
      } as const;
      for (const order of [
        resting,
        { ...resting, timeInForce: 'ioc' },
        { side, quantity: '1000', stopPrice },
      ] as const)
        expect(await account.refused(order)).toMatchObject({ code: 'REDUCE_ONLY', allowedQuantity: '0' });
      expect(await account.refused(whole)).toMatchObject({ code: 'REDUCE_ONLY', allowedQuantity: '150000' });
      await account.accepted({ side, quantity: '100000', type: 'limit', limitPrice: stopPrice });
      await account.setRule({ closeOut: false });
      await account.accepted(resting);
    });
  },
);

test('shares without a margin rate are never sold twice', async () => {
  await market.hold({ ACME: '10' });
  const account = await market.account('10000', { margin: null, closeOut: false });
  await account.trade('ACME', '10', '10');
  await account.setRule({ margin: 'USD' });
  const sale = { symbol: 'ACME', side: 'sell', quantity: '10' } as const;
  await account.accepted({ ...sale, type: 'limit', limitPrice: '11' });
  expect(await account.refused(sale)).toMatchObject({ code: 'INVALID_FOR_SYMBOL' });
});

test('the highest floor counts, and the maintenance margin keeps its share', async () => {
  const account = await market.accountA('100000', { marginRate: '0.05', minMarginRate: '0.03' });
  expect(await account.margin()).toMatchObject({ initialMargin: '11000', maintenanceMargin: '5500' });
  await changeTradingRule(market.pool, { symbol: 'EURUSD', minMarginRate: '0.2', reason: 'a test' }, 'ann');
  expect(await account.margin()).toMatchObject({ initialMargin: '44000', maintenanceMargin: '22000' });
});

test.each([
  ['0.01', '500', '250'],
  ['-3.7', '500', '250'],
  ['8', '800', '400'],
])(
  'at %s, a contract with a least margin of 500 needs %s',
  async (price, initialMargin, maintenanceMargin) => {
    await market.hold({ OIL: price });
    const account = await market.account('900');
    expect(await account.refused({ symbol: 'OIL', quantity: '900' })).toMatchObject({ allowedQuantity: '1' });
    await account.trade('OIL', '1', price);
    expect(await account.margin()).toMatchObject({ initialMargin, maintenanceMargin });
  },
);

test.each(SIDES)(
  'a first reading at $target, as after a split, pays out no gain',
  async ({ sign, target }) => {
    const account = await holding(sign);
    await forgetPrice(market.pool, 'EURUSD');
    await market.sample({ EURUSD: target });
    expect(await account.transfer('WITHDRAWAL', '5601')).toBe('refused');
    await market.hold();
    expect(await account.transfer('WITHDRAWAL', '10000')).toBe('booked');
  },
);

test('a refusal does not advise a client to cancel the closing order', async () => {
  const account = await holding('');
  await market.hold({ EURUSD: '1.04' });
  await market.closeOut();
  expect((await account.refused({ side: 'sell', quantity: '1000' }))['detail']).not.toContain('cancel');
});

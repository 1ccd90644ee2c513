import { findTightestLimit } from '../../src/db/orders/allowed-quantity';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FULL, FundedAccount, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  await importInstruments(
    database.pool,
    [anInstrument('ACME', FULL), anInstrument('UNRATED', PROFIT)],
    TESTER,
  );
});
beforeEach(async () => {
  await database.pool.query('delete from commission_schedules');
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const resting = (quantity: string) => ({ quantity, type: 'limit', limitPrice: '1.05' }) as const;

const charge = (accountId: string, perUnit: string, percent: string, minimum: string) =>
  database.pool.query(
    `insert into commission_schedules (account_id, symbol, per_unit, percent, minimum, reason, changed_by)
     values ($1, '', $2, $3, $4, 'a test', 'tester')`,
    [accountId, perUnit, percent, minimum],
  );

describe('an order', () => {
  test('that needs more than the equity is refused, with the quantity that fits', async () => {
    const account = await market.account('10000');
    await market.hold({ EURUSD: '1.0999/1.1001' });
    expect(await account.refused({ quantity: '228000' })).toMatchObject({
      ...{ code: 'INSUFFICIENT_FUNDS', currency: 'USD' },
      ...{ required: '10032', available: '10000', allowedQuantity: '227000' },
    });
    const order = { accountId: account.accountId, symbol: 'EURUSD', side: 'buy' } as const;
    const limit = await findTightestLimit(market.pool, order, { bid: 1.0999, ask: 1.1001 }, () =>
      Promise.resolve(undefined),
    );
    expect(limit).toMatchObject({ allowedQuantity: '227000' });
    await account.accepted({ quantity: '227000' });
  });

  test.each([1, 2, 3, 4, 5])(
    'races with another and a withdrawal, and exactly one succeeds (%i)',
    async () => {
      const account = await market.account('10000');
      const [first, second, transfer] = await Promise.all([
        account.submit(resting('150000')),
        account.submit(resting('150000')),
        account.transfer('WITHDRAWAL', '4000'),
      ]);
      expect([first.order, second.order, transfer === 'booked'].filter(Boolean)).toHaveLength(1);
      expect((await account.margin()).available).toBe(transfer === 'booked' ? '6000' : '3400');
    },
  );

  test('counts the loss of a position, and so does a withdrawal', async () => {
    const account = await market.account('30000');
    await account.trade('ES', '1', '5000');
    await market.hold({ ES: '4900' });
    await account.accepted({ symbol: 'ES', quantity: '1' });
    expect(await account.margin()).toMatchObject({ equity: '25000', usedMargin: '24500' });
    expect(await account.transfer('WITHDRAWAL', '501')).toBe('refused');
    expect(
      await account.list('select refused_available from transfers where account_id = $1 and amount = 501'),
    ).toEqual(['500']);
    expect(await account.transfer('WITHDRAWAL', '500')).toBe('booked');
  });

  test('may turn a position around with the margin of the larger side', async () => {
    const account = await market.accountA();
    expect(await account.refused({ side: 'sell', quantity: '428000' })).toMatchObject({
      allowedQuantity: '427000',
    });
    await account.accepted({ side: 'sell', quantity: '427000' });
  });

  test('that only reduces passes at any level, but not twice for the same position', async () => {
    const account = await market.accountA('10000', { closeOut: false });
    await market.hold({ EURUSD: '1.06' });
    await account.accepted({ side: 'sell', quantity: '200000' });
    expect(await account.refused({ side: 'sell', quantity: '1000' })).toMatchObject({
      code: 'INSUFFICIENT_FUNDS',
    });
  });

  test.each(['ACME', 'UNRATED'])('in %s is refused, because it has no margin rate', async (symbol) => {
    const account = await market.account('10000');
    market.quote({ [symbol]: '10' });
    expect(await account.refused({ symbol })).toMatchObject({
      code: 'INVALID_FOR_SYMBOL',
      rule: 'marginRate',
    });
  });

  test('is checked again when it is replaced', async () => {
    const account = await market.account('10000');
    const order = await account.accepted(resting('200000'));
    await account.report(order.request.clientOrderId, 'NEW');
    expect(JSON.stringify(await account.replace(order, { quantity: '228000' }))).toContain(
      'the order needs 10032',
    );
    expect(JSON.stringify(await account.replace(order, { quantity: '227000' }))).not.toContain('REFUSED');
    expect((await account.margin()).usedMargin).toBe('9988');
  });

  test('with reduceOnly is not replaced by one that reverses the position, although the margin would do', async () => {
    const account = await market.account('10000');
    const bought = await account.accepted({ quantity: '10000' });
    await account.report(bought.request.clientOrderId, 'FILL', { quantity: '10000', price: '1.1' });
    const order = await account.accepted({ side: 'sell', quantity: '6000', reduceOnly: true });
    expect(await account.replace(order, { quantity: '100000' })).toMatchObject({
      status: 'REFUSED',
      reason: expect.stringContaining('reduceOnly') as string,
    });
    expect(await account.replace(order, { quantity: '10000' })).toMatchObject({ status: 'PENDING' });
  });

  test('needs margin for its commission, unless it only reduces', async () => {
    const account = await market.account('8800');
    await charge(account.accountId, '0.00003', '0', '0');
    expect(await account.refused({ quantity: '200000' })).toMatchObject({
      required: '8806',
      allowedQuantity: '199000',
    });
    await account.trade('EURUSD', '199000', '1.1');
    await market.hold({ EURUSD: '1.09' });
    await account.accepted({ side: 'sell', quantity: '199000' });
  });

  test('of a cash account needs its commission as well', async () => {
    const account = await FundedAccount.open(market.pool);
    await account.transfer('DEPOSIT', '500');
    await account.setRule({ funds: 'cash' });
    await charge(account.accountId, '0.005', '0.01', '1');
    account.quoteAt(50);
    const order = { symbol: 'ACME', type: 'limit', limitPrice: '50' } as const;
    expect(await account.refused({ ...order, quantity: '10' })).toMatchObject({
      required: '501',
      allowedQuantity: '9',
    });
    await account.accepted({ ...order, quantity: '9' });
    expect(await account.available()).toBe('49');
  });
});

describe('a position in another currency', () => {
  async function setup() {
    const account = await market.account('10000');
    await account.trade('UK100', '10', '8000');
    await market.hold({ UK100: '7900' });
    return account;
  }

  test('is converted at the mid of its pair', async () => {
    expect(await (await setup()).margin()).toMatchObject({ equity: '8750', initialMargin: '4937.5' });
  });

  test('is divided by a pair in the other direction', async () => {
    const account = await market.account('10000');
    await account.trade('USDJPY', '100000', '150');
    await market.hold({ USDJPY: '160' });
    expect(await account.margin()).toMatchObject({ equity: '16250', initialMargin: '4000' });
  });

  test('allows only reducing orders while its pair has no price, and a withdrawal stores nothing', async () => {
    const account = await setup();
    await market.hold({ GBPUSD: null });
    expect(await account.margin()).toMatchObject({ equity: null, level: 'UNKNOWN' });
    expect(await account.refused({ symbol: 'UK100', quantity: '1' })).toMatchObject({
      code: 'NO_QUOTE',
      detail: "the account's margin can't be calculated without a good price of GBPUSD",
    });
    await account.accepted({ symbol: 'UK100', side: 'sell', quantity: '1' });
    const withdraw = () => account.transfer('WITHDRAWAL', '1', { transferId: 'w' });
    expect(await withdraw()).toEqual({ kind: 'unvalued', missing: 'a good price of GBPUSD' });
    expect(await account.transfer('DEPOSIT', '1')).toBe('booked');
    await market.hold({ GBPUSD: '1.25' });
    expect(await withdraw()).toBe('booked');
  });
});

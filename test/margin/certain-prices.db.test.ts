import { randomUUID } from 'node:crypto';
import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import { listDueAccounts } from '../../src/db/margin/due-accounts';
import { countLevels, judgeLevels } from '../../src/db/margin/levels';
import { listRisks } from '../../src/db/operators/risks';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { countJumpedPrices } from '../../src/db/valuation/prices';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market, SAMPLING, type MarginAccount } from './market';
import { ageSamples, CLOSED, setState } from './symbol-states';

/** Only a price that is certain gives or takes money. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const SOLD = ['close-out:EURUSD:1 sell 200000'];
const reason = 'a test';

const halt = (symbol: string) => setState(market, { symbol }, 'HALTED');
const give = (price: string) =>
  setPrice(
    market.pool,
    { symbol: 'SHARE', price, reason: randomUUID(), allowCloseOut: true },
    'ann',
    SAMPLING,
  );
const withdrawable = async (account: MarginAccount) =>
  (await account.list(`select trim_scale(amount) from withdrawable($1, 'USD')`))[0];
const bestEquity = async (account: MarginAccount) =>
  (await account.list(`select trim_scale(equity) from value_account($1, false, valued => 'best')`))[0];

async function quoteShare(SHARE: string, hours = {}): Promise<void> {
  await importInstruments(
    market.pool,
    [anInstrument('SHARE', { ...PROFIT, marginRate: '0.2', ...hours })],
    TESTER,
  );
  await market.hold({ SHARE });
}

async function holder(quantity: string): Promise<MarginAccount> {
  const account = await market.accountA();
  await account.trade('SHARE', quantity, '10');
  return account;
}

async function setBalance(account: MarginAccount, currency: string, balance: string): Promise<void> {
  await account.transfer('DEPOSIT', '1', { currency });
  const text = 'update balances set balance = $3 where account_id = $1 and currency = $2';
  await market.pool.query(text, [account.accountId, currency, balance]);
}

async function split({ accountId }: MarginAccount, ratio: string): Promise<void> {
  const id = randomUUID();
  const request = adjustmentRequestBody.parse({
    id,
    accountId,
    symbol: 'SHARE',
    kind: 'SPLIT',
    ratio,
    reason,
  });
  await proposeAdjustment(market.pool, request, 'ann');
  await decideAdjustment(market.pool, { id, isBooked: true, reason, by: 'bob' });
}

async function closingOrders(account: MarginAccount): Promise<string[]> {
  await judgeLevels(market.pool);
  await market.closeOut();
  return account.closingOrders();
}

describe('a position', () => {
  test.each([
    ['200000', '1.1', '1.1/1.2', '5600'],
    ['-200000', '1.1', '1/1.1', '5600'],
    ['200000', '1.1', '1.2/1.26', '25200'],
    ['200000', '1.08', '1.08/1.2', '1680'],
    ['200000', '1.1', '1.08/1.2', '1680'],
    ['-200000', '1.1', '1/1.12', '1520'],
  ])('of %s gets nothing from the spread when %s becomes %s', async (held, before, quote, amount) => {
    const account = await market.account('10000');
    await account.trade('EURUSD', held, '1.1');
    await market.hold({ EURUSD: before });
    await market.hold({ EURUSD: quote });
    expect(await withdrawable(account)).toBe(amount);
  });

  test("has no gain in a halt, but has that of an operator's price", async () => {
    await quoteShare('10');
    const account = await market.account('1000');
    await account.trade('SHARE', '100', '10');
    await market.hold({ SHARE: '100' });
    await halt('SHARE');
    expect(await withdrawable(account)).toBe('800');
    expect(await account.refused({ quantity: '100000' })).toMatchObject({ allowedQuantity: '18000' });
    await give('100');
    expect(await withdrawable(account)).toBe('8000');
  });
});

describe('a gain of 10,000 still carries the account when a halt ends without a quote', () => {
  test.each([
    ['1000', '20', '2', undefined],
    ['-2000', '5', '50', undefined],
    ['1000', '20', '2', '10:1'],
    ['-2000', '5', '50', '1:10'],
  ])('%s shares at %s, halted at %s, with the split %s', async (held, before, halted, ratio) => {
    await quoteShare('10');
    const account = await market.accountA('13000');
    await account.trade('SHARE', held, '10');
    await market.hold({ SHARE: before, EURUSD: '1.04' });
    await market.hold({ SHARE: halted });
    await halt('SHARE');
    await market.read({ SHARE: null });
    if (ratio !== undefined) await split(account, ratio);
    await setState(market, { symbol: 'SHARE' }, 'ACTIVE');
    await market.read();
    expect(await closingOrders(account)).toEqual([]);
    await market.hold({ EURUSD: '0.98' });
    expect(await closingOrders(account)).toEqual(SOLD);
  });
});

describe('a foreign balance', () => {
  async function inPounds(): Promise<MarginAccount> {
    const account = await market.accountA();
    await setBalance(account, 'GBP', '8000');
    await setBalance(account, 'USD', '0');
    return account;
  }

  test('gains nothing from an ask that rises alone, or from a halted price', async () => {
    const account = await inPounds();
    await market.hold({ GBPUSD: '1.25/12.5' });
    expect(await withdrawable(account)).toBe('5600');
    await market.hold({ GBPUSD: '12.5' });
    await halt('GBPUSD');
    expect(await withdrawable(account)).toBe('1200');
  });

  test('counts for nothing at the first reading of its pair', async () => {
    const account = await inPounds();
    await market.pool.query(`delete from margin_prices where symbol = 'GBPUSD'`);
    await market.read({ GBPUSD: '12.5' });
    expect(await withdrawable(account)).toBe('-8800');
  });

  test('that is owed does not shrink at a halted price, also without positions', async () => {
    const account = await market.account('10000');
    await setBalance(account, 'GBP', '-4000');
    await market.hold({ GBPUSD: '0.125' });
    await halt('GBPUSD');
    expect(await withdrawable(account)).toBe('5000');
  });

  test.each(['1.25', '0.125', null])(
    'halted at 0.125 and quoted at %s sells only what fails anyway',
    async (GBPUSD) => {
      const account = await inPounds();
      await market.hold({ GBPUSD: '0.125' });
      await halt('GBPUSD');
      await market.hold({ GBPUSD });
      expect([await bestEquity(account), await closingOrders(account)]).toEqual(['10400', []]);
      await market.hold({ EURUSD: '1.04' });
      expect(await closingOrders(account)).toEqual(SOLD);
    },
  );

  test('halted at 0.125 sells nothing if the halt ends before the feed is back', async () => {
    const account = await inPounds();
    await market.hold({ GBPUSD: '0.125' });
    await halt('GBPUSD');
    await market.hold({ GBPUSD: null });
    await setState(market, { symbol: 'GBPUSD' }, 'ACTIVE');
    await market.hold();
    expect([await bestEquity(account), await closingOrders(account)]).toEqual(['10400', []]);
  });

  test('that is owed in a currency without any quote prevents no close-out', async () => {
    const pair = anInstrument('USDNOK', { ...PROFIT, baseCurrency: 'USD', quoteCurrency: 'NOK' });
    await importInstruments(market.pool, [pair], TESTER);
    const account = await market.accountA();
    await setBalance(account, 'NOK', '-0.01');
    await market.hold({ EURUSD: '1.09' });
    expect(
      await account.list(`select trim_scale(exposure) from value_account($1, false, valued => 'best')`),
    ).toEqual(['235440']);
    await market.hold({ EURUSD: '1.04' });
    expect(await closingOrders(account)).toEqual(SOLD);
  });
});

describe('a fill after the close at 100', () => {
  async function filled(side: 'buy' | 'sell', price: string): Promise<MarginAccount> {
    await quoteShare('100');
    const account = await market.account('10000');
    await account.trade('EURUSD', '100000', '1.1');
    const { request } = await account.accepted({ symbol: 'SHARE', side, quantity: '250' });
    await quoteShare(price, CLOSED);
    await account.report(request.clientOrderId, 'FILL', { quantity: '250', price });
    return account;
  }

  test.each([
    ['buy', '125'],
    ['sell', '75'],
  ] as const)('shows no loss until there is a newer price: %s at %s', async (side, price) => {
    const account = await filled(side, price);
    expect([await bestEquity(account), await closingOrders(account)]).toEqual(['10000', []]);
    expect((await account.margin()).obstacle).toContain('newer than its price');
    await give('100');
    expect(await closingOrders(account)).toEqual(['close-out:EURUSD:1 sell 100000']);
  });

  test('hides no earlier loss', async () => {
    await quoteShare('100');
    const account = await market.account('20000');
    await account.trade('SHARE', '100', '140');
    const { request } = await account.accepted({ symbol: 'SHARE', quantity: '100' });
    await quoteShare('60', CLOSED);
    await account.report(request.clientOrderId, 'FILL', { quantity: '100', price: '60' });
    expect(await withdrawable(account)).toBe('10800');
  });

  test('pays out no gain', async () => {
    expect(await withdrawable(await filled('buy', '60'))).toBe('6300');
  });
});

test("only a new halt stops the close-out that an operator's price has released", async () => {
  await quoteShare('10');
  const account = await holder('1');
  await halt('SHARE');
  await give('10');
  await halt('SHARE');
  await market.hold({ EURUSD: '1.04' });
  expect(await closingOrders(account)).toEqual([]);
  await give('10');
  await changeTradingRule(market.pool, { symbol: 'SHARE', minMarginRate: '1', reason }, 'ann');
  expect(await closingOrders(account)).toEqual(SOLD);
});

describe('a split after the close', () => {
  test.each([
    ['10', '2:1'],
    ['-10', '1:10'],
  ])('of %s shares by %s bounds the gain, whether or not an account has it yet', async (held, ratio) => {
    await quoteShare('10');
    const accounts = [await holder(held), await holder(held)] as const;
    await quoteShare('10', CLOSED);
    await halt('SHARE');
    await split(accounts[0], ratio);
    await setState(market, { symbol: 'SHARE' }, 'ACTIVE');
    await market.hold({ EURUSD: '1.04' });
    for (const account of accounts)
      expect([await bestEquity(account), await closingOrders(account)]).toEqual(['-1980', SOLD]);
  });

  test("keeps an operator's new price for the next account, but not for the next split", async () => {
    await quoteShare('10');
    const [first, second] = [await holder('1'), await holder('1')];
    await quoteShare('10', CLOSED);
    await split(first, '2:1');
    await give('5');
    await split(second, '2:1');
    expect((await requirePrice(market.pool, 'SHARE')).price).toBe('5');
    await split(first, '2:1');
    expect((await requirePrice(market.pool, 'SHARE')).price).toBeNull();
  });
});

describe('an account that only a doubt saves is shown, and counts for the alert:', () => {
  const shown = async (account: MarginAccount) => [
    (await account.margin()).obstacle,
    (await countLevels(market.pool)).troubledSeconds > 0,
  ];

  test('a halted share', async () => {
    await quoteShare('100');
    const account = await market.account('10000');
    await account.trade('SHARE', '200', '100');
    await account.trade('EURUSD', '100000', '1.1');
    await halt('SHARE');
    await market.hold({ EURUSD: '1.005' });
    expect(await shown(account)).toEqual(['it is saved only by the doubtful price of SHARE', true]);
    expect(await listRisks(market.pool, { accountId: account.accountId }, new Date())).toMatchObject([
      { kind: 'UNKNOWN', first: [{ detail: 'it is saved only by the doubtful price of SHARE' }] },
    ]);
    await market.hold({ EURUSD: '1.1' });
    expect(await shown(account)).toEqual([undefined, false]);
  });

  test.each([
    ['200000', '1.1', '1.04', '1.16'],
    ['-200000', '0.11', '1.16', '0.11'],
  ])('a position of %s that is halted at %s, and then quoted at %s', async (held, halted, worse, better) => {
    const account = await market.account('10000');
    await account.trade('EURUSD', held, '1.1');
    await market.hold({ EURUSD: halted });
    await halt('EURUSD');
    await market.hold();
    await market.hold({ EURUSD: worse });
    expect(await shown(account)).toEqual(['it is saved only by the doubtful price of EURUSD', true]);
    await market.hold({ EURUSD: better });
    expect(await shown(account)).toEqual(['it is saved only by the doubtful price of EURUSD', true]);
    await setState(market, { symbol: 'EURUSD' }, 'ACTIVE');
    await market.hold();
    expect(await shown(account)).toEqual([undefined, false]);
  });

  test('a spread, also if it opens around the same price', async () => {
    await quoteShare('10');
    const account = await holder('100');
    await market.hold({ SHARE: '104.5', EURUSD: '1.04' });
    expect(await shown(account)).toEqual([undefined, false]);
    await market.hold({ SHARE: '9/200' });
    expect(await shown(account)).toEqual(['it is saved only by the spread of SHARE', true]);
    expect([await closingOrders(account), (await listDueAccounts(market.pool)).accountIds]).toEqual([[], []]);
  });
});

describe('with a largest jump and a doubt that are set', () => {
  async function hold(symbol: string, price: string): Promise<void> {
    market.jumps = { percent: '5', doubtMs: 1_200_000 };
    await market.hold({ [symbol]: price }, 3);
  }

  test('a gap is reported, and closes out only when its time has passed', async () => {
    const account = await market.accountA();
    await hold('EURUSD', '1.04');
    await ageSamples(market, 600);
    await hold('EURUSD', '0.11');
    expect([await closingOrders(account), await countJumpedPrices(market.pool)]).toEqual([[], 1]);
    expect(await requirePrice(market.pool, 'EURUSD')).toHaveProperty('jumpedAt');
    await ageSamples(market, 600);
    await hold('EURUSD', '0.11');
    expect([await closingOrders(account), await countJumpedPrices(market.pool)]).toEqual([SOLD, 0]);
  });

  test('a jump pays out no gain, and is still reported after it has returned', async () => {
    const account = await market.accountA();
    await hold('EURUSD', '11');
    expect(await withdrawable(account)).toBe('1200');
    await hold('EURUSD', '1.1');
    expect(await countJumpedPrices(market.pool)).toBe(1);
  });

  test('a split is no jump', async () => {
    await quoteShare('10');
    await split(await holder('1'), '2:1');
    await hold('SHARE', '5');
    expect(await requirePrice(market.pool, 'SHARE')).toMatchObject({ price: '5', isDoubtful: false });
  });
});

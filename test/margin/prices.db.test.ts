import { randomUUID } from 'node:crypto';
import { adjustmentRequestBody } from '../../src/contracts/adjustments';
import { setPair } from '../../src/db/valuation/currency-pairs';
import { requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { importInstruments, removeInstruments } from '../../src/db/trading/instruments';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { Market, SAMPLING, type MarginAccount } from './market';
import { ageSamples, CLOSED, setHours, setState } from './symbol-states';

/** Which price values an account. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  await importInstruments(database.pool, [anInstrument('SHARE', { ...PROFIT, marginRate: '0.2' })], TESTER);
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const SOLD = ['close-out:EURUSD:1 sell 200000'];
const reason = 'a test';

function give(symbol: string, price: string, allowCloseOut = false) {
  return setPrice(
    market.pool,
    { symbol, price, allowCloseOut, reason: crypto.randomUUID() },
    'ann',
    SAMPLING,
  );
}

async function split({ accountId }: MarginAccount, symbol: string, ratio: string): Promise<void> {
  const request = adjustmentRequestBody.parse({
    id: randomUUID(),
    accountId,
    symbol,
    kind: 'SPLIT',
    ratio,
    reason,
  });
  await proposeAdjustment(market.pool, request, 'ann');
  await decideAdjustment(market.pool, { id: request.id, isBooked: true, reason, by: 'bob' });
}

/** The equity and the closing orders after a round. */
async function outcomeOf(account: MarginAccount): Promise<unknown[]> {
  await market.closeOut();
  return [(await account.margin()).equity, await account.closingOrders()];
}

describe('a symbol that trades', () => {
  test.each([
    ['200000', '1'],
    ['200000', '1.2'],
    ['-200000', '1.2'],
  ])('values %s at its price although two samples see a tick at %s', async (held, tick) => {
    const account = await market.account('10000');
    await account.trade('EURUSD', held, '1.1');
    market.quote({ EURUSD: tick });
    const first = { ...market.verdict('EURUSD'), decidedAt: new Date(Date.now() + 3_600_000).toISOString() };
    jest.spyOn(market, 'verdict').mockReturnValue(first);
    await market.hold();
    expect([await outcomeOf(account), await account.levels()]).toEqual([['10000', []], []]);
    expect(await account.transfer('WITHDRAWAL', '10000')).toBe('refused');
  });

  test('is not sold into a pulled bid', async () => {
    const account = await market.accountA();
    await market.hold({ EURUSD: '1.03/1.1001' }, 4);
    expect(await outcomeOf(account)).toEqual(['3010', []]);
  });
});

test.each([
  ['6000', []],
  ['50000', [expect.stringContaining('far from the last price, 5000')]],
  ['500', [expect.stringContaining('far from the last price, 5000')]],
])("an operator's price of %s instead of 5,000 gets a note if it may be mistyped", async (price, notes) => {
  await setState(market, { symbol: 'ES' }, 'HALTED');
  expect((await give('ES', price)).notes).toEqual(notes);
});

describe('two symbols that are halted at wrong prices', () => {
  test.each([
    ['1', '4000', '500'],
    ['-1', '6000', '50000'],
  ])('need consent for a mistyped price, and none for the right ones: %s ES', async (held, wrong, typo) => {
    const account = await market.accountA('25000');
    await account.trade('ES', held, '5000');
    await market.hold({ EURUSD: '0.9', ES: wrong }, 3);
    await setState(market, { symbol: 'EURUSD' }, 'HALTED');
    await setState(market, { symbol: 'ES' }, 'HALTED');
    await expect(give('ES', typo)).rejects.toThrow(`would close out ${account.accountId}`);
    await give('ES', '5000');
    await give('EURUSD', '1.1');
    await market.hold();
    expect(await outcomeOf(account)).toEqual(['25000', []]);
  });
});

describe('a closed market', () => {
  test('does not keep its last two readings all night, and an operator can correct its price', async () => {
    const account = await market.accountB();
    await market.hold();
    await market.read({ ES: '4600' });
    await market.read();
    await setHours(market, 'ES', CLOSED);
    await market.hold();
    expect(await outcomeOf(account)).toEqual(['25000', []]);
    await give('ES', '5010');
    await market.hold();
    expect(await outcomeOf(account)).toEqual(['25500', []]);
  });

  test.each([
    ['1.12', '14000', []],
    ['1.07', '4000', SOLD],
  ])('is not sold on the last close when it opens at %s', async (price, equity, closing) => {
    const account = await market.accountA();
    await market.hold({ EURUSD: '1.07' }, 3);
    await setHours(market, 'EURUSD', CLOSED);
    await market.hold();
    await setHours(market, 'EURUSD', {});
    expect(await outcomeOf(account)).toEqual(['4000', []]);
    await market.sample({ EURUSD: price });
    expect(await outcomeOf(account)).toEqual(['4000', []]);
    await market.sample();
    expect(await outcomeOf(account)).toEqual([equity, closing]);
  });

  test.each([
    [1, '5000', '20000'],
    [6, '5000', '25000'],
    [6, null, null],
  ])(
    'keeps a price of %s days ago only if no session has followed; the gate has %s',
    async (days, price, equity) => {
      const account = await market.accountB();
      await market.hold({ ES: '4900' }, 3);
      await setHours(market, 'ES', CLOSED);
      await market.read();
      await ageSamples(market, days * 86_400);
      await market.hold({ ES: price });
      expect(await outcomeOf(account)).toEqual([equity, []]);
    },
  );

  test.each([
    ['1', '5000'],
    ['-1', '5000'],
    ['1', null],
  ])('has no price from a split of %s ES until the open; the gate has %s', async (held, repeated) => {
    const account = await market.accountA('25000');
    await account.trade('ES', held, '5000');
    await setHours(market, 'ES', CLOSED);
    await market.hold({ ES: repeated });
    await split(account, 'ES', '2:1');
    await market.hold();
    expect(await outcomeOf(account)).toEqual([null, []]);
    expect(await account.margin()).toMatchObject({ level: 'UNKNOWN', missing: 'a good price of ES' });
    await setHours(market, 'ES', {});
    await market.sample({ ES: '2500' });
    await setHours(market, 'ES', CLOSED);
    await market.hold({ ES: null });
    expect(await account.margin()).toMatchObject({ equity: '25000', level: 'OK' });
  });
});

describe('a halt', () => {
  test.each([
    ['100', '1:10', '1000'],
    ['-100', '1:10', '1000'],
    ['100', '10:1', '10'],
    ['-100', '10:1', '10'],
  ])('takes %s shares through a split of %s', async (held, ratio, quote) => {
    await market.hold({ SHARE: '100' });
    const account = await market.account('2500');
    await account.trade('SHARE', held, '100');
    await setState(market, { symbol: 'SHARE' }, 'HALTED');
    await market.hold({ SHARE: quote }, 3);
    expect(await outcomeOf(account)).toEqual(['2500', []]);
    expect(await account.refused({ symbol: 'EURUSD', quantity: '100000' })).toMatchObject({
      code: 'INSUFFICIENT_FUNDS',
    });
    expect(await account.transfer('WITHDRAWAL', '2500')).toBe('refused');
    await give('SHARE', '100');
    await split(account, 'SHARE', ratio);
    await market.hold();
    expect(await outcomeOf(account)).toEqual([null, []]);
    await setState(market, { symbol: 'SHARE' }, 'ACTIVE');
    await market.sample();
    expect(await outcomeOf(account)).toEqual(['2500', []]);
  });

  test.each([
    [{ symbol: 'ES' }, true, '5000'],
    [{ symbol: 'ES', accountId: 'acme' }, false, '4000'],
    [{}, false, '4000'],
  ])('of %j makes the price doubtful before the next sample: %s', async (scope, isDoubtful, price) => {
    await setState(market, scope, 'HALTED');
    expect(await requirePrice(market.pool, 'ES')).toMatchObject({ isGood: true, isDoubtful });
    await market.hold({ ES: '4000' });
    expect(await requirePrice(market.pool, 'ES')).toMatchObject({ price, low: '4000', isDoubtful });
  });

  test("ends as a doubt with an operator's price, which needs consent to close out", async () => {
    const account = await market.accountB();
    await setState(market, { symbol: 'ES' }, 'HALTED');
    await expect(give('ES', '4600')).rejects.toThrow(`would close out ${account.accountId}`);
    await give('ES', '4600', true);
    await market.sample();
    expect(await outcomeOf(account)).toEqual(['5000', SOLD]);
  });
});

describe('the converting instrument', () => {
  const aPair = (symbol: string, baseCurrency: string, quoteCurrency: string, multiplier: string) =>
    anInstrument(symbol, { ...PROFIT, baseCurrency, quoteCurrency, multiplier, marginRate: '0.04' });

  test.each([
    ['GBP', 'USD', '2'],
    ['USD', 'GBP', '0.5'],
  ])(
    'stays when another for %s/%s is imported, until an operator chooses that',
    async (base, quote, price) => {
      const account = await market.account('1000');
      await account.transfer('DEPOSIT', '100', { currency: 'GBP' });
      const symbol = `6${base}`;
      expect(await importInstruments(market.pool, [aPair(symbol, base, quote, '1')], TESTER)).toEqual([
        `GBPUSD converts between GBP and USD. To use ${symbol} instead, run "tekil price pair ${symbol}"`,
      ]);
      expect((await account.margin()).equity).toBe('1125');
      await market.hold({ [symbol]: price });
      await setPair(market.pool, { symbol, reason }, 'ann');
      await setHours(market, 'GBPUSD', {});
      expect((await account.margin()).equity).toBe('1200');
      await removeInstruments(market.pool, [symbol], TESTER);
      expect((await account.margin()).equity).toBe('1125');
    },
  );

  test('is the pair and not the future of the same file, until it gets other currencies', async () => {
    const add = (...lines: ReturnType<typeof aPair>[]) => importInstruments(market.pool, lines, TESTER);
    expect(await add(aPair('6S', 'USD', 'CHF', '125000'), aPair('USDCHF', 'USD', 'CHF', '1'))).toEqual([
      expect.stringContaining('USDCHF converts between CHF and USD'),
    ]);
    expect(await add(aPair('USDCHF', 'USD', 'SEK', '1'))).toEqual([
      '6S converts between CHF and USD',
      'USDCHF converts between SEK and USD',
    ]);
  });

  test('needs consent if its change would close out', async () => {
    const account = await market.account('1');
    await account.transfer('DEPOSIT', '1500000', { currency: 'JPY' });
    await account.trade('EURUSD', '200000', '1.1');
    await importInstruments(market.pool, [aPair('6J', 'JPY', 'USD', '1000')], TESTER);
    await market.hold({ '6J': '0.001' });
    await expect(setPair(market.pool, { symbol: '6J', reason }, 'ann')).rejects.toThrow('would close out');
    await setPair(market.pool, { symbol: '6J', reason, allowCloseOut: true }, 'ann');
    expect((await account.margin()).equity).toBe('1501');
  });
});

import { randomUUID } from 'node:crypto';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { createApiKey } from '../../src/db/operators/api-keys';
import { importInstruments, removeInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { countJumpedPrices } from '../../src/db/valuation/prices';
import { Client } from '../nights/broker';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { INSTRUMENTS, Market, SAMPLING, type MarginAccount } from './market';
import { ageSamples, setState } from './symbol-states';

/** A doubtful price is one range, and time alone doesn't end it. */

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
const give = (symbol: string, price: string, allowCloseOut = false) =>
  setPrice(market.pool, { symbol, price, reason: randomUUID(), allowCloseOut }, 'ann', SAMPLING);
const setRate = (marginRate: string) =>
  changeTradingRule(market.pool, { symbol: 'EURUSD', marginRate, reason }, 'ann');

async function jump(symbol: string, price: string): Promise<void> {
  market.jumps = undefined;
  await market.hold({ [symbol]: price });
}

async function haltAt(symbol: string, price: string): Promise<void> {
  await market.hold({ [symbol]: price });
  await halt(symbol);
}

async function payable(account: MarginAccount, currency = 'USD'): Promise<string | undefined> {
  return (await account.list(`select trim_scale(amount) from withdrawable($1, '${currency}')`))[0];
}

async function sold(account: MarginAccount): Promise<string[]> {
  await market.closeOut();
  return account.closingOrders();
}

/** It has 8,000 GBP, which are 10,000 USD. */
async function inPounds(held?: string): Promise<MarginAccount> {
  const account = await market.account('1');
  await account.transfer('WITHDRAWAL', '1');
  await account.transfer('DEPOSIT', '8000', { currency: 'GBP' });
  if (held !== undefined) await account.trade('EURUSD', held, '1.1');
  return account;
}

describe('the earlier prices', () => {
  async function adjusted(terms: object): Promise<MarginAccount> {
    await importInstruments(market.pool, [{ ...INSTRUMENTS[0]!, symbol: 'EURUSD.N' }], TESTER);
    const account = await market.account('50000');
    await account.trade('EURUSD', '200000', '1.3');
    await new Client(market.pool, account.accountId).adjust({ symbol: 'EURUSD', ...terms });
    return account;
  }
  const renaming = { kind: 'RENAMING', newSymbol: 'EURUSD.N' };

  test.each([
    ['renaming', renaming, 'EURUSD.N'],
    ['split', { kind: 'SPLIT', ratio: '2:1' }, 'EURUSD'],
  ])('outlast a %s, after which the feed is wrong at once', async (_, terms, symbol) => {
    const account = await adjusted(terms);
    await haltAt(symbol, '1.4');
    expect(await payable(account)).toBe('1200');
  });

  test("of an old name bound nothing without a price, and give way to an operator's", async () => {
    await adjusted(renaming);
    await market.hold({ 'EURUSD.N': null });
    expect(await requirePrice(market.pool, 'EURUSD.N')).toMatchObject({ low: null, high: null });
    await give('EURUSD.N', '1.2');
    await haltAt('EURUSD.N', '1.4');
    expect(await requirePrice(market.pool, 'EURUSD.N')).toMatchObject({ low: '1.2', high: '1.4' });
  });
});

describe.each([
  ['is halted', haltAt],
  ['has jumped', jump],
])('a wrong price that %s', (_, doubt) => {
  test.each([
    ['200000', '1.3', '1.4'],
    ['-200000', '0.9', '0.8'],
  ])('hides no loss of %s from %s at %s', async (held, cost, wrong) => {
    const account = await market.account('50000');
    await account.trade('EURUSD', held, cost);
    await doubt('EURUSD', wrong);
    expect(await payable(account)).toBe('1200');
  });

  test('keeps the prices of its doubt until that ends', async () => {
    const account = await market.accountA('30000');
    await doubt('EURUSD', '11');
    await market.hold({ EURUSD: '1.04' });
    await market.hold({ EURUSD: '11' });
    expect(await payable(account)).toBe('9680');
    expect(await requirePrice(market.pool, 'EURUSD')).toMatchObject({ low: '1.04', high: '11' });
    await give('EURUSD', '1.1');
    await setState(market, { symbol: 'EURUSD' }, 'ACTIVE');
    await doubt('EURUSD', '11');
    expect(await payable(account)).toBe('21200');
  });

  test('gives no order more leverage, and frees no margin of an open one', async () => {
    const [account, waiting] = [await market.account('10000'), await market.account('10000')];
    await waiting.accepted({ quantity: '200000' });
    await doubt('EURUSD', '0.11');
    await account.setRule({ symbol: 'EURUSD', state: 'ACTIVE', exception: true });
    for (const terms of [{}, { side: 'sell' }, { type: 'limit', limitPrice: '0.1' }] as const)
      expect(await account.refused({ quantity: '2000000', ...terms })).toMatchObject({
        required: '88000',
        allowedQuantity: '227000',
      });
    expect(await payable(waiting)).toBe('1200');
  });

  test('makes no margin or commission in its currency cheaper', async () => {
    const account = await market.account('10000');
    const { accountId } = account;
    await setSchedule(market.pool, { accountId, minimum: '8', currency: 'GBP', reason }, 'ann');
    await doubt('GBPUSD', '0.125');
    expect(await account.refused({ symbol: 'UK100', quantity: '20' })).toMatchObject({ required: '10010' });
  });

  test('lets an account reduce, and one without positions withdraw everything', async () => {
    const [account, flat] = [await inPounds('200000'), await inPounds()];
    await doubt('GBPUSD', '0.125');
    await account.accepted({ side: 'sell', quantity: '200000' });
    expect(await payable(flat, 'GBP')).toBe('8000');
  });

  test.each(['1.1', null])('does not blind the guard while EURUSD is quoted at %s', async (EURUSD) => {
    const { accountId } = await inPounds('200000');
    await doubt('GBPUSD', '0.125');
    await market.read({ EURUSD });
    await expect(setRate('0.4')).rejects.toThrow(new RegExp(`close out ${accountId}$`));
    expect((await setRate('0.05')).notes).toEqual([]);
  });

  test("announces no close-out at the end of an account's halt", async () => {
    const account = await inPounds('200000');
    await account.setRule({ state: 'HALTED' });
    await doubt('GBPUSD', '0.125');
    expect((await account.setRule({ state: 'ACTIVE' })).notes).toEqual([]);
  });
});

test('a wrong price whose feed stops sells nobody, also within the largest jump', async () => {
  const account = await inPounds('200000');
  await market.hold({ GBPUSD: '0.125' });
  await market.hold({ GBPUSD: null });
  expect(await sold(account)).toEqual([]);
});

test('an earlier price takes no gain from a short position whose price may have moved by over 100 %', async () => {
  const account = await market.accountA('30000');
  await account.trade('ES', '-1', '5000');
  await market.hold({ ES: '4000' });
  await market.hold({ ES: '5000' });
  await market.hold({ ES: null });
  await ageSamples(market, 29 * 86_400);
  await market.hold();
  // 30 days at 5 % move ES to -2,500.
  const best = `select trim_scale(equity) from value_account($1, false, null, 'best')`;
  expect(await account.list(best)).toEqual(['405000']);
});

describe('the guard names an account', () => {
  test('that fails once a jump has returned', async () => {
    const { accountId } = await market.accountA();
    await jump('EURUSD', '11');
    await expect(setRate('0.4')).rejects.toThrow(accountId);
  });

  test('that only a spread has saved', async () => {
    const { accountId } = await market.accountA();
    await market.hold({ EURUSD: '1/1.1' });
    await expect(setRate('0.4')).rejects.toThrow(accountId);
  });

  test("whose close-out an operator's price releases", async () => {
    const { accountId } = await market.accountB();
    await halt('ES');
    await market.hold({ EURUSD: '0.9' });
    expect((await give('ES', '5000')).notes).toEqual([expect.stringContaining(`due for ${accountId}`)]);
  });

  test('whose orders only a spread has saved', async () => {
    const account = await market.account('9000');
    await account.trade('EURUSD', '50000', '1.1');
    await account.accepted({ quantity: '150000' });
    await market.hold({ EURUSD: '0.88/1.1' });
    const notes = await importInstruments(market.pool, [{ ...INSTRUMENTS[0]!, marginRate: '0.12' }], TESTER, {
      allowCloseOut: true,
    });
    expect(notes).toContainEqual(expect.stringContaining(`cancels open orders of ${account.accountId}`));
  });
});

describe("an operator's price announces no close-out", () => {
  test.each([
    [{ symbol: 'GBPUSD' }, 'HALTED'],
    [{ symbol: 'ES', accountId: 'other' }, 'HALTED'],
    [{ symbol: 'ES', maxOpenOrders: 5 }, 'ACTIVE'],
  ] as const)('that was due before, if %j is %s', async (scope, state) => {
    await market.accountB();
    await createApiKey(market.pool, 'other');
    await setState(market, scope, state);
    await market.hold({ EURUSD: '0.9', ES: null });
    expect((await give('ES', '5000')).notes).toEqual([]);
  });

  test('that a jump of another symbol still holds up', async () => {
    await market.accountB();
    await halt('ES');
    await jump('EURUSD', '0.9');
    expect((await give('ES', '5000')).notes).toEqual([]);
  });
});

test.each([
  ['all accounts', false, false],
  ['all accounts', true, true],
  ['the account', true, false],
])(
  "the end of an account's halt, while a holding is halted for %s and has an operator's price (%s), announces a close-out: %s",
  async (scope, hasPrice, isDue) => {
    const account = await market.accountB();
    await account.setRule({ state: 'HALTED' });
    await (scope === 'the account' ? account.setRule({ symbol: 'ES', state: 'HALTED' }) : halt('ES'));
    await market.hold({ EURUSD: '0.9', ES: null });
    if (hasPrice) await give('ES', '5000', true);
    const { notes } = await account.setRule({ state: 'ACTIVE', allowCloseOut: true });
    expect(notes.join().includes(`due for ${account.accountId}`)).toBe(isDue);
  },
);

describe('a jump', () => {
  test('whose feed stops sells nobody and pages, until three fresh readings follow', async () => {
    const account = await inPounds('200000');
    await jump('GBPUSD', '0.125');
    await ageSamples(market, 600);
    await market.hold({ GBPUSD: null }, 3);
    expect([await sold(account), await countJumpedPrices(market.pool)]).toEqual([[], 1]);
    await market.hold({ GBPUSD: '0.125' });
    expect(await sold(account)).toEqual([]);
    await market.sample();
    expect(await sold(account)).toEqual(SOLD);
  });

  test.each([
    ['halted', () => halt('USDJPY')],
    ['removed', () => removeInstruments(market.pool, ['USDJPY'], TESTER)],
  ])('stops paging once its symbol is %s, so that the next one pages', async (_, act) => {
    await jump('USDJPY', '15');
    await act();
    await ageSamples(market, 600);
    expect(await countJumpedPrices(market.pool)).toBe(0);
  });

  test('pages for five minutes, even if its symbol is halted at once', async () => {
    await jump('USDJPY', '15');
    await halt('USDJPY');
    expect(await countJumpedPrices(market.pool)).toBe(1);
  });

  test('keeps paging if its symbol has a limit, or is halted for one account', async () => {
    const account = await market.account('1');
    await account.setRule({ symbol: 'USDJPY', state: 'HALTED' });
    await setState(market, { symbol: 'USDJPY', maxOpenOrders: 5 }, 'ACTIVE');
    await jump('USDJPY', '15');
    await ageSamples(market, 600);
    expect(await countJumpedPrices(market.pool)).toBe(1);
  });

  test('can be confirmed by an operator', async () => {
    const account = await market.accountA();
    await jump('EURUSD', '1.04');
    await expect(give('EURUSD', '1.04')).rejects.toThrow(`close out ${account.accountId}`);
    await give('EURUSD', '1.04', true);
    await market.hold();
    expect(await sold(account)).toEqual(SOLD);
  });
});

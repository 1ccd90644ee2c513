import { randomUUID } from 'node:crypto';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { requirePrice, setPrice } from '../../src/db/valuation/operator-prices';
import { samplePrices } from '../../src/services/tasks/margin-prices';
import { anInstrument, FULL, PROFIT } from '../money/funded-account';
import { Client } from '../nights/broker';
import { TESTER } from '../support/author';
import { giveMoveTurn } from '../support/budget';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { MarginAccount, Market, SAMPLING } from './market';
import { ageSamples } from './symbol-states';

/** Only a certain price gives money, takes it, or moves a stop. No test here has a setting. */

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await Market.open(database.pool);
  market.jumps = undefined;
});
afterAll(() => database.drop());

const SOLD = ['close-out:EURUSD:1 sell 200000'];

const isDoubtful = async (symbol: string) => (await requirePrice(market.pool, symbol)).isDoubtful;

async function sold(account: MarginAccount): Promise<string[]> {
  await market.closeOut();
  return account.closingOrders();
}

async function pass(seconds: number): Promise<void> {
  await ageSamples(market, seconds);
  await market.pool.query('update fills set booked_at = booked_at - make_interval(secs => $1)', [seconds]);
}

async function showForTwoMinutes(prices: Record<string, string>): Promise<void> {
  await market.hold(prices, 3);
  await pass(120);
  await market.hold(prices, 3);
}

describe('a wrong price that lasts two minutes', () => {
  test('closes nobody out', async () => {
    const account = await market.accountA();
    await showForTwoMinutes({ EURUSD: '0.11' });
    expect(await sold(account)).toEqual([]);
  });

  test('pays nothing out, although orders fill at the true price', async () => {
    const account = await market.accountA();
    await showForTwoMinutes({ EURUSD: '11' });
    await new MarginAccount(market).trade('EURUSD', '1000', '1.1');
    await market.hold();
    expect(await account.transfer('WITHDRAWAL', '1201')).toBe('refused');
    expect(await account.transfer('WITHDRAWAL', '1200')).toBe('booked');
  });

  test('gives a cash account no buying power, from its first tick on', async () => {
    await importInstruments(market.pool, [anInstrument('SHARE', FULL)], TESTER);
    await market.hold({ SHARE: '100' });
    const account = await market.account('10000', {
      margin: null,
      closeOut: false,
      funds: 'cash',
      reservePercent: '0',
    });
    market.quote({ SHARE: '10' });
    const buy = (quantity: string) => ({ symbol: 'SHARE', quantity });
    expect(await account.refused(buy('1000'))).toMatchObject({ required: '100000', allowedQuantity: '100' });
    await showForTwoMinutes({});
    await account.accepted(buy('60'));
    expect(await account.refused(buy('60'))).toMatchObject({ available: '4000', allowedQuantity: '40' });
    await account.accepted({ ...buy('400'), type: 'limit', limitPrice: '10' });
  });

  test('gives no buying power in a share that nobody holds yet', async () => {
    await importInstruments(market.pool, [anInstrument('UNHELD', FULL)], TESTER);
    await market.pool.query(`
      insert into quote_minutes (symbol, minute, ask)
      select 'UNHELD', date_trunc('minute', now()) - age * interval '1 minute', ask
      from (values (1, 25), (2, 100), (3, 100), (4, 900), (60, 1), (61, 1), (62, 1)) minutes (age, ask)`);
    const account = await market.account('1000', {
      margin: null,
      closeOut: false,
      funds: 'cash',
      reservePercent: '0',
    });
    market.quote({ UNHELD: '25' });
    expect(await account.refused({ symbol: 'UNHELD', quantity: '39' })).toMatchObject({ required: '3900' });
    market.quote({ UNHELD: '83' });
    await account.accepted({ symbol: 'UNHELD', quantity: '12' });
  });

  test('gets no larger order past maxOrderValue', async () => {
    await market.hold({ EURUSD: '1.1' });
    const account = await market.account('100000', { maxOrderValue: '11000', valueCurrency: 'USD' });
    await showForTwoMinutes({ EURUSD: '0.11' });
    for (const side of ['buy', 'sell'] as const)
      expect(await account.refused({ symbol: 'EURUSD', side, quantity: '90000' })).toMatchObject({
        limit: 'maxOrderValue',
        value: '99000',
        allowedQuantity: '10000',
      });
    await account.accepted({ symbol: 'EURUSD', quantity: '90000', type: 'limit', limitPrice: '0.11' });
  });

  test('is a jump also if it is the first after a split', async () => {
    await market.hold({ UK100: '8000' });
    const account = await market.account('100000');
    await account.trade('UK100', '10', '8000');
    await new Client(market.pool, account.accountId).adjust({ symbol: 'UK100', kind: 'SPLIT', ratio: '2:1' });
    await showForTwoMinutes({ UK100: '8000' });
    expect(await isDoubtful('UK100')).toBe(true);
    await market.hold({ UK100: '4000' });
    expect(await isDoubtful('UK100')).toBe(false);
  });
});

describe('the largest jump', () => {
  const setRate = (scope: object, marginRate: string) =>
    changeTradingRule(market.pool, { ...scope, symbol: 'EURUSD', marginRate, reason: 'a test' }, 'ann');

  test("follows the symbol's rate for all accounts, and not that of one", async () => {
    await setRate({ accountId: (await market.account('1')).accountId }, '0.01');
    await market.hold({ EURUSD: '1.06' });
    expect(await isDoubtful('EURUSD')).toBe(false);
    await setRate({}, '0.02');
    await market.hold({ EURUSD: '1.03' });
    expect(await isDoubtful('EURUSD')).toBe(true);
  });

  test('is at least the minimum margin, so that a price can cross zero', async () => {
    const terms = { ...PROFIT, multiplier: '1000', marginRate: '0.1', minMargin: '5000' };
    await importInstruments(market.pool, [anInstrument('OIL', terms)], TESTER);
    for (const OIL of ['1', '0', '-5']) await market.hold({ OIL });
    expect(await isDoubtful('OIL')).toBe(false);
    await market.hold({ OIL: '-10.01' });
    expect(await isDoubtful('OIL')).toBe(true);
  });
});

describe('a gap of 15 %', () => {
  /** Returns a function that reports the fill of another client's sale. */
  async function waitingSale(terms: object = { stopPrice: '1.05' }) {
    const other = new MarginAccount(market);
    await other.trade('EURUSD', '1000', '1.1');
    const id = (await other.accepted({ side: 'sell', quantity: '1000', ...terms })).request.clientOrderId;
    const fill = (change = {}) => other.report(id, 'FILL', { quantity: '1000', price: '0.934', ...change });
    return { other, id, fill };
  }

  test.each([0, 1, 2, 3])(
    'closes out three samples after a stop has filled, %d samples into it',
    async (samples) => {
      const [account, { fill }] = [await market.accountA(), await waitingSale()];
      await market.hold({ EURUSD: '0.935' }, samples);
      expect(await sold(account)).toEqual([]);
      await fill();
      await market.hold({ EURUSD: '0.935' }, 3);
      expect(await sold(account)).toEqual(SOLD);
    },
  );

  type Sale = Awaited<ReturnType<typeof waitingSale>>;
  const bust = async ({ other, id, fill }: Sale) =>
    other.report(id, 'BUST', { refExecutionId: (await fill()).executionId });
  const correct = async ({ other, id, fill }: Sale) =>
    other.report(id, 'CORRECT', {
      refExecutionId: (await fill()).executionId,
      quantity: '1000',
      price: '1.1',
    });
  const fillEarlier = ({ fill }: Sale) => fill({ executedAt: new Date(Date.now() - 60_000).toISOString() });
  const fillBeyondLimit = async () => (await waitingSale({ type: 'limit', limitPrice: '1.2' })).fill();
  const adjust = ({ other }: Sale) =>
    new Client(market.pool, other.accountId).adjust({
      symbol: 'EURUSD',
      kind: 'OTHER',
      quantity: '-1000',
      price: '0.935',
    });

  test.each([
    ['a busted fill', bust],
    ['a fill whose price is corrected', correct],
    ['an old fill', fillEarlier],
    ['a fill at an impossible price', fillBeyondLimit],
    ["an operator's adjustment", adjust],
  ])('is not confirmed by %s', async (_, book) => {
    const [account, sale] = [await market.accountA(), await waitingSale()];
    await market.hold({ EURUSD: '0.935' });
    await book(sale);
    await market.hold({}, 3);
    expect(await sold(account)).toEqual([]);
  });
});

describe('a trailing stop', () => {
  /** Returns a function that plans at a quote, and returns the stop price that the venue is asked for. */
  async function trail(symbol: string, side: 'buy' | 'sell', stopPrice: string) {
    const account = new MarginAccount(market);
    const key = { accountId: account.accountId, groupId: 'g' };
    await account.trade(symbol, side === 'buy' ? '1000' : '-1000', '1.1');
    const terms = { symbol, side, quantity: '1000', stopLoss: { stopPrice, trailingDistance: '0.01' } };
    await acceptGroup({ ...market.parts, maxOpenGroups: 10 }, { ...key, ...terms });
    const [stopId] = await account.list(
      `select client_order_id from orders where account_id = $1 and group_id = 'g'`,
    );
    await account.report(stopId!, 'NEW');
    return async (quote: string) => {
      market.quote({ [symbol]: quote });
      await giveMoveTurn(market.pool, key);
      await advanceDueGroup(market.parts, key);
      return account.list('select trim_scale(stop_price) from order_replacements where account_id = $1');
    };
  }

  test.each([
    ['buy', '1.09', '1.3', '1.29'],
    ['sell', '1.11', '0.9', '0.91'],
  ] as const)('of a %s ignores a jump from its first tick to its end', async (side, stop, far, moved) => {
    await market.read();
    const moveAt = await trail('EURUSD', side, stop);
    expect(await moveAt(far)).toEqual([]);
    await showForTwoMinutes({});
    expect(await moveAt(far)).toEqual([]);
    await pass(181);
    await market.hold();
    expect(await moveAt(far)).toEqual([]);
    await market.read();
    expect(await moveAt(far)).toEqual([moved]);
  });

  test("ignores a jump from an operator's price, and follows a smaller step at once", async () => {
    const moveAt = await trail('EURUSD', 'buy', '1.09');
    await market.hold({ EURUSD: '1.3' });
    await setPrice(market.pool, { symbol: 'EURUSD', price: '1.1', reason: randomUUID() }, 'ann', SAMPLING);
    expect([await moveAt('1.3'), await moveAt('1.144')]).toEqual([[], ['1.134']]);
  });

  test('that is the first in a symbol that values no account ignores a price that is wrong from the start', async () => {
    await importInstruments(market.pool, [anInstrument('COIN', { stopOrders: 'stop' })], TESTER);
    market.quote({ COIN: '11' });
    const moveAt = await trail('COIN', 'buy', '1.09');
    expect(await moveAt('11')).toEqual([]);
    await samplePrices(market.pool, market.quotesOf, SAMPLING)();
    expect((await requirePrice(market.pool, 'COIN')).price).toBe('11');
    await showForTwoMinutes({});
    expect(await moveAt('11')).toEqual([]);
    expect(await moveAt('1.12')).toEqual(['1.11']);
  });
});

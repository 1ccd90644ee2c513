import { advanceCloseOut } from '../../src/db/margin/close-out';
import { setPrice } from '../../src/db/valuation/operator-prices';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { TESTER } from '../support/author';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { EUR, GBP, limit, openDesk, openTwinMarket, TWO, WHOLE } from './closing-desk';
import { INSTRUMENTS, SAMPLING, type Market } from './market';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
});
beforeEach(async () => {
  market = await openTwinMarket(database.pool);
});
afterAll(() => database.drop());

const setup = (held?: Record<string, string>, deposit?: string) => openDesk(market, held, deposit);

const ENTRY = { ...limit('1.1'), timeInForce: 'gtc' } as const;

describe('a close-out is not due', () => {
  test.each([
    ['200000', '1', 'sell'],
    ['-200000', '1.2', 'buy'],
  ] as const)('if the fresh quote saves a position of %s', async (EURUSD, bad, side) => {
    const { account, desk } = await setup({ EURUSD });
    await desk.rest('stop', '200000', { side, stopPrice: bad });
    await market.hold({ EURUSD: bad });
    market.quote({ EURUSD: '1.1' });
    expect([await desk.round(), await account.cancelled(), await desk.claims()]).toEqual([[], [], []]);
    market.quote({ EURUSD: bad });
    await desk.round();
    expect(await desk.claims()).toEqual([`EURUSD ${side}`]);
  });

  test.each([
    ['199000', []],
    ['1000', [`${GBP} sell 20000`]],
  ])('if announced fills are enough: %s', async (announced, closing) => {
    const { desk } = await setup({ EURUSD: '200000', GBPUSD: '20000' });
    await desk.rest('sell', '200000', limit('1.09'));
    await desk.confirmCancel('sell', announced);
    await market.hold({ EURUSD: '1.09', GBPUSD: '0.9' });
    expect(await desk.round()).toEqual(closing);
    expect(await desk.obstacle()).toContain('the venue has not finished sell');
  });

  test('if the unanswered closing order is enough at its own price', async () => {
    const { desk } = await setup(TWO);
    await market.hold({ EURUSD: '1.07' });
    await desk.round();
    await market.hold({ EURUSD: '1' });
    expect(await desk.laterRound()).toEqual([WHOLE]);
  });
});

describe('an obstacle takes one holding out of the choice:', () => {
  test('a position and a balance without a price', async () => {
    const { account, desk } = await setup(TWO);
    await account.transfer('DEPOSIT', '1', { currency: 'GBP' });
    await market.hold({ EURUSD: '1.04', GBPUSD: null });
    expect(await desk.round()).toEqual([WHOLE]);
    // Both count at their recent high of 1.25, + 4 %.
    const bestCase = { equity: '1.3', initialMargin: '8320', maintenanceMargin: '4160' };
    expect(await desk.evidence()).toMatchObject({
      ...bestCase,
      bestCase,
      bands: { GBPUSD: { isDoubtful: true } },
    });
    await account.report(EUR, 'FILL', { quantity: '200000', price: '1.04' });
    expect([await desk.round(), await desk.obstacle()]).toEqual([[WHOLE], 'it lacks a good price of GBPUSD']);
  });

  test.each([
    ['the symbol', { symbol: 'GBPUSD' }, false, [WHOLE]],
    ['the symbol in the account', { symbol: 'GBPUSD' }, true, []],
    ['the account', {}, true, []],
    ['everything', {}, false, []],
  ])(
    "a halt after an operator's price, if only the symbol is halted; here %s",
    async (_, scope, isOwn, closing) => {
      const { account, desk } = await setup(TWO);
      const halt = (rule: object) =>
        changeTradingRule(market.pool, { ...rule, state: 'HALTED', reason: 'a test' }, 'ann');
      await market.hold({ EURUSD: '1.04' });
      await halt({ symbol: 'GBPUSD' });
      expect([await desk.round(), await desk.obstacle()]).toEqual([[], 'trading in GBPUSD is halted']);
      await halt({ ...scope, ...(isOwn && { accountId: account.accountId }) });
      await setPrice(
        market.pool,
        { symbol: 'GBPUSD', price: '1.1', allowCloseOut: true, reason: 'a test' },
        'ann',
        SAMPLING,
      );
      await market.sample();
      expect(await desk.round()).toEqual(closing);
    },
  );

  test("but a halt also stops what an operator's earlier price has caused", async () => {
    const { desk } = await setup(TWO);
    const change = { symbol: 'GBPUSD', reason: 'a test' };
    await market.hold({ GBPUSD: null });
    await setPrice(market.pool, { ...change, price: '0.11', allowCloseOut: true }, 'ann', SAMPLING);
    await market.sample();
    await changeTradingRule(market.pool, { ...change, state: 'HALTED' }, 'ann');
    expect([await desk.round(), await desk.obstacle()]).toEqual([[], 'trading in GBPUSD is halted']);
  });

  test('a closing order that the venue has rejected', async () => {
    const { account, desk } = await setup(TWO);
    await market.hold({ EURUSD: '1.085', GBPUSD: '0.7' });
    await desk.round();
    await account.report(GBP, 'REJECTED');
    expect(await desk.round()).toEqual([`${GBP} sell 10000`, WHOLE]);
    const obstacle = `${GBP} has filled nothing; it is REJECTED`;
    expect(await desk.evidence()).toMatchObject({
      passedOver: [{ symbol: 'GBPUSD', venue: 'main', obstacle }],
    });
  });

  test('an unanswered closing order, after the time of a step', async () => {
    const { desk } = await setup(TWO);
    await market.hold({ EURUSD: '1.085', GBPUSD: '0.7' });
    await desk.round();
    expect(await desk.round()).toEqual([`${GBP} sell 10000`]);
    await desk.laterRound();
    expect(await desk.laterRound()).toEqual([`${GBP} sell 10000`, WHOLE]);
    expect(await desk.evidence()).toMatchObject({
      bestCase: { equity: '3000', maintenanceMargin: '4340' },
      countedAsClosed: [{ symbol: 'GBPUSD', quantity: '10000', price: '0.7' }],
    });
  });

  test('an unanswered cancel of the stop, after the time of a step', async () => {
    const { desk } = await setup(TWO);
    await desk.rest('stop', '10000', { symbol: 'GBPUSD', stopPrice: '0.5' });
    await market.hold({ EURUSD: '1.085', GBPUSD: '0.7' });
    expect([await desk.round(), await desk.round(), await desk.laterRound()]).toEqual([[], [], [WHOLE]]);
  });

  test('a gate that has just closed, and that holding keeps its stop', async () => {
    const { account, desk } = await setup(TWO);
    await desk.rest('stop', '10000', { symbol: 'GBPUSD', stopPrice: '0.5' });
    await market.hold({ EURUSD: '1.085', GBPUSD: '0.7' });
    market.quote({ GBPUSD: null });
    expect([await desk.round(), await account.cancelled()]).toEqual([[WHOLE], []]);
  });

  test('a rule that refuses the closing order', async () => {
    const { account, desk } = await setup(TWO);
    await desk.rest('sell', '1000', { symbol: 'GBPUSD', ...limit('1.2') });
    await account.report('sell', 'CANCELLED');
    await importInstruments(market.pool, [{ ...INSTRUMENTS[1]!, minQuantity: '10000' }], TESTER);
    await market.hold({ EURUSD: '1.085', GBPUSD: '0.7' });
    expect([await desk.round(), await desk.laterRound()]).toEqual([[], [WHOLE]]);
    expect(await desk.obstacle()).toContain('a closing order in GBPUSD would be refused');
  });
});

describe('a claim', () => {
  async function claimed() {
    const { account, desk } = await setup();
    await desk.rest('profit', '50000', { ...limit('1.5'), reduceOnly: true });
    await market.hold({ EURUSD: '1.04' });
    return { account, desk };
  }

  test('refuses the take profit that a program places again', async () => {
    const { account, desk } = await claimed();
    await desk.round();
    await desk.confirmCancel('profit');
    await account.refused({ side: 'sell', quantity: '50000', ...limit('1.5'), reduceOnly: true });
    expect([await desk.round(), await desk.evidence()]).toMatchObject([[WHOLE], { cancelled: ['profit'] }]);
    await account.report(EUR, 'FILL', { quantity: '200000', price: '1.04' });
    await market.sample();
    await desk.round();
    expect([await desk.claims(), await desk.obstacle()]).toEqual([[], undefined]);
  });

  test.each([
    ['a halt', 'HALTED', '1.04', ['profit']],
    ['a better price', 'ACTIVE', '1.08', ['profit']],
    ['the end of the margin call', 'ACTIVE', '1.1', []],
  ] as const)(
    'that %s has ended leaves its cancels to a closing order of that margin call',
    async (_, state, EURUSD, cancelled) => {
      const { account, desk } = await claimed();
      await desk.round();
      await account.setRule({ state });
      await market.hold({ EURUSD });
      await desk.confirmCancel('profit');
      expect([await desk.round(), await desk.claims()]).toEqual([[], []]);
      await account.setRule({ state: 'ACTIVE', allowCloseOut: true });
      await market.hold({ EURUSD: '1.04' });
      expect([await desk.round(), await desk.evidence()]).toMatchObject([[WHOLE], { cancelled }]);
    },
  );

  test('closes what is left beside an order without a total and a new market order', async () => {
    const { account, desk } = await claimed();
    await desk.round();
    await account.report('profit', 'CANCELLED');
    await desk.rest('again', '1000', { timeInForce: 'ioc', reduceOnly: true });
    expect([await desk.round(), await desk.laterRound()]).toEqual([[], [`${EUR} sell 149000`]]);
  });

  test('outlasts a failure before its cancels, and many processes go on with it', async () => {
    const { account, desk } = await claimed();
    const rounds = () => Promise.all([1, 2, 3].map(() => advanceCloseOut(market.parts, account.accountId)));
    await market.pool.query(
      `alter table venue_commands add constraint fails check (command <> 'CANCEL') not valid`,
    );
    await expect(desk.round()).rejects.toThrow('fails');
    await market.pool.query('alter table venue_commands drop constraint fails');
    expect([await desk.claims(), await account.cancelled()]).toEqual([['EURUSD sell'], []]);
    await rounds();
    expect(await account.cancelled()).toEqual(['profit']);
    await desk.confirmCancel('profit');
    await rounds();
    expect(await account.closingOrders()).toEqual([WHOLE]);
  });

  test.each([{ closeOut: false }, { margin: null, closeOut: false }])(
    'ends with the rule %j',
    async (rule) => {
      const { account, desk } = await claimed();
      await desk.round();
      await account.setRule(rule);
      await desk.confirmCancel('profit');
      await market.sample();
      expect([await desk.round(), await desk.claims(), await desk.obstacle()]).toEqual([[], [], undefined]);
    },
  );

  test('is followed by no second order after a symbol change', async () => {
    const { desk } = await setup();
    await market.hold({ EURUSD: '1.04', GBPUSD: '1.04' });
    await desk.round();
    await desk.rename('EURUSD', 'GBPUSD');
    await market.hold();
    expect([await desk.laterRound(), await desk.obstacle()]).toEqual([
      [WHOLE],
      `the venue has not finished ${EUR}`,
    ]);
  });

  test('ends a TWAP', async () => {
    const { account, desk } = await setup();
    await desk.group({ side: 'sell', quantity: '10000', twap: { slices: 2, intervalSeconds: 600 } });
    await account.report('g:slice:1', 'FILL', { quantity: '5000', price: '1.1' });
    await market.hold({ EURUSD: '1.04' });
    expect([await desk.round(), await desk.round()]).toEqual([[], [`${EUR} sell 195000`]]);
    await desk.planGroup();
    expect(await account.list('select status from order_groups where account_id = $1')).toEqual([
      'CANCELLED',
    ]);
  });

  test('keeps a late bracket from placing its stop beside the closing order, but not afterwards', async () => {
    const { account, desk } = await setup({});
    await desk.group({ entry: ENTRY, stopLoss: { stopPrice: '1.06' } });
    await account.report('g:entry:1', 'EXPIRED', { cumulativeQuantity: '0' });
    await desk.planGroup();
    await account.report('g:entry:1', 'FILL', { quantity: '200000', price: '1.1' });
    await market.hold({ EURUSD: '1.07' });
    expect([await desk.round(), await desk.laterRound()]).toEqual([[], [WHOLE]]);
    expect(await desk.planGroup()).toEqual(['g:entry:1 200000']);
    await account.report(EUR, 'REJECTED');
    await market.hold({ EURUSD: '1.1' });
    await desk.round();
    expect(await desk.planGroup()).toEqual(['g:entry:1 200000', 'g:sl:1 200000']);
  });

  test('leaves the take profit and the stop of another position alone', async () => {
    const { account, desk } = await setup({ EURUSD: '200000', GBPUSD: '50000' }, '12000');
    await desk.rest('profit', '50000', { symbol: 'GBPUSD', ...limit('1.2') });
    await desk.rest('stop', '50000', { symbol: 'GBPUSD', stopPrice: '1' });
    await market.hold({ EURUSD: '1.06' });
    expect([await desk.round(), await account.cancelled()]).toEqual([[WHOLE], []]);
  });
});

test("a closing order's commission can make the next one due", async () => {
  const { account, desk } = await setup(TWO);
  await setSchedule(
    market.pool,
    { accountId: account.accountId, minimum: '200', currency: 'USD', reason: 'a test' },
    'ann',
  );
  await market.hold({ EURUSD: '1.052' });
  await desk.round();
  await account.report(EUR, 'FILL', { quantity: '200000', price: '1.052' });
  expect([await desk.round(), await desk.evidence()]).toMatchObject([
    [WHOLE, `${GBP} sell 10000`],
    { equity: '200' },
  ]);
});

describe('orders that add margin are cancelled', () => {
  /** Its entries need 1,000, 600 and 550 of maintenance margin. Then its position is sold at this price. */
  async function stoppedOut(price: string, rule = {}) {
    const { account, desk } = await setup({ EURUSD: '100000' });
    await desk.rest('limit', '50000', { symbol: 'GBPUSD', side: 'buy', ...limit('1') });
    await desk.rest('stop', '25000', { symbol: 'GBPUSD', side: 'buy', stopPrice: '1.2' });
    await desk.group({ quantity: '25000', entry: ENTRY, stopLoss: { stopPrice: '1' } });
    await account.trade('EURUSD', '-100000', price);
    await account.setRule({ closeOut: true, ...rule });
    await market.sample();
    await desk.round();
    await desk.round();
    return account.cancelled();
  }

  test.each([
    ['1.0215', []],
    ['1.0214', ['g:entry:1']],
    ['1.01', ['stop', 'g:entry:1']],
    ['0.99', ['limit', 'stop', 'g:entry:1']],
  ])('without a position, the youngest first, after a sale at %s', async (price, cancelled) => {
    expect(await stoppedOut(price)).toEqual(cancelled);
  });

  test.each([{ closeOut: false }, { state: 'HALTED' }])('but not under the rule %j', async (rule) => {
    expect(await stoppedOut('0.99', rule)).toEqual([]);
  });
});

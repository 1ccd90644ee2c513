import { findFunds } from '../../src/db/money/balances';
import { findTightestLimit } from '../../src/db/orders/allowed-quantity';
import { countOpenOrders } from '../../src/db/orders/open-orders';
import { findOrder } from '../../src/db/orders/orders';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { bookAgreedAdjustment } from '../../src/db/positions/adjustments';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import { changeVenue } from '../../src/db/venues/venues';
import { REASONS } from '../../src/domain/attention';
import type { ExecutionType } from '../../src/domain/execution';
import type { TradingState } from '../../src/domain/trading-rules';
import { TESTER } from '../support/author';
import { anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { fixReportTime } from '../support/report-time';
import { aRoutedAccount, type RoutedAccount } from '../venues/routed-account';
import { anInstrument, FULL } from './funded-account';
import { pool } from './market';

beforeAll(() => importInstruments(pool, [anInstrument('NEWCO', FULL), anInstrument('NEWER', FULL)], TESTER));

/** An account that holds ACME. */
async function setup(atMain: number, atB = 0): Promise<RoutedAccount> {
  const account = await aRoutedAccount(pool);
  for (const [venue, quantity] of Object.entries({ main: atMain, b: atB }))
    if (quantity !== 0) await account.trade(venue, quantity, { symbol: 'ACME' });
  return account;
}

const sell = (quantity: number, change: object = {}) =>
  ({
    symbol: 'ACME',
    side: 'sell',
    type: 'limit',
    limitPrice: '1.2',
    quantity: String(quantity),
    ...change,
  }) as const;
const NEWCO = { symbol: 'NEWCO' };
const rename = (account: RoutedAccount, symbol = 'ACME', newSymbol = 'NEWCO') =>
  account.adjust({ kind: 'RENAMING', symbol, newSymbol });
const setState = (venue: string, state: TradingState) =>
  changeVenue(pool, venue, { state, reason: 'a test' }, 'ann');
const toCancel = async ({ accountId }: RoutedAccount, scope: object) =>
  (await countOpenOrders(pool, { accountId, ...scope })).openOrders;

describe('after a symbol change, an earlier order', () => {
  test.each([
    [{ funds: 'cash' }, { code: 'INSUFFICIENT_FUNDS' }],
    [
      { state: 'REDUCE_ONLY' },
      { code: 'REDUCE_ONLY', detail: expect.stringContaining('(sell limit)') as string },
    ],
    [{ maxOpenQuantity: '10' }, { code: 'LIMIT_EXCEEDED' }],
  ] as const)('counts in the new symbol for %j', async (rule, refusal) => {
    const account = await setup(10);
    await account.accepted(sell(10));
    await account.setRule(rule);
    await rename(account);
    expect(await account.refused(sell(10, NEWCO))).toMatchObject({ ...refusal, allowedQuantity: '0' });
    await rename(account, 'NEWCO', 'NEWER');
    expect(await account.refused(sell(10, { symbol: 'NEWER' }))).toMatchObject(refusal);
  });

  test('counts there as well if it was accepted while the change was being booked', async () => {
    const account = await setup(10);
    await account.setRule({ funds: 'cash' });
    const change = {
      id: 'slow',
      accountId: account.accountId,
      symbol: 'ACME',
      newSymbol: 'NEWCO',
      reason: 'a test',
    };
    await inTransaction(pool, async (connection) => {
      await account.accepted(sell(10));
      await bookAgreedAdjustment(connection, { ...change, kind: 'RENAMING' }, ['ann', 'bob']);
    });
    expect(await account.refused(sell(10, NEWCO))).toMatchObject({ code: 'INSUFFICIENT_FUNDS' });
  });

  test('is replaced within the position and limits of the new symbol, unless its own is halted', async () => {
    const account = await setup(10);
    const order = await account.accepted(sell(4));
    await account.setRule({ funds: 'cash' });
    await rename(account);
    expect(await account.replace(order, { quantity: '11' })).toMatchObject({
      reason: '10 of the position is available, and the order needs 11; up to 10 is possible',
    });
    await account.setRule({ funds: null });
    await account.setRule({ ...NEWCO, maxPosition: '5' });
    expect(await account.replace(order, { quantity: '16' })).toMatchObject({
      reason: 'maxPosition is 5, and with this order it would be 6; up to 15 is possible',
    });
    await account.setRule({ symbol: 'ACME', state: 'HALTED' });
    expect(await account.replace(order, { quantity: '10' })).toMatchObject({
      reason: 'trading is halted: a test',
    });
  });

  test('is not replaced while the new symbol is halted, although it only reduces', async () => {
    const account = await setup(10);
    const order = await account.accepted(sell(4));
    await rename(account);
    await account.setRule({ ...NEWCO, state: 'HALTED' });
    expect(await account.replace(order, { limitPrice: '1.1' })).toMatchObject({
      reason: 'trading is halted: a test',
    });
  });

  test('is cancelled under both symbols and spared as reducing, unlike a later one of the old symbol', async () => {
    const account = await setup(10);
    await account.accepted(sell(10));
    await rename(account);
    await account.accepted(sell(10));
    expect([
      await toCancel(account, { symbol: 'ACME' }),
      await toCancel(account, NEWCO),
      await toCancel(account, { keepReducing: true }),
    ]).toEqual([2, 1, 1]);
  });
});

describe('with a position at two venues', () => {
  test.each([[[100]], [[100, 10]]])(
    'a take-profit order follows the stops %j to the venue that holds enough',
    async (stops) => {
      const account = await setup(10, 100);
      for (const quantity of stops) await account.accepted(sell(quantity));
      expect(await account.route(sell(100))).toBe('b by position');
      expect(await account.refused(sell(101))).toMatchObject({
        code: 'VENUE_REQUIRED',
        venues: [
          { venue: 'main', quantity: '10' },
          { venue: 'b', quantity: '100' },
        ],
      });
    },
  );

  test('a cash account sells at each only what it holds there', async () => {
    const account = await setup(10, 100);
    await account.setRule({ funds: 'cash' });
    const lack = { code: 'INSUFFICIENT_FUNDS', available: '10', allowedQuantity: '10' };
    expect(await account.refused(sell(11, { venue: 'main' }))).toMatchObject(lack);
    const order = await account.accepted(sell(10, { venue: 'main' }));
    await applyTo(pool, order, anExecutionOf(order, 'FILL', { source: 'MAIN', quantity: '4', price: '1.2' }));
    expect(await account.replace(order, { quantity: '11' })).toMatchObject({
      reason: '6 of the position is available, and the order needs 7; up to 10 is possible',
    });
  });

  test('a fill that waits for a decision counts at the venue of its source', async () => {
    const account = await setup(10, 10);
    const unknown = anOrderCommand({ accountId: account.accountId, ...sell(10) });
    await account.setRule({ venues: ['b', 'main'] });
    await applyTo(pool, unknown, anExecutionOf(unknown, 'FILL', { source: 'B', quantity: '10' }));
    expect(await account.route(sell(10))).toBe('main by position');
  });

  test('cancel-all spares no order that opens a position at its venue', async () => {
    const account = await setup(10, 100);
    await account.accepted(sell(11, { venue: 'main' }));
    expect(await toCancel(account, { keepReducing: true })).toBe(1);
  });

  test('a client is not sent to a halted venue', async () => {
    const account = await setup(60, 40);
    await setState('main', 'HALTED');
    const reason = 'main holds the position and is halted (a test)';
    expect(await account.refused(sell(100))).toMatchObject({
      code: 'VENUE_REQUIRED',
      venues: [{ venue: 'b', quantity: '40' }],
      detail: expect.stringContaining(reason) as string,
    });
    await setState('b', 'HALTED');
    expect(await account.route(sell(100))).toBe(
      `VENUE_UNAVAILABLE: ${reason}; b holds the position and is halted (a test)`,
    );
  });
});

test.each([
  [60, 40, 'main', 'HALTED', { allowedQuantity: '40', code: 'VENUE_UNAVAILABLE' }],
  [0, 40, 'b', 'REDUCE_ONLY', { allowedQuantity: '40', code: 'VENUE_UNAVAILABLE' }],
  [60, 40, 'b', 'ACTIVE', { allowedQuantity: '60', code: 'VENUE_REQUIRED' }],
  [0, 40, 'b', 'ACTIVE', { allowedQuantity: '100000', code: 'INVALID_FOR_SYMBOL', rule: 'maxQuantity' }],
] as const)(
  'with %i at main and %i at b, and %s %s, a sell is explained as %j',
  async (atMain, atB, venue, state, limit) => {
    const account = await setup(atMain, atB);
    await setState(venue, state);
    const order = { accountId: account.accountId, symbol: 'ACME', side: 'sell' } as const;
    expect(await findTightestLimit(pool, order, { bid: 1, ask: 1 }, jest.fn())).toMatchObject(limit);
    const most = Number(limit.allowedQuantity);
    expect(await account.refused(sell(most + 1))).toMatchObject({ code: limit.code });
    await account.accepted(sell(most));
  },
);

test.each([
  [5, REASONS.uncovered],
  [2, null],
])(
  'a sell that is raised from 5 to 8 of 10 after its rejection, beside a new one of %i, has the attention %s',
  async (other, attention) => {
    const account = await setup(10, 100);
    await account.setRule({ funds: 'cash' });
    const order = await account.accepted(sell(5, { venue: 'main' }));
    const report = (type: ExecutionType, change: object) =>
      applyTo(pool, order, anExecutionOf(order, type, { source: 'MAIN', attempt: 1, ...change }));
    await account.replace(order, { quantity: '8' });
    await recordGivenUp(pool, { ...keyOf(order), command: 'REPLACE', attempt: 1, sent: true });
    await report('STATUS', { orderStatus: 'LIVE' });
    await account.accepted(sell(other, { venue: 'main' }));
    await report('REPLACED', {});
    expect(await findOrder(pool, keyOf(order))).toMatchObject({ quantity: '8', attention });
  },
);

describe('a replacement that adds no quantity', () => {
  test.each([
    ['the cash check', (account: RoutedAccount) => account.setRule({ funds: 'cash' })],
    [
      'an account that may only reduce',
      (account: RoutedAccount) => account.setRule({ state: 'REDUCE_ONLY' }),
    ],
    ['a venue that may only reduce', () => setState('b', 'REDUCE_ONLY')],
    ['a venue that is not listed', (account: RoutedAccount) => account.setRule({ venues: ['main'] })],
  ])(
    'passes %s although another order covers the position, but not the price collar',
    async (_, restrict) => {
      const account = await setup(0, 10);
      const [order] = [await account.accepted(sell(10)), await account.accepted(sell(10))];
      await restrict(account);
      for (const change of [{ quantity: '11' }, { limitPrice: '0.001' }])
        expect(await account.replace(order, change)).toMatchObject({ status: 'REFUSED' });
      expect(await account.replace(order, { limitPrice: '1.1' })).toMatchObject({ status: 'PENDING' });
    },
  );

  test('is refused if the account may only reduce, and the order alone opens a position', async () => {
    const account = await setup(10);
    const order = await account.accepted(sell(11));
    await account.setRule({ state: 'REDUCE_ONLY' });
    expect(await account.replace(order, { limitPrice: '1.1' })).toMatchObject({ status: 'REFUSED' });
  });
});

describe('after a split, a fill that is not booked yet', () => {
  fixReportTime('2026-03-14T09:26:53Z');

  const split = (account: RoutedAccount, ratio: string, change: object = {}) =>
    account.adjust({ kind: 'SPLIT', symbol: 'ACME', ratio, ...change });
  const allowed = async (account: RoutedAccount, change: object = {}) =>
    (await account.refused(sell(1_000, change)))['allowedQuantity'];

  /** Places an order for 10. Its cancel announces a fill of 8. */
  async function anOrderOf(account: RoutedAccount, venue = 'main', side = 'sell') {
    const order = await account.accepted(sell(10, { venue, side }));
    const report = (type: ExecutionType, change: object) =>
      applyTo(pool, order, anExecutionOf(order, type, { source: venue.toUpperCase(), ...change }));
    return {
      cancel: (change: object = {}) => report('CANCELLED', { cumulativeQuantity: '8', ...change }),
      fill: (change: object = {}) => report('FILL', { quantity: '8', ...change }),
    };
  }

  test.each([
    [['2:1'], 'main', '4'],
    [['1:2'], 'main', '1'],
    [['2:1', '3:2'], 'main', '6'],
    [['2:1'], 'b', '4'],
  ])('is converted by %j at %s, and leaves %s to sell', async (ratios, venue, left) => {
    const account = await setup(10, venue === 'b' ? 10 : 0);
    await account.setRule({ funds: 'cash' });
    const { cancel, fill } = await anOrderOf(account, venue);
    await cancel();
    for (const ratio of ratios) await split(account, ratio);
    expect(await allowed(account, { venue })).toBe(left);
    for (const quantity of ['3', '5']) {
      await fill({ quantity });
      expect(await allowed(account, { venue })).toBe(left);
    }
  });

  test.each([
    ['2:1', 'before', '4'],
    ['1:2', 'before', '1'],
    ['2:1', 'after', '4'],
    ['1:2', 'after', '0'],
  ])('is announced after %s by a cancel dated %s it, and leaves %s', async (ratio, when, left) => {
    const account = await setup(10);
    await account.setRule({ funds: 'cash' });
    const { cancel } = await anOrderOf(account);
    await split(account, ratio);
    await cancel(when === 'after' ? { executedAt: new Date(Date.now() + 1_000).toISOString() } : {});
    expect(await allowed(account)).toBe(left);
  });

  test('is not converted if its order came later', async () => {
    const account = await setup(10);
    await account.setRule({ funds: 'cash' });
    await split(account, '2:1');
    await (await anOrderOf(account)).cancel({ executedAt: new Date().toISOString() });
    expect(await allowed(account)).toBe('12');
  });

  test('follows a symbol change, and no split of what has taken the old symbol', async () => {
    const account = await setup(10);
    await account.setRule({ funds: 'cash' });
    await (await anOrderOf(account)).cancel();
    await rename(account);
    await split(account, '2:1', { ...NEWCO, at: '2026-03-15T00:00:00Z' });
    await split(account, '3:1', NEWCO);
    await split(account, '5:1');
    expect(await allowed(account, NEWCO)).toBe('12');
  });

  test('is converted while it waits for a decision', async () => {
    const account = await setup(10);
    await account.setRule({ funds: 'cash' });
    const unknown = anOrderCommand({ accountId: account.accountId, ...sell(8) });
    await applyTo(pool, unknown, anExecutionOf(unknown, 'FILL', { source: 'MAIN', quantity: '8' }));
    await split(account, '2:1');
    expect(await allowed(account)).toBe('4');
  });

  test.each([
    ['7:1', '14'],
    ['3:2', '3'],
  ])('buys more units after %s, for the same money', async (ratio, left) => {
    const account = await setup(-10);
    await (await anOrderOf(account, 'main', 'buy')).cancel();
    await split(account, ratio);
    await account.setRule({ state: 'REDUCE_ONLY' });
    expect(await allowed(account, { side: 'buy' })).toBe(left);
    expect(await findFunds(pool, account.accountId, 'USD')).toMatchObject({ reserved: '9.6' });
  });
});

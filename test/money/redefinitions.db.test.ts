import { randomUUID } from 'node:crypto';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { bookFeesInKind, proposeAdjustment } from '../../src/db/positions/adjustments';
import { findPosition } from '../../src/db/positions/positions';
import { listVenueQuantities } from '../../src/db/positions/venue-positions';
import { importInstruments } from '../../src/db/trading/instruments';
import { inTransaction } from '../../src/db/transaction';
import { registerVenues } from '../../src/db/venues/register-venues';
import { claimSources } from '../../src/db/venues/venue-sources';
import { TESTER } from '../support/author';
import { anExecutionOf, applyTo } from '../support/orders';
import { permutations } from '../support/permutations';
import { anInstrument, FULL, FundedAccount, type Traded } from './funded-account';
import { pool } from './market';

let account: FundedAccount;

beforeAll(() => {
  const pair = anInstrument('XBT', {
    ...FULL,
    baseCurrency: 'BTC',
    quoteCurrency: 'USDT',
    settlement: 'spot',
  });
  return importInstruments(pool, [anInstrument('NEWCO', FULL), anInstrument('NEWER', FULL), pair], TESTER);
});
beforeEach(async () => {
  account = await FundedAccount.open(pool);
});
afterEach(async () => {
  expect(await account.differences()).toEqual([]);
});

const [EVENING, NIGHT, MORNING] = ['2026-03-13T20:00:00Z', '2026-03-14T00:00:00Z', '2026-03-14T09:00:00Z'];
const rename = (symbol = 'ACME', newSymbol = 'NEWCO') =>
  account.adjust(symbol, { kind: 'RENAMING', newSymbol });
const split = (symbol: string, ratio: string, terms: object = {}) =>
  account.adjust(symbol, { kind: 'SPLIT', ratio, at: NIGHT, ...terms });
const positionIn = (symbol: string) => findPosition(pool, { accountId: account.accountId, symbol });
const held = (...symbols: string[]) =>
  Promise.all(symbols.map(async (symbol) => (await positionIn(symbol))?.quantity));
const aSell = (symbol: string, quantity: string) =>
  ({ symbol, side: 'sell', type: 'limit', limitPrice: '120', quantity }) as const;
const now = (): string => new Date(Date.now() + 1).toISOString();

async function fill(order: AcceptOrderCommand, quantity: string, executedAt = now()): Promise<Traded> {
  const execution = anExecutionOf(order, 'FILL', { quantity, price: '120', executedAt });
  await applyTo(pool, order, execution);
  return { order, fill: execution };
}

describe('when the old symbol is in use again, the fill of an order from before the change', () => {
  async function setup(): Promise<AcceptOrderCommand> {
    await account.trade('ACME', '10', '100', { executedAt: EVENING });
    const order = await account.accepted(aSell('ACME', '10'));
    await rename();
    return order;
  }

  test.each([now, () => MORNING])(
    'counts in the new symbol, so a cash account sells only once (%#)',
    async (time) => {
      await account.transfer('DEPOSIT', '1100');
      await account.setRule({ funds: 'cash' });
      const order = await setup();
      await account.trade('ACME', '1', '100', { executedAt: now() });
      const sold = await fill(order, '10', time());
      expect([await positionIn('ACME'), await positionIn('NEWCO')]).toMatchObject([
        { quantity: '1', averagePrice: '100', realisedProfit: '0' },
        { quantity: '0', realisedProfit: '200' },
      ]);
      expect(await account.refused(aSell('NEWCO', '10'))).toMatchObject({ code: 'INSUFFICIENT_FUNDS' });
      expect(await account.balances()).toEqual({ USD: '1200' });
      await account.bust(sold);
      expect(await held('ACME', 'NEWCO')).toEqual(['1', '10']);
    },
  );

  test('leaves alone what was transferred into the old symbol, and the splits of that', async () => {
    const order = await setup();
    await account.adjust('ACME', { kind: 'TRANSFER', quantity: '5', price: '7' });
    await fill(order, '1');
    await account.adjust('ACME', { kind: 'SPLIT', ratio: '2:1' });
    await fill(order, '2', MORNING);
    await account.adjust('ACME', { kind: 'SPLIT', ratio: '2:1' });
    expect(await held('ACME', 'NEWCO')).toEqual(['20', '7']);
  });

  test('follows a second change, past another instrument with the name in between', async () => {
    const order = await setup();
    await rename('NEWCO', 'NEWER');
    await account.trade('NEWCO', '3', '50', { executedAt: now() });
    await fill(order, '4');
    expect(await held('ACME', 'NEWCO', 'NEWER')).toEqual(['0', '3', '6']);
  });
});

describe('a split from before a symbol change', () => {
  test.each([[['ACME']], [['NEWCO']], [['NEWER']], [['ACME', 'NEWER']], [['NEWER', 'ACME']]])(
    'applies once if it is booked afterwards for %j',
    async (symbols) => {
      await account.trade('ACME', '100', '10', { executedAt: EVENING });
      const order = await account.accepted({ symbol: 'ACME', quantity: '100' });
      await rename();
      await rename('NEWCO', 'NEWER');
      await fill(order, '20', EVENING);
      await fill(order, '1', MORNING);
      for (const symbol of symbols) await split(symbol, '1:10');
      await fill(order, '30', EVENING);
      expect(await held('ACME', 'NEWCO', 'NEWER')).toEqual(['0', '0', '16']);
    },
  );

  test.each([[['NEWCO']], [['NEWER']], [['ACME', 'NEWCO']], [['NEWCO', 'NEWER']]])(
    'applies once if it is booked beforehand for %j',
    async (symbols) => {
      await account.trade('ACME', '100', '10', { executedAt: EVENING });
      const order = await account.accepted({ symbol: 'ACME', quantity: '100' });
      for (const symbol of symbols) await split(symbol, '1:10');
      await fill(order, '20', EVENING);
      await fill(order, '1', MORNING);
      await rename();
      await rename('NEWCO', 'NEWER');
      await fill(order, '30', EVENING);
      expect(await held('ACME', 'NEWCO', 'NEWER')).toEqual(['0', '0', '16']);
    },
  );

  test('applies once if it is booked beforehand for both symbols, a few hours apart', async () => {
    await account.trade('ACME', '100', '10', { executedAt: EVENING });
    await split('NEWCO', '1:10');
    await split('ACME', '1:10', { at: MORNING });
    await rename();
    expect(await held('NEWCO')).toEqual(['10']);
  });

  test('is named by the proposal of the change that will apply it', async () => {
    await account.trade('ACME', '100', '10', { executedAt: EVENING });
    await split('NEWCO', '1:10');
    const change = { kind: 'RENAMING', symbol: 'ACME', newSymbol: 'NEWCO', reason: 'a test' } as const;
    const request = { ...change, id: randomUUID(), accountId: account.accountId };
    expect((await proposeAdjustment(pool, request, 'ann')).notes).toEqual([
      expect.stringMatching(/^the split of NEWCO by 1:10 at 2026-03-14T00:00:00.* also applies to ACME/),
    ]);
  });

  test.each([false, true])(
    'is that of another instrument if the account held the new symbol then (booked first: %s)',
    async (isFirst) => {
      await account.trade('ACME', '100', '10', { executedAt: EVENING });
      await account.trade('NEWCO', '50', '10', { executedAt: EVENING });
      if (isFirst) await split('NEWCO', '1:10');
      await rename();
      if (!isFirst) await split('NEWCO', '1:10');
      expect(await held('NEWCO')).toEqual(['105']);
    },
  );
});

test('a split of the new symbol converts a late fill of the old one, whichever is booked first', async () => {
  await account.trade('ACME', '10', '100', { executedAt: EVENING });
  const order = await account.accepted({ symbol: 'ACME', quantity: '100' });
  await rename();
  const at = now();
  await account.trade('NEWCO', '1', '100', { executedAt: at });
  await fill(order, '3', MORNING);
  await split('NEWCO', '2:1', { at });
  await fill(order, '4', MORNING);
  expect(await held('NEWCO')).toEqual(['35']);
});

test('a fee in the base currency from before a split is converted, whenever it arrives', async () => {
  const fee = (occurredAt: string) =>
    account.report('-0.0001', { currency: 'BTC', symbol: 'BTCUSDT', occurredAt });
  const both = async () => [...(await held('BTCUSDT')), (await account.balances())['BTC']];
  await account.trade('BTCUSDT', '0.1', '60000', { executedAt: EVENING });
  await split('BTCUSDT', '10:1');
  await fee(EVENING);
  expect(await both()).toEqual(['0.999', '0.999']);
  await fee(MORNING);
  expect(await both()).toEqual(['0.999', '0.9989']);
  await split('BTCUSDT', '2:1', { at: MORNING });
  await fee(EVENING);
  expect(await both()).toEqual(['1.9958', '1.9958']);
});

describe('a fee in the base currency is converted by the split after it', () => {
  const STEPS = {
    fee: () => account.report('-0.0001', { currency: 'BTC', symbol: 'BTCUSDT', occurredAt: EVENING }),
    change: () => rename('BTCUSDT', 'XBT'),
    'old split': () => split('BTCUSDT', '10:1'),
    'new split': () => split('XBT', '10:1'),
    'split now': () => account.adjust('XBT', { kind: 'SPLIT', ratio: '10:1' }),
    'next split': () => split('BTCUSDT', '2:1', { at: MORNING }),
    statement: () =>
      inTransaction(pool, (connection) =>
        bookFeesInKind(connection, { accountId: account.accountId, symbol: 'BTCUSDT' }, 'ann'),
      ),
  };
  const inEveryOrder = (steps: (keyof typeof STEPS)[], left: string) =>
    [...permutations(steps)].map((each) => [each, left] as const);

  test.each([
    ...inEveryOrder(['fee', 'change', 'old split'], '0.999'),
    ...inEveryOrder(['fee', 'change', 'new split'], '0.999'),
    ...inEveryOrder(['fee', 'change', 'split now'], '0.999'),
    ...inEveryOrder(['fee', 'statement', 'old split'], '0.999'),
    ...inEveryOrder(['fee', 'next split', 'old split'], '1.998'),
  ])('in the order %j', async (steps, left) => {
    await account.trade('BTCUSDT', '0.1', '60000', { executedAt: EVENING });
    for (const step of steps) await STEPS[step]();
    const positions = (await held('BTCUSDT', 'XBT')).filter((quantity = '0') => quantity !== '0');
    expect([...positions, (await account.balances())['BTC']]).toEqual([left, left]);
  });
});

describe('with two venues', () => {
  beforeAll(async () => {
    await registerVenues(pool, ['b']);
    for (const venue of ['main', 'b']) await claimSources(pool, venue, [venue.toUpperCase()]);
  });
  beforeEach(() => account.setRule({ venues: ['main', 'b'] }));

  async function trade(venue: string, signed: number): Promise<Traded> {
    const quantity = String(Math.abs(signed));
    const side = signed > 0 ? 'buy' : 'sell';
    const order = await account.accepted({ symbol: 'ACME', venue, side, quantity });
    const reported = { source: venue.toUpperCase(), quantity, price: '30', executedAt: EVENING };
    const execution = anExecutionOf(order, 'FILL', reported);
    await applyTo(pool, order, execution);
    return { order, fill: execution };
  }
  const byVenue = async (symbol = 'ACME') =>
    (await listVenueQuantities(pool, { accountId: account.accountId, symbol })).map((each) => each.quantity);

  test.each([
    [5, 5, '3:2', '1', ['7', '7']],
    [5, -4, '3:2', '1', ['7', '-6']],
    [3, -1, '1:3', '1', ['1', '0']],
    [3, -1, '1:3', undefined, ['1', '-0.333333333333333333']],
    [3, 50_000, '1:3', undefined, ['1', '16666.666666666666666666']],
  ])('a split applies at each: %i and %i, %s in lots of %s', async (atMain, atB, ratio, lotSize, after) => {
    await trade('main', atMain);
    await trade('b', atB);
    await split('ACME', ratio, lotSize === undefined ? {} : { lotSize });
    expect(await byVenue()).toEqual(after);
  });

  test('each pays out its rest, which changes with a late trade, also after a symbol change', async () => {
    await trade('main', 5);
    await trade('b', 5);
    await split('ACME', '3:2', { lotSize: '1', price: '20' });
    expect([await held('ACME'), await account.balances()]).toEqual([['14'], { USD: '-280' }]);
    const { order, fill: late } = await trade('b', 1);
    expect([await byVenue(), await account.balances()]).toEqual([['7', '9'], { USD: '-320' }]);
    await rename();
    await applyTo(
      pool,
      order,
      anExecutionOf(order, 'BUST', { source: 'B', refExecutionId: late.executionId }),
    );
    expect([await byVenue('NEWCO'), await account.balances()]).toEqual([['7', '7'], { USD: '-280' }]);
  });

  test('an adjustment without a source gets a warning if the position is held elsewhere', async () => {
    const propose = async (change: object) => {
      const expiry = {
        kind: 'OTHER',
        symbol: 'ACME',
        quantity: '-2',
        price: '0',
        reason: 'expired',
      } as const;
      const request = { ...expiry, id: randomUUID(), accountId: account.accountId, ...change };
      return (await proposeAdjustment(pool, request, 'ann')).notes;
    };
    await trade('main', 1);
    expect(await propose({})).toEqual([]);
    await trade('b', 2);
    expect(await propose({})).toEqual([
      'without a source, this counts at the venue main, but 2 ACME are held at b (source B); if it is meant for those, discard it and propose it with their source',
    ]);
    expect(await propose({ source: 'B' })).toEqual([]);
  });
});

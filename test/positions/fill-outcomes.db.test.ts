import { acceptClose } from '../../src/db/closes/accept-close';
import { advanceClose } from '../../src/db/closes/advance-close';
import { bookSet } from '../../src/db/executions/apply-executions';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceGroup } from '../../src/db/order-groups/advance-group';
import { listAllFills, listFills } from '../../src/db/positions/fill-list';
import { findPosition } from '../../src/db/positions/positions';
import { listDailyProfits, UTC_DAYS } from '../../src/db/positions/profits';
import { importInstruments } from '../../src/db/trading/instruments';
import { decimal, decimalText, ZERO } from '../../src/domain/decimal';
import type { Execution } from '../../src/domain/execution';
import { Market } from '../margin/market';
import { anInstrument, FULL, FundedAccount, openMarket, type Traded } from '../money/funded-account';
import { TESTER } from '../support/author';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { seeded } from '../support/seeded';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
let market: Market;
beforeAll(async () => {
  database = await createTestDatabase();
  await openMarket(database.pool);
});
beforeEach(async () => {
  market = await Market.open(database.pool);
});
afterAll(() => database.drop());

const MEMBERS = ['cause', 'groupId', 'realisedProfit', 'profitCurrency', 'displayProfit'];
const outcomeIn = (object: object): Record<string, unknown> =>
  Object.fromEntries(Object.entries(object).filter(([name]) => MEMBERS.includes(name)));

async function listed({ accountId, executionId }: Execution) {
  const fills = await listFills(database.pool, { accountId, limit: 1_000 });
  return outcomeIn(fills.find((fill) => fill.executionId === executionId)!);
}

async function stated({ executionId }: Execution) {
  const { rows } = await database.pool.query<{ detail: object }>(
    `select detail from order_events where type = 'FILL' and detail ->> 'executionId' = $1`,
    [executionId],
  );
  return outcomeIn(rows[0]!.detail);
}

/** The outcome of a fill that has just been booked. Its event and its list must agree. */
async function outcomeOf(fill: Execution) {
  const outcome = await listed(fill);
  expect(await stated(fill)).toEqual(outcome);
  return outcome;
}

describe('a fill and its event', () => {
  test.each([
    ['g:sl:1', 'stopLoss', '1.0916', '-84'],
    ['g:tp:1', 'takeProfit', '1.2', '1000'],
  ])('of %s name the exit and its group', async (exit, cause, price, amount) => {
    const account = await market.account('10000');
    const key = { accountId: account.accountId, groupId: 'g' };
    await acceptGroup(
      { ...market.parts, maxOpenGroups: 10 },
      {
        ...{ ...key, symbol: 'EURUSD', side: 'buy', quantity: '10000' },
        entry: { type: 'market', timeInForce: 'gtc' },
        ...{ stopLoss: { stopPrice: '1.092' }, takeProfit: { limitPrice: '1.2' } },
      },
    );
    const entry = await account.report('g:entry:1', 'FILL', { quantity: '10000', price: '1.1' });
    expect(await outcomeOf(entry)).toEqual({ cause: 'entry', groupId: 'g' });
    await advanceGroup(market.parts, key);
    await account.report('g:sl:1', 'NEW');
    await advanceGroup(market.parts, key);
    expect(await outcomeOf(await account.report(exit, 'FILL', { quantity: '10000', price }))).toEqual({
      ...{ cause, groupId: 'g', realisedProfit: amount, profitCurrency: 'USD' },
      displayProfit: { amount, currency: 'USD' },
    });
  });

  test("tell a close and a close-out from a client's order with such an id", async () => {
    const account = await market.accountA();
    const causeOf = async (id: string, price: string) =>
      (await outcomeOf(await account.report(id, 'FILL', { quantity: '1000', price })))['cause'];
    await account.accepted({
      clientOrderId: 'close:mine:1',
      symbol: 'EURUSD',
      side: 'sell',
      quantity: '1000',
    });
    expect(await causeOf('close:mine:1', '1.1')).toBe('order');
    const close = { accountId: account.accountId, closeId: 'c', symbol: 'EURUSD', quantity: '1000' };
    await acceptClose(market.parts, close, { keyId: 'k', requestId: '1' });
    await advanceClose(market.parts, close);
    expect(await causeOf('close:c:1', '1.1')).toBe('close');
    await market.hold({ EURUSD: '1.06' });
    await market.closeOut();
    expect(await causeOf('close-out:EURUSD:1', '1.06')).toBe('closeOut');
  });

  test('show a loss in yen in the dollars of the account, at the price of the fill', async () => {
    const account = await market.account('10000');
    await account.trade('USDJPY', '10000', '150');
    expect(await outcomeOf(await account.trade('USDJPY', '-10000', '148.75'))).toEqual({
      ...{ cause: 'order', realisedProfit: '-12500', profitCurrency: 'JPY' },
      displayProfit: { amount: '-84.03', currency: 'USD' },
    });
  });

  test('convert any other currency at the rate of the booking, and not at all without one', async () => {
    const account = await market.account('100000');
    await account.trade('UK100', '2', '8000');
    const { request } = await account.accepted({ symbol: 'UK100', side: 'sell', quantity: '2' });
    const sell = () => account.report(request.clientOrderId, 'FILL', { quantity: '1', price: '8010.004' });
    const first = await sell();
    await market.hold({ GBPUSD: '1.3' });
    expect((await outcomeOf(first))['displayProfit']).toEqual({ amount: '12.5', currency: 'USD' });
    await database.pool.query(`delete from margin_prices where symbol = 'GBPUSD'`);
    expect((await outcomeOf(await sell()))['displayProfit']).toEqual({ amount: '10', currency: 'GBP' });
  });

  test('have the P&L of the closed part of a reversal, with the multiplier. Only the list follows a bust', async () => {
    const account = await FundedAccount.open(database.pool);
    const first = await account.trade('ES', '1', '5000');
    await account.trade('ES', '1', '5010');
    const { fill } = await account.trade('ES', '-5', '5020');
    expect(await outcomeOf(fill)).toMatchObject({ realisedProfit: '1500' });
    const even = await account.trade('ES', '1', '5020');
    expect(await outcomeOf(even.fill)).toMatchObject({ realisedProfit: '0' });
    await account.bust(first);
    expect([await listed(fill), await stated(fill)]).toMatchObject([
      { realisedProfit: '500' },
      { realisedProfit: '1500' },
    ]);
  });

  test('of a sale from before a split that arrives after it are in the old units', async () => {
    const account = await FundedAccount.open(database.pool);
    await account.trade('ACME', '100', '60', { executedAt: '2026-03-10T10:00:00Z' });
    await account.adjust('ACME', { kind: 'SPLIT', ratio: '2:1', at: '2026-03-12T00:00:00Z' });
    const after = await account.trade('ACME', '-20', '31');
    const late = await account.trade('ACME', '-10', '65', { executedAt: '2026-03-11T10:00:00Z' });
    expect([await outcomeOf(after.fill), await outcomeOf(late.fill)]).toMatchObject([
      { realisedProfit: '20' },
      { realisedProfit: '50' },
    ]);
  });

  test('follow two renamings of the symbol', async () => {
    const account = await FundedAccount.open(database.pool);
    const instruments = ['OLD', 'NEW', 'LAST'].map((symbol) => anInstrument(symbol, FULL));
    await importInstruments(database.pool, instruments, TESTER);
    await account.trade('OLD', '10', '60');
    const order = await account.accepted({ symbol: 'OLD', side: 'sell' });
    await account.adjust('OLD', { kind: 'RENAMING', newSymbol: 'NEW' });
    await account.adjust('NEW', { kind: 'RENAMING', newSymbol: 'LAST' });
    for (const [price, realisedProfit] of [
      ['61', '1'],
      ['65', '5'],
    ] as const) {
      const fill = anExecutionOf(order, 'FILL', { price });
      await applyTo(database.pool, order, fill);
      expect(await outcomeOf(fill)).toMatchObject({ realisedProfit });
    }
  });
});

const SPLIT_AT = '2026-03-12T00:00:00Z';

test.each([1, 2])(
  'through sets, late fills, amendments and a split, the P&L of the fills adds up to that of the position (seed %i)',
  async (seed) => {
    const { pool } = database;
    const random = seeded(seed);
    const below = (limit: number): number => Math.floor(random() * limit);
    const terms = () => ({ quantity: String(1 + below(9)), price: `${95 + below(10)}.${below(10)}1` });
    const account = await FundedAccount.open(pool);
    const { accountId } = account;
    const orders = [];
    for (const side of ['buy', 'sell'] as const)
      orders.push(await account.accepted({ symbol: 'CALL', side, quantity: '100000' }));
    const traded: Traded[] = [];
    for (let step = 0; step < 24; step += 1) {
      if (step === 8) await account.adjust('CALL', { kind: 'SPLIT', ratio: '3:2', at: SPLIT_AT });
      const choice = below(Math.min(step + 1, 5));
      const earlier = traded[below(traded.length)]!;
      const fresh: Traded[] = [];
      if (choice < 2) {
        // The sets pass a checkpoint.
        const commands = orders.map((order) => {
          const executions = Array.from({ length: 20 }, () => anExecutionOf(order, 'FILL', terms()));
          fresh.push(...executions.map((fill) => ({ order, fill })));
          return { ...keyOf(order), executions };
        });
        await bookSet(pool, below(2) === 0 ? commands : commands.toReversed());
      } else if (choice === 2) {
        const order = orders[below(2)]!;
        const fill = anExecutionOf(order, 'FILL', { ...terms(), executedAt: '2026-03-11T10:00:00Z' });
        fresh.push({ order, fill });
        await applyTo(pool, order, fill);
      } else {
        const { order, fill } = earlier;
        const [type, change] = choice === 3 ? (['BUST', {}] as const) : (['CORRECT', terms()] as const);
        const amendment = anExecutionOf(order, type, { ...change, refExecutionId: fill.executionId });
        fresh.push({ order, fill: anExecutionOf(order, 'FILL', terms()) });
        await applyTo(pool, order, fresh[0]!.fill, amendment);
      }
      traded.push(...fresh);
      const fills = await listFills(pool, { accountId, limit: 1_000 });
      const own = (fill: Execution) =>
        outcomeIn(fills.find((each) => each.executionId === fill.executionId)!);
      for (const { fill } of fresh) expect(await stated(fill)).toEqual(own(fill));
      const sum = decimalText(
        fills.reduce((all, fill) => all.plus(decimal(fill.realisedProfit ?? '0')), ZERO),
      );
      expect(await findPosition(pool, { accountId, symbol: 'CALL' })).toMatchObject({ realisedProfit: sum });
      const days = await listDailyProfits(pool, { accountId, dayEnd: UTC_DAYS, limit: 9 });
      expect(decimalText(days.reduce((all, day) => all.plus(decimal(day.realisedProfit)), ZERO))).toBe(sum);
      // A short page has the same figures, also in the list of all accounts.
      const page = await listAllFills(pool, { symbol: 'CALL', before: fills[below(fills.length)], limit: 3 });
      for (const fill of page.filter((each) => each.accountId === accountId))
        expect(fill).toMatchObject(fills.find((each) => each.executionId === fill.executionId)!);
    }
    expect(traded.length).toBeGreaterThan(256);
  },
);

import { importInstruments, removeInstruments } from '../../src/db/trading/instruments';
import { findOrder } from '../../src/db/orders/orders';
import { countOpenOrders, listOpenOrders } from '../../src/db/orders/open-orders';
import { instrumentLine } from '../../src/contracts/instruments';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import { TESTER } from '../support/author';
import { aClosedVerdict, aVerdict } from '../support/quote-source';
import { LimitedAccount } from './limited-account';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const LIMIT = { type: 'limit' } as const;

type Report = readonly [type: ExecutionType, details?: Partial<Execution>];

describe('limits', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });
  const setup = async (
    rule: Parameters<LimitedAccount['setRule']>[0] = {},
    held = 0,
  ): Promise<LimitedAccount> => {
    const account = new LimitedAccount(database.pool);
    if (held !== 0) await account.hold(held);
    await account.setRule(rule);
    return account;
  };

  describe('count what may still be filled', () => {
    const [first, second] = [{ executionId: 'first' }, { executionId: 'second' }];
    test.each([
      [
        'a busted fill',
        [
          ['FILL', { ...first, quantity: '60' }],
          ['FILL', { ...second, quantity: '60' }],
          ['BUST', { refExecutionId: 'second' }],
        ],
        '40',
      ],
      [
        'a corrected fill',
        [
          ['FILL', { ...first, quantity: '100' }],
          ['CORRECT', { refExecutionId: 'first', quantity: '10', price: '1.1' }],
        ],
        '90',
      ],
      ['a rejection before the acknowledgement', [['REJECTED'], ['NEW']], '100'],
    ] as const)('the rest of an order that had ended, after %s', async (_, reports, live) => {
      const account = await setup({ maxPosition: '100' });
      const order = await account.accepted({ quantity: '100' });
      const ofOrder = (id: string): string => `${order.request.clientOrderId}-${id}`;
      for (const [
        type,
        { executionId = type, refExecutionId, ...trade } = {},
      ] of reports as readonly Report[]) {
        const reference = refExecutionId === undefined ? {} : { refExecutionId: ofOrder(refExecutionId) };
        const execution = { executionId: ofOrder(executionId), ...reference, ...trade };
        await applyTo(database.pool, order, anExecutionOf(order, type, execution));
      }
      expect(await account.refused({ quantity: '40' })).toMatchObject({ value: '140', allowedQuantity: '0' });
      const [open] = await listOpenOrders(database.pool, account, { after: undefined, limit: 10 });
      expect(open).toMatchObject({ clientOrderId: order.request.clientOrderId });
      const { rows } = await database.pool.query(
        'select live_quantity(o)::text as live from orders o where client_order_id = $1',
        [order.request.clientOrderId],
      );
      expect(rows).toEqual([{ live }]);
    });

    test('the larger quantity, until the venue has answered a replacement', async () => {
      const account = await setup({ maxPosition: '100' });
      const order = await account.accepted({ quantity: '10' });
      expect(await account.replace(order, { quantity: '90' })).toMatchObject({ status: 'PENDING' });
      expect(await account.refused({ quantity: '90' })).toMatchObject({
        ...{ limit: 'maxPosition', maximum: '100', value: '180', allowedQuantity: '10' },
      });
      await applyTo(database.pool, order, anExecutionOf(order, 'REPLACE_REJECTED'));
      await account.accepted({ quantity: '90' });
    });

    test('a fill that arrives after the cancel, if the venue has said how much was filled', async () => {
      const account = await setup({ maxPosition: '100' });
      const order = await account.accepted({ quantity: '100' });
      const [missing, bust] = [{ quantity: '60', executionId: 'late' }, { refExecutionId: 'late' }];
      await applyTo(database.pool, order, anExecutionOf(order, 'CANCELLED', { cumulativeQuantity: '60' }));
      expect(await account.refused({ quantity: '100' })).toMatchObject({
        value: '160',
        allowedQuantity: '40',
      });
      expect(await findOrder(database.pool, keyOf(order))).toMatchObject({
        attention: 'the venue has filled the order, but fills are missing',
      });
      await applyTo(database.pool, order, anExecutionOf(order, 'FILL', missing));
      expect(await findOrder(database.pool, keyOf(order))).toMatchObject({ attention: null });
      expect(await account.refused({ quantity: '41' })).toMatchObject({ value: '101' });
      await applyTo(database.pool, order, anExecutionOf(order, 'BUST', bust));
      await account.accepted({ quantity: '100' });
    });

    test('a fill that waits for a decision', async () => {
      const account = await setup({ maxPosition: '100' });
      const order = await account.accepted({ quantity: '10' });
      const unknown = { ...order, request: { ...order.request, clientOrderId: 'unknown' } };
      await applyTo(database.pool, unknown, anExecutionOf(unknown, 'FILL', { quantity: '60' }));
      expect(await account.refused({ quantity: '31' })).toMatchObject({
        value: '101',
        allowedQuantity: '30',
      });
    });

    test('the open orders of the symbol, if the rule has one', async () => {
      const account = await setup({ symbol: 'EURUSD', maxOpenOrders: 2 });
      for (let order = 0; order < 3; order += 1) await account.accepted({ symbol: 'GBPUSD' });
      await account.accepted({});
      await account.accepted({});
      expect(await account.refused({})).toMatchObject({ limit: 'maxOpenOrders', value: '3' });
    });
  });

  test('with room for seven units let exactly seven of 200 orders and replacements have one more', async () => {
    const account = await setup();
    const orders = await Promise.all(Array.from({ length: 100 }, () => account.accepted({ quantity: '1' })));
    await account.setRule({ maxOpenQuantity: '107' });
    const outcomes = await Promise.all(
      orders.flatMap((order) => [
        account.submit({ quantity: '1' }).then(({ refusal }) => refusal === undefined),
        account
          .replace(order, { quantity: '2' })
          .then((row) => typeof row === 'object' && 'status' in row && row.status === 'PENDING'),
      ]),
    );
    expect(outcomes.filter(Boolean)).toHaveLength(7);
  });

  describe('count what an order is worth', () => {
    test.each([
      [
        'a sell far below the market',
        { quantity: '3000', side: 'sell', limitPrice: '0.3', ...LIMIT },
        '3253.2',
      ],
      ['a market order', { quantity: '1000000' }, '1084600'],
      ['a buy', { quantity: '1000', limitPrice: '1.05', ...LIMIT }, '1050'],
    ] as const)('%s', async (_, order, value) => {
      const account = await setup({ maxOrderValue: '1000' });
      expect(await account.refused(order)).toMatchObject({ limit: 'maxOrderValue', value });
    });

    test('in one currency for all symbols, if the rule has one', async () => {
      const lines = ['EURUSD,EUR,USD', 'USDJPY,USD,JPY', 'EURJPY,EUR,JPY'];
      await importInstruments(
        database.pool,
        lines.map((line) => anInstrument(line)),
        TESTER,
      );
      const account = await setup({ maxOrderValue: '1000000', valueCurrency: 'USD' });
      await account.accepted({ quantity: '900000' });
      account.quote = aVerdict('USDJPY', { bid: 149.5, ask: 149.52 });
      await account.accepted({ symbol: 'USDJPY', quantity: '10000' });
      expect(await account.refused({ symbol: 'USDJPY', quantity: '1000001' })).toMatchObject({
        value: '1000001',
      });
      account.quote = aVerdict('EURJPY', { bid: 162.1, ask: 162.2 });
      expect(await account.refused({ symbol: 'EURJPY', quantity: '1' })).toMatchObject({ value: null });
      account.otherQuotes = { EURUSD: { bid: 1.0844, ask: 1.0846 } };
      await account.accepted({ symbol: 'EURJPY', quantity: '900000' });
      expect(await account.refused({ symbol: 'EURJPY', quantity: '1000000' })).toMatchObject({
        ...{ maximum: '1000000', value: '1084600', allowedQuantity: '921998' },
      });
      await account.setRule({ symbol: 'EURJPY', maxOrderValue: '1000', exception: true });
      await account.accepted({ symbol: 'EURJPY', quantity: '6' });
      expect(await account.refused({ symbol: 'EURJPY', quantity: '7' })).toMatchObject({ value: '1135.4' });
      await removeInstruments(database.pool, ['EURUSD', 'USDJPY', 'EURJPY'], TESTER);
    });
  });

  describe('apply to a replacement like to a new order', () => {
    test.each([
      [
        'a typing error',
        { maxPriceDistance: '5' },
        { quantity: '10', limitPrice: '1.08', ...LIMIT },
        { limitPrice: '10.8' },
      ],
      ['a large one', { maxOrderValue: '1000' }, { quantity: '900' }, { quantity: '1000000' }],
    ])('%s', async (_, rule, first, terms) => {
      const account = await setup(rule);
      const order = await account.accepted(first);
      const [limit] = Object.keys(rule);
      expect(await account.replace(order, terms)).toMatchObject({
        status: 'REFUSED',
        reason: expect.stringMatching(`^${limit} is `) as unknown,
      });
    });

    test('but not if it only makes the order smaller', async () => {
      const account = await setup();
      const order = await account.accepted({ quantity: '10' });
      account.quote = aClosedVerdict('EURUSD', 'STALE_QUOTE', 'stale quote: 1240 ms');
      await account.setRule({ state: 'HALTED' });
      expect(await account.replace(order, { quantity: '11' })).toMatchObject({
        reason: 'stale quote: 1240 ms',
      });
      expect(await account.replace(order, { quantity: '4' })).toMatchObject({ status: 'PENDING' });
    });
  });

  describe('let an order pass that only reduces the position', () => {
    test.each([
      ['a stricter limit', { maxOrderQuantity: '5', maxOrderValue: '5', maxPosition: '5' }],
      ['the open quantity', { maxOpenQuantity: '100' }],
      ['the number of open orders', { maxOpenOrders: 1 }],
      ['its price', { maxPriceDistance: '1' }],
    ])('whatever %s is', async (_, rule) => {
      const account = await setup({}, 100);
      await account.accepted({ quantity: '100' });
      await account.setRule(rule);
      const sell = { side: 'sell', limitPrice: '1.2', ...LIMIT } as const;
      expect(await account.refused({ ...sell, quantity: '101' })).toMatchObject({ allowedQuantity: '100' });
      await account.accepted({ ...sell, quantity: '60' });
      expect(await account.refused({ ...sell, quantity: '41' })).toMatchObject({ allowedQuantity: '40' });
      await account.accepted({ ...sell, quantity: '40' });
    });

    test('and say how much may be sold while only that is possible', async () => {
      const account = await setup({ state: 'REDUCE_ONLY' }, 100);
      expect(await account.refused({ side: 'sell', quantity: '101' })).toMatchObject({
        code: 'REDUCE_ONLY',
        allowedQuantity: '100',
      });
    });

    test('in any quantity, if it closes the position, and without an instrument', async () => {
      const account = await setup({ state: 'REDUCE_ONLY' }, 300);
      await account.hold(1_500, 'GBPUSD');
      const other = await setup({}, 1_500);
      await importInstruments(database.pool, [anInstrument('EURUSD,EUR,USD', '1000')], TESTER);
      const sell = { side: 'sell' } as const;
      expect(await account.refused({ ...sell, quantity: '299' })).toMatchObject({
        ...{ code: 'INVALID_FOR_SYMBOL', rule: 'lotSize', allowedQuantity: '300' },
      });
      await account.accepted({ ...sell, quantity: '300' });
      await account.accepted({ ...sell, symbol: 'GBPUSD', quantity: '500' });
      expect(await account.refused({ ...sell, symbol: 'GBPUSD', quantity: '1001' })).toMatchObject({
        ...{ code: 'INVALID_FOR_SYMBOL', rule: 'symbol', allowedQuantity: '1000' },
      });
      await account.accepted({ ...sell, symbol: 'GBPUSD', quantity: '1000' });
      await other.accepted({ ...sell, quantity: '1000' });
      await other.accepted({ ...sell, quantity: '500' });
      await removeInstruments(database.pool, ['EURUSD'], TESTER);
    });

    test('also when all others are cancelled', async () => {
      const account = await setup({}, 100);
      await account.accepted({ quantity: '100' });
      for (const quantity of ['60', '60', '40']) await account.accepted({ side: 'sell', quantity });
      // The buy and the second sell of 60. The sell of 40 fits, because that one is cancelled.
      const scope = { accountId: account.accountId, keepReducing: true };
      expect(await countOpenOrders(database.pool, scope)).toMatchObject({ openOrders: 2 });
      const earlier = { ...scope, acceptedBefore: '2026-03-14T09:26:53Z' };
      expect(await countOpenOrders(database.pool, earlier)).toMatchObject({ openOrders: 0 });
      expect(await listOpenOrders(database.pool, scope, { after: undefined, limit: 10 })).toHaveLength(2);
    });
  });

  // `check_order` states each limit twice: in a quick comparison, and in the query that explains a refusal. A question
  // without a quantity always takes the query.
  test.each([
    ['maxOrderQuantity', '10', '9.99', {}],
    ['maxOrderValue', '20', '19.99', {}],
    ['maxPriceDifference', '1', '0.99', {}],
    ['maxPriceDistance', '100', '99.99', {}],
    ['maxOpenQuantity', '13', '12.99', {}],
    ['maxPosition', '18', '17.99', {}],
    ['maxOpenOrders', 2, 1, {}],
    ['maxOpenOrders', 2, 1, { symbol: 'EURUSD' }],
  ])('agree with their explanation: %s of %s is enough, %s is not %j', async (limit, enough, less, scope) => {
    const account = new LimitedAccount(database.pool);
    await account.hold(5);
    await account.accepted({ quantity: '3' });
    const check = async (quantity: string | null) => {
      const text = `select check_order($1, 'EURUSD', 'buy', $2, 2, 1, 2) as refusal`;
      const { rows } = await database.pool.query<{ refusal: { allowedQuantity: string } | null }>(text, [
        account.accountId,
        quantity,
      ]);
      return rows[0]?.refusal;
    };
    await account.setRule({ ...scope, maxPriceDistance: '200', [limit]: enough, exception: true });
    expect(await check('10')).toBeNull();
    expect(Number((await check(null))?.allowedQuantity)).toBeGreaterThanOrEqual(10);
    await account.setRule({ ...scope, [limit]: less, exception: true });
    expect(await check('10')).toMatchObject({ limit });
    expect(Number((await check(null))?.allowedQuantity)).toBeLessThan(10);
  });

  test('can be a difference of prices where a percentage means nothing', async () => {
    const account = await setup({});
    account.quote = aVerdict('SPREAD', { bid: -0.12, ask: -0.1 });
    const order = { symbol: 'SPREAD', limitPrice: '0.02', ...LIMIT };
    expect(await account.refused(order)).toMatchObject({ limit: 'maxPriceDistance', value: '120' });
    await account.setRule({ symbol: 'SPREAD', maxPriceDifference: '0.5' });
    await account.accepted(order);
    expect(await account.refused({ ...order, limitPrice: '0.41' })).toMatchObject({
      limit: 'maxPriceDifference',
      value: '0.51',
    });
  });
});

function anInstrument(start: string, lot = '1'): ReturnType<typeof instrumentLine.parse> {
  const [symbol, baseCurrency, quoteCurrency] = start.split(',');
  return instrumentLine.parse({
    ...{
      symbol,
      baseCurrency,
      quoteCurrency,
      lotSize: lot,
      tickSize: '0.00001',
      minQuantity: lot,
      maxQuantity: '9000000',
    },
  });
}

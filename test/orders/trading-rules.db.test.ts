import type { TradingRuleChange } from '../../src/contracts/trading';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import { storeOrder, type AcceptOrderOutcome } from '../../src/db/orders/accept-order';
import { storeReplacement } from '../../src/db/orders/replacements';
import { inTransaction } from '../../src/db/transaction';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo, keyOf } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { countLockWaits, createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const EVIDENCE = aVerdict('EURUSD', { bid: 1.0844, ask: 1.0846 });

describe('a new order', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    await database.drop();
  });

  const anAccount = (): string => anOrderCommand().request.accountId;
  const setRule = (change: Omit<TradingRuleChange, 'reason'>): Promise<unknown> =>
    changeTradingRule(database.pool, { ...change, reason: 'a test' }, 'tester');
  const accept = (change: Partial<OrderRequest>): Promise<AcceptOrderOutcome> =>
    storeOrder(database.pool, anOrderCommand(change), { evidence: EVIDENCE });
  const refusalOf = async (change: Partial<OrderRequest>): Promise<unknown> => {
    const { answer, result } = await accept(change);
    return result.outcome === 'accepted' ? 'accepted' : (JSON.parse(answer?.body ?? '') as unknown);
  };

  test('with a typing error exceeds the limits that every installation has', async () => {
    expect(await refusalOf({ quantity: '99999999999999999999' })).toMatchObject({
      code: 'LIMIT_EXCEEDED',
      detail:
        'maxOrderQuantity is 100000000, and with this order it would be 99999999999999999999; up to 100000000 is possible',
      ...{ limit: 'maxOrderQuantity', maximum: '100000000', value: '99999999999999999999' },
    });
    expect(await refusalOf({ type: 'limit', limitPrice: '10.846' })).toMatchObject({
      ...{ limit: 'maxPriceDistance', maximum: '75', value: '900' },
    });
    expect(await refusalOf({ type: 'limit', limitPrice: '1.1' })).toBe('accepted');
  });

  test('is refused for good: a retry gets the same answer after the rule has changed', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOrderQuantity: '5' });
    const command = anOrderCommand({ accountId, quantity: '6' });
    const first = await storeOrder(database.pool, command, {});
    await setRule({ accountId, maxOrderQuantity: null });
    const again = await storeOrder(database.pool, { ...command, requestId: 'again' }, {});
    expect(first).toMatchObject({ stored: true, result: { outcome: 'refused', code: 'LIMIT_EXCEEDED' } });
    expect(again).toMatchObject({ stored: false, answer: first.answer });
    expect(await refusalOf({ accountId, quantity: '6' })).toBe('accepted');
  });

  test.each([
    [{ maxOrderValue: '21.6' }, { quantity: '20' }, '21.692'],
    [{ maxOpenQuantity: '25' }, { quantity: '16' }, '26'],
    [{ maxPosition: '25' }, { quantity: '16' }, '26'],
    [{ maxOpenOrders: 1 }, {}, '2'],
  ])('that would exceed %o is refused', async (limits, change, value) => {
    const accountId = anAccount();
    await setRule({ accountId, ...limits });
    expect(await refusalOf({ accountId, quantity: '10' })).toBe('accepted');
    const [[limit, maximum] = []] = Object.entries(limits);
    expect(await refusalOf({ accountId, ...change })).toMatchObject({
      limit,
      maximum: String(maximum),
      value,
    });
  });

  test('counts a fill in the position, and no longer as an open quantity', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOpenQuantity: '10', maxPosition: '15' });
    const order = await anAcceptedOrder(database.pool, { accountId, quantity: '10' });
    await applyTo(database.pool, order, anExecutionOf(order, 'FILL', { quantity: '10' }));
    expect(await refusalOf({ accountId, quantity: '6' })).toMatchObject({
      limit: 'maxPosition',
      value: '16',
    });
    expect(await refusalOf({ accountId, quantity: '10', side: 'sell' })).toBe('accepted');
  });

  test('is one of exactly seven if a limit has room for seven and 200 arrive at once', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOpenQuantity: '75' });
    const outcomes = await Promise.all(
      Array.from({ length: 200 }, () => accept({ accountId, quantity: '10' })),
    );
    expect(outcomes.filter(({ result }) => result.outcome === 'accepted')).toHaveLength(7);
    expect(outcomes.filter(({ result }) => result.code === 'LIMIT_EXCEEDED')).toHaveLength(193);
  });

  test('waits for an earlier order that may use up the limit', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOpenQuantity: '15' });
    let second: Promise<unknown> | undefined;
    await inTransaction(database.pool, async (connection) => {
      await storeOrder(connection, anOrderCommand({ accountId, quantity: '10' }), {});
      second = refusalOf({ accountId, quantity: '10' });
      await waitFor('the second order to wait', async () => (await countLockWaits(database.pool)) > 0);
    });
    expect(await second).toMatchObject({ limit: 'maxOpenQuantity', value: '20' });
  });

  test('must reduce the position while only that is allowed', async () => {
    const accountId = anAccount();
    const order = await anAcceptedOrder(database.pool, { accountId, quantity: '10' });
    await applyTo(database.pool, order, anExecutionOf(order, 'FILL', { quantity: '10' }));
    await setRule({ accountId, symbol: 'EURUSD', state: 'REDUCE_ONLY' });
    expect(await refusalOf({ accountId, quantity: '1' })).toMatchObject({ code: 'REDUCE_ONLY' });
    expect(await refusalOf({ accountId, quantity: '8', side: 'sell' })).toBe('accepted');
    expect(await refusalOf({ accountId, quantity: '3', side: 'sell' })).toMatchObject({
      code: 'REDUCE_ONLY',
    });
    expect(await refusalOf({ accountId, quantity: '1', symbol: 'GBPUSD' })).toBe('accepted');
  });

  test('is refused while trading is halted for its symbol', async () => {
    await setRule({ symbol: 'USDCHF', state: 'HALTED' });
    expect(await refusalOf({ symbol: 'USDCHF' })).toMatchObject({
      code: 'TRADING_HALTED',
      detail: 'trading is halted: a test',
      reason: 'a test',
    });
    await setRule({ symbol: 'USDCHF', state: 'ACTIVE' });
    expect(await refusalOf({ symbol: 'USDCHF' })).toBe('accepted');
  });

  test('that was checked before a halt is stored before it', async () => {
    const accountId = anAccount();
    let halt: Promise<unknown> | undefined;
    let isHalted = false;
    await inTransaction(database.pool, async (connection) => {
      await storeOrder(connection, anOrderCommand({ accountId }), {});
      halt = setRule({ accountId, state: 'HALTED' }).then(() => (isHalted = true));
      await waitFor('the halt to wait', async () => (await countLockWaits(database.pool)) > 0);
      expect(isHalted).toBe(false);
    });
    await halt;
    expect(await refusalOf({ accountId })).toMatchObject({ code: 'TRADING_HALTED' });
  });

  test('must not exceed a limit when it is replaced', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOpenQuantity: '12' });
    const order = await anAcceptedOrder(database.pool, { accountId, quantity: '10' });
    const replace = (replaceId: string, quantity: string) =>
      storeReplacement(database.pool, { ...keyOf(order), replaceId, quantity }, EVIDENCE);
    expect(await replace('too-large', '13')).toMatchObject({
      status: 'REFUSED',
      reason: 'maxOpenQuantity is 12, and with this order it would be 13; up to 12 is possible',
    });
    expect(await replace('large', '12')).toMatchObject({ status: 'PENDING' });
  });

  test('is checked against rules whose changes are all recorded', async () => {
    const accountId = anAccount();
    await setRule({ accountId, maxOpenOrders: 3, maxPosition: '1.50' });
    await setRule({ accountId, maxOpenOrders: 4 });
    const rules = await listTradingRules(database.pool);
    expect(rules[0]).toMatchObject({ accountId: null, symbol: null, maxOrderQuantity: '100000000' });
    expect(rules.find((rule) => rule.accountId === accountId)).toMatchObject({
      ...{ symbol: null, state: 'ACTIVE', maxOpenOrders: 4, maxPosition: '1.5', changedBy: 'tester' },
    });
    const { rows } = await database.pool.query(
      `select new_value ->> 'maxOpenOrders' as orders, done_by as changed_by from audit_log
       where action = 'change trading rule' and input ->> 'accountId' = $1 order by number`,
      [accountId],
    );
    expect(rows).toEqual([
      { orders: '3', changed_by: 'tester' },
      { orders: '4', changed_by: 'tester' },
    ]);
  });
});

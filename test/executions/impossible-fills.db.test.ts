import { bookExecutions } from '../../src/db/executions/apply-executions';
import { confirmFillPrices } from '../../src/db/executions/confirmed-fills';
import { findAccountSnapshot } from '../../src/db/margin/account-snapshot';
import { findFunds } from '../../src/db/money/balances';
import { chargeAccount } from '../../src/db/money/charges';
import { markOrderSeen } from '../../src/db/orders/attention';
import { findPosition } from '../../src/db/positions/positions';
import { findImpossibleFill } from '../../src/db/valuation/uncertain-money';
import { REASONS } from '../../src/domain/attention';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import type { GateVerdict } from '../../src/domain/quote-gate';
import { Market, type MarginAccount } from '../margin/market';
import { FundedAccount, openMarket } from '../money/funded-account';
import { findAttention } from '../support/find-attention';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { anExecutionOf, anOrderCommand, applyTo, keyOf, verdictsOf } from '../support/orders';
import { permutations } from '../support/permutations';
import { aVerdict } from '../support/quote-source';

const IMPOSSIBLE = REASONS.impossible_price;

let api: HttpApi;
let market: Market;
beforeAll(async () => {
  api = await startHttpApi();
  await openMarket(api.pool);
  market = await Market.open(api.pool);
});
afterAll(() => api.stop());

type Report = [ExecutionType, Partial<Execution>];
const limit = (limitPrice: string) => ({ type: 'limit', limitPrice }) as const;
const SELL = { side: 'sell' } as const;

/** A cash account with 100,000 USD and 10 ACME, and its order of 10 at a quote of 100. */
async function setup(terms: Partial<OrderRequest> = {}, quote: Partial<GateVerdict> = {}) {
  const { pool } = api;
  const account = await FundedAccount.open(pool);
  await account.transfer('DEPOSIT', '101000');
  await account.setRule({ funds: 'cash' });
  await account.trade('ACME', '10', '100');
  account.quote = { ...account.quote, ...quote };
  const order = await account.accepted({ symbol: 'ACME', ...terms });
  const idOf = (name: string) => `${account.accountId}:${name}`;
  const report = (type: ExecutionType, { executionId, refExecutionId, ...change }: Partial<Execution>) => {
    const ids = {
      ...(executionId && { executionId: idOf(executionId) }),
      ...(refExecutionId && { refExecutionId: idOf(refExecutionId) }),
    };
    return applyTo(pool, order, anExecutionOf(order, type, { ...ids, ...change }));
  };
  return {
    account,
    order,
    report,
    idOf,
    fill: (price: string, executionId = 'F') => report('FILL', { executionId, quantity: '5', price }),
    /** The attention and the account's money must always agree. */
    isHeld: async () => {
      const isShown = (await findAttention(pool, keyOf(order))).includes(IMPOSSIBLE);
      expect(await account.transfer('WITHDRAWAL', '1')).toBe(isShown ? 'refused' : 'booked');
      return isShown;
    },
  };
}

test.each<[string, Partial<OrderRequest>, string, Partial<GateVerdict>?]>([
  ['a market buy at zero', {}, '0'],
  ['a market buy below zero', {}, '-100'],
  ['a market buy at a tenth', {}, '10.3'],
  ['a market sale at a hundred times', SELL, '10000'],
  ['a buy far above its limit', limit('90'), '9000'],
  ['a buy just above its limit', limit('90'), '90.5'],
  ['a buy a cent above a small limit', limit('1.1'), '1.11', { bid: 1.2, ask: 1.2 }],
  ['a buy absurdly below its limit', limit('90'), '9'],
  ['a sale with a limit at zero', { ...SELL, ...limit('110') }, '0'],
  ['a sale at a limit that is far below the market', { ...SELL, ...limit('1') }, '1'],
  ['a stop at ten times its price', { ...SELL, stopPrice: '90' }, '900'],
  ['a buy at zero when prices are negative', {}, '0', { bid: -37, ask: -36 }],
  ['a spread above its limit', limit('0.1'), '0.5', { bid: 0, ask: 0.2, allowsZero: true }],
])('%s is booked, needs attention and stops payouts', async (_, terms, price, quote = {}) => {
  const { account, fill, isHeld } = await setup(terms, quote);
  await fill(price);
  expect(await isHeld()).toBe(true);
  const paid = Number(price) * (terms.side === 'sell' ? -5 : 5);
  expect(await account.balances()).toEqual({ USD: String(100_000 - paid) });
});

test.each<[string, Partial<OrderRequest>, string, Partial<GateVerdict>?]>([
  ['a stop in a gap of 15 %', { ...SELL, stopPrice: '90' }, '76.5'],
  ['a stop in a gap of 75 %', { ...SELL, stopPrice: '90' }, '22.5'],
  ['a market buy after the price has doubled', {}, '200'],
  ['a buy below its limit', limit('90'), '60'],
  ['a buy at a limit far below the market', limit('1'), '1'],
  ['a buy with a limit far above the market', limit('1000'), '100'],
  ['a limit that is rounded to cents', limit('0.126'), '0.13', { bid: 0.2, ask: 0.2 }],
  ['a limit with the error of a double', limit('90'), '90.00000001'],
  ['a spread at zero', {}, '0', { bid: 0.05, ask: 0.1, allowsZero: true }],
  ['a negative price at such quotes', {}, '-40', { bid: -37, ask: -36 }],
])('%s holds nothing', async (_, terms, price, quote = {}) => {
  const { fill, isHeld } = await setup(terms, quote);
  await fill(price);
  expect(await isHeld()).toBe(false);
});

const fillAt = (price: string): Report => ['FILL', { executionId: 'F', quantity: '5', price }];
const correction = (price: string, executionId = 'C', refExecutionId = 'F'): Report => [
  'CORRECT',
  { executionId, refExecutionId, quantity: '4', price },
];

test.each<[string, Report[], boolean]>([
  ['a correction mends the price', [fillAt('0'), correction('100')], false],
  ['a bust removes the fill', [fillAt('0'), ['BUST', { refExecutionId: 'F' }]], false],
  ['a correction breaks the price', [fillAt('100'), correction('0')], true],
  ['a correction keeps the wrong price', [fillAt('0'), correction('0')], true],
  [
    'a second correction mends the first',
    [fillAt('100'), correction('1'), correction('99', 'D', 'C')],
    false,
  ],
  ['only one of two fills is mended', [fillAt('0'), correction('100'), ['FILL', { price: '1' }]], true],
])('the order of arrival does not matter if %s', async (_, reports, expected) => {
  for (const sequence of permutations(reports)) {
    const { report, isHeld } = await setup();
    for (const each of sequence) await report(...each);
    expect(await isHeld()).toBe(expected);
  }
});

test.each([
  ['80', '90', false],
  ['95', '95', false],
  ['80', '91', true],
])('with a limit of 90 that is replaced by %s, a fill at %s is held: %s', async (limitPrice, price, held) => {
  for (const sequence of permutations<Report>([['REPLACED', {}], fillAt(price)])) {
    const { account, order, report, isHeld } = await setup(limit('90'));
    await report('NEW', {});
    expect(await account.replace(order, { limitPrice })).toMatchObject({ status: 'PENDING' });
    for (const each of sequence) await report(...each);
    expect(await isHeld()).toBe(held);
  }
});

test('the account can only reduce meanwhile, and another one goes on', async () => {
  const [{ account, order, fill, report }, other] = [await setup(), await setup()];
  await fill('0');
  expect(await account.refused({ symbol: 'ACME', quantity: '1' })).toMatchObject({
    code: 'REDUCE_ONLY',
    detail: expect.stringContaining(order.request.clientOrderId) as unknown,
  });
  await account.accepted({ symbol: 'ACME', ...SELL });
  expect(await findFunds(api.pool, account.accountId, 'USD')).toMatchObject({ payable: '0' });
  expect((await findAccountSnapshot(api.pool, account.accountId)).balances).toMatchObject([{ payable: '0' }]);
  expect(await other.isHeld()).toBe(false);
  await report(...correction('100'));
  await account.accepted({ symbol: 'ACME', quantity: '1' });
});

test('a parked purchase at zero reserves the whole balance', async () => {
  const { account } = await setup();
  const late = anOrderCommand({ accountId: account.accountId, symbol: 'ACME' });
  await applyTo(api.pool, late, anExecutionOf(late, 'FILL', { price: '0' }));
  expect(await account.transfer('WITHDRAWAL', '1')).toBe('refused');
});

test('a parked fill is judged when its order arrives', async () => {
  const { account } = await setup();
  const late = anOrderCommand({ accountId: account.accountId, symbol: 'ACME', quantity: '1', ...SELL });
  await applyTo(api.pool, late, anExecutionOf(late, 'FILL', { price: '10000' }));
  await account.accepted(late.request);
  await bookExecutions(api.pool, { ...keyOf(late), executions: [], includeParked: true });
  expect(await findAttention(api.pool, keyOf(late))).toEqual([IMPOSSIBLE]);
});

test('a gap beyond all known prices is accepted as soon as the feed shows it', async () => {
  const { fill, isHeld } = await setup({ ...SELL, stopPrice: '90' });
  const quoteAt = (price: number, change = {}) =>
    confirmFillPrices(api.pool, (symbol) =>
      Promise.resolve(aVerdict(symbol, { bid: price, ask: price, ...change })),
    );
  await fill('5');
  await quoteAt(100);
  await quoteAt(5, { verdict: 'closed' });
  // A wrong quote is no second source for a price that it doesn't show.
  await quoteAt(20);
  expect(await isHeld()).toBe(true);
  await quoteAt(6);
  expect(await isHeld()).toBe(false);

  await fill('0.1', 'G');
  await api.pool.query(`update impossible_fills set found_at = now() - interval '11 minutes'`);
  await quoteAt(0.1);
  expect(await isHeld()).toBe(true);
});

describe('an operator who has seen the price', () => {
  test('lets it count, also after a correction of the quantity, but no other price', async () => {
    const { order, fill, report, isHeld } = await setup();
    await fill('1');
    await markOrderSeen(api.pool, keyOf(order), IMPOSSIBLE, TESTER);
    await report(...correction('1'));
    expect(await isHeld()).toBe(false);
    await report(...correction('2', 'D', 'C'));
    expect(await isHeld()).toBe(true);
  });

  test('needs a key that may move money', async () => {
    const { order, fill, isHeld } = await setup();
    await fill('1');
    const { accountId, clientOrderId } = order.request;
    const see = async (mayMoveMoney: boolean) => {
      const operator = await api.client('ops', 'operator', { mayMoveMoney });
      const path = `/v1/operator/orders/${accountId}/${clientOrderId}/seen`;
      const body = JSON.stringify({ reason: 'the venue confirms it' });
      return (await operator.call('POST', path, { headers: { 'content-type': 'application/json' }, body }))
        .status;
    };
    expect([await see(false), await isHeld()]).toEqual([403, true]);
    expect([await see(true), await isHeld()]).toEqual([200, false]);
  });

  test('accepts only the same fill after a restore, before or after it is booked', async () => {
    const { order, fill, idOf, isHeld } = await setup();
    const seen = [{ source: 'TEST', executionId: idOf('F'), price: '1' }];
    await markOrderSeen(api.pool, keyOf(order), IMPOSSIBLE, TESTER, seen);
    await fill('1');
    expect(await isHeld()).toBe(false);
    await fill('1', 'G');
    await markOrderSeen(api.pool, keyOf(order), IMPOSSIBLE, TESTER, seen);
    expect(await isHeld()).toBe(true);
  });
});

describe('a margin account', () => {
  const correct = (account: MarginAccount, fill: Execution, price: string) =>
    account.report(fill.clientOrderId, 'CORRECT', {
      refExecutionId: fill.executionId,
      quantity: fill.quantity!,
      price,
    });

  test('withdraws nothing of a purchase at zero, and buys nothing with it', async () => {
    const account = await market.account('1000');
    const fill = await account.trade('EURUSD', '20000', '0');
    expect(await account.refused({ quantity: '100000' })).toMatchObject({ code: 'REDUCE_ONLY' });
    await account.trade('EURUSD', '-20000', '1.1');
    expect(await account.transfer('WITHDRAWAL', '23000')).toBe('refused');
    await correct(account, fill, '1.1');
    expect(await account.transfer('WITHDRAWAL', '1001')).toBe('refused');
    expect(await account.transfer('WITHDRAWAL', '1000')).toBe('booked');
  });

  test('is not closed out after a sale at zero, until an operator lets it count', async () => {
    const account = await market.account('10000');
    await account.trade('EURUSD', '100000', '1.1');
    await account.trade('GBPUSD', '10000', '1.25');
    const { accountId, clientOrderId } = await account.trade('EURUSD', '-100000', '0');
    await market.hold();
    await market.closeOut();
    expect([await account.levels(), await account.closingOrders()]).toEqual([[], []]);
    await markOrderSeen(api.pool, { accountId, clientOrderId }, IMPOSSIBLE, TESTER);
    await market.sample();
    await market.closeOut();
    expect(await account.closingOrders()).toEqual(['close-out:GBPUSD:1 sell 10000']);
  });

  test('has its close-out paused by a fill that arrives in the middle', async () => {
    const account = await market.accountA();
    const order = await account.accepted({ quantity: '1000', ...SELL });
    await account.transfer('DEPOSIT', '-7000', { kind: 'CORRECTION' });
    await market.hold();
    expect(await account.levels()).toContain('CLOSE_OUT');
    await account.report(order.request.clientOrderId, 'FILL', { quantity: '1000', price: '0' });
    await market.closeOut();
    expect(await account.closingOrders()).toEqual([]);
    expect((await account.margin()).obstacle).toContain('impossible price');
  });

  test('takes no fee without consent, because its gain may hide a close-out', async () => {
    const account = await market.accountA();
    await account.trade('EURUSD', '-20000', '11');
    const fee = {
      chargeId: 'fee',
      kind: 'FEE',
      accountId: account.accountId,
      currency: 'USD',
      debit: '8000',
      reason: 'a typo',
    } as const;
    await expect(chargeAccount(api.pool, fee, 'ann', 0)).rejects.toThrow('this may close out');
    await chargeAccount(api.pool, { ...fee, allowCloseOut: true }, 'ann', 0);
    expect(await findFunds(api.pool, account.accountId, 'USD')).toMatchObject({ balance: '200000' });
  });

  test('is held for a price that a jumped feed does not show either', async () => {
    await market.hold({ EURUSD: '1.1' });
    const account = await market.account('1000');
    await account.trade('EURUSD', '20000', '1.1');
    const order = await account.accepted({ symbol: 'EURUSD', side: 'sell', quantity: '20000' });
    await api.pool.query(`update margin_prices set price = 2.5 where symbol = 'EURUSD'`);
    await applyTo(api.pool, order, anExecutionOf(order, 'FILL', { quantity: '20000', price: '11' }));
    expect(await findImpossibleFill(api.pool, account.accountId)).toBeDefined();
  });

  test('is not held for a stop in a gap that the stored price shows already', async () => {
    const account = await market.account('100000');
    await account.trade('ES', '1', '5000');
    const order = await account.accepted({ symbol: 'ES', quantity: '1', ...SELL, stopPrice: '4900' });
    await market.hold({ ES: '500' });
    await account.report(order.request.clientOrderId, 'FILL', { price: '500' });
    expect(await findImpossibleFill(api.pool, account.accountId)).toBeUndefined();
  });
});

test.each(['1970-01-01T00:00:00Z', '2999-01-01T00:00:00Z'])(
  'a fill dated %s counts from its booking, so an earlier split leaves it alone',
  async (executedAt) => {
    const { pool } = api;
    const { account, order } = await setup();
    const { accountId } = account;
    await account.adjust('ACME', { kind: 'SPLIT', ratio: '2:1' });
    const fill = anExecutionOf(order, 'FILL', { price: '50', executedAt });
    const book = () => verdictsOf(bookExecutions(pool, { ...keyOf(order), executions: [fill] }));
    expect([await book(), await book()]).toEqual([['applied'], ['duplicate']]);
    expect(await findPosition(pool, { accountId, symbol: 'ACME' })).toMatchObject({ quantity: '21' });
    expect(await account.balances()).toEqual({ USD: '99950' });
    const { rows } = await pool.query(
      `select f.executed_at between o.accepted_at and now() as "isRecent", e.occurred_at = f.executed_at as "isSame"
       from fills f join orders o using (account_id, client_order_id) join money_entries e on e.reference = f.execution_id
       where f.execution_id = $1`,
      [fill.executionId],
    );
    expect(rows).toEqual([{ isRecent: true, isSame: true }]);
  },
);

import { readFileSync } from 'node:fs';
import { flagOf } from '../../src/cli/shared';
import { registerTrading } from '../../src/cli/trading';
import { limitOf, limitsText } from '../../src/console/trading/rules';
import { fieldName } from '../../src/console/format/words';
import { OTHER_TERMS } from '../../src/contracts/trading';
import { findTightestLimit } from '../../src/db/orders/allowed-quantity';
import { firstRow } from '../../src/db/pool';
import { columnOf, STORED_MEMBERS } from '../../src/db/trading/rule-members';
import type { OrderRequest, OrderTerms } from '../../src/domain/order';
import { ORDER_LIMITS, type OrderLimit } from '../../src/domain/trading-rules';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { LimitedAccount } from './limited-account';
import { aVerdict } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';

interface Sample {
  /** As an operator types it. `ORDER` reaches it exactly. */
  readonly maximum: string;
  readonly order?: Partial<OrderRequest>;
  /** With these terms, the order exceeds it. */
  readonly beyond: Partial<OrderTerms>;
  /** True if it takes a second open order to exceed it. */
  readonly needsSecond?: true;
  /** The members of `/v1/limits`, unless that has the limit under its name. */
  readonly shown?: object;
}

/** The market is at 100. */
const ORDER = { side: 'buy', quantity: '10', type: 'limit', limitPrice: '98' } as const;

const SAMPLES: Readonly<Record<OrderLimit, Sample>> = {
  maxOrderQuantity: { maximum: '10', beyond: { quantity: '11' } },
  maxOrderValue: {
    maximum: '980',
    beyond: { quantity: '11' },
    shown: { maxOrderValues: [{ amount: '980', currency: null }] },
  },
  maxPriceDistance: { maximum: '2', beyond: { limitPrice: '97.9' } },
  maxPriceDifference: { maximum: '2', beyond: { limitPrice: '97.9' } },
  maxOpenQuantity: { maximum: '10', beyond: { quantity: '11' } },
  maxPosition: { maximum: '10', order: { side: 'sell' }, beyond: { quantity: '11' } },
  maxOpenOrders: {
    maximum: '1',
    beyond: { quantity: '11' },
    needsSecond: true,
    shown: { maxOpenOrdersInSymbol: 1 },
  },
};

/** Released clients may refuse a further member, so a new limit is left out unless it is set. */
const WITHOUT_LIMITS = {
  symbol: 'EURUSD',
  state: 'ACTIVE',
  stateReason: null,
  maxOrderQuantity: null,
  maxOrderValues: [],
  maxPriceDistance: null,
  maxPriceDifference: null,
  maxOpenQuantity: null,
  maxPosition: null,
  maxOpenOrders: null,
  maxOpenOrdersInSymbol: null,
  reservePercent: null,
};

let api: HttpApi;
let operator: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
  operator = await api.client('desk', 'operator', { mayMoveMoney: true });
});
beforeEach(() => api.pool.query('delete from trading_rules'));
afterAll(() => api.stop());

async function setup(limit: OrderLimit) {
  expect(Object.keys(SAMPLES)).toContain(limit);
  const sample = SAMPLES[limit];
  const account = new LimitedAccount(api.pool);
  account.quote = aVerdict('EURUSD', { bid: 100, ask: 100 });
  const client = await api.client(account.accountId);
  const within = { ...ORDER, ...sample.order };
  return {
    ...sample,
    account,
    within,
    exceeding: { ...within, ...sample.beyond },
    openOthers: async () => sample.needsSecond && (await account.accepted(within)),
    readLimits: async () => (await client.get('/v1/limits/EURUSD')).json,
  };
}

/** Sets a limit of EURUSD as the console does, and returns the rule. */
async function setLimit(limit: OrderLimit, typed: string, change: object = {}) {
  const { status, json } = await operator.call('PATCH', '/v1/operator/trading-rules', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ symbol: 'EURUSD', [limit]: limitOf(limit, typed), reason: 'a test', ...change }),
  });
  expect([status, json['detail']]).toEqual([200, undefined]);
  return json;
}

test('a rule stores no limit that ORDER_LIMITS lacks', () => {
  const others = ['state', 'stateReason', 'valueCurrency', 'exceptions', 'reason', 'note', 'changedBy'];
  expect(new Set(STORED_MEMBERS)).toEqual(new Set([...ORDER_LIMITS, ...OTHER_TERMS, ...others]));
});

test('maxOpenOrders limits no quantity until it is reached', async () => {
  const { account, within } = await setup('maxOpenOrders');
  const intended = { accountId: account.accountId, symbol: 'EURUSD', side: 'buy' } as const;
  const tightest = () => findTightestLimit(api.pool, intended, { bid: 100, ask: 100 }, jest.fn());
  await setLimit('maxOpenOrders', '1');
  expect(await tightest()).toBeUndefined();
  await account.accepted(within);
  expect(await tightest()).toMatchObject({ limit: 'maxOpenOrders', allowedQuantity: '0' });
});

describe.each(ORDER_LIMITS)('%s, as the only limit,', (limit) => {
  test('accepts an order that reaches it', async () => {
    const { account, maximum, within } = await setup(limit);
    await setLimit(limit, maximum);
    expect((await account.submit(within)).refusal).toBeUndefined();
  });

  test('refuses an order beyond it', async () => {
    const { account, maximum, exceeding, openOthers } = await setup(limit);
    await openOthers();
    await setLimit(limit, maximum);
    expect(await account.refused(exceeding)).toMatchObject({ code: 'LIMIT_EXCEEDED', limit, maximum });
  });

  test('refuses a replacement beyond it', async () => {
    const { account, maximum, within, beyond, openOthers } = await setup(limit);
    await openOthers();
    const order = await account.accepted(within);
    await setLimit(limit, maximum);
    expect(await account.replace(order, beyond)).toMatchObject({
      status: 'REFUSED',
      reason: expect.stringContaining(`${limit} is ${maximum},`) as string,
    });
  });

  test.each(['10000', 'none'])('is lifted by %s for an account only as an exception', async (typed) => {
    const { account, maximum, exceeding, openOthers } = await setup(limit);
    const { accountId } = account;
    await openOthers();
    await setLimit(limit, maximum);
    expect(await setLimit(limit, typed, { accountId })).toMatchObject({
      otherRules: [{ name: limit, value: maximum }],
    });
    expect(await account.refused(exceeding)).toMatchObject({ limit });
    await setLimit(limit, typed, { accountId, exception: true });
    expect((await account.submit(exceeding)).refusal).toBeUndefined();
    expect(await setLimit(limit, maximum)).toMatchObject({
      otherRules: [{ accountId, value: typed === 'none' ? null : typed }],
    });
  });

  test('is shown to the client and in the console, until it is removed', async () => {
    const { maximum, shown = { [limit]: limitOf(limit, maximum) }, readLimits } = await setup(limit);
    const [name] = fieldName(limit).toLowerCase().split(', ');
    expect(limitsText(await setLimit(limit, maximum))).toContain(`${name} ${maximum}`);
    expect(await readLimits()).toEqual({ ...WITHOUT_LIMITS, ...shown });
    expect(limitsText(await setLimit(limit, 'none'))).toBe('');
    expect(await readLimits()).toEqual(WITHOUT_LIMITS);
  });

  test('has an option of "tekil trading set", which the manual explains', async () => {
    const { maximum } = await setup(limit);
    const servers = `--database-url ${api.pool.options.connectionString} --gate-url http://127.0.0.1:${api.port}`;
    const line = `trading set --symbol EURUSD ${flagOf(limit)} ${maximum} --reason agreed ${servers}`;
    expect((await runTekil(registerTrading, line.split(' '))).out).toContain(
      `ACTIVE  ${limit} ${maximum}  (agreed`,
    );
    expect(readFileSync('docs/limits.md', 'utf8').match(/--[a-z-]+/g)).toContain(flagOf(limit));
  });

  test('has a column with a check, which the index trading_rules_limits covers', async () => {
    const column = columnOf(limit);
    await setLimit(limit, '1');
    await expect(api.pool.query(`update trading_rules set ${column} = -1`)).rejects.toThrow(
      'check constraint',
    );
    const text = `select pg_get_indexdef('trading_rules_limits'::regclass) as "definition"`;
    expect((await firstRow<{ definition: string }>(api.pool, { text }))?.definition).toContain(
      `(${column} IS NOT NULL)`,
    );
  });
});

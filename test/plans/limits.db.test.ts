import { findAccountLimits } from '../../src/db/trading/account-limits';
import { listPlans } from '../../src/db/plans/plans';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { aClient, pool, refusalOf, succeed } from './plan-desk';

beforeEach(() => pool.query('delete from plan_limits'));

const limitsOf = ({ accountId }: { accountId: string }, symbol = 'EURUSD') =>
  findAccountLimits(pool, { accountId, symbol });

test("a plan's limits apply to each of its accounts, and the strictest rule counts unless there is an exception", async () => {
  const [client, other] = [await aClient('retail', '100000'), await aClient('pro', '100000')];
  await succeed('setPlan', {
    plan: 'retail',
    maxPosition: '50000',
    maxOpenOrders: 9,
    maxOrderValue: '70000',
    valueCurrency: 'USD',
  });
  await succeed('setPlan', { plan: 'retail', symbols: ['EURUSD'], maxPosition: '20000' });
  expect(await limitsOf(client)).toMatchObject({
    maxPosition: '20000',
    maxOpenOrders: 9,
    maxOrderValues: [{ amount: '70000', currency: 'USD' }],
  });
  expect([(await limitsOf(client, 'ES')).maxPosition, (await limitsOf(other)).maxPosition]).toEqual([
    '50000',
    null,
  ]);
  expect(JSON.stringify(await client.submit({ quantity: '21000' }))).toContain('LIMIT_EXCEEDED');
  await other.accepted({ quantity: '21000' });

  const change = { accountId: client.accountId, maxPosition: '30000', reason: 'agreed' };
  expect((await changeTradingRule(pool, change, 'ann')).otherRules).toEqual([
    { accountId: null, symbol: 'EURUSD', name: 'maxPosition', value: '20000', reason: 'the plan retail' },
  ]);
  await changeTradingRule(pool, { ...change, exception: true }, 'ann');
  await client.accepted({ quantity: '21000' });
});

test('a change leaves the other limits alone, and a plan without any shows none', async () => {
  const stored = async () => (await listPlans(pool, 'retail'))[0]?.limits;
  await succeed('setPlan', { plan: 'retail', maxPosition: '5', maxOpenOrders: 9 });
  await succeed('setPlan', { plan: 'retail', maxPosition: null });
  expect(await stored()).toEqual([{ symbol: null, maxOpenOrders: 9 }]);
  await succeed('setPlan', { plan: 'retail', maxOpenOrders: null });
  expect(await stored()).toBeUndefined();
});

test.each([
  [{ plan: 'retail', maxPriceDifference: '1' }, 'needs symbols'],
  [{ plan: 'retail', maxOrderValue: '1', valueCurrency: 'UDS' }, 'is not a currency of any instrument'],
  [{ plan: 'retail', symbols: ['EURUSD'], negativeBalance: 'write-off' }, 'is for the whole plan'],
  [{ plan: 'shares', funds: 'cash', negativeBalance: 'write-off' }, 'needs a plan with margin'],
])('%j is refused', async (change, text) => {
  expect(await refusalOf('setPlan', change)).toContain(text);
});

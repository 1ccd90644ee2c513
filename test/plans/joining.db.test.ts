import { FundedAccount, openMarket } from '../money/funded-account';
import { aClient, desk, pool, refusalOf, succeed } from './plan-desk';

const SELL = { side: 'sell', quantity: '200000' } as const;

beforeEach(() => succeed('setPlan', { plan: 'shares', funds: 'cash' }));

async function aHolder(plan?: string, quantity = '200000'): ReturnType<typeof aClient> {
  const account = await aClient(plan ?? 'unchecked', '10000');
  await account.trade('EURUSD', quantity, '1.1');
  if (plan === undefined) await account.setRule({ plan: null });
  return account;
}

test.each(['trading set', 'api-key create', 'plan default'])(
  '%s names the orders and positions that the plan would have refused',
  async (way) => {
    const account = await aHolder('unchecked');
    const { accountId } = account;
    await account.accepted({ quantity: '9000000', type: 'limit', limitPrice: '1' });
    await account.setRule({ plan: null });
    const whom = way === 'plan default' ? { existing: 'shares' } : { accountId };
    const notes = await succeed(way, { plan: 'shares', ...whom });
    expect(notes).toMatch(new RegExp(`the open orders of .*${accountId}.* were not checked`));
    expect(notes).toContain(`doesn't cover some positions of ${accountId}`);
    expect(notes).toContain('the cash check needs the settlement');
  },
);

test.each(['trading set', 'api-key create', 'plan default'])(
  '%s also judges an account without a position',
  async (way) => {
    const account = await aClient('unchecked', '1');
    const { accountId } = account;
    await account.accepted({ quantity: '9000000', type: 'limit', limitPrice: '1' });
    await account.setRule({ plan: null });
    const join = { plan: 'pro', ...(way === 'plan default' ? { existing: 'pro' } : { accountId }) };
    const refusal = await refusalOf(way, join);
    expect(refusal).toMatch(new RegExp(`would cancel open orders of .*${accountId}`));
    expect(await succeed(way, { ...join, allowCloseOut: true })).toContain('Tekil cancels open orders of');
  },
);

test("joining names a debt that the plan's currency cannot value", async () => {
  const debtor = await FundedAccount.open(pool);
  const { accountId } = debtor;
  await debtor.report('-15', { currency: 'CHF' });
  expect(await refusalOf('trading set', { accountId, plan: 'pro' })).toContain(
    `make the equity of ${accountId} unknown`,
  );
  expect(await succeed('trading set', { accountId, plan: 'pro', allowCloseOut: true })).toContain(
    `the equity of ${accountId} is unknown`,
  );
});

test.each(['trading set', 'api-key create', 'createApiKey'])(
  '%s says what an account loses with its plan',
  async (way) => {
    const account = await aHolder('retail');
    const { accountId } = account;
    const whom = { accountId, ...(way === 'createApiKey' && { scope: 'trade' }) };
    await account.setRule({ closeOut: false });
    const notes = await succeed(way, { ...whom, plan: 'pro' });
    expect(notes).toContain('EURUSD from 0.0333 to 0.005');
    expect(notes).toContain(`replaces the own closeOut of ${accountId}`);
    expect(await succeed(way, { ...whom, plan: 'shares' })).toContain('still holds 200000 EURUSD');
  },
);

test.each([
  ['sell', '200000', '1.2'],
  ['buy', '-200000', '1'],
] as const)(
  'on a cash plan, a %s can reduce a position of %s, and no more',
  async (side, held, limitPrice) => {
    const account = await aHolder('pro', held);
    await account.setRule({ plan: 'shares' });
    const order = await account.accepted({ side, quantity: '50000', type: 'limit', limitPrice });
    expect(JSON.stringify(await account.replace(order, { quantity: '201000' }))).toContain(
      '200000 would close the position',
    );
    await account.replace(order, { quantity: '150000' });
    expect(await account.refused({ side, quantity: '51000' })).toMatchObject({
      rule: 'settlement',
      allowedQuantity: '50000',
    });
    const opening = { side: side === 'buy' ? 'sell' : 'buy', quantity: '1000' } as const;
    expect(await account.refused(opening)).toMatchObject({ rule: 'settlement' });
    await account.accepted({ side, quantity: '50000', reduceOnly: true });
  },
);

test.each([
  ['shares', 'ES'],
  ['shares', 'ACME'],
  ['pro', 'ACME'],
  ['francs', 'UK100'],
])('on the plan %s, a short in %s is closed without money, and only once', async (plan, symbol) => {
  await openMarket(pool);
  await succeed('setPlan', { plan: 'francs', margin: 'CHF' });
  const account = await FundedAccount.open(pool);
  await account.setRule({ plan: 'unchecked' });
  await account.trade(symbol, '-10', '1');
  await account.setRule({ plan, allowCloseOut: true });
  account.quoteAt(100);
  expect(await account.refused({ symbol, quantity: '11' })).toMatchObject({ allowedQuantity: '10' });
  const closings = await Promise.allSettled(
    [1, 2, 3].map(() => account.accepted({ symbol, quantity: '10' })),
  );
  expect(closings.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
});

test('on a cash plan, one of two exits for the same position can be moved', async () => {
  const account = await aHolder('unchecked');
  await account.accepted({ ...SELL, type: 'limit', limitPrice: '1.3' });
  const exit = await account.accepted({ ...SELL, type: 'limit', limitPrice: '1.2' });
  await account.setRule({ plan: 'shares' });
  await account.replace(exit, { limitPrice: '1.15' });
  expect(await account.list('select status from order_replacements where account_id = $1')).toEqual([
    'PENDING',
  ]);
});

test('a halt still refuses an order that reduces', async () => {
  const account = await aHolder('pro');
  await account.setRule({ plan: 'shares', state: 'HALTED' });
  expect(await account.refused(SELL)).toMatchObject({ code: 'TRADING_HALTED' });
  await account.setRule({ state: 'ACTIVE' });
  await account.accepted(SELL);
});

test('the API answers the state that orders get, also for an account without terms', async () => {
  await succeed('setDefaultPlan', { plan: 'retail', existing: 'unchecked' });
  await succeed('trading set', { symbol: 'ES', state: 'HALTED' });
  const observer = await desk.api.client('risk', 'observer');
  const read = async (query: string) =>
    (await observer.get(`/v1/operator/trading-rules?applied=true&${query}`)).json;
  expect(await read('only=states&accountId=newcomer')).toMatchObject({
    applied: [
      { accountId: null, symbol: null, state: 'ACTIVE' },
      { accountId: null, symbol: 'ES', state: 'HALTED' },
      { accountId: 'newcomer', symbol: null, state: 'REDUCE_ONLY', lacksTerms: true },
      { accountId: 'newcomer', symbol: 'ES', state: 'HALTED' },
    ],
  });
  await succeed('trading set', { accountId: 'member', plan: 'pro' });
  expect(await read('only=own&accountId=member,newcomer')).toMatchObject({
    applied: [{ state: 'ACTIVE' }, { state: 'REDUCE_ONLY' }],
  });
});

import { findDueWork, WORK } from '../../src/db/due-work';
import { judgeLevels } from '../../src/db/margin/levels';
import { listSchedules } from '../../src/db/money/commission-schedules';
import { BATCH_ACCOUNTS, copyNextBatch } from '../../src/db/plans/members';
import { applyPlanEdit, listPlans } from '../../src/db/plans/plans';
import { listTradingRules } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { termsIn } from '../../src/domain/plans';
import type { MarginAccount } from '../margin/market';
import { registerAll } from '../operators/desk';
import { TESTER } from '../support/author';
import { runTekil } from '../support/run-tekil';
import { aClient, desk, market, pool, refusalOf, ruleOf, succeed } from './plan-desk';

test("a plan's margin rate is a floor that no rule undercuts, and a higher rate reaches every plan", async () => {
  const [retail, pro] = [await aClient('retail', '10000'), await aClient('pro', '10000')];
  const order = { quantity: '300000' };
  expect((await retail.setRule({ marginRate: '0.001' })).notes.join()).toContain(
    'still counts in the plan retail',
  );
  expect(await retail.refused(order)).toMatchObject({ required: '10989', allowedQuantity: '273000' });
  expect(await retail.refused({ symbol: 'GBPUSD', ...order })).toMatchObject({ required: '18750' });
  await pro.accepted(order);
  expect(await pro.margin()).toMatchObject({ usedMargin: '1650' });
  await succeed('trading set', { symbol: 'EURUSD', marginRate: '5%' });
  for (const plan of ['retail', 'pro'])
    expect(await (await aClient(plan, '10000')).refused(order)).toMatchObject({ required: '16500' });
});

test('a new floor changes the levels of accounts whose prices stand still', async () => {
  const account = await aClient('pro', '10000');
  await account.trade('EURUSD', '300000', '1.1');
  await judgeLevels(pool);
  for (const floor of [{ minMarginRate: '4%' }, { symbols: ['EURUSD'], minMarginRate: '1%' }]) {
    await succeed('setPlan', { plan: 'pro', ...floor });
    await judgeLevels(pool);
  }
  expect(await account.levels()).toEqual(['MARGIN_CALL', 'OK']);
});

test('whatever would close out an account needs consent', async () => {
  const account = await aClient('pro', '5000');
  const { accountId } = account;
  await account.trade('EURUSD', '300000', '1.1');
  const expectRefusal = async (way: string, fields: object): Promise<void> => {
    const before = [await listPlans(pool), await ruleOf(account)];
    expect(await refusalOf(way, { ...fields })).toContain(`would close out ${accountId}`);
    expect([await listPlans(pool), await ruleOf(account)]).toEqual(before);
  };
  await expectRefusal('trading set', { accountId, plan: 'retail' });
  await expectRefusal('api-key create', { accountId, plan: 'retail' });
  await expectRefusal('plan set', { plan: 'pro', minMarginRate: '4%' });
  await succeed('plan set', { plan: 'pro', symbol: 'EURUSD', minMarginRate: '1%' });
  await succeed('plan set', { plan: 'pro', minMarginRate: '4%' });
  await expectRefusal('plan set', { plan: 'pro', symbol: 'EURUSD', minMarginRate: 'none' });
  await succeed('plan set', { plan: 'pro', closeOut: 'off' });
  await account.setRule({ marginRate: '0.04' });
  await expectRefusal('plan set', { plan: 'pro', closeOut: 'on' });
  await succeed('plan set', { plan: 'pro', closeOut: 'on', allowCloseOut: true });
  expect(await ruleOf(account)).toMatchObject({ closeOut: true });
  // It is due already.
  await succeed('plan set', { plan: 'pro', symbol: 'EURUSD', minMarginRate: '9%' });
});

test('joining replaces the terms of an account, but not its stop of withdrawals, and each change of plan is kept', async () => {
  await succeed('plan set', { plan: 'shares', funds: 'cash', stopWithdrawals: 'while_negative' });
  const account = await aClient('retail');
  await account.setRule({ stopWithdrawals: 'always', closeOut: false });
  await succeed('api-key create', { accountId: account.accountId, plan: 'retail' });
  expect(await ruleOf(account)).not.toHaveProperty('closeOut');
  expect(await account.setRule({ plan: 'retail' })).toMatchObject({ closeOut: true });
  await expect(account.setRule({ margin: 'EUR' })).rejects.toThrow('is USD in the plan retail');
  await account.setRule({ plan: 'shares', reservePercent: '2' });
  for (const stopWithdrawals of ['always', 'none'])
    await succeed('plan set', { plan: 'shares', stopWithdrawals });
  expect(termsIn(await ruleOf(account))).toEqual(
    termsIn({ funds: 'cash', reservePercent: '2', stopWithdrawals: 'always' }),
  );
  expect(await account.setRule({ plan: 'unchecked' })).not.toHaveProperty('funds');
  expect(await account.setRule({ margin: 'EUR' })).not.toHaveProperty('plan');
  const history = 'select plan from plan_members where account_id = $1 order by joined_at';
  expect(await account.list(history)).toEqual(['retail', 'shares', 'unchecked', '']);
});

test('changes that were interrupted are finished, and spare the terms that accounts have got of their own', async () => {
  const plan = 'shares';
  await succeed('setPlan', { plan, funds: 'cash', reservePercent: '1' });
  await pool.query(`
    insert into api_keys (key_id, account_id, key_hash)
    select lpad(n::text, 16, '0'), 'z' || 1000 + n, sha256(n::text::bytea) from generate_series(1, ${2.5 * BATCH_ACCOUNTS}) n`);
  await succeed('setDefaultPlan', { plan, existing: plan });
  // As version 0.6.0 has stored it.
  await pool.query(`update trading_rules set reserve_percent = 7 where account_id = 'z1249'`);
  for (const reservePercent of ['2', '3']) {
    await inTransaction(pool, (connection) => applyPlanEdit(connection, { plan, reservePercent }, TESTER));
    await copyNextBatch(pool);
  }
  await succeed('trading set', { accountId: 'z1250', reservePercent: '1', state: 'HALTED' });
  expect(await ruleOf({ accountId: 'z1248' })).toMatchObject({ reservePercent: '1' });
  expect(await listPlans(pool, plan)).toMatchObject([{ isCopying: true }]);
  expect(await findDueWork(pool, [WORK.planChanges])).toContain(WORK.planChanges);
  await Promise.all([succeed('setPlan', { plan, reservePercent: '3' }), copyNextBatch(pool)]);
  expect((await listTradingRules(pool)).filter(({ reservePercent }) => reservePercent !== '3')).toMatchObject(
    [
      { accountId: null },
      { accountId: 'z1249', reservePercent: '7' },
      { accountId: 'z1250', reservePercent: '1', state: 'HALTED' },
    ],
  );
  expect(await findDueWork(pool, [WORK.planChanges])).not.toContain(WORK.planChanges);
});

test("a plan's commission counts after those of the account, and before the general ones", async () => {
  const [account, other] = [await aClient('retail'), await aClient('pro')];
  const text = `select commission_terms($1, 'EURUSD') ->> 'perUnit'`;
  const scopes = [
    { symbol: 'EURUSD' },
    { plan: 'retail' },
    { plan: 'retail', symbol: 'EURUSD' },
    { accountId: account.accountId },
  ];
  for (const [index, scope] of scopes.entries()) {
    await succeed('setCommissionSchedule', { ...scope, perUnit: `${index + 1}` });
    expect([await account.list(text), await other.list(text)]).toEqual([[`${index + 1}`], ['1']]);
  }
  expect(await listSchedules(pool)).toMatchObject([{ perUnit: '1' }, { perUnit: '4' }]);
});

test('the list has all terms, and each change of the conversion is kept once', async () => {
  await aClient('retail');
  await succeed('commission set', { plan: 'retail', perUnit: '0.000035', currency: 'USD' });
  for (const convert of ['1', 'none', '0.5%', '0.50']) await succeed('plan set', { plan: 'retail', convert });
  expect((await runTekil(registerAll, ['plan', 'list'])).out.split('\n')).toEqual([
    'pro:  0 accounts  margin USD  closeOut on',
    'retail:  1 account  margin USD  closeOut on  convert 0.5 % with 2 decimals',
    '  minMarginRate 0.05 for all symbols',
    '  minMarginRate 0.0333 for EURUSD, USDJPY',
    '  commission for all symbols: 0.000035 per unit, in USD with 2 decimals',
    'unchecked:  0 accounts',
  ]);
  expect(await desk.run('listPlans', {})).toEqual({ notes: '' });
  const { rows } = await pool.query('select fee_percent as fee from plan_conversions order by set_at');
  expect(rows).toEqual([{ fee: '1' }, { fee: null }, { fee: '0.5' }]);
});

test('a change that makes no sense is refused with its option', async () => {
  const cases = [
    ['plan set', { plan: 'retial', closeOut: 'on' }, '--margin or the cash check is required'],
    ['plan set', { plan: 'Retail' }, 'lower-case'],
    ['plan set', { plan: 'unchecked', margin: 'USD' }, 'is built in'],
    ['plan set', { margin: 'EUR' }, '--margin is USD in this plan'],
    ['plan set', { convert: '100' }, '--convert must be a percentage'],
    ['plan set', { plan: 'cash', funds: 'cash', convert: '0' }, '--convert needs a plan with margin'],
    ['plan set', { symbol: 'EURUSD', closeOut: 'off' }, '--close-out is for the whole plan'],
    [
      'plan set',
      { symbol: 'ES,eur/usd', minMarginRate: '1%' },
      '--symbol has the unknown eur/usd; did you mean EURUSD?',
    ],
    ['plan default', { plan: 'gold' }, 'changed: <plan> must be one of the plans'],
    ['plan set', { plan: 'no name', funds: 'cash' }, '<plan> must'],
    ['trading set', {}, '--plan needs an account'],
    ['commission set', { accountId: 'acme', perUnit: '1' }, '--plan excludes an account'],
    [
      'api-key create',
      { accountId: 'acme', plan: 'gold' },
      '--plan must be one of the plans: pro, retail, unchecked',
    ],
  ] as const;
  for (const [way, fields, text] of cases)
    expect(await refusalOf(way, { plan: 'retail', ...fields })).toContain(text);
});

test('plans need a key that may move money', async () => {
  const operator = await desk.api.client('dealer', 'operator');
  const requests = [
    ['POST', 'plans', {}],
    ['POST', 'plans/default', {}],
    ['PATCH', 'trading-rules', { accountId: 'acme' }],
    ['PATCH', 'trading-rules', { accountId: 'acme', plan: null }],
    ['POST', 'api-keys', { accountId: 'acme', scope: 'read' }],
  ] as const;
  const headers = { 'content-type': 'application/json' };
  for (const [method, path, fields] of requests) {
    const body = JSON.stringify({ plan: 'retail', reason: 'a test', ...fields });
    expect(await operator.call(method, `/v1/operator/${path}`, { headers, body })).toMatchObject({
      status: 403,
    });
  }
});

test.each([
  ['plan set', 'trading set'],
  ['setPlan', 'changeTradingRule'],
])(
  'with %s and %s, margin comes with the close-out, unless that is refused or stored',
  async (ofPlan, ofRule) => {
    const closesOut = async (account: MarginAccount) => (await ruleOf(account))?.closeOut === true;
    const off = { closeOut: ofPlan === 'setPlan' ? false : 'off' };
    await succeed(ofPlan, { plan: 'plain', margin: 'USD' });
    await succeed(ofPlan, { plan: 'by-hand', margin: 'USD', ...off });
    await succeed(ofPlan, { plan: 'by-hand', margin: 'USD' });
    expect([await closesOut(await aClient('plain')), await closesOut(await aClient('by-hand'))]).toEqual([
      true,
      false,
    ]);
    for (const plan of [undefined, 'unchecked']) {
      const [plain, byHand] = [await aClient(plan), await aClient(plan)];
      await succeed(ofRule, { accountId: plain.accountId, margin: 'USD' });
      await succeed(ofRule, { accountId: byHand.accountId, margin: 'USD', ...off });
      await succeed(ofRule, { accountId: byHand.accountId, margin: 'EUR' });
      expect([await closesOut(plain), await closesOut(byHand)]).toEqual([true, false]);
    }
  },
);

test('a client whose plan says only margin is closed out while it has equity', async () => {
  await succeed('plan set', { plan: 'plain', margin: 'USD', minMarginRate: '4%' });
  const account = await aClient('plain', '10000');
  await account.trade('EURUSD', '200000', '1.1');
  for (const EURUSD of ['1.09', '1.08', '1.07', '1.065']) await market.hold({ EURUSD });
  await market.hold({}, 8);
  await market.closeOut();
  expect(await account.list('select side from orders where account_id = $1 and closes_out')).toEqual([
    'sell',
  ]);
});

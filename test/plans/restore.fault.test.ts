// runs: every-landing
import type { PlanChange } from '../../src/contracts/plans';
import type { TradingRuleChange } from '../../src/contracts/trading';
import { listSchedules, setSchedule } from '../../src/db/money/commission-schedules';
import { Once } from '../../src/db/once';
import { listAccounts } from '../../src/db/operators/accounts';
import { issueApiKey } from '../../src/db/operators/api-keys';
import { closeAccount, reopenAccount } from '../../src/db/operators/close-account';
import { openAccount } from '../../src/db/operators/open-account';
import { findDefaultPlan, setDefaultPlan } from '../../src/db/plans/default-plan';
import { listPlans, setPlan } from '../../src/db/plans/plans';
import { allRows } from '../../src/db/pool';
import { listWaitingActions } from '../../src/db/recovery/lost-actions';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import { termsIn } from '../../src/domain/plans';
import {
  confirmAll,
  decideOn,
  findState,
  lose,
  makeBackup,
  pool,
  publish,
  waiting,
} from '../recovery/stores';
import { TESTER } from '../support/author';
import { DEADLINE_RULES } from '../support/orders';
import { RandomTerms } from './random-terms';

const { by, reason } = TESTER;
const changePlan = (change: Partial<PlanChange>) => setPlan(pool, { plan: 'retail', reason, ...change }, by);
const changeRule = (accountId: string, change: Partial<TradingRuleChange>) =>
  changeTradingRule(pool, { accountId, reason, ...change }, by);

async function readAll() {
  const text = `
    select name, created_at::text, array(select c::text from plan_conversions c order by set_at) as conversions,
           array(select m::text from plan_members m order by joined_at) as members
    from plans order by name`;
  const rules = await listTradingRules(pool);
  return {
    history: await allRows(pool, { text }),
    plans: (await listPlans(pool)).map(({ changedAt, changedBy, commissions, ...plan }) => ({
      ...plan,
      commissions: commissions.map(({ perUnit }) => perUnit),
    })),
    rules: Object.fromEntries(
      rules.map((rule) => [
        String(rule.accountId),
        { plan: rule.plan, ownTerms: rule.ownTerms, ...termsIn(rule) },
      ]),
    ),
  };
}

test('opened, adopted, closed and reopened accounts come back unasked, with their terms and answers', async () => {
  await changePlan({ margin: 'USD', closeOut: true });
  await issueApiKey(pool, { accountId: 'old', scope: 'trade' }, TESTER);
  const open = (accountId: string, plan = 'retail') =>
    openAccount(pool, { accountId, plan, displayName: 'Ann' }, TESTER, 0);
  const close = (accountId: string) => closeAccount(pool, accountId, TESTER, DEADLINE_RULES, new Once());
  const read = async () => [await readAll(), await listAccounts(pool), await open('new')];
  await open('back').then(() => close('back'));
  let before: unknown;
  const again = await lose(async () => {
    await open('new');
    await changePlan({ stopWithdrawals: 'always' });
    await changePlan({ plan: 'cash', funds: 'cash' });
    await open('gone', 'cash').then(() => close('gone'));
    await changeRule('old', { plan: 'cash', reservePercent: '5' });
    await openAccount(pool, { accountId: 'old', existing: true }, TESTER, 0);
    await reopenAccount(pool, 'back', TESTER, new Once());
    await publish();
    before = await read();
  });
  expect([await read(), await waiting()]).toEqual([before, []]);
  await again();
  expect([await read(), await waiting()]).toEqual([before, []]);
});

test('a lost plan comes back with its times, its accounts and the default, and what can close out waits', async () => {
  await issueApiKey(pool, { accountId: 'old', scope: 'trade' }, TESTER);
  await pool.query(
    `insert into nights (day, ends_at) values ('2000-01-01', '2000-01-02'), ('2999-01-01', '2999-01-02')`,
  );
  let last = await readAll();
  const loseAgain = await lose(async () => {
    await changePlan({ margin: 'USD', closeOut: true, minMarginRate: '0.2', convert: '0.5' });
    await setSchedule(pool, { plan: 'retail', perUnit: '2', reason }, by);
    await setDefaultPlan(pool, { plan: 'retail', existing: 'unchecked', reason }, by);
    await issueApiKey(pool, { accountId: 'young', scope: 'trade' }, TESTER);
    await changePlan({ convert: '1', marginCheck: 'strict' });
    for (const plan of ['retail', 'unchecked']) await changeRule('old', { plan });
    last = await readAll();
  });
  for (const restore of [() => Promise.resolve(), loseAgain]) {
    await restore();
    expect(await readAll()).toEqual({
      history: last.history,
      plans: last.plans.map((plan) => ({ ...plan, minMarginRates: [] })),
      rules: { ...last.rules, young: { ...last.rules['young'], closeOut: false, ownTerms: ['closeOut'] } },
    });
    expect(await listSchedules(pool)).toEqual([]);
    expect(await allRows(pool, { text: 'select from_day::text as day from night_revisions' })).toEqual([
      { day: '2999-01-01' },
    ]);
    await confirmAll();
    expect(await readAll()).toEqual(last);
  }
});

test.each([
  ['oldest', 'today'],
  ['newest', 'today'],
  ['oldest', '0.7.0'],
])(
  'lost changes of a plan and of its accounts end as they did, with the %s applied first and the entries of %s',
  async (first, version) => {
    await changePlan({ margin: 'USD', closeOut: false, marginPrice: 'higher', minMarginRate: '0.2' });
    await setDefaultPlan(pool, { plan: 'retail', reason }, by);
    for (const id of ['follows', 'exempt', 'early', 'late']) await changeRule(id, { plan: 'retail' });
    let last = await readAll();
    await lose(async () => {
      await changeRule('joins', { plan: 'retail' });
      await changeRule('early', { plan: null });
      await changePlan({ closeOut: true, marginPrice: null, minMarginRate: '0.1' });
      await changeRule('exempt', { closeOut: false, marginPrice: 'higher' });
      await changeRule('late', { plan: null });
      await setDefaultPlan(pool, { plan: null, reason }, by);
      if (version === '0.7.0')
        await pool.query(
          `update audit_log set input = input - 'sources', new_value = new_value - 'ownTerms' where input ? 'sources'`,
        );
      last = await readAll();
    });
    expect(await readAll()).toMatchObject({
      plans: [{ minMarginRates: [{ minMarginRate: '0.1' }] }, {}],
      rules: { follows: { closeOut: false, marginPrice: null } },
    });
    expect(await findDefaultPlan(pool)).toBe('retail');
    expect(await waiting()).toHaveLength(4);
    const actions = await listWaitingActions(pool);
    for (const { number } of first === 'oldest' ? actions : actions.toReversed()) await decideOn(number);
    expect(await readAll()).toEqual(last);
  },
);

test.each([3, 4])(
  'random changes of plans and accounts come back with their own terms, seed %i',
  async (seed) => {
    const terms = new RandomTerms(pool, seed);
    await terms.open();
    await terms.run(20);
    let last = await readAll();
    await lose(async () => {
      await terms.run(20);
      last = await readAll();
    });
    const actions = await listWaitingActions(pool);
    for (const { number } of seed % 2 === 0 ? actions : actions.toReversed()) await decideOn(number);
    expect(await readAll()).toEqual(last);
    await terms.check();
  },
);

test('a stop of the plan that was lifted and set again reaches an account that the backup exempts', async () => {
  await changePlan({ margin: 'USD', stopWithdrawals: 'always' });
  await changeRule('acme', { plan: 'retail', stopWithdrawals: null });
  await lose(async () => {
    for (const stopWithdrawals of [null, 'always'] as const) await changePlan({ stopWithdrawals });
  });
  expect(await readAll()).toMatchObject({ rules: { acme: { stopWithdrawals: 'always' } } });
});

test('no plan or default is chosen in a restored database, because the recovery would replace it', async () => {
  await findState();
  await changePlan({ margin: 'USD' });
  await (
    await makeBackup()
  )();
  await expect(setDefaultPlan(pool, { plan: 'retail', reason }, by)).rejects.toThrow('may be incomplete');
  await expect(changeRule('acme', { plan: 'retail' })).rejects.toThrow('may be incomplete');
});

test('negative balance protection comes back with its times, and of the limits what is stricter', async () => {
  await changePlan({ margin: 'USD', maxPosition: '10' });
  await changeRule('debtor', { plan: 'retail' });
  const read = () => allRows(pool, { text: 'select w::text from plan_write_offs w order by set_at' });
  const stored = async () => (await listPlans(pool, 'retail'))[0];
  let history: unknown[] = [];
  await lose(async () => {
    for (const negativeBalance of ['write-off', null, 'write-off'] as const)
      await changePlan({ negativeBalance });
    await changePlan({ maxPosition: '20', maxOpenOrders: 5 });
    await changePlan({ symbols: ['EURUSD'], maxOrderValue: '7' });
    history = await read();
  });
  expect([history.length, await read()]).toEqual([3, history]);
  const ofSymbol = { symbol: 'EURUSD', maxOrderValue: '7' };
  expect(await stored()).toMatchObject({
    negativeBalance: 'write-off',
    limits: [{ symbol: null, maxPosition: '10', maxOpenOrders: 5 }, ofSymbol],
  });
  await confirmAll();
  expect((await stored())?.limits).toEqual([{ symbol: null, maxPosition: '20', maxOpenOrders: 5 }, ofSymbol]);
});

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { applyPlanEdit } from '../../src/db/plans/plans';
import { planTerms } from '../../src/db/recovery/lost-plans';
import { tradingRule } from '../../src/db/recovery/rule-setting';
import { inTransaction } from '../../src/db/transaction';
import { termsIn } from '../../src/domain/plans';
import { registerAll } from '../operators/desk';
import { TESTER } from '../support/author';
import { runTekil } from '../support/run-tekil';
import { aClient, market, pool, ruleOf, succeed } from './plan-desk';
import { RandomTerms } from './random-terms';

const changePlan = (change: object) => succeed('setPlan', { plan: 'pro', ...change });

test.each([1, 2])('random changes of plans and accounts agree with a model, seed %i', async (seed) => {
  const terms = new RandomTerms(pool, seed);
  await terms.open();
  await terms.run(120);
});

test('an account keeps its close-out off while that of its plan goes off and on', async () => {
  const account = await aClient('pro', '5000');
  await account.trade('EURUSD', '300000', '1.1');
  await account.setRule({ closeOut: false });
  await changePlan({ closeOut: false });
  // A script may send a member that it doesn't change.
  await account.setRule({ closeOut: false, maxOpenOrders: 9 });
  await changePlan({ closeOut: true });
  await market.hold({ EURUSD: '1.084' });
  await market.closeOut();
  expect(await account.closingOrders()).toEqual([]);
  expect((await runTekil(registerAll, ['trading', 'show'])).out).toContain('own terms: closeOut');
  expect(await account.setRule({ closeOut: true, allowCloseOut: true })).not.toHaveProperty('ownTerms');
});

test("an operator's stop of withdrawals outlasts that of the plan, also if it was set before joining", async () => {
  await changePlan({ stopWithdrawals: 'always' });
  const [member, joiner, follower] = [await aClient('pro', '10'), await aClient(), await aClient()];
  for (const account of [member, joiner]) await account.setRule({ stopWithdrawals: 'always' });
  await succeed('setDefaultPlan', { plan: 'pro', existing: 'pro' });
  expect(await ruleOf(follower)).toMatchObject({ stopWithdrawals: 'always' });
  await changePlan({ stopWithdrawals: null });
  expect(await member.transfer('WITHDRAWAL', '1')).toBe('refused');
  expect(await ruleOf(joiner)).toMatchObject({ stopWithdrawals: 'always' });
  expect(await ruleOf(follower)).not.toHaveProperty('stopWithdrawals');
});

test("a lifted stop lasts until the plan's stop changes, also if that change is interrupted", async () => {
  await changePlan({ stopWithdrawals: 'always' });
  const account = await aClient('pro');
  await account.setRule({ stopWithdrawals: null });
  expect(await changePlan({ stopWithdrawals: 'always', marginCheck: 'strict' })).toContain(
    `does not reach ${account.accountId}`,
  );
  expect(await ruleOf(account)).not.toHaveProperty('stopWithdrawals');
  await inTransaction(pool, (connection) =>
    applyPlanEdit(connection, { plan: 'pro', stopWithdrawals: null }, TESTER),
  );
  await changePlan({ stopWithdrawals: 'always' });
  expect(await ruleOf(account)).toMatchObject({ stopWithdrawals: 'always' });
});

test('a term that version 0.7.0 has stored without a source stays while the plan changes', async () => {
  const account = await aClient('pro');
  await account.list('update trading_rules set close_out = null where account_id = $1');
  await changePlan({ closeOut: false });
  await changePlan({ closeOut: true });
  expect(termsIn(await ruleOf(account))).toMatchObject({ closeOut: false });
});

test('the migration marks the accounts that a waiting change of version 0.7.0 spares', async () => {
  await changePlan({ closeOut: false });
  const [spared, other] = [await aClient('pro'), await aClient('pro')];
  const ids = [spared.accountId];
  await pool.query(
    `insert into lost_actions (id, done_at, action, entry, description, can_be_applied, state)
     values ('lost', now(), 'change plan', $1, 'change plan pro', true, 'waiting')`,
    [{ input: { plan: 'pro', closeOut: true, spared: { closeOut: ids, marginCheck: ids } } }],
  );
  const migration = readFileSync('migrations/0086_own_terms.sql', 'utf8');
  await pool.query(migration.slice(migration.indexOf('with waiting')));
  await changePlan({ closeOut: true });
  expect(await ruleOf(spared)).toMatchObject({ ownTerms: ['closeOut'] });
  expect(await ruleOf(other)).toMatchObject({ closeOut: true });
});

test.each([
  ['while_negative', 'while_negative', 'while_negative', [undefined, undefined, 'always']],
  ['while_negative', 'always', 'own', ['always', 'always', 'always']],
  ['always', 'while_negative', 'own', [undefined, undefined, 'always']],
  ['always', 'always', 'own while_negative', ['always', undefined, 'always']],
  [null, 'while_negative', 'own', [undefined, undefined, 'always']],
])(
  'the stored stops %s of a plan and %s of its account, from %s, are migrated',
  async (ofPlan, own, source, expected) => {
    const account = await aClient('pro');
    await pool.query(
      'alter table trading_rules drop constraint trading_rules_stop_withdrawals_check, add constraint trading_rules_stop_withdrawals_check check (true)',
    );
    const stop = `jsonb_build_object('stopWithdrawals', $1::text)`;
    await pool.query(`update plans set terms = terms || ${stop} where name = 'pro'`, [ofPlan]);
    await pool.query(
      `update trading_rules set plan_terms = plan_terms || ${stop}, stop_withdrawals = $2 where plan = 'pro'`,
      [source, own],
    );
    const file = readdirSync(MIGRATIONS_DIRECTORY).find((name) => name.endsWith('_withdrawal_stops.sql'))!;
    await pool.query(readFileSync(join(MIGRATIONS_DIRECTORY, file), 'utf8'));
    const stops = [];
    for (const change of [
      { marginCheck: 'strict' },
      { stopWithdrawals: null },
      { stopWithdrawals: 'always' },
    ]) {
      await changePlan(change);
      stops.push((await ruleOf(account))?.stopWithdrawals);
    }
    expect(stops).toEqual(expected);
  },
);

test('a recovery reads the stop while_negative of an earlier release as none', () => {
  const stop = { stopWithdrawals: 'while_negative' };
  const entry = { ...TESTER, at: '2026-03-14T09:26:53Z', action: 'change trading rule', subject: 'acme' };
  const ofRule = tradingRule({
    ...entry,
    after: { accountId: 'acme', state: 'ACTIVE', ...stop },
    input: stop,
  });
  expect([...ofRule.values]).toMatchObject([['stopWithdrawals', { value: null }]]);
  const ofPlan = planTerms({ ...entry, input: { plan: 'pro', floors: {}, ...stop } });
  expect([...ofPlan.values]).toEqual([['stopWithdrawals', undefined]]);
});

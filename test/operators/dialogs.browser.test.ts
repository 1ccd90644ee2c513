import { allRows } from '../../src/db/pool';
import { testWithBrowser } from '../support/browser';
import { DIALOGS } from './dialogs/all-dialogs';
import { Operator } from './dialogs/operator';
import { aDeposit, type Scene } from './dialogs/scene';
import { loseAnswer, testDialogs } from './dialogs/trials';
import { WIDE } from './open-console';

/** The short case of drills/dialogs, and what only one dialog has. */

let starting: Promise<Operator> | undefined;
const operatorOf = () => (starting ??= Operator.start());
afterAll(async () => (await starting)?.stop());

const caseOf = (name: string) => DIALOGS.find((each) => [each.name, each.of].join(' ').trim() === name)!;

async function begin(name: string) {
  const operator = await operatorOf();
  const stage = await operator.prepare(caseOf(name));
  await operator.open(caseOf(name).name, stage);
  return { operator, ...stage };
}

async function balancesOf({ pool, accountId }: Pick<Scene, 'pool' | 'accountId'>): Promise<number[]> {
  const text = 'select balance::float from balances where account_id = $1';
  return (await allRows<{ balance: number }>(pool, { text, values: [accountId] })).map((row) => row.balance);
}

testDialogs(['New order', 'Withdraw money'].map(caseOf), operatorOf);

testWithBrowser('neither a slow double click nor a held Enter key answers a question', async () => {
  const { operator } = await begin('New order');
  const { page, form, button } = operator;
  await page.setViewportSize({ width: 1366, height: 625 });
  await form.getByLabel('Reason').focus();
  await page.keyboard.down('Enter');
  await button.hover();
  await form.locator('[type=submit][aria-disabled=false]').waitFor();
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  expect([await form.getAttribute('data-phase'), operator.sent]).toEqual(['asking', []]);
  await page.keyboard.press('Enter');
  expect([await operator.outcome(), await operator.entries()]).toEqual(['done', 1]);
  await page.setViewportSize(WIDE);
});

testWithBrowser(
  'an unanswered order that is changed is only sent as a second one after a question',
  async () => {
    const { operator } = await begin('New order');
    operator.hold();
    await operator.send();
    await loseAnswer(await operator.takeHeld());
    await operator.console.see('Outcome unknown');
    await operator.fill({ Limit: '1.08' });
    await operator.button.click();
    await operator.console.see('The earlier request may have been carried out');
    expect(operator.sent).toHaveLength(1);
    await operator.button.click();
    await operator.page.waitForURL(/\/orders\/.+\/desk-/);
    await operator.console.see(/New order: .*it may be done, so look before you repeat it/);
    expect(await operator.entries()).toBe(2);
  },
);

testWithBrowser('a refused withdrawal is booked once the money is there, and then no more', async () => {
  const operator = await operatorOf();
  const stage = await operator.prepare({ given: (scene) => aDeposit(scene).then(() => ({})) });
  const withdraw = async (Amount: string): Promise<string> => {
    await operator.open('Withdraw', { ...stage, fields: { Amount, Currency: 'USD', Reference: 'out' } });
    await operator.send();
    const outcome = await operator.outcome();
    if (outcome !== 'done') await operator.leave();
    return outcome;
  };
  expect(await withdraw('1500')).toMatch(/is available/);
  const more = { transferId: 'more', kind: 'DEPOSIT', currency: 'USD', amount: '4000' };
  await stage.colleague('POST transfers', { ...more, accountId: stage.accountId });
  expect([await withdraw('1500'), await withdraw('1500')]).toEqual(['done', 'done']);
  expect(await withdraw('1400')).toMatch(/already used/);
  expect(await balancesOf(stage)).toEqual([3500]);
});

testWithBrowser('a payment is booked once if the id of a refused try is typed as its reference', async () => {
  const operator = await operatorOf();
  const stage = await operator.prepare({ given: (scene) => aDeposit(scene).then(() => ({})) });
  const tries = [
    ['5000', 'pay'],
    ['4000', 'pay'],
    ['50', 'pay'],
    ['50', 'pay~2'],
  ] as const;
  for (const [Amount, Reference] of tries) {
    await operator.open('Withdraw', { ...stage, fields: { Amount, Currency: 'USD', Reference } });
    await operator.send();
    if ((await operator.outcome()) !== 'done') await operator.leave();
  }
  expect(await balancesOf(stage)).toEqual([950]);
  await operator.console.see('pay~3 was booked before');
});

testWithBrowser('no note covers another on a page that is scrolled', async () => {
  const operator = await operatorOf();
  const stage = await operator.prepare({ given: () => ({}) });
  for (const Amount of ['1', '2']) {
    await operator.open('Deposit', {
      ...stage,
      fields: { Amount, Currency: 'USD', Reference: `in-${Amount}` },
    });
    operator.hold();
    await operator.send();
    await loseAnswer(await operator.takeHeld());
    await operator.console.see('Outcome unknown');
    await operator.leave();
  }
  await operator.page.evaluate(`document.querySelector('main').scrollTo(0, 300)`);
  const notes = operator.page.locator('.note', { hasText: 'look before' });
  const [first, second] = [(await notes.nth(0).boundingBox())!, (await notes.nth(1).boundingBox())!];
  expect(first.y).toBeGreaterThan(0);
  expect(second.y).toBeGreaterThanOrEqual(first.y + first.height);
});

testWithBrowser('the same payment on a second account needs a consent', async () => {
  const operator = await operatorOf();
  const fields = { Amount: '250', Currency: 'USD', Reference: 'wire-9' };
  const deposit = async () => {
    const stage = await operator.prepare({ given: () => ({ fields }) });
    await operator.open('Deposit', stage);
    await operator.send();
    return { ...stage, outcome: await operator.outcome() };
  };
  const [first, second] = [await deposit(), await deposit()];
  expect(second.outcome).toContain(`Reference is already booked on the account ${first.accountId}`);
  await operator.fill({ 'This is another payment': 'on' });
  await operator.send();
  await operator.console.see('wire-9 was booked at');
  expect([await balancesOf(first), await balancesOf(second)]).toEqual([[250], [250]]);
});

testWithBrowser('a second debt of the day is written off, too', async () => {
  const operator = await operatorOf();
  const stage = await operator.prepare({ given: () => ({}) });
  for (const debit of ['15', '20']) {
    const fee = { chargeId: `fee-${debit}`, kind: 'FEE', currency: 'USD', debit };
    await stage.colleague('POST charges', { ...fee, accountId: stage.accountId });
    await operator.page.reload();
    await operator.open('Write off', stage);
    await operator.send();
    expect([await operator.outcome(), await balancesOf(stage)]).toEqual(['done', [0]]);
  }
});

testWithBrowser('a write-off asks if the client has paid since it was opened', async () => {
  const operator = await operatorOf();
  const stage = await operator.prepare({ given: () => ({}) });
  const money = { accountId: stage.accountId, currency: 'USD' };
  await stage.colleague('POST charges', { ...money, chargeId: 'fee', kind: 'FEE', debit: '20' });
  await operator.page.reload();
  await operator.open('Write off', stage);
  for (const [amount, balance, question] of [
    ['5', /balance from .15\.00/, 'The debt is only 15.00 USD'],
    ['15', /balance from 0\.00/, 'no debt to write off any more'],
  ] as const) {
    await stage.colleague('POST transfers', { ...money, transferId: amount, kind: 'DEPOSIT', amount });
    await operator.console.see(balance);
    await operator.button.click();
    await operator.console.see(question);
  }
  expect(operator.sent).toEqual([]);
  await operator.leave();
});

testWithBrowser('a new client whose deposit is refused is finished in the same form', async () => {
  const { operator, pool, accountId } = await begin('New client');
  await operator.fill({ 'First deposit': '100.005' });
  await operator.send();
  expect(await operator.outcome()).toMatch(/multiple of 0.01.*exists now/);
  await operator.fill({ 'First deposit': '100', Reason: 'corrected' });
  await operator.send();
  await operator.page.locator('.secret').waitFor();
  expect(await balancesOf({ pool, accountId: `new-${accountId}` })).toEqual([100]);
});

// It comes last, because it ends the session.
testWithBrowser('signing out without a network says that it has failed, and works afterwards', async () => {
  const operator = await operatorOf();
  const { page } = operator;
  await operator.prepare({ given: () => ({}) });
  const button = page.getByRole('button', { name: 'Sign out' });
  await button.waitFor();
  await page.route('**/session', (route) => route.abort());
  await button.dblclick();
  await operator.console.see('You may still be signed in');
  await page.unroute('**/session');
  await button.click();
  await page.getByLabel('API key of an operator').waitFor();
  expect(
    (await page.request.get('/v1/operator/session', { headers: { 'x-tekil-console': '1' } })).status(),
  ).toBe(401);
});

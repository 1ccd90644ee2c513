import type { Route } from 'playwright-core';
import { problemOf } from '../../../src/contracts/error-codes';
import { testWithBrowser } from '../../support/browser';
import type { Operator, Prepared } from './operator';
import type { DialogCase } from './scene';

/** What every dialog that changes something goes through. The audit log says what has happened. */

const BUSY = { status: 503, json: problemOf('OVERLOADED', 'fills are late') };
const BLANK_REASON = [{ Reason: ' ' }, /reason/i] as const;

/** The request arrives. A gateway then answers, and leaves no time for another attempt. */
export async function loseAnswer(route: Route): Promise<void> {
  await route.fetch();
  await route.fulfill({ status: 504, headers: { 'retry-after': '3600' } });
}

async function closeWhileItRetries(operator: Operator, dialog: DialogCase, stage: Prepared): Promise<void> {
  await operator.open(dialog.name, stage);
  operator.hold(2);
  await operator.send();
  await (await operator.takeHeld()).fulfill(BUSY);
  const second = await operator.takeHeld();
  await operator.console.see(/Trying again, attempt 2\. .*fills are late/i);
  await operator.leave();
  await second.fulfill(BUSY);
  expect(await operator.outcome()).toMatch(/^refused: .*It was not completed/);
  expect([operator.sent.length, await operator.entries()]).toEqual([2, 0]);
}

async function closeDuringSlowAnswer(operator: Operator, dialog: DialogCase): Promise<void> {
  const stage = await operator.prepare(dialog);
  await operator.open(dialog.name, stage);
  operator.hold();
  await operator.send();
  const slow = await operator.takeHeld();
  await operator.console.see('Sending …');
  await operator.leave();
  await operator.console.see('it is on its way');
  const address = operator.page.url();
  // Its button is on every page, whatever the late answer changes.
  await operator.page
    .getByRole('button', { name: /^(Halt|Resume) trading$/ })
    .first()
    .click();
  await operator.fill({ Reason: 'the next dialog' });
  await slow.continue();
  await operator.page.getByText('it is on its way').first().waitFor({ state: 'detached' });
  const { entries, firstEntries = entries } = stage;
  const isStopped = firstEntries < entries;
  await operator.console.see(isStopped ? 'It was not completed' : /It had arrived, and is done|and goes on/);
  expect([operator.sent.length, await operator.entries()]).toEqual([1, firstEntries]);
  expect(await operator.form.getByLabel(/^Reason/).inputValue()).toBe('the next dialog');
  expect([await operator.form.getAttribute('data-phase'), operator.page.url()]).toEqual(['editing', address]);
}

async function repeatAfterLostAnswer(operator: Operator, dialog: DialogCase): Promise<void> {
  const stage = await operator.prepare(dialog);
  await operator.open(dialog.name, stage);
  operator.hold();
  await operator.send();
  const lost = await operator.takeHeld();
  await operator.withoutReads(async () => {
    await loseAnswer(lost);
    expect(await operator.outcome()).toMatch(/^unknown: Outcome unknown/);
    await operator.button.click();
  });
  expect(await operator.outcome()).toBe('done');
  expect(await operator.entries()).toBe(stage.entries + Number(dialog.countsAgain === true));
}

async function correctAndDoubleClick(operator: Operator, dialog: DialogCase, stage: Prepared): Promise<void> {
  await operator.open(dialog.name, stage);
  const [wrong, refusal] = dialog.wrong ?? BLANK_REASON;
  if (dialog.name === 'Compare') {
    // It has no reason, and its preview finds what a form can get wrong.
    operator.hold();
    await operator.send();
    await (await operator.takeHeld()).continue({ postData: '{"reason":1}' });
  } else {
    await operator.fill({ Reason: 'the first try', ...wrong });
    await operator.send();
  }
  const outcome = await operator.outcome();
  expect(outcome).toMatch(/^refused/);
  expect(outcome).toMatch(refusal);
  if (dialog.name !== 'Compare') await operator.fill({ ...stage.fields, Reason: operator.reason });
  operator.sent.length = 0;
  if (dialog.asks === true) {
    await operator.button.dblclick();
    expect([await operator.form.getAttribute('data-phase'), operator.sent]).toEqual(['asking', []]);
  }
  await operator.button.dblclick();
  expect(await operator.outcome()).toBe('done');
  expect(await operator.entries()).toBe(stage.entries);
}

/** The first part changes nothing, so one scene serves both. */
async function giveUpAndBeginAgain(operator: Operator, dialog: DialogCase): Promise<void> {
  const stage = await operator.prepare(dialog);
  await closeWhileItRetries(operator, dialog, stage);
  await operator.follow(stage.path);
  await correctAndDoubleClick(operator, dialog, stage);
}

async function comeAfterColleague(operator: Operator, dialog: DialogCase): Promise<void> {
  const stage = await operator.prepare(dialog);
  await operator.open(dialog.name, stage);
  operator.hold();
  await operator.send();
  const route = await operator.takeHeld();
  const request = route.request();
  const theirs = request.postData()?.replaceAll(operator.reason, 'theirs').replace('"desk-', '"theirs-');
  await operator.asColleague(request.method(), request.url(), theirs);
  await stage.confirm?.();
  await route.continue();
  const outcome = await operator.outcome();
  const entries = { refused: 0, recorded: 1, nothing: stage.entries - 1, both: stage.entries }[
    dialog.meanwhile
  ];
  expect([outcome, await operator.entries()]).toEqual([
    ['refused', 'recorded'].includes(dialog.meanwhile) ? expect.stringMatching(/^refused/) : 'done',
    entries,
  ]);
}

const TRIALS = Object.entries({
  'stops its retries when it is closed, and takes a correction and a double click': giveUpAndBeginAgain,
  'reports a slow answer on the page, and not to the next dialog': closeDuringSlowAnswer,
  'does it once if its answer is lost': repeatAfterLostAnswer,
  'knows that a colleague was faster': comeAfterColleague,
});

export function testDialogs(dialogs: readonly DialogCase[], operatorOf: () => Promise<Operator>): void {
  describe.each(dialogs.map((each) => [[each.name, each.of].join(' ').trim(), each] as const))(
    'the dialog "%s"',
    (_, dialog) => {
      testWithBrowser.each(TRIALS)('%s', async (__, trial) => trial(await operatorOf(), dialog));
    },
  );
}

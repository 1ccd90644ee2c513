import { createApiKey } from '../../src/db/operators/api-keys';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { listLostActions } from '../../src/db/recovery/lost-actions';
import { recordRecovery } from '../../src/db/recovery/recovery-runs';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/programs/chromium';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';
import { database, lifecycle, lose, parts, pool, topics } from './stores';

testWithBrowser('an operator applies and dismisses lost actions in the console', async () => {
  const { key, keyId } = await createApiKey(pool, 'ann', 'operator', { mayMoveMoney: true });
  const setAll = async (state: 'HALTED' | 'ACTIVE'): Promise<void> => {
    for (const accountId of ['a', 'b', 'c', 'd'])
      await applyRuleChange(pool, { accountId, state, reason: 'margin' }, `api-key:${keyId}`);
  };
  await setAll('HALTED');
  await lose(() => setAll('ACTIVE'));
  await recordRecovery(pool);
  const port = await freeTestPort();
  const service = await startService('dist/src/services/console.js', {
    ...{
      DATABASE_URL: database.url,
      CONSOLE_PORT: String(port),
      QUOTE_GATE_URL: `http://127.0.0.1:${await freeTestPort()}`,
    },
    ...{ TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'), TEMPORAL_TASK_QUEUE: parts.taskQueue },
    ...{ KAFKA_BROKERS: topics.brokers.join(), KAFKA_TOPIC_PREFIX: topics.prefix },
  });
  lifecycle.started('console', () => service.stop());
  const browser = await launchBrowser();
  lifecycle.started('browser', () => browser.close());
  const page = await browser.newPage({ reducedMotion: 'reduce' });
  await page.goto(`http://127.0.0.1:${port}/system`);
  await page.getByLabel('API key of an operator').fill(key);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText(', ann, margin)').first().waitFor();
  const dialog = page.getByRole('dialog');
  const confirm = async (name: string): Promise<void> => {
    await page.getByRole('button', { name, exact: true }).first().click();
    await dialog.getByLabel('Reason').fill('restored');
    await dialog.getByRole('button', { name, exact: true }).click();
  };
  for (const [name, account] of [
    ['Dismiss', 'a'],
    ['Apply again', 'b'],
  ] as const) {
    await confirm(name);
    await page
      .locator('li', { hasText: `trading rule ${account} all symbols` })
      .waitFor({ state: 'detached' });
  }
  // A gateway's timeout, after which the console has no time for another attempt.
  const timeout = { status: 504, headers: { 'retry-after': '60' } };
  await page.route('**/recovery/decisions', (route) => route.fulfill(timeout), { times: 1 });
  await confirm('Apply all again');
  expect(await dialog.getByText('may be done all the same').textContent()).toContain(
    'Stopped with 0 of 2 done, 1 without an answer',
  );
  await dialog.getByRole('button', { name: 'Send it again' }).click();
  await dialog.waitFor({ state: 'detached' });
  expect((await listLostActions(pool)).map(({ state }) => state)).toEqual([
    'dismissed',
    'applied',
    'applied',
    'applied',
  ]);
});

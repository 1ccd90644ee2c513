import type { Browser } from 'playwright-core';
import { decideTransfer } from '../../src/db/money/transfers';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/chromium';
import { LimitedAccount } from '../support/limited-account';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { addInstrument, aFee, deliverMovements } from './movements';

let system: TestSystem | undefined;
let browser: Browser | undefined;
afterAll(() => Promise.all([browser?.close(), system?.stop()]));

testWithBrowser(
  'an operator follows a fee from its fill to net P&L, settles a conflict and turns on the cash check',
  async () => {
    const env = { CONSOLE_PORT: String(await freeTestPort()) };
    system = await startSystem({ services: ['quote-health', 'console'], env });
    const { pool } = system.database;
    const account = new LimitedAccount(pool);
    const { accountId } = account;
    await addInstrument(pool, { symbol: SYMBOL, settlement: 'full', multiplier: '100' });
    await decideTransfer(
      pool,
      { transferId: 'T', kind: 'DEPOSIT', accountId, currency: 'USD', amount: '10000', reason: 'wire' },
      'bank',
    );
    for (const [side, quantity, price, executionId] of [
      ['buy', '3', '4.6', accountId],
      ['sell', '2', '4.85', 'E2'],
    ] as const) {
      const order = await anAcceptedOrder(pool, { accountId, side, quantity });
      await applyTo(
        pool,
        order,
        anExecutionOf(order, 'FILL', { executionId, quantity, price, executedAt: '2026-03-14T09:00:00Z' }),
      );
    }
    const changes = [
      {},
      { amount: '-9' },
      { movementId: 'B', currency: 'BNB', amount: '-0.0075' },
      { kind: 'FINANCING', amount: '-2.5' },
    ] as const;
    await deliverMovements(
      pool,
      changes.map((change) => aFee(accountId, change)),
    );
    browser = await launchBrowser();
    const page = await browser.newPage();
    const open = (path: string) => page.goto(`http://127.0.0.1:${env.CONSOLE_PORT}${path}`);
    const see = (name: string) => page.getByRole('row', { name }).waitFor();
    const confirm = async (name: string): Promise<void> => {
      await page.getByLabel('Reason').fill('agreed');
      await page.getByRole('dialog').getByRole('button', { name }).click();
    };
    await open(`/positions/${accountId}/${SYMBOL}`);
    await page.getByLabel('API key of an operator').fill((await system.client('ops', 'operator')).apiKey);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await see('−0.0075 BNB, −1.00 USD');
    await see('not reported');
    // The market is near 1.08.
    await page.getByText(/Unrealised P&L −3\d\d\.\d\d USD.*realised P&L \+50\.00 USD/).waitFor();
    await page.screenshot({ path: '/tmp/w/fees-1.png', fullPage: true });

    await page.getByRole('link', { name: 'Balances' }).click();
    await see('USD 9,586.50 0.00 9,586.50 50.00 −1.00 −2.50 46.50');
    await page.getByRole('link', { name: 'USD', exact: true }).click();
    await see('Fee TEST E1:commission −1.00 9,589.00');
    await page.screenshot({ path: '/tmp/w/fees-2.png', fullPage: true });
    await open(`/days/${accountId}/2026-03-14`);
    await see('50.00 −1.00 −2.50 46.50');
    await page.screenshot({ path: '/tmp/w/fees-3.png', fullPage: true });

    await open('/decisions/q1');
    await page.getByText('Fee -9 USD').waitFor();
    await page.getByRole('button', { name: 'Discard' }).click();
    await confirm('Discard');
    await page.getByText('Discard: discarded').waitFor();

    await open(`/accounts/${accountId}`);
    await page.getByRole('button', { name: 'Change trading state or limits' }).click();
    await page.getByLabel('Cash check').selectOption('cash');
    await page.getByLabel('Cash reserve').fill('1');
    await confirm('Change trading state or limits');
    await page.getByText('cash check, reserve 1 %').first().waitFor();
    await account.accepted({ type: 'limit', limitPrice: '1', quantity: '10' });
    await see('USD 9,586.50 1,010.00 8,576.50');
  },
);

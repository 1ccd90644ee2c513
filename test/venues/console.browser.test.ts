import type { Browser } from 'playwright-core';
import { recordVenueHealth } from '../../src/db/venues/venues';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/chromium';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { bootstrapVenues } from '../torture/two-venues';
import { aRoutedAccount } from './routed-account';

let system: TestSystem | undefined;
let browser: Browser | undefined;
afterAll(() => Promise.all([browser?.close(), system?.stop()]));

testWithBrowser(
  'an operator closes a position at one venue, halts it, and sees that the other is down',
  async () => {
    const env = { VENUES: 'b', CONSOLE_PORT: String(await freeTestPort()) };
    system = await startSystem({ services: ['quote-health', 'order-worker', 'console'], env });
    await bootstrapVenues(system);
    const account = await aRoutedAccount(system.database.pool);
    await account.trade('main', 60);
    await account.trade('b', 40);
    browser = await launchBrowser();
    const page = await browser.newPage();
    const confirm = async (name: string, last: string): Promise<void> => {
      await page.getByRole('button', { name }).click();
      await page.getByLabel('Reason').fill('maintenance');
      await page.getByRole('dialog').getByRole('button', { name: last }).click();
    };
    await page.goto(`http://127.0.0.1:${env.CONSOLE_PORT}/positions/${account.accountId}/${SYMBOL}`);
    await page.getByLabel('API key of an operator').fill((await system.client('ops', 'operator')).apiKey);
    await page.getByRole('button', { name: 'Sign in' }).click();

    await confirm('Close at b', `Sell 40 ${SYMBOL}`);
    await page.getByText('venue b, as requested').waitFor();
    await page.getByRole('heading', { name: `Sell 40 ${SYMBOL}` }).waitFor();
    await page.getByRole('link', { name: 'Controls' }).click();
    await confirm('Set state of b', 'Save state');
    await page.getByRole('button', { name: /^Yes/ }).click();
    await page.getByText('Venue b halted').waitFor();
    await recordVenueHealth(system.database.pool, 'main', false);
    expect(await account.route()).toBe('VENUE_UNAVAILABLE: main is down; b is halted (maintenance)');
    await page.getByText('Venue main down').waitFor();
  },
);

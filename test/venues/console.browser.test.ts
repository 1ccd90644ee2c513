import type { Browser, Page } from 'playwright-core';
import { problemOf } from '../../src/contracts/error-codes';
import { recordVenueHealth } from '../../src/db/venues/venues';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/programs/chromium';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { bootstrapVenues } from '../torture/two-venues';
import { aRoutedAccount } from './routed-account';

let system: TestSystem | undefined;
let browser: Browser | undefined;
afterAll(() => Promise.all([browser?.close(), system?.stop()]));

/** The next close is accepted without an order yet, and the request for its progress is refused. */
async function refuseProgress(page: Page): Promise<void> {
  const refusal = { status: 429, headers: { 'retry-after': '60' }, json: problemOf('RATE_LIMITED') };
  await page.route('**/close', (route) => route.fulfill(refusal), { times: 1 });
  // The later route comes first.
  await page.route(
    '**/close',
    async (route) => {
      const close = (await (await route.fetch()).json()) as object;
      await route.fulfill({ status: 201, json: { ...close, orders: [] } });
    },
    { times: 1 },
  );
}

testWithBrowser(
  'an operator closes a position at one venue, halts it, and sees that the other is down',
  async () => {
    const env = { VENUES: 'b', CONSOLE_PORT: String(await freeTestPort()) };
    system = await startSystem({ services: ['quote-health', 'order-worker', 'console'], env });
    await bootstrapVenues(system);
    const account = await aRoutedAccount(system.database.pool);
    await account.trade('main', 60);
    await account.trade('b', 40);
    await account.accepted({ venue: 'main', clientOrderId: 'resting' });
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

    await refuseProgress(page);
    await confirm('Close at b', `Sell 40 ${SYMBOL}`);
    await page.getByText('The close is accepted, but its outcome is unknown').waitFor();
    // The closing order adds this box, which must not change the retry.
    await page.getByLabel('First cancel').waitFor();
    await page.getByRole('button', { name: 'Send it again' }).click();
    await page.getByText('venue b, as requested').waitFor();
    await page.getByRole('heading', { name: `Sell 40 ${SYMBOL}` }).waitFor();
    await system.database.pool.query(`
      insert into order_checks (order_id, venue, sent_at, confirmed_at)
      select id, 'main', now(), now() from orders where client_order_id = 'resting'
      on conflict (order_id) do update set confirmed_at = now()`);
    await page.goto(`http://127.0.0.1:${env.CONSOLE_PORT}/orders/${account.accountId}/resting`);
    expect(await page.locator('dt:text("Last confirmed") + dd').textContent()).toMatch(/^\d.* ago$/);
    await page.getByRole('link', { name: 'Controls' }).click();
    await page
      .getByRole('row', { name: /^main / })
      .getByRole('cell', { name: /\d.* ago$/ })
      .waitFor();
    await confirm('Set state of b', 'Save state');
    await page.getByRole('button', { name: /^Yes/ }).click();
    await page.getByText('Venue b halted').waitFor();
    await recordVenueHealth(system.database.pool, 'main', false);
    expect(await account.route()).toBe('VENUE_UNAVAILABLE: main is down; b is halted (maintenance)');
    await page.getByText('Venue main down').waitFor();
  },
);

import type { Page, Route } from 'playwright-core';
import { createApiKey } from '../../src/db/operators/api-keys';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { testWithBrowser } from '../support/browser';
import { anAcceptedOrder } from '../support/orders';
import type { TestSystem } from '../support/system';
import { WIDE, type OpenConsole } from './open-console';

/** Cases about the console's frame, addresses and search. They run in a file that has a console already. */

type Setup = () => Promise<OpenConsole & Pick<TestSystem['database'], 'pool'>>;

async function search(page: Page, text: string): Promise<void> {
  await page.getByRole('button', { name: 'Search /' }).click();
  await page.getByRole('dialog').getByRole('combobox').fill(text);
}

const heading = (page: Page, name: string) =>
  page.getByRole('heading', { name, exact: true, level: 1 }).waitFor();

export function testAddresses(setup: Setup): void {
  testWithBrowser('an id with %, / or ? opens its page by link, by search and after a reload', async () => {
    const { page, open, see, pool } = await setup();
    const ids = ['aAb', '50%off', 'a%41b', 'a/../b?c#d+e'];
    for (const clientOrderId of ids) await anAcceptedOrder(pool, { accountId: 'odd', clientOrderId });
    for (const id of ids.slice(1)) {
      await open(`/orders?text=${encodeURIComponent(id)}`);
      await page.getByRole('link', { name: id, exact: true }).click();
      await page.getByRole('button', { name: 'raw records' }).click();
      await page.reload();
      await see(`· ${id} ·`);
      await page.getByRole('link', { name: 'Now', exact: true }).click();
      await search(page, id);
      await page.keyboard.press('Enter');
      await heading(page, `Order ${id} of odd`);
    }
  });

  testWithBrowser('a quick Enter opens the exact id, and no hit of the text before', async () => {
    const { page, open, pool } = await setup();
    for (const end of ['', ...'0123456789'.split('')])
      await anAcceptedOrder(pool, { accountId: 'quick', clientOrderId: `ord-1${end}` });
    await open('/');
    await search(page, 'ord-19');
    await page.getByRole('option', { name: 'ord-19' }).waitFor();
    const held: Route[] = [];
    await page.route('**/orders?text=ord-1&*', (route) => held.push(route));
    const asked = page.waitForRequest('**/orders?text=ord-1&*');
    await page.keyboard.press('Backspace');
    await page.keyboard.press('Enter');
    await asked;
    expect(new URL(page.url()).pathname).toBe('/');
    await page.unrouteAll();
    await Promise.allSettled(held.map((route) => route.continue()));
    await heading(page, 'Order ord-1 of quick');
  });

  testWithBrowser('an unknown client and a malformed address offer nothing but the frame', async () => {
    const { page, open, see } = await setup();
    for (const [path, text] of [
      ['/accounts/nosuch', 'There is no client with the account id “nosuch”'],
      ['/days/nosuch/2026-03-14', 'There is no client'],
      ['/accounts/no%20such/statement', 'There is no client'],
      ['/orders/odd/50%off', 'This page does not exist.'],
    ] as const) {
      await open(path);
      await see(text);
      await page.getByRole('button', { name: 'Halt trading' }).waitFor();
      expect(await page.locator('main button').allInnerTexts()).toEqual([]);
    }
  });
}

export function testFrame(setup: Setup): void {
  testWithBrowser('a page that fails leaves the kill switch working, and Back recovers', async () => {
    const { page, open, see, begin, finish, pool } = await setup();
    const { request } = await anAcceptedOrder(pool);
    await open('/fills');
    await page.route(`**/orders/*/${request.clientOrderId}`, async (route) => {
      const life = (await (await route.fetch()).json()) as object;
      await route.fulfill({ json: { ...life, order: { ...request, quantity: 'no number' } } });
    });
    await search(page, request.clientOrderId);
    await page.keyboard.press('Enter');
    await see('This part of the page cannot be shown.');
    await begin('Halt trading');
    await finish('Halt?');
    await see('All trading is halted');
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.goBack();
    await heading(page, 'Fills');
    await page.goForward();
    await see(`· ${request.clientOrderId} ·`);

    await begin('Cancel all orders', { Whose: request.accountId });
    await see('Open now: 1 order');
    await finish('Cancel them?');
    await see(`Cancelling the orders of ${request.accountId}`);
    await begin('Resume trading');
    await finish();
  });

  testWithBrowser("long ids cut neither the header's message nor the blotter's status", async () => {
    const { page, open, pool } = await setup();
    const accountId = `long-${'a'.repeat(59)}`;
    await createApiKey(pool, accountId);
    await anAcceptedOrder(pool, { accountId, clientOrderId: 'W'.repeat(26) });
    await changeTradingRule(pool, { accountId, state: 'HALTED', reason: 'a test' }, 'ann');
    await open(`/orders?accountId=${accountId}`);
    await page.locator('.dot', { hasText: accountId }).waitFor();
    for (const width of [1024, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      for (const part of [page.locator('td .badge'), page.getByRole('button', { name: 'Halt trading' })]) {
        const box = (await part.boundingBox())!;
        expect(box.x + box.width).toBeLessThan(width);
      }
      const cut = `[...document.querySelectorAll('.dot')].filter((dot) => dot.scrollWidth > dot.clientWidth).length`;
      expect(await page.evaluate(cut)).toBe(0);
    }
    await page.setViewportSize(WIDE);
  });
}

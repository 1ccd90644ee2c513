import { createServer } from 'node:http';
import { join } from 'node:path';
import { createConsole } from '../../src/http/console';
import { serve } from '../../src/platform/http-server';
import { packageRoot } from '../../src/platform/package-root';
import { VERSION } from '../../src/platform/version';
import { testWithBrowser } from '../support/browser';
import { launchBrowser, watchPage } from '../support/programs/chromium';
import { startHttpApi } from '../support/http-api';

testWithBrowser(
  "the API's reference needs no key, can be searched, and loads only its own files",
  async () => {
    const [api, browser] = await Promise.all([startHttpApi(), launchBrowser()]);
    const pages = join(packageRoot(), 'dist', 'console');
    const app = createConsole({ ...api.deps, pages, temporalUiUrl: undefined, temporalNamespace: 'default' });
    const server = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
    try {
      const address = `http://127.0.0.1:${server.port}/docs/api`;
      const page = await browser.newPage();
      page.setDefaultTimeout(120_000);
      const { requests, errors } = watchPage(page);

      // A bookmark of 0.7.0 has the operation's tag in place of its subject.
      const response = await page.goto(`${address}#/Operator/revokeApiKey`);
      expect(response?.headers()['content-security-policy']).toContain("default-src 'self'");
      expect((await page.locator('.title .version').first().innerText()).trim()).toBe(VERSION);
      await page.locator('.opblock.is-open[id$="-revokeApiKey"]').waitFor();

      await page.getByRole('navigation').getByRole('button', { name: 'Orders', exact: true }).click();
      const operation = page.locator('#operations-Orders-submitOrder');
      await operation.getByText('Submit an order').click();
      await operation.getByText('The order was accepted', { exact: true }).waitFor();
      await operation.getByRole('tab', { name: 'Schema' }).first().click();
      await operation.getByText('reduceOnly').first().waitFor();
      expect(await page.getByRole('button', { name: /Try it out|Authorize/i }).count()).toBe(0);

      const search = page.getByLabel('Search the API');
      await search.fill('reopen closed');
      await page.getByText('Reopen a closed account').waitFor();
      expect(await page.locator('.opblock').count()).toBe(1);
      expect(await page.getByRole('navigation').getByRole('button').allInnerTexts()).toEqual([
        'All subjects',
        'Operator: Accounts',
      ]);
      await search.fill('<b>(');
      await page.getByText(/^0 of \d+ operations$/).waitFor();
      expect(await page.locator('.opblock:visible').count()).toBe(0);
      await search.fill('');
      await page.getByRole('navigation').getByRole('button', { name: 'Operator: Nights' }).click();
      await page.getByText('Book the swaps and conversions that are due').waitFor();

      expect(requests.filter((url) => !url.startsWith(address))).toEqual([]);
      expect(errors).toEqual([]);

      await page.getByRole('link', { name: 'Manual', exact: true }).click();
      await page.getByRole('navigation', { name: 'Manual' }).waitFor();
      const errorPage = await fetch(new URL('/docs/errors', address));
      expect(await errorPage.text()).toContain('<title>API errors</title>');
    } finally {
      await browser.close();
      await server.close();
      await api.stop();
    }
  },
);

import { createServer } from 'node:http';
import { join } from 'node:path';
import { createConsole } from '../../src/http/console';
import { serve } from '../../src/platform/http-server';
import { packageRoot } from '../../src/platform/package-root';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/chromium';
import { startHttpApi } from '../support/http-api';

testWithBrowser("the API's reference opens without a key, and loads only its own files", async () => {
  const [api, browser] = await Promise.all([startHttpApi(), launchBrowser()]);
  const pages = join(packageRoot(), 'dist', 'console');
  const app = createConsole({ ...api.deps, pages, temporalUiUrl: undefined, temporalNamespace: 'default' });
  const server = await serve(createServer(app), { host: '127.0.0.1', port: 0 });
  try {
    const address = `http://127.0.0.1:${server.port}/docs/api`;
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const requests: string[] = [];
    // The browser also reports here what the content security policy has blocked.
    const errors: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    page.on('pageerror', (error) => errors.push(error.message));

    const response = await page.goto(address);
    expect(response?.headers()['content-security-policy']).toContain("default-src 'self'");
    const operation = page.locator('#operations-Orders-submitOrder');
    await operation.getByText('Submit an order').click();
    await operation.getByText('The order was accepted', { exact: true }).waitFor();
    await operation.getByRole('tab', { name: 'Schema' }).first().click();
    await operation.getByText('reduceOnly').first().waitFor();
    expect(await page.getByRole('button', { name: /Try it out|Authorize/i }).count()).toBe(0);
    expect(requests.filter((url) => !url.startsWith(address))).toEqual([]);
    expect(errors).toEqual([]);
  } finally {
    await browser.close();
    await server.close();
    await api.stop();
  }
});

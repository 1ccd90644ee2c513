import type { Page } from 'playwright-core';
import { testWithBrowser } from '../support/browser';
import { launchBrowser, watchPage } from '../support/programs/chromium';
import { freeTestPort } from '../support/ports';
import { startProgram } from '../torture/program';

const SEARCHES = [
  ['DatabaseLocked', '/docs/operations.md#a-session-holds-a-lock'],
  ['INVALID_REQUEST', '/docs/errors.md#invalid_request'],
  ['DATABASE_POOL_SIZE', '/docs/settings#database_pool_size'],
  ['tekil trading set', '/docs/commands.md#tekil-trading-set'],
] as const;

async function startWithoutServers() {
  const [port, closed] = [await freeTestPort(), `127.0.0.1:${await freeTestPort()}`];
  const { stop } = await startProgram({
    args: ['dist/src/services/console.js'],
    env: {
      CONSOLE_PORT: String(port),
      DATABASE_URL: `postgres://tekil@${closed}/tekil`,
      TEMPORAL_ADDRESS: closed,
      KAFKA_BROKERS: closed,
    },
    isReady: (output) => output.includes('waiting for Temporal'),
  });
  return { baseURL: `http://127.0.0.1:${port}`, stop };
}

async function search(page: Page, query: string): Promise<void> {
  await page.getByRole('button', { name: 'Search' }).click();
  await page.getByRole('combobox').fill(query);
}

testWithBrowser(
  'a console that was started without any server has the manual and its search, also on a phone',
  async () => {
    const [{ baseURL, stop }, browser] = await Promise.all([startWithoutServers(), launchBrowser()]);
    try {
      const page = await browser.newPage({ baseURL, viewport: { width: 390, height: 844 } });
      page.setDefaultTimeout(120_000);
      const { requests, errors } = watchPage(page);

      await page.goto('/docs/alerts/KafkaUnreachable', { waitUntil: 'commit' });
      await page.waitForURL('/docs/operations.md#kafka-is-down');
      for (const [query, address] of SEARCHES) {
        await search(page, query);
        await page.keyboard.press('Enter');
        await page.waitForURL(address);
        await page.getByRole('dialog').waitFor({ state: 'hidden' });
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
      }

      await search(page, '<qqqq zzzz="(">');
      await page.getByText('Nothing was found for “<qqqq zzzz="(">”.').waitFor();
      await page.getByRole('combobox').fill('DatabseLocked');
      await page.getByText('for similar words, such as “databaselocked”.').waitFor();
      await page.getByRole('combobox').fill('tekil trading set');
      expect(await page.getByRole('option').first().textContent()).toContain('--reason <text>');
      await page.keyboard.press('Escape');

      await page.getByRole('button', { name: 'Menu' }).click();
      await page.getByRole('link', { name: 'Overview', exact: true }).click();
      await page.waitForURL('/docs/');
      expect(await page.evaluate('document.images[0].naturalWidth')).toBeGreaterThan(0);
      expect(requests.filter((url) => !url.startsWith(`${baseURL}/docs/`))).toEqual([]);
      expect(errors).toEqual([]);

      for (const [path, status] of [
        ['/docs', 200],
        ['/docs/api/', 200],
        ['/docs/errors', 200],
        ['/docs/files/deploy/kubernetes', 200],
        ['/docs/nothing.md', 404],
        ['/docs/%', 404],
        ['/docs/..%2Findex', 404],
        ['/v1/operator/session', 503],
      ] as const) {
        const response = await page.request.get(path);
        expect([path, response.status()]).toEqual([path, status]);
        expect(response.headers()['content-security-policy']).toContain("default-src 'self'");
      }
    } finally {
      await browser.close();
      await stop();
    }
  },
);

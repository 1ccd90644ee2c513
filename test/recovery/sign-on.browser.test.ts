import { listTradingRules } from '../../src/db/trading/trading-rules';
import { createApiKey } from '../../src/db/operators/api-keys';
import { recover } from '../../src/recovery/recovery';
import { haltTrading, logIn, startProvider } from '../operators/sign-on';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/programs/chromium';
import { serverAddress } from '../support/environment';
import { freeTestPort } from '../support/ports';
import { startService } from '../support/service-process';
import { database, lifecycle, makeBackup, parts, pool, topics, waiting } from './stores';

testWithBrowser(
  "the console starts without its provider, and a person's halt survives a restore",
  async () => {
    const { key } = await createApiKey(pool, 'emergency', 'operator');
    const restore = await makeBackup();
    const port = await freeTestPort();
    const provider = await startProvider(port);
    lifecycle.started('provider', provider.stop);
    await provider.state({ fault: 'answers 503', people: { dealer: { groups: ['desk'] } } });
    const service = await startService('dist/src/services/console.js', {
      ...provider.env,
      CONSOLE_PORT: String(port),
      DATABASE_URL: database.url,
      QUOTE_GATE_URL: `http://127.0.0.1:${await freeTestPort()}`,
      TEMPORAL_ADDRESS: serverAddress('TEMPORAL_ADDRESS'),
      TEMPORAL_TASK_QUEUE: parts.taskQueue,
      KAFKA_BROKERS: topics.brokers.join(),
      KAFKA_TOPIC_PREFIX: topics.prefix,
    });
    lifecycle.started('console', () => service.stop());
    const browser = await launchBrowser();
    lifecycle.started('browser', () => browser.close());
    const page = await browser.newPage({ baseURL: provider.env.CONSOLE_URL, reducedMotion: 'reduce' });
    await page.goto('/sign-on');
    await page.getByText(/has not signed you on: .*503/).waitFor();
    await page.getByRole('link', { name: 'Use a key' }).click();
    await page.getByLabel('API key of an operator').fill(key);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('button', { name: 'Sign out' }).waitFor();

    await provider.state({ fault: 'none' });
    await page.goto('/sign-on?to=/orders');
    await logIn(page, 'dealer');
    await haltTrading(page);
    await page.getByText('by dealer at').waitFor();
    await page.goto('about:blank');

    await restore();
    expect(await listTradingRules(pool)).toMatchObject([{ state: 'ACTIVE' }]);
    expect([await recover(parts), await waiting()]).toEqual([[], []]);
    await page.goto('/orders');
    await page.getByRole('link', { name: 'Use single sign-on' }).click();
    await page.getByText('All trading is halted: “bad prices”').waitFor();
  },
);

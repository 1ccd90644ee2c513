import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { ROOT } from './lib/checkout.mjs';
import { takeHistories } from './lib/history-pictures.mjs';

// `npm run screenshots` takes the pictures of the documentation again, from the system that `npm start` is running.
// With the argument `histories`, it takes only those of the Temporal UI, which need no demo. With `pages`, it takes the others.

const IMAGES = join(ROOT, 'docs', 'images');
const TIMEOUT_MS = 30_000;
/** A page updates itself; this is how long it gets after its first content is there. Clients' names come last. */
const SETTLE_MS = 5_000;

const require = createRequire(import.meta.url);
const { readRunningSystem } = require(`${ROOT}/dist/src/dev/running-system.js`);
const { which } = require(`${ROOT}/dist/src/dev/programs/commands.js`);
const system = readRunningSystem(process.env['TEKIL_DATA'] ?? join(ROOT, '.tekil-data'));
if (system === undefined) throw new Error('No system is running. Start it with "npm start".');

const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? which('chromium') ?? which('google-chrome'),
  args: ['--disable-background-networking'],
});
try {
  if (process.argv[2] !== 'histories') {
    await take('quote-gate.png', system.gateUrl, 'EURUSD', { width: 900, height: 600 });
    await takeConsole(await findOrder());
  }
  if (process.argv[2] !== 'pages') await takeHistories(browser, system);
} finally {
  await browser.close();
}

async function readNewest(list) {
  const key = readFileSync(system.apiKeyFile, 'utf8').trim();
  const response = await fetch(`${system.apiUrl}/v1/${list}?limit=200`, {
    headers: { authorization: `Bearer ${key}` },
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return response.json();
}

/** The order of the demo whose fill the venue has reported three times. */
async function findOrder() {
  const { orders } = await readNewest('orders');
  const order = orders.find(({ clientOrderId }) => clientOrderId.endsWith('-three-fills'));
  if (order === undefined) throw new Error('There is no order to show. Run "npm run demo" first.');
  return order.clientOrderId;
}

async function take(file, url, text, viewport) {
  const page = await browser.newPage({ viewport, colorScheme: 'light' });
  await page.goto(url, { timeout: TIMEOUT_MS });
  await page.getByText(text).first().waitFor({ timeout: TIMEOUT_MS });
  await page.waitForTimeout(SETTLE_MS);
  await page.screenshot({ path: join(IMAGES, file) });
  await page.close();
  console.log(`docs/images/${file}`);
}

/** The first page of the console, the blotter, the life of an order, and the newest group. */
async function takeConsole(clientOrderId) {
  const page = await browser.newPage({ colorScheme: 'light', viewport: { width: 1440, height: 900 } });
  await page.goto(system.consoleUrl, { timeout: TIMEOUT_MS });
  await page.getByLabel('API key of an operator').fill(readFileSync(system.operatorKeyFile, 'utf8').trim());
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('heading', { name: 'Now' }).waitFor({ timeout: TIMEOUT_MS });
  const order = `/orders/${system.accountId}/${clientOrderId}`;
  const { groups } = await readNewest('order-groups');
  const group = `/groups/${system.accountId}/${groups[0].groupId}`;
  for (const [name, path] of Object.entries({ now: '/', orders: '/orders', order, group })) {
    await page.goto(system.consoleUrl + path, { timeout: TIMEOUT_MS });
    await page.getByText('Venues: no answer overdue').waitFor({ timeout: TIMEOUT_MS });
    await page.locator('[aria-busy=true]').first().waitFor({ state: 'hidden', timeout: TIMEOUT_MS });
    await page.waitForTimeout(SETTLE_MS);
    const file = join('console', `${name}-1440.png`);
    await page.screenshot({ path: join(IMAGES, file) });
    console.log(`docs/images/${file}`);
  }
}

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { chromium } from 'playwright-core';
import { ROOT } from './lib/checkout.mjs';

// `npm run screenshots` takes the pictures of the documentation again, from the system that `npm start` is running.

const IMAGES = join(ROOT, 'docs', 'images');
const TIMEOUT_MS = 30_000;
/** A page updates itself; this is how long it gets after its first content is there. */
const SETTLE_MS = 2_000;

const require = createRequire(import.meta.url);
const { readRunningSystem } = require(`${ROOT}/dist/src/dev/running-system.js`);
const { which } = require(`${ROOT}/dist/src/dev/programs/commands.js`);
const { pollUntil } = require(`${ROOT}/dist/src/platform/repeat.js`);
const { startOrder } = require(`${ROOT}/dist/client/temporal.js`);
const system = readRunningSystem(process.env['TEKIL_DATA'] ?? join(ROOT, '.tekil-data'));
if (system === undefined) throw new Error('No system is running. Start it with "npm start".');

const clientOrderId = await findOrder();
const workflowId = `order:${system.accountId}:${clientOrderId}`;
const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? which('chromium') ?? which('google-chrome'),
  args: ['--disable-background-networking'],
});
try {
  await take('quote-gate.png', system.gateUrl, 'EURUSD', { width: 900, height: 560 });
  const run = `${system.temporalUiUrl}/namespaces/default/workflows/${encodeURIComponent(workflowId)}`;
  await take('order-workflow.png', run, 'Timeline', { width: 1280, height: 1370 });
  await takeConsole();
  await takeRetry();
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

/** An order that waits for the quote gate, which is suspended meanwhile. */
async function takeRetry() {
  const connection = await Connection.connect({ address: system.temporalAddress });
  const client = new Client({ connection });
  const order = { accountId: system.accountId, clientOrderId: `retry-${Date.now().toString(36)}` };
  const terms = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'day' };
  const { pid } = system.services['quote-health'];
  process.kill(pid, 'SIGSTOP');
  try {
    await startOrder(client, { ...order, ...terms });
    const id = `order:${order.accountId}:${order.clientOrderId}`;
    const findRetry = async () => {
      const run = await client.workflow
        .getHandle(id)
        .describe()
        .catch(() => undefined);
      return run?.raw.pendingActivities[0]?.attempt > 3 ? run : undefined;
    };
    const { runId } = await pollUntil(findRetry, { timeoutMs: TIMEOUT_MS, intervalMs: 100 });
    const runs = `${system.temporalUiUrl}/namespaces/default/workflows/${encodeURIComponent(id)}`;
    await take('temporal-retry.png', `${runs}/${runId}/pending-activities`, 'quote gate', {
      width: 1280,
      height: 605,
    });
  } finally {
    process.kill(pid, 'SIGCONT');
    await connection.close();
  }
}

/** The first page of the console, the blotter, the life of an order, and the newest group. */
async function takeConsole() {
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

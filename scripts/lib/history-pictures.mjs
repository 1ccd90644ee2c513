import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { ROOT } from './checkout.mjs';

// The pictures of docs/temporal.md. Each shows only a part of its page, because others name the machine and its paths.

const TIMEOUT_MS = 60_000;
const POLLING = { timeoutMs: TIMEOUT_MS, intervalMs: 200 };
/** The UI decodes each summary after it has drawn the row. */
const SETTLE_MS = 1_000;
const TERMS = { symbol: 'EURUSD', side: 'buy', quantity: '10', type: 'market', timeInForce: 'day' };

const require = createRequire(import.meta.url);
const { pollUntil } = require(`${ROOT}/dist/src/platform/repeat.js`);
const { startOrder } = require(`${ROOT}/dist/client/temporal.js`);

/** Places three orders in the running system, and takes a picture of each in the Temporal UI. */
export async function takeHistories(browser, system) {
  const connection = await Connection.connect({ address: system.temporalAddress });
  try {
    const page = await browser.newPage({ viewport: { width: 1460, height: 1200 }, colorScheme: 'light' });
    page.setDefaultTimeout(TIMEOUT_MS);
    const scene = { page, system, client: new Client({ connection }) };
    await takeFilled(scene);
    await takeLateFill(scene);
    await takeRetry(scene);
  } finally {
    await connection.close();
  }
}

async function takeFilled(scene) {
  const { handle } = await place(scene, 'filled');
  await open(scene, await findRun(handle, isCompleted), 'history');
  await takeSteps(scene, 'order-workflow.png', 'fill 10 at');
}

/** The venue ends an order that can't trade, and then reports a fill after all. */
async function takeLateFill(scene) {
  const { key, handle } = await place(scene, 'late', {
    type: 'limit',
    limitPrice: '1.05',
    timeInForce: 'ioc',
  });
  const first = await findRun(handle, isCompleted);
  const execution = {
    ...key,
    source: 'SIM',
    type: 'FILL',
    executionId: key.clientOrderId,
    symbol: TERMS.symbol,
    side: TERMS.side,
    quantity: '4',
    price: '1.05',
    executedAt: new Date().toISOString(),
  };
  await fetch(`${scene.system.venueControlUrl}/v1/executions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ execution }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const late = await findRun(handle, (run) => run.runId !== first.runId && isCompleted(run));
  await open(scene, late, 'user-metadata');
  await scene.page.frameLocator('#user-metadata-current-details').getByText('filled 4').waitFor();
  await take(scene.page.getByTestId('user-metadata').locator('..'), 'temporal-late-fill.png');
}

/** An order that waits for the quote gate, which is suspended meanwhile. */
async function takeRetry(scene) {
  await scene.page.setViewportSize({ width: 1660, height: 1200 });
  const { pid } = scene.system.services['quote-health'];
  process.kill(pid, 'SIGSTOP');
  try {
    const { handle } = await place(scene, 'retry');
    await open(scene, await findRun(handle, ({ raw }) => raw.pendingActivities[0]?.attempt > 2), 'history');
    await takeSteps(scene, 'temporal-retry.png', 'send if accepted');
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

async function place({ client, system }, name, terms = {}) {
  const key = { accountId: system.accountId, clientOrderId: `${name}-${Date.now().toString(36)}` };
  await startOrder(client, { ...key, ...TERMS, ...terms });
  return { key, handle: client.workflow.getHandle(`order:${key.accountId}:${key.clientOrderId}`) };
}

function isCompleted({ status }) {
  return status.name === 'COMPLETED';
}

async function findRun(handle, isReady) {
  const found = await pollUntil(async () => {
    const run = await handle.describe().catch(() => undefined);
    return run !== undefined && isReady(run) ? run : undefined;
  }, POLLING);
  if (found === undefined) throw new Error(`${handle.workflowId} did not reach the state for its picture`);
  return found;
}

async function open({ page, system }, { workflowId, runId }, tab) {
  const workflow = `${system.temporalUiUrl}/namespaces/default/workflows/${encodeURIComponent(workflowId)}`;
  await page.goto(`${workflow}/${runId}/${tab}?sort=ascending`);
}

async function takeSteps({ page }, file, text) {
  await page.getByTestId('compact').click();
  const table = page.getByTestId('event-summary-table').locator('table').first();
  await table.getByText(text).first().waitFor();
  await take(table, file);
}

async function take(part, file) {
  await part.page().waitForTimeout(SETTLE_MS);
  await part.screenshot({ path: join(ROOT, 'docs', 'images', file) });
  console.log(`docs/images/${file}`);
}

import type { CDPSession, Page } from 'playwright-core';
import { createApiKey } from '../src/db/operators/api-keys';
import type { Pool } from '../src/db/pool';
import { freePort } from '../src/dev/ports';
import { repeat } from '../src/platform/repeat';
import { launchBrowser } from '../test/support/chromium';
import { growOrders } from '../test/support/grown-books';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { startService } from './support/processes';
import { startRig, startServers, type Rig } from './support/rig';

/** Measures in a browser how fast the console reacts while 100,000 orders are stored and 50 a second change. */
const ORDERS = 100_000;
const OPEN_ORDERS = 500;
const CHANGES_PER_SECOND = 50;
const CHANGE_INTERVAL_MS = 100;
const ROUNDS = 40;
/** An operator reads for a moment before the next click. */
const PAUSE_MS = 500;
/** Browsers report no event that was answered faster than this. */
const SHORTEST_MS = 16;
const PAGES = [
  'Orders',
  'Fills',
  'Positions',
  'Decisions',
  'Reconciliation',
  'Quotes',
  'Controls',
  'System',
  'Now',
];
/** The keys of orders with these numbers, as `growOrders` creates them. */
const IS_ONE_OF = `(account_id, client_order_id) in (select 'a' || n % 2 * n, 'o' || n from unnest($1::integer[]) n)`;

async function openOrders(pool: Pool): Promise<void> {
  await pool.query(`update orders set status = 'NEW', quantity = 1000 where ${IS_ONE_OF}`, [
    Array.from({ length: OPEN_ORDERS }, (_, index) => index),
  ]);
}

/** Fills a little of some open orders, with an event for each. */
async function changeOrders(pool: Pool): Promise<void> {
  await pool.query(
    `with changed as (
       update orders set cumulative_quantity = (cumulative_quantity + 1) % 1000, status = 'PARTIALLY_FILLED',
                         last_event_sequence = last_event_sequence + 1, updated_at = clock_timestamp()
       where ${IS_ONE_OF} returning account_id, client_order_id, last_event_sequence
     )
     insert into order_events (account_id, client_order_id, sequence, type)
     select account_id, client_order_id, last_event_sequence, 'FILL' from changed`,
    [
      Array.from({ length: (CHANGES_PER_SECOND * CHANGE_INTERVAL_MS) / 1_000 }, () =>
        Math.floor(Math.random() * OPEN_ORDERS),
      ),
    ],
  );
}

async function openConsole(rig: Rig): Promise<{ readonly page: Page; readonly stop: () => Promise<void> }> {
  const port = await freePort();
  const service = await startService('console', {
    ...rig.env,
    CONSOLE_PORT: String(port),
  });
  const browser = await launchBrowser();
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${port}`);
  await page.getByLabel('API key of an operator').fill((await createApiKey(rig.pool, 'ops', 'operator')).key);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('heading', { name: 'Now' }).waitFor();
  return {
    page,
    stop: async () => {
      await browser.close();
      await service.stop();
    },
  };
}

/** Clicks a link of the frame. Returns how long it takes until the browser shows the page, and all its data. */
async function click(page: Page, name: string): Promise<readonly [shownMs: number, completeMs: number]> {
  const times = page.evaluate<[number, number]>(`new Promise((resolve) => {
    const observer = new PerformanceObserver(async (entries) => {
      const event = entries.getEntriesByName('click')[0];
      if (event === undefined) return;
      observer.disconnect();
      while (document.querySelector('[aria-busy=true]') !== null) await new Promise(requestAnimationFrame);
      resolve([event.duration, performance.now() - event.startTime]);
    });
    observer.observe({ type: 'event', durationThreshold: ${SHORTEST_MS} });
  })`);
  await page.getByRole('navigation').getByRole('link', { name }).click();
  const result = await times;
  if (!(await page.title()).startsWith(name)) throw new Error(`the click on ${name} didn't open the page`);
  return result;
}

async function usedMb(session: CDPSession): Promise<number> {
  await session.send('HeapProfiler.collectGarbage');
  return (await session.send('Runtime.getHeapUsage')).usedSize / 2 ** 20;
}

runBenchmark(async (defer) => {
  const rig = await startRig(defer, await startServers(defer));
  await growOrders(rig.pool, 0, ORDERS);
  await rig.pool.query('vacuum analyze');
  await openOrders(rig.pool);
  const { page, stop } = await openConsole(rig);
  const changes = repeat(() => changeOrders(rig.pool), CHANGE_INTERVAL_MS);
  const session = await page.context().newCDPSession(page);
  const times = new Map(PAGES.map((name) => [name, { shown: [] as number[], complete: [] as number[] }]));
  const memory: number[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [name, { shown, complete }] of times) {
      await page.waitForTimeout(PAUSE_MS);
      const [shownMs, completeMs] = await click(page, name);
      shown.push(shownMs);
      complete.push(completeMs);
    }
    memory.push(await usedMb(session));
  }
  await changes.stop();
  await stop();
  console.log(`${heading('npm run bench:console')} ${ROUNDS} rounds.\n`);
  console.log(
    table(
      ['page', 'shown after, ms', 'p99', 'with all data, ms'],
      [...times].map(([name, { shown, complete }]) => [
        name,
        spreadText(shown),
        percentile(shown, 0.99).toFixed(0),
        spreadText(complete),
      ]),
    ),
  );
  const tenth = Math.ceil(ROUNDS / 10);
  const of = (values: readonly number[]): string => `${percentile(values, 0.5).toFixed(1)} MB`;
  console.log(`\nmemory: ${of(memory.slice(tenth, 2 * tenth))}, at the end ${of(memory.slice(-tenth))}`);
});

import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Browser, CDPSession, Page } from 'playwright-core';
import { createApiKey } from '../src/db/operators/api-keys';
import type { Pool } from '../src/db/pool';
import { freePort } from '../src/dev/ports';
import { packageRoot } from '../src/platform/package-root';
import { repeat } from '../src/platform/repeat';
import { launchBrowser } from '../test/support/chromium';
import { growOrders } from '../test/support/grown-books';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { startService, type Defer } from './support/processes';
import { startRig, startServers, type Rig } from './support/rig';

/**
 * Measures in a browser how fast the console reacts while 100,000 orders are stored and 50 a second change. `--against FOLDER`
 * alternates with the console of another built checkout, on the same database.
 */
const { values: given } = parseArgs({
  options: { rounds: { type: 'string', default: '20' }, against: { type: 'string' } },
});
const ORDERS = 100_000;
const OPEN_ORDERS = 500;
const CHANGES_PER_SECOND = 50;
const CHANGE_INTERVAL_MS = 100;
const ROUNDS = Number(given.rounds);
/** The rounds in one tab, before the other build has its turn. Half of the visits are then first ones. */
const TURN_ROUNDS = given.against === undefined ? ROUNDS : 2;
/** An operator reads for a moment before the next click. */
const PAUSE_MS = 500;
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

/** What was measured of one page, in ms. */
interface Times {
  readonly shown: number[];
  readonly complete: number[];
  /** Complete, in a tab that hadn't read the page before. */
  readonly first: number[];
}

interface Build {
  readonly url: string;
  readonly pages: Map<string, Times>;
  readonly memoryMb: number[];
}

async function startConsole(defer: Defer, rig: Rig, root: string): Promise<Build> {
  const port = await freePort();
  const service = await startService('console', { ...rig.env, CONSOLE_PORT: String(port) }, root);
  defer(service.stop);
  return { url: `http://127.0.0.1:${port}`, pages: new Map(), memoryMb: [] };
}

/** Clicks a link of the frame. Returns how long it takes until the browser shows the page, and all its data. */
async function click(page: Page, name: string): Promise<readonly [shownMs: number, completeMs: number]> {
  await page.evaluate(`void (window.measured = new Promise((resolve) => {
    const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    addEventListener('click', async ({ timeStamp }) => {
      await painted();
      const shownMs = performance.now() - timeStamp;
      while (document.querySelector('[aria-busy=true]') !== null) await painted();
      resolve([shownMs, performance.now() - timeStamp]);
    }, { once: true, capture: true });
  }))`);
  const link = page.getByRole('navigation').getByRole('link', { name });
  await link.click();
  const result = await page.evaluate<[number, number]>('window.measured');
  if ((await link.getAttribute('aria-current')) === null)
    throw new Error(`the click on ${name} didn't open the page`);
  return result;
}

async function usedMb(session: CDPSession): Promise<number> {
  await session.send('HeapProfiler.collectGarbage');
  return (await session.send('Runtime.getHeapUsage')).usedSize / 2 ** 20;
}

/** Visits every page in a new tab, several times. */
async function takeTurn(browser: Browser, key: string, { url, pages, memoryMb }: Build): Promise<void> {
  const page = await browser.newPage();
  await page.goto(url);
  await page.getByLabel('API key of an operator').fill(key);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('heading', { name: 'Now' }).waitFor();
  const [home = '', ...others] = await page.evaluate<string[]>(
    `[...document.querySelectorAll('nav > a')].map((link) => link.firstChild.textContent)`,
  );
  const session = await page.context().newCDPSession(page);
  for (let round = 0; round < TURN_ROUNDS; round += 1) {
    for (const name of [...others, home]) {
      await page.waitForTimeout(PAUSE_MS);
      const [shownMs, completeMs] = await click(page, name);
      const times = pages.get(name) ?? { shown: [], complete: [], first: [] };
      pages.set(name, times);
      times.shown.push(shownMs);
      (round === 0 ? times.first : times.complete).push(completeMs);
    }
    memoryMb.push(await usedMb(session));
  }
  await page.close();
}

const median = (values: readonly number[]): number => percentile(values, 0.5);

function report({ pages, memoryMb }: Build, other: Build | undefined): void {
  const kinds = ['shown', 'complete', 'first'] as const;
  const rows = [...pages].map(([name, times]) => {
    const theirs = other?.pages.get(name);
    const ratio = (kind: keyof Times): string =>
      theirs === undefined
        ? ''
        : `, ${(median(times[kind]) / median(theirs[kind])).toFixed(2)} × ${median(theirs[kind]).toFixed(0)}`;
    return [name, ...kinds.map((kind) => spreadText(times[kind]) + ratio(kind))];
  });
  console.log(`${heading('npm run bench:console')} ${ROUNDS} rounds.\n`);
  console.log(table(['page', 'shown after, ms', 'with all data, ms', 'on the first visit, ms'], rows));
  const [early, late] = [memoryMb[1], memoryMb.at(-1)].map((size = 0) => `${size.toFixed(1)} MB`);
  console.log(`\nmemory: ${early} after two rounds, ${late} at the end`);
}

runBenchmark(async (defer) => {
  const rig = await startRig(defer, await startServers(defer));
  await growOrders(rig.pool, 0, ORDERS);
  await rig.pool.query('vacuum analyze');
  await openOrders(rig.pool);
  const own = await startConsole(defer, rig, packageRoot());
  const other =
    given.against === undefined ? undefined : await startConsole(defer, rig, resolve(given.against));
  const { key } = await createApiKey(rig.pool, 'ops', 'operator');
  const browser = await launchBrowser();
  defer(() => browser.close());
  const changes = repeat(() => changeOrders(rig.pool), CHANGE_INTERVAL_MS);
  defer(() => changes.stop());
  const builds = other === undefined ? [own] : [own, other];
  for (let round = 0; round < ROUNDS; round += TURN_ROUNDS) {
    for (const build of builds) await takeTurn(browser, key, build);
    builds.reverse();
  }
  report(own, other);
});

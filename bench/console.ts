import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { Browser, CDPSession, Page } from 'playwright-core';
import { createApiKey } from '../src/db/operators/api-keys';
import type { Pool } from '../src/db/pool';
import { freePort } from '../src/dev/ports';
import { packageRoot } from '../src/platform/package-root';
import { repeat } from '../src/platform/repeat';
import { launchBrowser } from '../test/support/programs/chromium';
import { growOrders } from '../test/database/grown-books';
import { addClients } from './support/many-clients';
import { heading, percentile, runBenchmark, spreadText, table } from './support/measurements';
import { startService, type Defer } from './support/processes';
import { startRig, startServers, type Rig } from './support/rig';

/**
 * Measures in a browser how fast the console reacts with 100,000 accounts and as many orders, of which 50 a second change.
 * order-worker doesn't run. `--against FOLDER` alternates with the console of another built checkout, on the same database.
 */
const { values: given } = parseArgs({
  options: {
    rounds: { type: 'string', default: '10' },
    accounts: { type: 'string', default: '100000' },
    against: { type: 'string' },
  },
});
const ACCOUNTS = Number(given.accounts);
const ORDERS = Math.max(2_000, ACCOUNTS);
const PAGES = `
  / /accounts /accounts/account-50 /accounts/account-50/statement /margin /balances /firm /orders /orders/a0/o1000 /groups /fills
  /positions /positions/account-50/EURUSD /instruments /quotes /plans /commissions /swaps /decisions /reconciliation /days /night /controls
  /audit /audit?accountId=account-50 /system`
  .trim()
  .split(/\s+/);
const OPEN_ORDERS = 500;
const CHANGES_PER_SECOND = 50;
const CHANGE_INTERVAL_MS = 100;
const ROUNDS = Number(given.rounds);
/** The rounds in one tab, before the other build has its turn. Half of the visits are then first ones. */
const TURN_ROUNDS = 2;
/** An operator reads for a moment before the next click. */
const PAUSE_MS = 300;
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
  /** The sizes of the API's answers, in kB. */
  readonly sizes: number[];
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

/** Opens a page as a link does, and waits until the browser shows it, and then all its data. A page that fails never completes. */
function visit(
  page: Page,
  path: string,
): Promise<readonly [shownMs: number, completeMs: number, largestKb: number]> {
  return page.evaluate(`(async () => {
    const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    performance.clearResourceTimings();
    const start = performance.now();
    history.pushState(null, '', '${path}');
    await painted();
    const shownMs = performance.now() - start;
    while (document.querySelector('[aria-busy=true]') !== null) await painted();
    if (document.querySelector('main') === null) throw new Error('${path} has crashed');
    const fault = document.querySelector('main p.fault[role=alert]')?.textContent;
    const sizes = performance.getEntriesByType('resource').map(({ decodedBodySize }) => decodedBodySize / 1000);
    return [shownMs, fault ? Infinity : performance.now() - start, Math.max(0, ...sizes)];
  })()`);
}

async function usedMb(session: CDPSession): Promise<number> {
  await session.send('HeapProfiler.collectGarbage');
  return (await session.send('Runtime.getHeapUsage')).usedSize / 2 ** 20;
}

/** Visits every page in a new tab, several times. */
async function takeTurn(browser: Browser, key: string, { url, pages, memoryMb }: Build): Promise<void> {
  const page = await browser.newPage();
  page.on('pageerror', console.error);
  await page.goto(`${url}/nowhere`);
  await page.getByLabel('API key of an operator').fill(key);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByText('Venues: no answer overdue').waitFor();
  const session = await page.context().newCDPSession(page);
  for (let round = 0; round < TURN_ROUNDS; round += 1) {
    for (const name of PAGES) {
      await page.waitForTimeout(PAUSE_MS);
      const [shownMs, completeMs, kb] = await visit(page, name);
      const times = pages.get(name) ?? { shown: [], complete: [], first: [], sizes: [] };
      pages.set(name, times);
      times.shown.push(shownMs);
      times.sizes.push(kb);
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
    return [
      name,
      ...kinds.map((kind) => spreadText(times[kind]) + ratio(kind)),
      Math.max(...times.sizes).toFixed(0),
    ];
  });
  console.log(`${heading('npm run bench -- console')} ${ACCOUNTS} accounts, ${ROUNDS} rounds.\n`);
  console.log(
    table(
      ['page', 'shown after, ms', 'with all data, ms', 'on the first visit, ms', 'largest answer, kB'],
      rows,
    ),
  );
  console.log(`\nmemory after a round, MB: ${spreadText(memoryMb)}`);
}

runBenchmark(async (defer) => {
  const rig = await startRig(defer, await startServers(defer));
  // Its feed lacks the accounts' symbols, so it would find all levels unknown.
  await rig.services.get('order-worker')?.stop();
  await growOrders(rig.pool, 0, ORDERS);
  await addClients(rig.pool, ACCOUNTS);
  await openOrders(rig.pool);
  // order-worker would have numbered their events as they came. The console would do it during the measurement.
  await rig.pool.query('select number_events($1::integer)', [2 * ORDERS]);
  await rig.pool.query('vacuum analyze order_events');
  const own = await startConsole(defer, rig, packageRoot());
  const other =
    given.against === undefined ? undefined : await startConsole(defer, rig, resolve(given.against));
  const { key } = await createApiKey(rig.pool, 'ops', 'operator', { mayMoveMoney: true });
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

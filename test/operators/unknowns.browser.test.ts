import { readFileSync } from 'node:fs';
import type { Page, Request } from 'playwright-core';
import { createApiKey } from '../../src/db/operators/api-keys';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { ID_PAGES } from '../../src/domain/console-paths';
import { anInstrument, FULL, FundedAccount, openMarket } from '../money/funded-account';
import { aFee, deliverMovements } from '../money/movements';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { freeTestPort } from '../support/ports';
import type { ServiceProcess } from '../support/service-process';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { startTcpRelay, type TcpRelay } from '../support/tcp-relay';
import { waitFor } from '../support/wait-for';
import { openConsole, type OpenConsole } from './open-console';

/** No page says what it doesn't know: without an answer, a page shows only what it also shows with it, or says that it doesn't know. */

const SERVERS = ['DATABASE_URL', 'TEMPORAL_ADDRESS', 'KAFKA_BROKERS', 'QUOTE_GATE_URL'] as const;
const DOUBT = /Loading|unknown|no price|no answer( in time)?$|does not answer|# (s|min) ago/i;

/** Every route of the console, so that a new page is tested without being listed here. */
const ROUTES = [
  ...Array.from(
    readFileSync('src/console/frame/routes.tsx', 'utf8').matchAll(/<Route path="([^"]+)"/g),
    ([, route]) => route!,
  ),
  ...Object.values(ID_PAGES),
];
const names: Record<string, string> = {
  ...{ accountId: 'nobody', clientOrderId: 'filled', symbol: SYMBOL, currency: 'USD' },
  ...{ executionRef: 'q1', day: new Date().toISOString().slice(0, 10) },
};
const paths = (): string[] => [
  ...ROUTES.map((route) => route.replaceAll(/:(\w+)/g, (_, name: string) => names[name] ?? 'none')),
  `/orders/${names['accountId']}/filled?as=records`,
  '/positions?by=account',
];

let system: TestSystem;
let served: ServiceProcess;
let opened: OpenConsole | undefined;
const relays = new Map<(typeof SERVERS)[number], TcpRelay>();
const pending = new Set<Request>();
const crashes: string[] = [];

beforeAll(async () => {
  system = await startSystem({
    services: ['quote-health'],
    env: { CONSOLE_PORT: String(await freeTestPort()) },
  });
  const env: Record<string, string> = {
    DATABASE_CONNECT_TIMEOUT_MS: '4000',
    TEMPORAL_RPC_TIMEOUT_MS: '4000',
  };
  for (const name of SERVERS) {
    const address = system.env[name]!;
    const port = /:(\d+)(?=\/|$)/.exec(address)![1]!;
    const relay = await startTcpRelay(Number(port));
    relays.set(name, relay);
    env[name] = address.replace(`:${port}`, `:${relay.port}`);
  }
  served = await system.start('console', env);
});
afterAll(async () => {
  await opened?.close();
  await system.stop();
  await Promise.all([...relays.values()].map((relay) => relay.stop()));
});
afterEach(() => {
  expect(crashes.splice(0)).toEqual([]);
});

async function desk(): Promise<OpenConsole> {
  if (opened !== undefined) return opened;
  opened = await openConsole(system);
  const { page } = opened;
  page.on('pageerror', ({ message }) => crashes.push(message));
  page.on('request', (request) => pending.add(request));
  page.on('requestfinished', (request) => pending.delete(request));
  page.on('requestfailed', (request) => pending.delete(request));
  return opened;
}

const NEXT_FRAME = 'new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))';

/** The texts of the header and the page. Figures are only told apart by being zero or not, because prices and times move. */
const TEXTS = `(async () => {
  await ${NEXT_FRAME};
  const parts = [...document.querySelectorAll('.states, main')];
  // These name what is wrong, or change with each quote.
  const skipped = [...document.querySelectorAll('.task, [aria-label=Components], figcaption, time')];
  for (const part of skipped) part.style.display = 'none';
  const text = parts.map(({ innerText }) => innerText).join('\\n');
  for (const part of skipped) part.style.display = '';
  return text;
})()`;

async function textsOf(page: Page): Promise<string[]> {
  return (await page.evaluate<string>(TEXTS))
    .replaceAll(/[\d,.]*[1-9][\d,.]*/g, '#')
    .replaceAll(/# (ms|s|min( # s)?)\b(?! ago)/g, '#')
    .split(/[\n\t]| · | (?=no quote)/)
    .map((text) => text.trim())
    .filter((text) => text !== '');
}

/** Loads the console anew, and reads each page when it awaits no answer. Between two requests, a page may still be loading then. */
async function readPages(unanswered = /^$/, wanted = paths()): Promise<Map<string, string[]>> {
  const { page } = await desk();
  const isAwaited = (request: Request): boolean =>
    !request.url().includes('/v1/operator/events') && !unanswered.test(new URL(request.url()).pathname);
  const isQuiet = (): boolean => ![...pending].some(isAwaited);
  pending.clear();
  await page.goto('/nowhere');
  await page.getByRole('navigation').waitFor();
  const found = new Map<string, string[]>();
  for (const path of wanted) {
    await page.evaluate(`history.pushState(null, '', ${JSON.stringify(path)})`);
    // A page may ask for more in the frame after an answer, so two frames in a row must be quiet.
    await waitFor(`the answers for ${path}`, async () => {
      if (!isQuiet()) return false;
      await page.evaluate(NEXT_FRAME);
      if (!isQuiet()) return false;
      found.set(path, await textsOf(page));
      return isQuiet();
    });
  }
  return found;
}

let truth = new Map<string, string[]>();

function untruthsIn(found: ReadonlyMap<string, string[]>): string[] {
  return [...found].flatMap(([path, texts]) =>
    texts
      .filter((text) => !truth.get(path)!.includes(text) && !DOUBT.test(text))
      .map((text) => `${path}: ${text}`),
  );
}

/** Only the pages that were incomplete are read again. */
async function readCompletePages(): Promise<Map<string, string[]>> {
  const complete = new Map<string, string[]>();
  const missing = (): string[] => paths().filter((path) => !complete.has(path));
  return waitFor('all pages to be complete', async () => {
    for (const [path, texts] of await readPages(undefined, missing())) {
      if (!texts.some((text) => /^Loading|: unknown$|does not answer/.test(text))) complete.set(path, texts);
    }
    return missing().length === 0 && complete;
  });
}

testWithBrowser('without any data, every page says so', async () => {
  await createApiKey(system.database.pool, 'nobody');
  const found = await readCompletePages();
  expect(
    [...found.values()].flat().filter((text) => /NaN|undefined|null|Invalid|all the time/.test(text)),
  ).toEqual([]);
  expect(found.get('/')).toEqual(expect.arrayContaining(['No order is open.', '0 orders']));
  expect(found.get('/fills')).toContain('No fill matches.');
  expect(found.get('/accounts/nobody/statement')).toContain(
    'The account held nothing, and nothing was booked.',
  );
});

testWithBrowser('with data, no page lacks anything', async () => {
  const { pool } = system.database;
  await openMarket(pool);
  await importInstruments(pool, [anInstrument(SYMBOL, FULL)], TESTER);
  const account = await FundedAccount.open(pool);
  const { accountId } = account;
  names['accountId'] = accountId;
  await account.transfer('DEPOSIT', '10000');
  const order = await anAcceptedOrder(pool, { accountId, clientOrderId: 'filled', quantity: '100' });
  const fill = { quantity: '40', price: '2', executionId: accountId, executedAt: new Date().toISOString() };
  await applyTo(pool, order, anExecutionOf(order, 'FILL', fill));
  await deliverMovements(pool, [aFee(accountId), aFee(accountId, { amount: '-9' })]);
  await changeTradingRule(pool, { accountId, state: 'REDUCE_ONLY', reason: 'margin' }, 'ann');
  truth = await readCompletePages();
  expect(truth.get('/positions')).toContain('−# USD');
});

/** Reads in one line don't hide each other. */
testWithBrowser.each([
  '.*',
  'overview|order-count|positions|runs|messages|unresolved',
  'profits|trading-rules|accounts|fills|quotes/closures|risks|income',
  'quotes|quotes/minutes|venues|open-days|sources|nights|exposure',
])('while %s is loading, no page says more than it knows', async (operations) => {
  const { page } = await desk();
  const withheld = new RegExp(`^/v1/operator/(?!session)(orders/.*/)?(${operations})$`);
  await page.route(
    ({ pathname }) => withheld.test(pathname),
    () => undefined,
  );
  const found = await readPages(withheld);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
  expect(untruthsIn(found)).toEqual([]);
  expect([...found.values()].flat()).toContain('Loading');
});

testWithBrowser(
  'without the overview and the lights, the cards keep their names and the lights are grey',
  async () => {
    const { page, open, see } = await desk();
    await page.route(/\/(overview|lights)$/, (route) => route.abort());
    await open('/');
    await see('There was no answer in time');
    for (const name of ['Needs attention', 'The last hour'])
      await page.getByRole('heading', { name }).waitFor();
    for (const hasText of ['Venues', 'Executions']) await page.locator('.dot.unknown', { hasText }).waitFor();
    await page.unrouteAll();
  },
);

testWithBrowser(
  'a list that is too long is an error, and its beginning is not taken for the whole',
  async () => {
    const { page, open, see } = await desk();
    await open('/positions');
    // Hundreds of pages through the browser's routing would take too long.
    await page.evaluate(`{
  const original = fetch;
  window.fetch = async (url, ...rest) =>
    String(url.url ?? url).includes('/v1/operator/positions?') ? Response.json({ positions: [], nextCursor: 'more' }) : original(url, ...rest);
}`);
    await see(/^This list has more than 0 rows; read it through the API/);
    await page.reload();
  },
);

testWithBrowser.each([
  ['QUOTE_GATE_URL', '/quotes', 'The quote gate does not answer'],
  ['TEMPORAL_ADDRESS', '/orders/ACCOUNT/filled', 'Temporal does not answer'],
  ['KAFKA_BROKERS', '/', 'Fill-bridge'],
] as const)('without the server of %s, the pages work and say what they lack', async (server, path, text) => {
  const { page, open, see } = await desk();
  relays.get(server)!.turn('off');
  // The checks of the overview wait for the server, and Temporal's client tries again.
  const found = await readPages(/\/(overview|lights|runs)$/);
  expect(untruthsIn(found)).toEqual([]);
  await open('/positions');
  await page.getByRole('cell', { name: SYMBOL, exact: true }).waitFor();
  await open(path.replace('ACCOUNT', names['accountId']!));
  await see(text);
  if (server === 'KAFKA_BROKERS') await page.locator('.dot.unknown', { hasText: 'Executions' }).waitFor();
  relays.get(server)!.turn('on');
});

testWithBrowser('a Temporal that is frozen is named once', async () => {
  const { page, open, see } = await desk();
  relays.get('TEMPORAL_ADDRESS')!.turn('silent');
  await open('/');
  await page.locator('.task', { hasText: /^Temporal does not answer.*schedules/ }).waitFor();
  await open('/system');
  await see(/^Temporal does not answer$/);
  relays.get('TEMPORAL_ADDRESS')!.turn('on');
});

testWithBrowser('a database that is down is named on every page, and nobody is signed out', async () => {
  const { page, open, see } = await desk();
  const database = relays.get('DATABASE_URL')!;
  await open('/positions');
  await see('Total realised P&L');
  database.turn('off');
  await see(/^The database does not answer\. No update for/);
  const found = new Map<string, string[]>();
  for (const path of paths()) {
    await page.evaluate(`history.pushState(null, '', ${JSON.stringify(path)})`);
    found.set(path, await textsOf(page));
    expect(await page.locator('main.old .banner').first().innerText()).toContain(
      'The database does not answer',
    );
  }
  expect(untruthsIn(found)).toEqual([]);
  database.turn('silent');
  await open('/positions');
  await see('The database does not answer');
  expect(await page.getByLabel('API key').count()).toBe(0);
  database.turn('on');
  await see('Total realised P&L');
});

/** It comes late, because its orders change the pages. */
testWithBrowser('the header says while new orders are refused because fills are late', async () => {
  const { pool } = system.database;
  const { open, page } = await desk();
  const { accountId } = (await anAcceptedOrder(pool)).request;
  await pool.query(`insert into venues (name) values ('late')`);
  await pool.query(`insert into booking_heartbeats values ('late', now() - interval '10 s')`);
  for (let order = 0; order < 50; order += 1) await anAcceptedOrder(pool, { accountId });
  await pool.query(`update orders set venue = 'late', routed_by = 'request' where account_id = $1`, [
    accountId,
  ]);
  await open('/');
  const light = page.locator('.dot.warn', { hasText: `New orders refused for ${accountId}` });
  await light.waitFor();
  await pool.query(
    `update orders set venue = null, routed_by = null, status = 'CANCELLED' where account_id = $1`,
    [accountId],
  );
  await pool.query(
    `delete from booking_heartbeats where venue = 'late'; delete from venues where name = 'late'`,
  );
  await light.waitFor({ state: 'detached' });
});

testWithBrowser('a console that is down is named, too', async () => {
  const { page, see } = await desk();
  await served.stop();
  await see(/^The console does not answer\. No update for/);
  expect(await page.getByLabel('API key').count()).toBe(0);
});

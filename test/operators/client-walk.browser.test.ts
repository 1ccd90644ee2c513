import { randomUUID } from 'node:crypto';
import type { Route } from 'playwright-core';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { createApiKey, listApiKeys } from '../../src/db/operators/api-keys';
import { listPlans, setPlan } from '../../src/db/plans/plans';
import { importInstruments } from '../../src/db/trading/instruments';
import { INSTRUMENTS } from '../margin/market';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { findViolations } from './axe';
import { openConsole, WIDE, type OpenConsole } from './open-console';

/** The life of a retail client, from the console alone. The test plays the feed and the venue, and each step needs those before it. */

const NAME = '=Birch & <b>Partners</b>';

let system: TestSystem;
let opened: OpenConsole | undefined;
const faults: string[] = [];

beforeAll(async () => {
  system = await startSystem({
    services: ['order-worker', 'fill-bridge', 'quote-health', 'console'],
    symbols: { [SYMBOL]: 1.1 },
    env: {
      CONSOLE_PORT: String(await freeTestPort()),
      FIRM_NAME: 'Harbour Markets',
      // One quote stands for several tests.
      QUOTE_MAX_SOURCE_AGE_MS: '600000',
    },
  });
  quote(1.1);
  await importInstruments(system.database.pool, [INSTRUMENTS[0]!], TESTER);
  await system.database.pool.query(`
    insert into quote_minutes (symbol, minute, bid, ask, lowest_bid, highest_ask, closures)
    select 'EURUSD', date_trunc('minute', now()) - n * interval '1 minute', p, p, p, p, '[]'
    from generate_series(2, 30) n, lateral (select 1.1 + n * n % 7 / 2000.0 as p) price`);
});
afterAll(() => Promise.all([opened?.close(), system.stop()]));
afterEach(() => {
  expect(faults.splice(0)).toEqual([]);
});

function quote(price: number): void {
  system.feed.setMode('heartbeats');
  system.feed.setPrice(SYMBOL, price);
  system.feed.snapshot();
}

/** Reports about the order whose id ends like this, once the venue has it. */
async function report(end: string, type: ExecutionEvent['type'], more: Partial<ExecutionEvent> = {}) {
  const { accountId, clientOrderId, symbol, side } = await waitFor('the order', () =>
    system.venue.newOrders().find((order) => order.clientOrderId.endsWith(end)),
  );
  const origin = { source: 'TEST', executionId: randomUUID(), executedAt: new Date().toISOString() };
  await system.venue.report({ ...origin, type, accountId, clientOrderId, symbol, side, ...more });
  return clientOrderId;
}

/** Runs axe on a dark phone and a light desktop. Neither may scroll sideways. */
async function examine(place: string): Promise<void> {
  const { page } = opened!;
  await page.locator('.known.missing').first().waitFor({ state: 'detached' });
  const part = `document.querySelector('[role=dialog]') ?? document.querySelector('main')`;
  for (const [width, colorScheme] of [
    [390, 'dark'],
    [WIDE.width, 'light'],
  ] as const) {
    await page.setViewportSize({ ...WIDE, width });
    await page.emulateMedia({ colorScheme });
    const found = await findViolations(page, part);
    if (await page.evaluate(`(${part}).scrollWidth > (${part}).clientWidth`)) found.push('too wide');
    faults.push(...found.map((fault) => `${place} at ${width}: ${fault}`));
  }
}

async function print(): Promise<{ text: string; pages: number }> {
  const { page } = opened!;
  await page.emulateMedia({ media: 'print' });
  const text = await page.locator('body').innerText();
  await page.emulateMedia({ media: null });
  const pdf = await page.pdf({ preferCSSPageSize: true });
  return { text, pages: pdf.toString('latin1').match(/\/Type \/Page\b/g)!.length };
}

const follow = (name: string | RegExp) => opened!.page.getByRole('link', { name }).first().click();

testWithBrowser('an operator makes a retail plan the default', async () => {
  opened = await openConsole(system);
  const { page, begin, finish, see } = opened;
  page.on('pageerror', ({ message }) => faults.push(message));
  page.on('request', (request) => {
    const isWhole = /operator\/(accounts|api-keys|commissions|trading-rules)$/.test(request.url());
    if (isWhole && request.method() === 'GET') faults.push(`downloads all of ${request.url()}`);
  });
  await follow('Plans');
  await see('There is no default');
  for (const [name, fields] of [
    ['New plan', { Name: 'retail', 'Margin in': 'USD', Conversion: '0.5' }],
    ['Set margin', { 'Rate floor': '5%' }],
    ['Set limits', { 'Max open orders': '500' }],
    ['Change terms', { 'Negative balance': 'write-off' }],
    ['Set commission', { 'Per unit': '0.0001', Currency: 'usd' }],
    ['Choose the default', { Plan: 'retail' }],
  ] as const) {
    await begin(name, fields);
    await finish();
  }
  await see('New accounts join retail');
  await see('max open orders 500');
  await see('written off');
  await examine('plans');
  await setPlan(system.database.pool, { plan: 'retail', negativeBalance: null, reason: 'by hand' }, 'bob');
});

testWithBrowser(
  'one form takes on a client, once, although answers are lost and its id is taken',
  async () => {
    const { page, dialog, begin, submit, finish, see } = opened!;
    await follow('Clients');
    await begin('New client', {
      Name: NAME,
      Account: 'ops',
      'First deposit': '12,035.00',
      Reference: 'wire-1',
    });
    await examine('new client');
    await submit();
    await see('ops exists already');
    // A colleague opens the account after a refused attempt.
    await dialog.getByLabel('Account id').fill('alder');
    await page.route('**/accounts', (route) => route.continue({ postData: '{}' }), { times: 1 });
    await Promise.all([page.waitForResponse('**/accounts'), submit()]);
    await createApiKey(system.database.pool, 'alder');
    await submit();
    await see('The account alder exists already');
    await dialog.getByLabel('Account id').fill('birch');
    const loseAnswer = (url: string) =>
      page.route(url, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await loseAnswer('**/accounts');
    await loseAnswer('**/transfers');
    await loseAnswer('**/api-keys');
    await finish();
    const shown = (await page.locator('.secret').innerText()).split('_')[1];
    expect(await listApiKeys(system.database.pool, 'birch')).toMatchObject([
      { revokedAt: expect.anything() as Date },
      { keyId: shown, revokedAt: null },
    ]);
    await page.getByRole('button', { name: 'I have stored it' }).click();
    await page.getByRole('heading', { name: NAME }).waitFor();
    await begin('Charge', { Amount: '15', Reference: 'wire-fee' });
    await see('from 12,035.00 to 12,020.00');
    await finish();
  },
);

testWithBrowser('a dealer trades for it, and sees where the close-out comes', async () => {
  const { page, begin, finish, see } = opened!;
  await begin('New order', {
    Kind: 'Bracket',
    Symbol: SYMBOL,
    Side: 'Buy',
    Quantity: '200k',
    'Stop loss': '1.02',
  });
  // The equity of 12,020, less half of the 11,020 that the order requires.
  await see('about −6,510.00 USD');
  await page.keyboard.press('Escape');
  await begin('New order', { Symbol: SYMBOL, Side: 'Buy', Quantity: '200k' });
  await see('11,020.00 USD');
  await finish();
  await report('', 'FILL', { quantity: '200000', price: '1.1' });
  await see('Timeline');
  await follow(/^birch$/);
  await see(/109\s%/);
  // The first position would lose, too, so the loss at this stop says nothing about the close-out.
  await begin('New order', {
    Kind: 'Bracket',
    Symbol: SYMBOL,
    Side: 'Buy',
    Quantity: '1k',
    'Stop loss': '1.02',
  });
  await see('from 200,000 to 201,000');
  await see('Margin required');
  expect(await page.getByText('Loss at the close-out').count()).toBe(0);
  await page.keyboard.press('Escape');
  await begin('Withdraw', { Amount: '5000' });
  await see('That exceeds the 1,000.00 USD that can be withdrawn');
  await page.keyboard.press('Escape');
  await follow(SYMBOL);
  await begin('Protect', { 'Stop loss': '1.02' });
  await see('The close-out would come before this stop');
  await finish();
  await report(':sl:1', 'NEW');
});

testWithBrowser('its margin call shows itself, and its close-out is explained on one page', async () => {
  const { page, see } = opened!;
  await follow('Now');
  quote(1.08);
  // 10,800 × 105 % − 8,000
  await page.locator('.task', { hasText: /^Margin call.*a deposit of 3,340.00 USD ends/ }).click();
  await see('At these prices, a deposit of 3,340.00 USD ends the call');
  // 12,000 + 200,000 × (p − 1.1) = 200,000 × p × 2.5 %
  await page.getByRole('row', { name: '1.02000 1.06667' }).waitFor();
  await see(/74\s%/);
  await examine('client');
  await follow('Clients');
  await page.getByRole('row', { name: `birch ${NAME} retail Margin call 8,000.00 USD` }).waitFor();
  await examine('clients');
  await follow(/^Margin/);
  await examine('margin');
  await follow('birch');

  quote(1.06);
  await system.venue.awaitCommand(system.venue.newOrders().at(-1)!.clientOrderId, 'CANCEL');
  await report(':sl:1', 'CANCELLED', { cumulativeQuantity: '0' });
  await report('close-out:EURUSD:1', 'FILL', { quantity: '200000', price: '1.03' });
  await follow('Close-out of 200,000 EURUSD');
  await see(/Sold 200,000 at 1\.03000\. At .*, the equity was −2,020\.00 USD/);
  await see('afterwards: In debt');
  await examine('close-out');
  await page.locator('.close-out canvas').first().waitFor();
  const { text, pages } = await print();
  for (const part of [
    `${NAME}, account birch`,
    'the equity of 4,000.00 USD was below the maintenance margin of 5,300.00 USD',
    'the equity of 8,000.00 USD was below the initial margin of 10,800.00 USD',
    /Close-out level reached\s+At .* UTC, with an equity of 4,000\.00 USD/,
    'EURUSD was the only position',
    /Sell 200,000 EURUSD .*1\.02000: cancelled/,
  ])
    expect(text).toMatch(part);
  expect([pages, text.includes('Timeline')]).toEqual([1, false]);
});

testWithBrowser('search finds its name, its debt is written off, and its statement prints', async () => {
  const { page, begin, finish, see } = opened!;
  await page.keyboard.press('/');
  await page.getByRole('combobox').fill('partners');
  await page.getByRole('option', { name: NAME }).click();
  await page.getByRole('heading', { name: 'In debt' }).waitFor();
  await begin('Write off');
  await see('from −2,020.00 to 0.00');
  await examine('write-off');
  await finish();
  await page.getByRole('button', { name: 'Write off' }).waitFor({ state: 'hidden' });
  for (const result of ['data-fee was booked at', 'data-fee was booked before']) {
    await begin('Charge', { Amount: '20', Currency: 'EUR', Reference: 'data-fee' });
    await finish();
    await see(result);
    await follow('Firm');
    await follow(/^birch$/);
  }
  await begin('Write off');
  await see('Credits 20.00 EUR to birch');
  await finish();
  await follow('Statements');
  await page.getByRole('row', { name: '2,020.00 0.00 USD write-off' }).waitFor();
  await examine('statement');
  const isNarrow = '(table) => table.offsetWidth < table.parentElement.clientWidth - 1';
  expect(await page.evaluate(`[...document.querySelectorAll('.paper table')].some(${isNarrow})`)).toBe(false);
  expect((await print()).text).toContain(`${NAME}, account birch`);
});

testWithBrowser("the lists have its name, and the commissions its plan's schedule", async () => {
  const { page, open } = opened!;
  for (const path of ['/orders', '/balances', '/days', '/commissions']) {
    await open(path);
    await page
      .getByRole('cell', { name: `birch ${NAME}` })
      .first()
      .waitFor();
  }
  await page.getByRole('row', { name: 'plan retail, all symbols 0.0001 a unit, in USD' }).waitFor();
});

/** Waits until the open dialog has read its values. */
const started = () => opened!.dialog.locator('[name=start][aria-busy=false]').waitFor({ state: 'attached' });

testWithBrowser("saving one fee keeps a colleague's change of the plan", async () => {
  const { dialog, begin, submit, finish } = opened!;
  const { pool } = system.database;
  await follow('Plans');
  await begin('Change terms', { Conversion: '0.6' });
  await started();
  await setPlan(pool, { plan: 'retail', closeOut: false, reason: 'a wrong feed' }, 'bob');
  await submit();
  await dialog.getByRole('status').getByText('Close-out: on → off').waitFor();
  expect(await dialog.getByLabel(/^Close-out/).inputValue()).toBe('off');
  await examine('changed meanwhile');
  await finish();
  const [plan] = await listPlans(pool, 'retail');
  expect([plan?.convert, plan?.closeOut]).toEqual(['0.6', undefined]);
});

testWithBrowser('its own minimum commission keeps the rate of its plan', async () => {
  const { open, begin, finish, see } = opened!;
  await open('/accounts/birch');
  await begin('Set commission', { Minimum: '2' });
  await started();
  await finish();
  await see('0.0001 a unit, at least 2, in USD');
});

testWithBrowser("its name, its plan's terms and its plan are changed", async () => {
  const { page, open, begin, finish, see } = opened!;
  await follow('Plans');
  await begin('Change terms', { Conversion: '0.75' });
  await see('Changes retail and its 1 account');
  await finish();
  await open('/accounts/birch');
  await see(/0\.75\s%/);
  await begin('Rename', { Name: 'Birch Ltd' });
  await finish();
  await page.getByRole('heading', { name: 'Birch Ltd' }).waitFor();
  await begin('Change plan', { Plan: 'unchecked' });
  await finish();
  await see('Plan unchecked');
});

testWithBrowser('a closed account that is charged shows on Now, and can be reopened', async () => {
  const { page, open, begin, finish } = opened!;
  await open('/accounts/alder');
  await begin('Close account');
  await finish();
  await page.locator('.badge', { hasText: 'Closed' }).waitFor();
  await begin('Charge', { Amount: '7', Currency: 'USD', Reference: 'late-fee' });
  await finish();
  await open('/');
  await page.getByRole('link', { name: /^A closed account holds something.*-7 USD/ }).click();
  await begin('Reopen account');
  await finish();
  await page.getByRole('button', { name: 'Close account' }).waitFor();
});

testWithBrowser('closing a day for all shows its progress, and can be run again', async () => {
  const { page, dialog, open, begin, submit, see } = opened!;
  await system.database.pool.query(
    `insert into positions (account_id, symbol, quantity) values ('cedar', 'EURUSD', 0)`,
  );
  const held: Route[] = [];
  await page.route('**/days/*/*/close', (route) => held.push(route));
  const requestOf = async (accountId: string) => {
    // A request that is held for long is sent again.
    const route = await waitFor('the next request', () => held.splice(0).at(-1));
    expect(route.request().url()).toContain(`/${accountId}/`);
    return route;
  };
  // An order that gets `attention` meanwhile would change the question.
  await page.route('**/unresolved', (route) => route.fulfill({ json: { accounts: [] } }));
  await open('/days?day=2026-03-13');
  await begin('Close for all accounts');
  await submit();
  await see('Close it?');
  await submit();
  await see('0 of 3 done');
  await (await requestOf('alder')).continue();
  await (await requestOf('birch')).continue({ postData: '{}' });
  await see('1 of 3 done, 1 refused');
  await (await requestOf('cedar')).continue();
  await see('It was refused for birch: ');
  await examine('closing');
  await submit();
  await see('Close it?');
  await submit();
  await (await requestOf('birch')).continue();
  await page.getByRole('row', { name: 'birch Birch Ltd closed by ops' }).waitFor();
  await dialog.waitFor({ state: 'detached' });
});

testWithBrowser('a new price keeps the quantity that the client has cut meanwhile', async () => {
  const { page, dialog, open, begin, submit, finish } = opened!;
  const { pool } = system.database;
  const order = { accountId: 'birch', clientOrderId: 'cut', symbol: SYMBOL, side: 'buy', type: 'limit' };
  quote(1.1);
  await waitFor('the order', async () => {
    const data = { ...order, quantity: '10000', limitPrice: '1.08', timeInForce: 'day', reason: 'by phone' };
    return (
      await page.request.post('/v1/operator/orders', { headers: { 'x-tekil-console': '1' }, data })
    ).ok();
  });
  await report('cut', 'NEW');
  await open('/orders/birch/cut');
  await begin('Change', { Limit: '1.09' });
  await pool.query(`update orders set quantity = 1000 where client_order_id = 'cut'`);
  await submit();
  await dialog.getByRole('status').getByText('Quantity: 10,000 → 1,000').waitFor();
  await finish();
  const { rows } = await pool.query(`
    select quantity, sent_quantity::integer, sent_limit_price::float from order_replacements
    where client_order_id = 'cut' and attempt is not null`);
  expect(rows).toEqual([{ quantity: null, sent_quantity: 1000, sent_limit_price: 1.09 }]);
});

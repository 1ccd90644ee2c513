import { randomUUID } from 'node:crypto';
import type { Locator } from 'playwright-core';
import { Tekil } from '../../src/client/tekil';
import { instrumentLine } from '../../src/contracts/instruments';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import type { Side } from '../../src/domain/order';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../src/domain/trading-day';
import { QuoteRecorder } from '../../src/services/shared/quote-recorder';
import { applyRuleChange } from '../../src/db/trading/trading-rules';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { freeTestPort } from '../support/ports';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, SYMBOL, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { openConsole, WIDE, type OpenConsole } from './open-console';

/** Some hours from now, and never midnight in UTC. */
const END_HOUR = (new Date().getUTCHours() + 6) % 24;
const DAY_END = { minuteOfDay: END_HOUR * 60 + 30, timeZone: 'UTC' };
const TODAY = tradingDayOf(Date.now(), DAY_END);
const YESTERDAY = nextDay(TODAY, -1);
const LATE_YESTERDAY = new Date(startOfTradingDay(TODAY, DAY_END) - 60_000).toISOString();

let system: TestSystem;
let gate: ServiceProcess;
let opened: OpenConsole | undefined;

beforeAll(async () => {
  const env = {
    CONSOLE_PORT: String(await freeTestPort()),
    TRADING_DAY_END: `${String(END_HOUR).padStart(2, '0')}:30 UTC`,
    ORDER_ACCEPT_WINDOW_MS: '120000',
  };
  system = await startSystem({ services: ['order-api', 'fill-bridge', 'order-worker', 'console'], env });
  gate = await system.start('quote-health');
  await system.awaitGate('open');
  const instrument = instrumentLine.parse({
    ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.00001' },
    ...{ minQuantity: '1', maxQuantity: '10000000', stopOrders: 'stop' },
  });
  await importInstruments(system.database.pool, [instrument], TESTER);
});
afterAll(async () => {
  await opened?.close();
  await system.stop();
});

async function visit(path: string, viewport = WIDE): Promise<OpenConsole> {
  opened ??= await openConsole(system);
  await opened.page.setViewportSize(viewport);
  await opened.open(path);
  return opened;
}

async function trade(accountId: string, side: Side, price: string, executedAt = new Date().toISOString()) {
  const order = await anAcceptedOrder(system.database.pool, { accountId, side, quantity: '100000' });
  const fill = anExecutionOf(order, 'FILL', { quantity: '100000', price, executedAt });
  await applyTo(system.database.pool, order, fill);
  return fill;
}

/** A position of 100,000 with a protective stop on this side. */
async function aProtectedPosition(side: Side, stopPrice: string) {
  const client = await system.client();
  const { accountId } = client;
  await trade(accountId, side === 'buy' ? 'sell' : 'buy', '1.08');
  const stop = { clientOrderId: `stop-${accountId}`, side };
  expect((await client.submit(aBody({ ...stop, quantity: '100000', stopPrice }))).status).toBe(201);
  const report = () => ({ ...stop, accountId, executionId: randomUUID() });
  await system.venue.report(anAcknowledgement(report()));
  return { client, accountId, stopId: stop.clientOrderId, report };
}

async function rightEdgeOf(part: Locator): Promise<number> {
  const box = await part.boundingBox();
  return box === null ? Infinity : box.x + box.width;
}

testWithBrowser('a stop with a decimal comma gets a preview and a question, and is not sent', async () => {
  const { accountId, stopId } = await aProtectedPosition('sell', '1.05');
  const { begin, see, submit, finish, dialog } = await visit(`/orders/${accountId}/${stopId}`);
  await see('At the venue');
  await begin('Change', { 'Stop price': '1,075' });
  await see('from 100,000 to 0. The market is beyond the stop price');
  await submit();
  await see('“1,075” is read as 1075, not as 1.075. The stop price 1075 is more than 10 % from the market.');
  await dialog.getByLabel('Stop price').fill('0,125');
  await submit();
  await see('“0,125” is not a number');
  await dialog.getByLabel('Stop price').fill('1.04');
  await finish();
  expect(await system.venue.awaitCommand(stopId, 'REPLACE')).toMatchObject({ stopPrice: '1.04' });
  await visit('/orders');
  await begin('New order', { Quantity: '0,125' });
  await see('Quantity: “0,125” is not a number');
});

testWithBrowser('a margin call names the stop in the way, cancels it and closes the position', async () => {
  const { accountId, stopId, report } = await aProtectedPosition('buy', '1.15');
  await changeTradingRule(system.database.pool, { accountId, state: 'HALTED', reason: 'margin' }, 'ann');
  const { begin, see, submit, dialog } = await visit(`/positions/${accountId}/${SYMBOL}`);
  const cancel = dialog.getByLabel(`First cancel ${stopId}`);
  await begin('Close position');
  await see('first allow reducing orders');
  await cancel.check();
  await submit();
  await see('Nothing was cancelled');
  await changeTradingRule(system.database.pool, { accountId, state: 'REDUCE_ONLY', reason: 'margin' }, 'ann');
  await see('its open orders on this side count first');
  await cancel.uncheck();
  await submit();
  await see(`cancel them first: ${stopId} (buy stop)`);
  expect(system.venue.commands(stopId)).not.toContain('CANCEL');
  await cancel.check();
  await submit();
  await system.venue.awaitCommand(stopId, 'CANCEL');
  await system.venue.report(anAcknowledgement({ ...report(), type: 'CANCELLED' }));
  await see('Sent by ops');
  await see(`Buy 100,000 ${SYMBOL}`);
});

testWithBrowser('no closing order is sent if the stop trades while it is being cancelled', async () => {
  const { client, accountId, stopId, report } = await aProtectedPosition('sell', '1.05');
  const { begin, see, submit, dialog } = await visit(`/positions/${accountId}/${SYMBOL}`);
  await begin('Close position');
  await dialog.getByLabel(`First cancel ${stopId}`).check();
  await submit();
  await system.venue.awaitCommand(stopId, 'CANCEL');
  await dialog.getByRole('button', { name: 'Back' }).click();
  await dialog.waitFor({ state: 'detached' });
  await system.venue.report(
    anEvent({ ...report(), quantity: '40000' }),
    anAcknowledgement({ ...report(), type: 'CANCELLED' }),
  );
  await see('Close position: the position has changed to 60,000, so no closing order was sent');
  expect((await client.request('GET', '/v1/orders')).json['orders']).toHaveLength(2);
});

testWithBrowser('the client gets the reason of a halt, and only the desk its note', async () => {
  const client = await system.client();
  const { begin, finish, see } = await visit('/controls');
  await begin('Halt trading', {
    Whose: client.accountId,
    Reason: 'account under review',
    Internal: 'suspected fraud, do not resume',
  });
  await see('Reason (clients see it)');
  await finish('Halt?');
  await see('suspected fraud, do not resume');
  const { body } = await client.submit(aBody());
  expect(body).toContain('account under review');
  expect(body).not.toContain('fraud');
  await begin('Set state of main', { State: 'ACTIVE', Internal: 'credit line in doubt' });
  await finish('all accounts');
  await see('credit line in doubt');
});

testWithBrowser(
  'a late report counts on its trading day on every page, and the day closes for all',
  async () => {
    for (const accountId of ['late', 'later']) {
      await trade(accountId, 'buy', '1.08', LATE_YESTERDAY);
      await trade(accountId, 'sell', '1.083', LATE_YESTERDAY);
    }
    await trade('late', 'buy', '1.08');
    await trade('late', 'sell', '1.0801');
    for (const [day, profit] of [
      [YESTERDAY, '+300.00 USD'],
      [TODAY, '+10.00 USD'],
    ] as const) {
      const { page } = await visit(`/positions?accountId=late&day=${day}`);
      await page.locator('.sums section').first().getByText(profit).waitFor();
      await page.getByRole('link', { name: 'End of this day' }).click();
      await page.getByRole('region', { name: 'Day', exact: true }).getByText(profit).first().waitFor();
    }
    const { page, begin, finish, see } = await visit('/days');
    await page.getByRole('row', { name: `${YESTERDAY} 2` }).waitFor();
    await begin('Close for all accounts');
    await finish('cannot be opened again');
    await see('No ended day with trades is open');
    await page.getByRole('row', { name: 'later closed by ops' }).waitFor();
  },
);

testWithBrowser('a mistyped symbol is no outage, and a mistyped account gets a warning', async () => {
  const client = await system.client('cobalt');
  expect((await client.submit(aBody({ symbol: 'eurusd' }))).status).toBeGreaterThan(400);
  const recorder = new QuoteRecorder(system.database.pool, system.env['QUOTE_GATE_URL']!);
  for (const minutes of [30, 29]) await recorder.record(Date.now() - minutes * 60_000);
  const { page, see } = await visit('/quotes');
  await see(/The gate was open all the time|those that were refused/);
  expect(await page.locator('main').innerText()).not.toContain('eurusd');
  await visit('/orders?accountId=Cobalt');
  await see('did you mean cobalt?');
});

testWithBrowser(
  'a new client gets a key, limits, an instrument and one deposit, all in the audit log',
  async () => {
    const { page, dialog, begin, finish, submit, see } = await visit('/instruments');
    await begin('New instrument', {
      ...{ Symbol: 'ACME', Base: 'ACME', Quote: 'USD', Tick: '0.01', Lot: '1', Min: '1', Max: '10k' },
      ...{ Settlement: 'full', Money: '2' },
    });
    await finish();
    await page.getByRole('row', { name: 'ACME/USD 0.01 1 1 10,000 1 full' }).waitFor();
    await page.getByRole('link', { name: 'Accounts' }).click();
    await begin('New client', { Account: 'north' });
    await finish();
    const tekil = new Tekil({ url: system.apiUrl, apiKey: await dialog.locator('pre').innerText() });
    await page.getByRole('button', { name: 'I have stored it' }).click();
    await begin('Change trading state or limits', {
      Position: '5m',
      'Order notional': '20m',
      Currency: 'USD',
    });
    await finish();
    await see('order notional 20,000,000 USD, position 5,000,000');

    // The first answer is lost, and the operator enters the payment again after a reload.
    await page.route('**/transfers', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    for (const [preview, result] of [
      ['from 0 to 10,000', /^wire-1 was booked at/],
      ['wire-1 is already booked, so nothing will move', /^wire-1 was booked before.*Nothing has moved now/],
    ] as const) {
      await begin('Deposit', { Amount: '10k', Currency: 'usd', Reference: 'wire-1' });
      await see(preview);
      await finish();
      await see(result);
      await page.reload();
    }
    expect((await tekil.request('GET', '/v1/balances')).data?.balances).toMatchObject([{ balance: '10000' }]);

    await visit(`/orders?accountId=north&symbol=${SYMBOL}`);
    await begin('New order', { Side: 'buy', Quantity: '6,335,000' });
    await submit();
    await see('The limit on position is 5,000,000, and with this order it would be 6,335,000');
    await visit('/controls');
    for (const text of [
      'Position: none → 5000000',
      'of north, trade',
      'import instruments',
      'transfer money',
    ])
      await see(text);
  },
);

testWithBrowser('a withdrawal warns of missing funds, and a fraction of a cent gets a question', async () => {
  const { accountId } = await system.client();
  const { dialog, begin, finish, see } = await visit(`/accounts/${accountId}`);
  await begin('Deposit', { Amount: '10.005', Currency: 'USD', Reference: 'wire-2' });
  await finish('10.005 has more decimals than USD, which has 2');
  await begin('Withdraw', { Amount: '9000', Currency: 'USD', Reference: 'wire-3' });
  await see('That exceeds the 10.005 USD available');
  await dialog.getByLabel('Amount').fill('10.005');
  await see('from 10.005 to 0');
  await applyRuleChange(
    system.database.pool,
    { accountId, stopWithdrawals: 'always', reason: 'a test' },
    'ann',
  );
  await see('Withdrawals are stopped, so it will be refused');
});

testWithBrowser('the digits in which a statement differs are in view', async () => {
  const { source, executionId, clientOrderId, executedAt } = await trade('cobalt', 'buy', '1.08497');
  const content = `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt\n${executionId},cobalt,${clientOrderId},EURUSD,buy,100000,1.08400,${executedAt}`;
  const operator = await system.client('back-office', 'operator');
  expect(
    (await operator.request('POST', '/v1/operator/statements', { source, name: 'a.csv', content })).status,
  ).toBeLessThan(300);
  const { page } = await visit('/reconciliation');
  const table = page.getByRole('region', { name: 'Breaks' });
  for (const price of ['at 1.08400', 'at 1.08497'])
    expect(await rightEdgeOf(table.getByText(price))).toBeLessThan(await rightEdgeOf(table));
  for (const part of [table.getByRole('button', { name: 'Accept' }), table.locator('time')])
    expect(await rightEdgeOf(part)).toBeLessThan(await rightEdgeOf(table));
});

testWithBrowser('a phone keeps the current tab in view when the count of breaks appears', async () => {
  const { page } = await visit('/accounts', { width: 390, height: 844 });
  await page.route('**/overview', (route) => route.abort());
  await page.goto('/controls');
  const tab = page.locator('nav .here');
  const isInView = async () => (await rightEdgeOf(tab)) < 391;
  await waitFor('the tab to be in view', isInView);
  await page.unrouteAll();
  await page.getByRole('link', { name: /^Reconciliation ?\d/ }).waitFor();
  await waitFor('the tab to be in view again', isInView);
});

testWithBrowser('a phone shows the account of an order and all lights', async () => {
  await trade('mobile', 'buy', '1.08');
  const { page, see } = await visit('/orders', { width: 390, height: 844 });
  await see(/^Executions (up|\d)/);
  const lights = await page.locator('.dot').all();
  expect(lights).toHaveLength(4);
  for (const part of [...lights, page.getByRole('cell', { name: 'mobile' })])
    expect(await rightEdgeOf(part)).toBeLessThan(390);
});

testWithBrowser('without the overview, the cards keep their names and two lights are grey', async () => {
  const { page, see } = await visit('/accounts');
  await page.route('**/overview', (route) => route.abort());
  await visit('/');
  await see('There was no answer in time');
  for (const name of ['Orders this hour', 'Latency', 'Needs attention', 'The last hour'])
    await page.getByRole('heading', { name }).waitFor();
  for (const hasText of ['Venues', 'Executions']) await page.locator('.dot.unknown', { hasText }).waitFor();
  await page.unrouteAll();
});

testWithBrowser('an order that is being decided says what it waits for', async () => {
  const client = await system.client();
  await gate.stop();
  const body = aBody();
  const submitted = client.submit(body);
  const { see } = await visit(`/orders/${client.accountId}/${body.clientOrderId}`);
  await see('Not decided yet');
  await see('waits for the quote gate');
  gate = await system.start('quote-health');
  await see('Timeline');
  await submitted;
});

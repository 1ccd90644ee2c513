import { randomUUID } from 'node:crypto';
import type { Locator } from 'playwright-core';
import { Tekil } from '../../src/client/tekil';
import { instrumentLine } from '../../src/contracts/instruments';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import type { Side } from '../../src/domain/order';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../src/domain/trading-day';
import { QuoteRecorder } from '../../src/services/tasks/quote-recorder';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { anAcceptedOrder, anExecutionOf, applyTo, dateBack } from '../support/orders';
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
    // Other tests create the schedules without a prefix on the same server.
    TEMPORAL_SCHEDULE_PREFIX: `${randomUUID()}-`,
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
  await dateBack(system.database.pool, order, executedAt);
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

// It comes first: the unanswered orders of the other tests get `attention` in time, and the dialog then asks its question again.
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
    const conflict = await trade('later', 'buy', '1.08', LATE_YESTERDAY);
    await system.venue.report({ ...conflict, price: '1.09' });
    const line = `X-1,late,EURUSD,buy,1,1.08,${LATE_YESTERDAY}`;
    const content = `executionId,accountId,symbol,side,quantity,price,executedAt\n${line}`;
    const operator = await system.client('back-office', 'operator');
    await operator.request('POST', '/v1/operator/statements', { source: 'BROKER', name: 'b.csv', content });
    const { page, begin, finish, see } = await visit('/days');
    await page.getByRole('row', { name: `${YESTERDAY} 2` }).waitFor();
    await begin('Close for all accounts');
    for (const unresolved of [/^late1 open break$/, /^later1 report in quarantine/])
      await page.locator('.unresolved div', { hasText: unresolved }).waitFor();
    await finish('Something is unresolved for ');
    await see('No ended day with trades is open');
    await page.getByRole('row', { name: 'later closed by ops' }).waitFor();
  },
);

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
  await see('Trading is halted: margin');
  await changeTradingRule(system.database.pool, { accountId, state: 'REDUCE_ONLY', reason: 'margin' }, 'ann');
  await see('its open orders on this side count first');
  await cancel.uncheck();
  await submit();
  await see(`cancel them first: ${stopId}`);
  expect(system.venue.commands(stopId)).not.toContain('CANCEL');
  await cancel.check();
  await submit();
  await system.venue.awaitCommand(stopId, 'CANCEL');
  await system.venue.report(anAcknowledgement({ ...report(), type: 'CANCELLED', cumulativeQuantity: '0' }));
  await see('Sent by ops');
  await see(`Buy 100,000 ${SYMBOL}`);
});

testWithBrowser('a close goes on without its page, and sells only what the stop has left', async () => {
  const { client, accountId, stopId, report } = await aProtectedPosition('sell', '1.05');
  const { begin, submit, dialog } = await visit(`/positions/${accountId}/${SYMBOL}`);
  await begin('Close position');
  await dialog.getByLabel(`First cancel ${stopId}`).check();
  await submit();
  await system.venue.awaitCommand(stopId, 'CANCEL');
  await visit('/quotes');
  await system.venue.report(
    anEvent({ ...report(), quantity: '40000' }),
    anAcknowledgement({ ...report(), type: 'CANCELLED', cumulativeQuantity: '40000' }),
  );
  const orders = await waitFor('the sale', async () => {
    const listed = (await client.request('GET', '/v1/orders')).json['orders'] as object[];
    return listed.length > 2 && listed;
  });
  expect(orders).toMatchObject([{ side: 'sell', quantity: '60000', reduceOnly: true }, {}, {}]);
});

testWithBrowser('a halt is a banner on every page, with who, when and why, as text', async () => {
  const markup = '<img src=x onerror=document.title="run">';
  const client = await system.client();
  const { page, begin, finish, see } = await visit('/quotes');
  await begin('Halt trading', { Reason: markup });
  await finish('Halt?');
  expect((await client.submit(aBody())).json).toMatchObject({ code: 'TRADING_HALTED', reason: markup });
  // It names who has halted, not who has changed a limit since.
  for (const scope of [{ accountId: client.accountId }, {}])
    await changeTradingRule(system.database.pool, { ...scope, maxOpenOrders: 5_000, reason: 'house' }, 'ann');
  await visit('/controls');
  await page.getByRole('cell', { name: `${markup}; house` }).waitFor();
  await page
    .getByRole('row', { name: `${client.accountId}, all symbols Halted by a more general` })
    .waitFor();
  await see(new RegExp(`^All trading is halted: “${markup}” by ops at [\\d:]{8} UTC`));
  await begin('Resume trading');
  await finish();
  await page.getByRole('button', { name: 'Halt trading' }).waitFor();
  expect([await page.locator('.halt').count(), await page.title()]).toEqual([0, 'Controls · Tekil']);
});

testWithBrowser(
  'the kill switch shows how many cancels are requested, confirmed and still open',
  async () => {
    const { accountId, stopId, report } = await aProtectedPosition('sell', '1.07');
    const { page, begin, finish, see } = await visit('/');
    await begin('Halt trading', { Whose: accountId, Reason: 'runs wild' });
    await page.getByLabel('Also cancel the open orders').check();
    await finish('Halt?');
    await see(`Cancelling the orders of ${accountId}: 1 requested, 0 confirmed, 1 still open`);
    await system.venue.awaitCommand(stopId, 'CANCEL');
    await system.venue.report(anAcknowledgement({ ...report(), type: 'CANCELLED' }));
    await see(`Cancel-all of ${accountId} ended at `);
    await see('1 requested, 1 confirmed, 0 still open');
  },
);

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

testWithBrowser('a mistyped symbol is no outage, and a mistyped account gets a warning', async () => {
  const client = await system.client('cobalt');
  expect((await client.submit(aBody({ symbol: 'eurusd' }))).json).toMatchObject({
    code: 'INVALID_FOR_SYMBOL',
    detail: "this symbol can't be traded; did you mean EURUSD?",
  });
  const recorder = new QuoteRecorder(system.database.pool, system.env['QUOTE_GATE_URL']!);
  for (const minutes of [30, 29]) await recorder.record(Date.now() - minutes * 60_000);
  const { page, see } = await visit('/quotes');
  await see(/No closure of the gate|those that were refused/);
  expect(await page.locator('main').innerText()).not.toContain('eurusd');
  await visit('/orders?accountId=Cobalt');
  await see('did you mean cobalt?');
});

testWithBrowser(
  'a new client gets a key, limits, an instrument and one deposit, all in the audit log',
  async () => {
    const { page, dialog, begin, finish, submit, see } = await visit('/instruments');
    await begin('New instrument', {
      ...{
        Symbol: 'ACME',
        Base: 'ACME',
        Quote: 'USD',
        Tick: '0.01',
        Lot: '1',
        'Min quantity': '1',
        Max: '10k',
      },
      ...{ Settlement: 'full', Money: '2' },
    });
    await see('The feed has no quote for ACME');
    await finish();
    await page.getByRole('row', { name: 'ACME no quote ACME/USD 0.01 1 1 10,000 1 full' }).waitFor();
    await page.locator('.dot.warn', { hasText: 'Quotes 1 of 2' }).click();
    await page.getByRole('row', { name: 'ACME no quote' }).waitFor();
    await page.getByRole('link', { name: 'Clients' }).click();
    await begin('New client', { Account: 'north', Plan: 'unchecked' });
    await finish();
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await dialog.getByRole('button', { name: 'Copy' }).click();
    await see('Copied');
    const apiKey = await page.evaluate<string>('navigator.clipboard.readText()');
    const tekil = new Tekil({ url: system.apiUrl, apiKey });
    await page.getByRole('button', { name: 'I have stored it' }).click();
    await begin('Change trading state or limits', {
      'Max position': '5m',
      'Max order notional': '20m',
      Currency: 'USD',
    });
    await finish();
    await see('max order notional 20,000,000 USD, max position 5,000,000');

    // The first answer is lost, and the operator enters the payment again after a reload.
    await page.route('**/transfers', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    for (const [preview, result] of [
      ['from 0.00 to 10,000.00', /^wire-1 was booked at/],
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
    await visit('/audit');
    for (const text of ['Max position: 5000000', 'of north, trade', 'import instruments', 'transfer money'])
      await see(text);
  },
);

testWithBrowser('a withdrawal warns of missing funds, and a fraction of a cent is refused', async () => {
  const { accountId } = await system.client();
  const { dialog, begin, submit, finish, see } = await visit(`/accounts/${accountId}`);
  await begin('Deposit', { Amount: '10.005', Currency: 'USD', Reference: 'wire-2' });
  await submit();
  await see('must be a multiple of 0.01 USD');
  await dialog.getByLabel('Amount').fill('10');
  await finish();
  await begin('Withdraw', { Amount: '9000', Currency: 'USD', Reference: 'wire-3' });
  await see('That exceeds the 10.00 USD that can be withdrawn');
  await dialog.getByLabel('Amount').fill('10');
  await see('from 10.00 to 0.00');
  await changeTradingRule(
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
  await page.getByLabel('Account').fill('cobalt');
  await page.locator('[aria-label=Breaks] [aria-rowcount="2"]').waitFor();
  const table = page.getByRole('region', { name: 'Breaks' });
  for (const price of ['at 1.08400', 'at 1.08497'])
    expect(await rightEdgeOf(table.getByText(price))).toBeLessThan(await rightEdgeOf(table));
  for (const part of [table.getByRole('button', { name: 'Accept' }), table.locator('time')])
    expect(await rightEdgeOf(part)).toBeLessThan(await rightEdgeOf(table));
});

testWithBrowser('a phone shows the whole menu, also with the count of breaks', async () => {
  const { page } = await visit('/controls', { width: 390, height: 844 });
  await page.getByRole('link', { name: /^Reconciliation ?\d/ }).waitFor();
  const items = await page.locator('nav > :is(a, button)').all();
  expect(items.length).toBeGreaterThan(10);
  for (const item of items) expect(await rightEdgeOf(item)).toBeLessThan(390);
  expect(await page.evaluate('document.querySelector("nav").scrollLeft')).toBe(0);
});

testWithBrowser('a phone shows the account of an order and all lights', async () => {
  await trade('mobile', 'buy', '1.08');
  const { page, see } = await visit('/orders', { width: 390, height: 844 });
  await see(/^Executions (up|\d)/);
  const lights = await page.locator('.dot').all();
  // Without a bootstrap, the schedules are missing.
  await see('System: check schedules');
  expect(lights).toHaveLength(5);
  for (const part of [...lights, page.getByRole('cell', { name: 'mobile' })])
    expect(await rightEdgeOf(part)).toBeLessThan(390);
  const filters = page.getByRole('search');
  expect((await filters.boundingBox())!.height).toBeLessThan(60);
  await page.getByRole('button', { name: 'Filters' }).click();
  await filters.getByLabel('Status').selectOption('FILLED');
});

testWithBrowser('the first key skips the frame', async () => {
  const { page, see } = await visit('/orders');
  await see('Download CSV');
  for (const key of ['Tab', 'Enter', 'Tab']) await page.keyboard.press(key);
  expect(await page.evaluate('document.activeElement.matches("main .tabs a")')).toBe(true);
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

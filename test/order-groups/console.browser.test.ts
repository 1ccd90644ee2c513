import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { anInstrument } from '../money/funded-account';
import { openConsole, WIDE, type OpenConsole } from '../operators/open-console';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { freeTestPort } from '../support/ports';
import { aBody, startSystem, SYMBOL, type TestSystem } from '../support/system';

let system: TestSystem;
let opened: OpenConsole | undefined;
beforeAll(async () => {
  const env = { CONSOLE_PORT: String(await freeTestPort()), TEMPORAL_UI_URL: 'https://temporal.example' };
  const services = ['quote-health', 'console', 'order-api', 'fill-bridge', 'order-worker'] as const;
  system = await startSystem({ services: [...services], env });
  await importInstruments(system.database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
});
afterAll(() => Promise.all([opened?.close(), system.stop()]));

/** A new account, for which the test plays the venue. */
async function setup() {
  opened ??= await openConsole(system);
  await opened.page.setViewportSize(WIDE);
  const client = await system.client();
  const { accountId } = client;
  const report = async (
    clientOrderId: string,
    type: 'FILL' | 'NEW' | 'CANCELLED' | 'REPLACED' | 'CANCEL_REJECTED',
    more = {},
  ) => {
    const command = type.startsWith('CANCEL') ? 'CANCEL' : type === 'REPLACED' ? 'REPLACE' : 'NEW_ORDER';
    const { side } = await system.venue.awaitCommand(clientOrderId, command);
    const execution = {
      type,
      executionId: `${type} ${clientOrderId}`.replace(' ', '-'),
      accountId,
      clientOrderId,
      side,
      executedAt: new Date().toISOString(),
      ...more,
    };
    await system.venue.report(
      type === 'FILL' ? anEvent({ ...execution, price: '1.08' }) : anAcknowledgement(execution),
    );
  };
  const submitGroup = (groupId: string, parts: object) =>
    client.request('POST', '/v1/order-groups', {
      groupId,
      symbol: SYMBOL,
      side: 'buy',
      quantity: '100',
      ...parts,
    });
  /** A bracket whose entry is filled, and whose stop the venue hasn't confirmed yet. */
  const openBracket = async (groupId: string) => {
    await submitGroup(groupId, {
      entry: { type: 'market', timeInForce: 'gtc' },
      stopLoss: { stopPrice: '1.05' },
    });
    await report(`${groupId}:entry:1`, 'FILL', { quantity: '100' });
    await system.venue.awaitCommand(`${groupId}:sl:1`, 'NEW_ORDER');
  };
  return { desk: opened, client, accountId, report, submitGroup, openBracket };
}

testWithBrowser('an operator sends an order with exits, follows its group and cancels it', async () => {
  const { desk, accountId, report: reportOf } = await setup();
  const { venue } = system;
  const { page, open, begin, finish, see } = desk;
  await open('/groups');
  const order = { Account: accountId, Symbol: SYMBOL, Side: 'buy', Quantity: '10' };
  await begin('New order', order);
  await desk.submit();
  await see('Nothing was sent');
  await see('Type a stop loss, a take profit or both.');
  await desk.dialog.getByLabel('Entry trigger').fill('0.9');
  await desk.dialog.getByLabel('Take profit').fill('0.95');
  await see('The take profit 0.95 is not above the price of the entry, so it would trade at once.');
  await desk.dialog.getByLabel('Entry trigger').fill('');
  await desk.dialog.getByLabel('Take profit').fill('1.12');
  await desk.dialog.getByLabel('Stop loss').fill('-1');
  await see('The stop loss is not above 0, so it protects nothing.');
  await desk.dialog.getByLabel('Stop loss').fill('1.05');
  await see(/Then: stop loss 1.05, take profit 1.12\./);
  await finish();
  await see('Waiting for the entry');

  const groupId = page.url().split('/').at(-1)!;
  expect(await page.getByRole('link', { name: 'its workflow in Temporal' }).getAttribute('href')).toBe(
    `https://temporal.example/namespaces/default/workflows/group%3A${accountId}%3A${groupId}`,
  );
  const report = (name: string, type: 'FILL' | 'NEW', more = {}) =>
    reportOf(`${groupId}:${name}`, type, more);
  await report('entry:1', 'FILL', { quantity: '4' });
  await report('sl:1', 'NEW');
  await report('tp:1', 'NEW');
  await see('4 of 10 filled, 4 open, 4 protected by the stop');
  await page.getByText(/1 fill at 1.08.*; stop loss 1.05.*; take profit 1.12/).waitFor({ state: 'attached' });

  await page.getByRole('link', { name: `${groupId}:sl:1` }).click();
  await page.getByRole('link', { name: `stop loss of the group ${groupId}` }).click();
  await begin('Cancel the group');
  await finish();
  await venue.awaitCommand(`${groupId}:sl:1`, 'CANCEL');
  await page.getByRole('navigation').getByRole('link', { name: 'Orders' }).click();
  await page.getByRole('link', { name: 'Groups' }).click();
  await page.getByRole('row', { name: /stop loss 1.05, take profit 1.12 4 4 4 Being cancelled/ }).waitFor();
});

testWithBrowser('a group shows the present price of its stop, and what it does not protect', async () => {
  const { desk, client, accountId, report, openBracket } = await setup();
  const { page, open, see } = desk;
  await openBracket('moved');
  await open(`/groups?accountId=${accountId}`);
  await page.getByRole('row', { name: /stop loss 1.05 100 100 0 Open 100 unprotected/ }).waitFor();
  await report('moved:sl:1', 'NEW');
  await client.request('POST', '/v1/orders/moved:sl:1/replace', { replaceId: 'up', stopPrice: '1.06' });
  await report('moved:sl:1', 'REPLACED', { attempt: 1 });
  await page.getByRole('row', { name: /stop loss 1.06 100 100 100 Open$/ }).waitFor();
  await open(`/groups/${accountId}/moved`);
  await page.getByRole('heading', { name: `Buy 100 ${SYMBOL}, stop loss 1.06` }).waitFor();
  await client.request('POST', '/v1/order-groups/moved/cancel');
  await report('moved:sl:1', 'CANCELLED', { cumulativeQuantity: '0' });
  await see('100 left without exits');
});

testWithBrowser('a refused group says why, and moving an entry beyond its stop is questioned', async () => {
  const { desk, accountId, report, submitGroup } = await setup();
  const entry = { type: 'limit', limitPrice: '1.07', timeInForce: 'gtc' };
  await submitGroup('rests', { entry, stopLoss: { stopPrice: '1.05' } });
  await report('rests:entry:1', 'NEW');
  await desk.open(`/orders/${accountId}/rests:entry:1`);
  await desk.begin('Change', { 'Limit price': '1.04' });
  await desk.see('The stop loss 1.05 is not below the price of the entry');
  await report('rests:entry:1', 'FILL', { quantity: '100' });
  await system.venue.awaitCommand('rests:sl:1', 'NEW_ORDER');
  expect((await submitGroup('short', { side: 'sell', entry, stopLoss: { stopPrice: '1.2' } })).status).toBe(
    409,
  );
  await desk.open(`/groups/${accountId}/short`);
  await desk.see(/^Refused: side must not be against the position/);
});

testWithBrowser(
  'closing a position names the buys that stay, and sells once the stop is cancelled',
  async () => {
    const { desk, client, accountId, report, submitGroup, openBracket } = await setup();
    const { page, open, begin, see, submit, dialog } = desk;
    await openBracket('held');
    await report('held:sl:1', 'NEW');
    await submitGroup('slow', { quantity: '600', twap: { slices: 6, intervalSeconds: 600 } });
    await report('slow:slice:1', 'FILL', { quantity: '100' });
    await client.submit(
      aBody({ clientOrderId: 'bid', type: 'limit', limitPrice: '1.07', timeInForce: 'gtc' }),
    );
    await report('bid', 'NEW');
    await open(`/positions/${accountId}/${SYMBOL}`);
    await page.getByRole('row', { name: /slow Buy 600 6 slices, one every 600 s 100/i }).waitFor();
    await page.getByRole('heading', { name: `200 ${SYMBOL}` }).waitFor();
    await begin('Close position');
    await see(/can add to the position again: the group slow \(may still buy 500.*, bid \(buy/);
    await see('The exits of brackets make room first');
    expect(await dialog.getByRole('checkbox').count()).toBe(0);
    await submit();
    await report('held:sl:1', 'CANCELLED', { cumulativeQuantity: '0' });
    await page.getByRole('heading', { name: `Sell 200 ${SYMBOL} at the market` }).waitFor();
    await see(`Sent by ops to close the position of ${accountId}`);
    expect(system.venue.commands('bid')).not.toContain('CANCEL');
    await client.request('POST', '/v1/order-groups/slow/cancel', {});
    await open('/groups');
    await page.getByRole('row', { name: /slow .* Cancelled 500 not filled/ }).waitFor();
  },
);

testWithBrowser('reducing a position says why nothing was sold if a halt comes in between', async () => {
  const { desk, accountId, report, openBracket } = await setup();
  const setState = (state: 'HALTED' | 'ACTIVE') =>
    changeTradingRule(system.database.pool, { accountId, state, reason: 'news' }, 'ann');
  await openBracket('part');
  await report('part:sl:1', 'NEW');
  await desk.open(`/positions/${accountId}/${SYMBOL}`);
  await desk.begin('Reduce', { Quantity: '40' });
  await desk.submit();
  expect(await system.venue.awaitCommand('part:sl:1', 'REPLACE')).toMatchObject({ quantity: '60' });
  await setState('HALTED');
  await desk.see('The position is still open: trading is halted');
  await setState('ACTIVE');
});

testWithBrowser(
  'the kill switch counts the stops and spares them, and its cancel-all can be withdrawn',
  async () => {
    const { desk, client, accountId, report, openBracket } = await setup();
    const { open, begin, finish, see, dialog } = desk;
    await openBracket('spared');
    await client.submit(
      aBody({ clientOrderId: 'forgotten', type: 'limit', limitPrice: '1.07', timeInForce: 'gtc' }),
    );
    for (const id of ['spared:sl:1', 'forgotten']) await report(id, 'NEW');
    await open('/');
    await begin('Halt trading', { Whose: accountId });
    await dialog.getByLabel('Also cancel the open orders and groups (2 orders').check();
    await see('This removes 1 stop that protects a position.');
    await dialog.getByLabel('Spare the stops').check();
    await finish('Halt?');
    await report('forgotten', 'CANCEL_REJECTED', { attempt: 1 });
    await see('1 requested, 0 confirmed, 1 still open');
    await begin('Withdraw cancel-all');
    await finish();
    await see('(reducing orders stay) was withdrawn at');
    expect((await client.request('GET', '/v1/orders/spared:sl:1')).json).not.toHaveProperty(
      'cancelRequestedAt',
    );
  },
);

testWithBrowser('the ticket shows bid and ask, the money at stake, and what its button trades', async () => {
  const { desk, accountId } = await setup();
  const { page, open, begin, finish, see, dialog } = desk;
  await open(`/orders?accountId=${accountId}&symbol=${SYMBOL}`);
  await begin('New order', {
    Kind: 'Bracket',
    Side: 'Buy',
    Quantity: '10k',
    Limit: '1.05',
    'Stop loss': '1.06',
  });
  for (const name of [/^Sell bid 1\.\d+$/, /^Buy ask 1\.\d+$/])
    await dialog.getByRole('radio', { name }).waitFor();
  await see('The stop loss 1.06 is not below the price of the entry');
  await dialog.getByLabel('Stop loss').fill('1.04');
  await dialog.getByLabel('Take profit').fill('1.12');
  expect(await dialog.locator('dl div').allTextContents()).toEqual([
    'Notional10,500.00 USD',
    'Loss at the stop−100.00 USD',
    'Profit at the take profit+700.00 USD',
  ]);
  await dialog.getByRole('button', { name: `Buy 10,000 ${SYMBOL}` }).waitFor();
  await dialog.getByRole('radio', { name: 'Order' }).check();
  await finish();
  await page.getByRole('heading', { name: `Buy 10,000 ${SYMBOL} at 1.05` }).waitFor();
  expect(page.url()).toContain('/orders/');
});

testWithBrowser('a TWAP from the ticket sends the slice that its preview names', async () => {
  const { desk, accountId } = await setup();
  await importInstruments(
    system.database.pool,
    [anInstrument(SYMBOL, { stopOrders: 'stop', lotSize: '1', minQuantity: '1' })],
    TESTER,
  );
  await desk.open(`/groups?accountId=${accountId}&symbol=${SYMBOL}`);
  await desk.begin('New order', { Kind: 'TWAP', Side: 'Sell', Quantity: '100', Slices: '3', Seconds: '600' });
  await desk.dialog.getByRole('radio', { name: 'Order' }).check();
  expect(await desk.dialog.getByLabel('Stop price').inputValue()).toBe('');
  await desk.dialog.getByRole('radio', { name: 'TWAP' }).check();
  await desk.dialog.getByLabel('Slices').fill('3');
  await desk.dialog.getByLabel('Seconds').fill('600');
  await desk.see('1 × 34 and 2 × 33');
  await desk.finish();
  await desk.see('3 slices, one every 600 s');
  const slice = await system.venue.awaitCommand(`${desk.page.url().split('/').at(-1)}:slice:1`, 'NEW_ORDER');
  expect(slice).toMatchObject({ side: 'sell', quantity: '34' });
});

testWithBrowser('a short position gets exits for the part that has none', async () => {
  const { desk, client, accountId, report, submitGroup } = await setup();
  const { page, open, begin, finish, see, dialog } = desk;
  await client.submit(aBody({ clientOrderId: 'sold', side: 'sell', quantity: '1000' }));
  await report('sold', 'FILL', { quantity: '1000' });
  await open(`/positions/${accountId}/${SYMBOL}`);
  await page.getByRole('heading', { name: `−1,000 ${SYMBOL}` }).waitFor();
  await submitGroup('part', { side: 'sell', quantity: '400', stopLoss: { stopPrice: '1.16' } });
  await page.getByRole('link', { name: 'part:sl:1' }).waitFor();
  await begin('Protect', { 'Stop loss': '1.01' });
  await see('The market is beyond the stop price already');
  expect(await dialog.locator('dl div').allTextContents()).toEqual([]);
  await dialog.getByLabel('Stop loss').fill('1.15');
  await dialog.getByLabel('Take profit').fill('1.14');
  await desk.submit();
  await dialog.getByRole('alert').getByText('The take profit 1.14 is not below the market').waitFor();
  await dialog.getByLabel('Take profit').fill('');
  expect(await dialog.locator('dl div').allTextContents()).toEqual(['Loss at the stop−42.00 USD']);
  await dialog.getByRole('button', { name: `Protect 600 ${SYMBOL}` }).waitFor();
  await finish();
  await page.getByRole('heading', { name: `Short 600 ${SYMBOL}, stop loss 1.15` }).waitFor();
  const stop = await system.venue.awaitCommand(`${page.url().split('/').at(-1)}:sl:1`, 'NEW_ORDER');
  expect(stop).toMatchObject({ side: 'buy', quantity: '600', stopPrice: '1.15' });
});

testWithBrowser('Protect starts with the present exits, and sends only what was changed', async () => {
  const { desk, client, accountId, report, submitGroup } = await setup();
  const { page, open, begin, finish, see, dialog } = desk;
  await client.submit(aBody({ clientOrderId: 'bought', side: 'buy', quantity: '1000' }));
  await report('bought', 'FILL', { quantity: '1000' });
  await open(`/positions/${accountId}/${SYMBOL}`);
  await page.getByRole('heading', { name: `1,000 ${SYMBOL}` }).waitFor();
  await submitGroup('all', { side: 'buy', quantity: '1000', stopLoss: { stopPrice: '1.02' } });
  await report('all:sl:1', 'NEW');
  const shows = (text: RegExp) =>
    page.getByRole('region', { name: 'Exits' }).getByRole('row', { name: text }).waitFor();
  await shows(/all 1,000 1.020 none/);
  await begin('Protect', { 'Take profit': '1.15' });
  await see('Adds a take profit at 1.15.');
  expect(await dialog.getByLabel('Stop loss').inputValue()).toBe('1.02');
  await client.request('POST', '/v1/order-groups/all/exits', {
    changeId: 'own',
    stopLoss: { stopPrice: '1.03' },
  });
  await desk.submit();
  await see('Stop loss: 1.02 → 1.03');
  const sent = page.waitForRequest(/\/exits$/);
  await finish();
  expect((await sent).postDataJSON()).not.toHaveProperty('stopLoss');
  await shows(/1.020, being changed 1.150, unconfirmed/);
  await report('all:sl:1', 'REPLACED', { attempt: 1 });
  await report('all:tp:1', 'NEW');
  await shows(/1.030 1.150$/);
  await begin('Protect', { 'Stop loss': '' });
  await see('Removes the stop loss.');
  await finish('Nothing then limits the loss');
  await system.venue.awaitCommand('all:sl:1', 'CANCEL');
  await open(`/orders/${accountId}/all:sl:1`);
  await see('Exits changed: take profit 1.15');
  await see('Exits changed: no stop loss');
});

/** The badges and the ends of ids that are cut, or beyond the edge of their table. */
const CUT_OFF = `[...document.querySelectorAll('td .badge, td a.id')]
  .filter((part) => part.scrollWidth > part.clientWidth ||
    part.getBoundingClientRect().right > part.closest('[role=region]').getBoundingClientRect().right)
  .map((part) => part.textContent)`;

testWithBrowser(
  'a phone shows the price, the time, the whole status and the end of the id of an order',
  async () => {
    const { desk, client, accountId, openBracket } = await setup();
    const { page, open } = desk;
    const groupId = '2026-12-27-console-1a2b3c4d';
    await openBracket(groupId);
    await client.submit(
      aBody({ quantity: '1000000', type: 'limit', limitPrice: '1.07', reduceOnly: true, timeInForce: 'ioc' }),
    );
    await page.setViewportSize({ width: 390, height: 844 });
    await open(`/orders?accountId=${accountId}`);
    await page.getByText(/^Refused: /).waitFor();
    const stop = page.getByRole('row', { name: `${groupId}:sl:1` });
    expect(await stop.innerText()).toMatch(/\d\d:\d\d:\d\d.*sell\s+100\s+stop 1\.05/s);
    const paths = [
      '/',
      '/orders',
      '/groups',
      `/groups/${accountId}/${groupId}`,
      `/positions/${accountId}/${SYMBOL}`,
    ];
    for (const path of [...paths, '/accounts', '/controls', '/quotes', '/system']) {
      await open(path);
      await page.locator('td .badge').first().waitFor();
      await page.locator('[aria-busy=true]').first().waitFor({ state: 'hidden' });
      expect({ path, cut: await page.evaluate<string[]>(CUT_OFF) }).toEqual({ path, cut: [] });
    }
  },
);

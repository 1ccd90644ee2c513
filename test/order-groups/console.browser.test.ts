import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument } from '../money/funded-account';
import { openConsole, type OpenConsole } from '../operators/open-console';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';

let system: TestSystem | undefined;
let desk: OpenConsole | undefined;
afterAll(() => Promise.all([desk?.close(), system?.stop()]));

testWithBrowser('an operator sends an order with exits, follows its group and cancels it', async () => {
  const env = { CONSOLE_PORT: String(await freeTestPort()) };
  system = await startSystem({ services: ['quote-health', 'console', 'order-worker', 'fill-bridge'], env });
  const { venue, database } = system;
  await importInstruments(database.pool, [anInstrument(SYMBOL, { stopOrders: 'stop' })], TESTER);
  const { accountId } = await system.client();
  desk = await openConsole(system);
  const { page, open, begin, finish, see } = desk;
  await open('/groups');
  const order = { Account: accountId, Symbol: SYMBOL, Side: 'buy', Quantity: '10' };
  await begin('New order', order);
  await desk.dialog.getByText('Exits or slices').click();
  for (const [label, value] of Object.entries({ 'Stop loss': '1.05', 'Take profit': '1.12', Slices: '2' }))
    await desk.dialog.getByLabel(label).fill(value);
  await see('An order can have exits or slices, but not both.');
  await desk.dialog.getByLabel('Slices').fill('');
  await see(/Then: stop loss 1.05, take profit 1.12\./);
  await finish();
  await see('Waiting for the entry');

  const groupId = page.url().split('/').at(-1)!;
  const report = async (name: string, type: 'FILL' | 'NEW', more = {}) => {
    const { clientOrderId, side } = await venue.awaitCommand(`${groupId}:${name}`, 'NEW_ORDER');
    const execution = {
      source: 'TEST',
      type,
      executionId: name,
      accountId,
      clientOrderId,
      symbol: SYMBOL,
      side,
    };
    await venue.report({ ...execution, executedAt: new Date().toISOString(), ...more });
  };
  await report('entry:1', 'FILL', { quantity: '4', price: '1.08' });
  await report('sl:1', 'NEW');
  await report('tp:1', 'NEW');
  await see('4 of 10 filled, 4 open, 4 protected by the stop');
  await page.getByText(/1 fill at 1.08.*; stop loss 1.05.*; take profit 1.12/).waitFor({ state: 'attached' });

  await page.getByRole('link', { name: `${groupId}:sl:1` }).click();
  await page.getByRole('link', { name: `stop loss of the group ${groupId}` }).click();
  await begin('Cancel the group');
  await finish();
  await venue.awaitCommand(`${groupId}:sl:1`, 'CANCEL');
  await page.getByRole('link', { name: 'Groups' }).click();
  await page.getByRole('row', { name: /stop loss 1.05, take profit 1.12 4 4 4 Being cancelled/ }).waitFor();
});

import { judgeLevels } from '../../src/db/margin/levels';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FundedAccount, openMarket, PROFIT } from '../money/funded-account';
import { openConsole, WIDE, type OpenConsole } from '../operators/open-console';
import { testAddresses, testFrame } from '../operators/page-cases';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';

let system: TestSystem;
let opened: OpenConsole | undefined;
beforeAll(async () => {
  const env = { CONSOLE_PORT: String(await freeTestPort()) };
  // Without an order worker, the test sets the prices and the levels stay as it has judged them.
  system = await startSystem({ services: ['quote-health', 'console'], env });
  const { pool } = system.database;
  await openMarket(pool);
  const instruments = [SYMBOL, 'NQ'].map((symbol) => anInstrument(symbol, { ...PROFIT, marginRate: '0.04' }));
  await importInstruments(pool, instruments, TESTER);
});
afterAll(() => Promise.all([opened?.close(), system.stop()]));

/** Judges the levels at a price without a spread. NQ has the same price, or none. */
async function sample(price: string, isComplete = true): Promise<void> {
  const { pool } = system.database;
  await pool.query('delete from margin_prices');
  await pool.query(
    `insert into margin_prices (symbol, price, bid, ask, sampled_at, good_until, band_until)
     select unnest($1::text[]), $2, $2, $2, now(), now() + '1 h', now() + '1 h'`,
    [isComplete ? [SYMBOL, 'NQ'] : [SYMBOL], price],
  );
  await judgeLevels(pool);
}

/** An account that has bought at 1.1. */
async function aTrader(deposit: string, quantity: string, symbol = SYMBOL) {
  const account = await FundedAccount.open(system.database.pool);
  await account.transfer('DEPOSIT', deposit);
  await account.setRule({ margin: 'USD', closeOut: false });
  const { order } = await account.trade(symbol, quantity, '1.1', { executedAt: new Date().toISOString() });
  return { account, id: account.accountId, orderId: order.request.clientOrderId };
}

testWithBrowser('an installation without margin and commissions shows neither', async () => {
  const account = await FundedAccount.open(system.database.pool);
  await account.trade('ACME', '1', '100');
  opened = await openConsole(system);
  const { page, open, see, begin, dialog } = opened;
  for (const [path, text] of [
    ['/', 'No order is open'],
    ['/fills', 'not reported'],
    [`/accounts/${account.accountId}`, 'Net P&L'],
  ] as const) {
    await open(path);
    await see(text);
    await page.locator('[aria-busy=true]').first().waitFor({ state: 'hidden' });
    expect(await page.locator('body').innerText()).not.toMatch(/margin|commission/i);
  }
  await open(`/orders?accountId=${account.accountId}&symbol=${SYMBOL}`);
  await begin('New order', { Side: 'Buy', Quantity: '10' });
  await see('Notional');
  expect(await dialog.locator('dt').allTextContents()).toEqual(['Notional']);
});

testWithBrowser(
  'the ticket shows what an order requires and costs, and the report what it has earned',
  async () => {
    const { page, open, see, begin, dialog } = opened!;
    await sample('1.1');
    await setSchedule(system.database.pool, { perUnit: '0.0001', minimum: '2', reason: 'price list' }, 'ann');
    const { id, orderId } = await aTrader('10010', '100000');
    await open(`/orders?accountId=${id}&symbol=${SYMBOL}`);
    await begin('New order', { Side: 'Buy', Quantity: '50k', Limit: '1.05' });
    await see('2,205.00 USD');
    expect(await dialog.locator('dl div').allTextContents()).toEqual([
      'Notional52,500.00 USD',
      'Commission5.00 USD',
      'Margin required2,205.00 USD',
      'Margin available5,600.00 USD',
    ]);
    await open('/commissions');
    await see('0.0001 a unit, at least 2, in the quote currency');
    await see('Total: 10.00 USD');
    await open(`/orders/${id}/${orderId}`);
    await page.locator('dl div', { hasText: 'Commission−10.00 USD' }).waitFor();
    await page.getByRole('row', { name: 'not reported −10.00 USD' }).waitFor();
  },
);

testWithBrowser('an operator finds the worst account from the overview, and reads why', async () => {
  const { page, open, see } = opened!;
  const called = await aTrader('8010', '100000');
  const owing = await aTrader('4410', '100000');
  const unknown = await aTrader('500', '1000', 'NQ');
  await sample('1.05', false);
  await open('/');
  await page.locator('.task', { hasText: 'The margin level is unknown' }).getByText(unknown.id).waitFor();
  await page.locator('.task', { hasText: 'below the maintenance margin' }).getByText(owing.id).waitFor();
  await page.locator('section', { hasText: 'Margin calls' }).getByRole('link', { name: '2' }).click();
  await page
    .getByRole('row', { name: `${owing.id} Close-out −14 % USD −600.00 4,200.00 2,100.00` })
    .waitFor();
  expect((await page.locator('td a').allTextContents()).slice(0, 3)).toEqual([
    owing.id,
    unknown.id,
    called.id,
  ]);
  await see('Lacks a good price of NQ.');
  await page.getByLabel('Only negative equity').check();
  await page.locator('[aria-rowcount="2"]').waitFor();
  await page.getByRole('link', { name: owing.id }).click();
  await see('Close-out is off, so Tekil closes nothing.');
  await see('−4,800.00');
  await see('margin in USD');

  await open(`/orders/${owing.id}/${owing.orderId}`);
  await see('Margin level of its account: Close-out');
  await see('equity −600.00 USD, initial margin 4,200.00 USD, maintenance margin 2,100.00 USD');
  await system.database.pool.query('update orders set closes_out = true where account_id = $1', [owing.id]);
  await see('Placed by Tekil to close out the account');
  await page.locator('dl div', { hasText: 'API keynone, sent by Tekil' }).waitFor();
  await open('/orders');
  await page.getByRole('row', { name: 'Filled Close-out' }).waitFor();
});

testWithBrowser(
  'a closing order can be cancelled but not changed, and the dialog says what follows',
  async () => {
    const { page, open, see, begin } = opened!;
    await sample('1.1');
    const { account, id } = await aTrader('8010', '100000');
    const { request } = await account.accepted({ symbol: SYMBOL, side: 'sell', quantity: '100000' });
    await open(`/orders/${id}/${request.clientOrderId}`);
    const change = page.getByRole('button', { name: 'Change', exact: true });
    await change.waitFor();
    await system.database.pool.query('update orders set closes_out = true where account_id = $1', [id]);
    await change.waitFor({ state: 'hidden' });
    await begin('Cancel the order');
    await see('Tekil then places another, unless you turn the account’s close-out off.');
  },
);

testWithBrowser('a long ticket keeps its question and its last button in sight', async () => {
  const { page, open, see, begin, submit, dialog } = opened!;
  await sample('1.1');
  const { id } = await aTrader('8010', '100000');
  await page.setViewportSize({ width: 1280, height: 600 });
  await open(`/orders?accountId=${id}&symbol=${SYMBOL}`);
  await begin('New order', { Kind: 'Bracket', Side: 'Buy', Quantity: '1,075', 'Stop loss': '1.05' });
  await see('Margin available');
  await submit();
  const question = dialog.locator('.question');
  await question.waitFor();
  await dialog.getByRole('heading').scrollIntoViewIfNeeded();
  const frame = (await dialog.boundingBox())!;
  for (const part of [question, dialog.locator('[type=submit]')]) {
    const { y, height } = (await part.boundingBox())!;
    expect(y + height).toBeLessThan(frame.y + frame.height);
  }
});

testWithBrowser(
  'on a phone, the fills of a position and of all accounts show their time and side',
  async () => {
    const { page, open } = opened!;
    await sample('1.1');
    const { id, orderId } = await aTrader('8010', '100000');
    await page.setViewportSize({ width: 390, height: 844 });
    for (const path of [`/positions/${id}/${SYMBOL}`, `/fills?accountId=${id}`]) {
      await open(path);
      const fill = page.getByRole('row', { name: orderId }).last();
      expect(await fill.innerText()).toMatch(/\d\d:\d\d:\d\d.*buy\s+100,000\s+order\s+1\.1/s);
    }
  },
);

describe('pages', () => {
  const setup = async () => {
    opened ??= await openConsole(system);
    await opened.page.setViewportSize(WIDE);
    return { ...opened, pool: system.database.pool };
  };

  testWithBrowser("a client's balance and unrealised P&L add up to its equity", async () => {
    const { page, open } = await setup();
    await sample('1.1');
    const { id } = await aTrader('8010', '100000');
    await sample('1.12');
    await open(`/accounts/${id}`);
    await page.getByRole('row', { name: /1\.120* \+2,000\.00 USD/ }).waitFor();
    const [equity, balance = 0, profit] = (
      await page.locator('.sums :is(.figure, .sum)').allInnerTexts()
    ).map((text) => Number(text.replaceAll(',', '')));
    expect([equity, profit]).toEqual([balance + 2_000, 2_000]);
  });

  testWithBrowser('the dialogs say that a stop would go, and that a close cannot reverse', async () => {
    const { open, see, begin } = await setup();
    await sample('1.1');
    const { account, id } = await aTrader('8010', '2');
    const { request } = await account.accepted({ symbol: SYMBOL, side: 'sell', quantity: '2' });
    await system.database.pool.query(
      'update orders set stop_price = 1 where account_id = $1 and client_order_id = $2',
      [id, request.clientOrderId],
    );
    for (const [path, name] of [
      [`/orders?accountId=${id}`, 'Cancel open orders'],
      [`/accounts/${id}`, 'Cancel all orders'],
    ] as const) {
      await open(path);
      await begin(name);
      await see('This removes 1 stop that protects a position.');
    }
    await open(`/positions/${id}/${SYMBOL}`);
    await begin('Reduce', { Quantity: '5' });
    await see('Type at most 2: a close never reverses the position.');
  });

  testWithBrowser('a closed account has one badge', async () => {
    const { page, open, pool } = await setup();
    const account = await FundedAccount.open(system.database.pool);
    await account.setRule({ margin: 'USD', closeOut: false });
    await pool.query('update trading_rules set closed_at = now() where account_id = $1', [account.accountId]);
    await open(`/accounts/${account.accountId}`);
    await page.getByRole('button', { name: 'Reopen account' }).waitFor();
    expect(await page.locator('.client h2 .badge').allInnerTexts()).toEqual(['Closed']);
  });

  testAddresses(setup);
  testFrame(setup);
});

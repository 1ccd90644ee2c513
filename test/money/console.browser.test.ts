import { markOrderSeen } from '../../src/db/orders/attention';
import { importInstruments } from '../../src/db/trading/instruments';
import { REASONS } from '../../src/domain/attention';
import type { OrderKey } from '../../src/domain/order';
import { openConsole, type OpenConsole } from '../operators/open-console';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { anExecutionOf, applyTo } from '../support/orders';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { anInstrument, FULL, FundedAccount, openMarket } from './funded-account';
import { aFee, deliverMovements } from './movements';

let account: FundedAccount;
let accountId: string;
let system: TestSystem | undefined;
let desk: OpenConsole | undefined;
afterAll(() => Promise.all([desk?.close(), system?.stop()]));

testWithBrowser(
  'an operator follows a fee from its fill to net P&L, settles a conflict and turns on the cash check',
  async () => {
    const env = { CONSOLE_PORT: String(await freeTestPort()), FIRM_NAME: 'Maple & <b>Co</b>' };
    system = await startSystem({ services: ['quote-health', 'console'], env });
    const { pool } = system.database;
    await openMarket(pool);
    await importInstruments(pool, [anInstrument(SYMBOL, { ...FULL, multiplier: '100' })], TESTER);
    account = await FundedAccount.open(pool);
    ({ accountId } = account);
    const executedAt = '2026-03-14T09:00:00Z';
    await account.transfer('DEPOSIT', '10000');
    await account.trade(SYMBOL, '3', '4.6', { executedAt, executionId: accountId });
    await account.trade(SYMBOL, '-2', '4.85', { executedAt });
    const changes = [
      {},
      { amount: '-9' },
      { movementId: 'B', currency: 'BNB', amount: '-0.0075' },
      { kind: 'FINANCING', amount: '-2.5' },
    ] as const;
    await deliverMovements(
      pool,
      changes.map((change) => aFee(accountId, change)),
    );
    desk = await openConsole(system);
    const { page, open, begin, finish } = desk;
    const see = (name: string) => page.getByRole('row', { name }).waitFor();
    await open(`/positions/${accountId}/${SYMBOL}`);
    await see('−0.0075 BNB, −1.00 USD');
    await see('sell 2 4.850 order +50.00 USD not reported');
    // The market is near 1.08.
    await page.getByText(/Unrealised P&L −3\d\d\.\d\d USD.*realised P&L \+50\.00 USD/).waitFor();

    for (const name of ['Clients', 'Balances']) await page.getByRole('link', { name }).click();
    await see('USD 9,586.50 0.00 9,586.50 50.00 −1.00 −2.50 46.50');
    await page.getByRole('link', { name: 'USD', exact: true }).click();
    await see('Fee TEST E1:commission −1.00 9,589.00');
    await open(`/days/${accountId}/2026-03-14`);
    await see('50.00 −1.00 −2.50 46.50');

    await open('/decisions/q1');
    await page.getByText('Fee -9 USD').waitFor();
    await begin('Discard');
    await finish();
    await page.getByText('Discard: discarded').waitFor();

    await open(`/accounts/${accountId}`);
    await begin('Change trading state or limits', {
      'Cash check': 'cash',
      'Cash reserve': '1',
      'Stop withdrawals': 'always',
    });
    await finish();
    await page.getByText('cash check, reserve 1 %, withdrawals stopped always').first().waitFor();
    await account.accepted({ type: 'limit', limitPrice: '5', quantity: '2' });
    await see('USD 9,586.50 1,010.00 8,576.50');
  },
);

async function aMarketOrder(clientOrderId: string, fill: { quantity: string; price: string }, change = {}) {
  const { pool } = system!.database;
  account.quoteAt(1.08);
  const order = await account.accepted({ clientOrderId, quantity: '10', ...change });
  const executed = { ...fill, executionId: `E-${clientOrderId}`, executedAt: '2026-03-17T09:26:53.589Z' };
  await applyTo(pool, order, anExecutionOf(order, 'FILL', executed));
}

testWithBrowser(
  'the blotter has prices, quantities and fees, and its file keeps the released columns',
  async () => {
    const { page, open, download } = desk!;
    await aMarketOrder('bad-fill', { quantity: '4', price: '1.04' });
    const fee = {
      movementId: 'F',
      executionId: 'E-bad-fill',
      amount: '-1.25',
      occurredAt: '2026-03-17T09:27:00Z',
    };
    await deliverMovements(system!.database.pool, [aFee(accountId, fee)]);
    await open('/orders?text=bad-fill');
    await page
      .getByRole('row', { name: 'Partly filled EURUSD buy 10 market GTC 4 6 1.040 −1.25 USD main' })
      .waitFor();
    const [names, order] = await download('Orders');
    expect(names).toBe(
      'Accepted,Account,Order,Symbol,Side,Quantity,Price,Filled,Status,Time in force,Remaining,Average price,Fees,Venue',
    );
    expect(order).toContain(',bad-fill,EURUSD,buy,10,market,4,Partly filled,gtc,6,1.04,USD -1.25,main');

    await page.getByRole('link', { name: 'Fills' }).click();
    await page
      .getByRole('row', {
        name: `09:26:53 ${accountId} bad-fill EURUSD buy 4 1.040 order 416.00 USD −1.25 USD`,
      })
      .waitFor();
    expect(await download('Fills')).toHaveLength(4);
    await page.getByLabel('Trading day').fill('2026-03-17');
    await page.getByText(/^1 fill$/).waitFor();

    await open(`/positions/${accountId}/${SYMBOL}`);
    const [columns, fill] = await download('Fills');
    expect(columns).toBe(
      'Executed,Order,Symbol,Side,Quantity,Price,Fees,Source,Execution,Amended by,Cause,Realised P&L,Currency',
    );
    expect(fill).toContain(",'-1.25 USD,");
  },
);

testWithBrowser(
  "an order's page has each fill's fee, id and time, and draws a bad fill beside the market",
  async () => {
    const { page, open, see } = desk!;
    await open(`/orders/${accountId}/bad-fill`);
    await page
      .getByRole('row', { name: '2026-03-17 09:26:53 4 1.040 order 416.00 USD −1.25 USD TEST E-bad-fill' })
      .waitFor();
    await see('execution E-bad-fill, 2026-03-17 09:26:53.589 at the venue');
    await page.getByRole('definition').getByText('−1.25 USD').waitFor();
    // The market is near 1.08.
    await page
      .getByText(/^EURUSD: \d+ quotes (at|from 1\.0[789]\d to) 1\.0[789]\d; 1 fill at 1\.040$/)
      .waitFor();
    await page.getByRole('button', { name: 'raw records' }).click();
    await page.locator('summary', { hasText: 'E-bad-fill' }).click();
    await see('-1.25 USD');
  },
);

/** The trades of this file are older than their orders, which calls for attention. */
async function markPastTradesSeen() {
  const { pool } = system!.database;
  const { rows } = await pool.query<OrderKey>(
    'select account_id as "accountId", client_order_id as "clientOrderId" from orders',
  );
  for (const key of rows) {
    for (const reason of [REASONS.old_report, REASONS.may_be_live])
      await markOrderSeen(pool, key, reason, TESTER);
  }
}

testWithBrowser(
  "P&L has its currency's decimals, and a client's statement prints for a day or a month",
  async () => {
    const { page, open, begin, finish, see } = desk!;
    await aMarketOrder('third', { quantity: '1', price: '1.05' }, { side: 'sell', quantity: '1' });
    await aMarketOrder('fourth', { quantity: '3', price: '1.012' });
    await aMarketOrder('fifth', { quantity: '1', price: '1.05' }, { side: 'sell', quantity: '1' });
    await open('/balances');
    await page.getByRole('row', { name: /USD .* −58\.69 −2\.25 −2\.50 −63\.44$/ }).waitFor();

    await markPastTradesSeen();
    await open(`/days/${accountId}/2026-03-17`);
    await begin('Close the day');
    await finish();
    await page.getByRole('link', { name: 'Statement to print' }).click();
    await see(/UTC\. Closed at /);
    await page.getByRole('row', { name: /Fill EURUSD -416\.00 -[\d,.]+ USD/ }).waitFor();
    await page.getByLabel('Month').selectOption({ index: 1 });
    await page.waitForURL(/\?month=[\d-]+$/);
    await open(`/accounts/${accountId}/statement?month=2026-03`);
    await page.getByRole('heading', { name: 'Trades' }).waitFor();
    await page.getByRole('row', { name: 'buy 3 4.600 -0.0075 BNB, -1.00 USD' }).waitFor();
    await page.emulateMedia({ media: 'print' });
    expect(await page.getByRole('region', { name: 'Trades' }).getByRole('row').count()).toBe(7);
    expect(await page.locator('body').innerText()).toMatch(
      /^Statement of .*\s+Maple & <b>Co<\/b>\s+Statement of /,
    );
    await page.emulateMedia({ media: null });
  },
);

import { importInstruments } from '../../src/db/trading/instruments';
import { openConsole, type OpenConsole } from '../operators/open-console';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';
import { anInstrument, FULL, FundedAccount, openMarket } from './funded-account';
import { aFee, deliverMovements } from './movements';

let system: TestSystem | undefined;
let desk: OpenConsole | undefined;
afterAll(() => Promise.all([desk?.close(), system?.stop()]));

testWithBrowser(
  'an operator follows a fee from its fill to net P&L, settles a conflict and turns on the cash check',
  async () => {
    const env = { CONSOLE_PORT: String(await freeTestPort()) };
    system = await startSystem({ services: ['quote-health', 'console'], env });
    const { pool } = system.database;
    await openMarket(pool);
    await importInstruments(pool, [anInstrument(SYMBOL, { ...FULL, multiplier: '100' })], TESTER);
    const account = await FundedAccount.open(pool);
    const { accountId } = account;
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
    await see('not reported');
    // The market is near 1.08.
    await page.getByText(/Unrealised P&L −3\d\d\.\d\d USD.*realised P&L \+50\.00 USD/).waitFor();

    await page.getByRole('link', { name: 'Balances' }).click();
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
      'Stop withdrawals': 'while_negative',
    });
    await finish();
    await page
      .getByText('cash check, reserve 1 %, withdrawals stopped while a balance is negative')
      .first()
      .waitFor();
    await account.accepted({ type: 'limit', limitPrice: '5', quantity: '2' });
    await see('USD 9,586.50 1,010.00 8,576.50');
  },
);

import { Readable } from 'node:stream';
import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { findSourceFormat } from '../../src/db/reconciliation/statement-sources';
import { listStatements } from '../../src/db/reconciliation/statements';
import { openConsole, type OpenConsole } from '../operators/open-console';
import { testWithBrowser } from '../support/browser';
import { anAcceptedOrder, anExecutionOf, applyTo, dateBack } from '../support/orders';
import { freeTestPort } from '../support/ports';
import { startSystem, type TestSystem } from '../support/system';
import { anIdentifiedCommand } from '../venues/venue-commands';
import { importStatement } from './import-statement';

const FILE = `Deal,Account,Time,Symbol,Action,Share count,Cena,Exchange rate,Note
K-1,west,2026-08-03 12:15,ZINC,Buy,30,2.5,4.31,<b>first</b>
K-2,west,2026-08-03 13:40,ZINC,Sprz.,8,2.75,4.32,
K-3,west,2026-08-03 14:00,,Deposit,,,,
K-4,west,2026-08-03 14:05,ZINC,Buy,2,?,4.32,
`;

const WITH_FEES = `Deal,Account,Time,Symbol,Action,Share count,Cena,Kulut,Net amount,Currency
K-5,west,2026-08-05 12:15,ZINC,Buy,30,2.5,4,-90,EUR
K-6,west,2026-08-05 14:00,,Deposit,,,,500,EUR
`;

let system: TestSystem;
let desk: OpenConsole | undefined;
beforeAll(async () => {
  system = await startSystem({ services: [], env: { CONSOLE_PORT: String(await freeTestPort()) } });
  await system.start('console');
  await system.client('west');
});
afterAll(async () => {
  await desk?.close();
  await system.stop();
});

testWithBrowser(
  'the columns of a statement are assigned on its first rows, confirmed once, and kept with the source',
  async () => {
    desk ??= await openConsole(system);
    const { page, open, see } = desk;
    const click = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
    const rowsOf = async (name: string): Promise<string[]> => {
      const rows = page.getByRole('region', { name, exact: true }).locator('tbody tr');
      await rows.first().waitFor();
      return (await rows.allInnerTexts()).map((row) => row.replaceAll(/\s+/g, ' ').trim());
    };
    await open('/reconciliation');
    await page.getByLabel('Source', { exact: true }).fill('METALS');
    await page
      .getByLabel('Statement (')
      .setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer: Buffer.from(FILE) });
    await click('Read');
    await see('<b>first</b>');
    await see('Which column has the price?');
    expect(await page.getByRole('button', { name: 'Compare' }).count()).toBe(0);

    await page.getByLabel('In which time zone').fill('Europe/Warsaw');
    await click('Confirm Share count');
    await page.getByLabel('Column Cena').selectOption('Price');
    await see('skipLines=5');
    await page.getByLabel('What is a row with "Sprz."').fill('sell');
    await page.getByLabel('Another answer').fill('skipLines=5');
    await click('Apply answers');
    expect(await rowsOf('Fields of line 1')).toContain('Price Cena 2.5');
    expect(await rowsOf('Unused columns of line 1')).toEqual(['Exchange rate 4.31', 'Note <b>first</b>']);
    expect(await page.getByRole('button', { name: 'Compare', exact: true }).count()).toBe(0);
    await click('Confirm and compare');
    await see('2 trades and 0 positions compared. METALS has 2 open breaks');
    await see('Rows: 2 trades, 1 cash movement, 1 header, 1 not used');
    await see('Columns not used: Exchange rate, Note');

    const { pool } = system.database;
    const { rows } = await pool.query(
      'select side, trim_scale(price)::text as price from statement_trades order by 1',
    );
    expect(rows).toEqual([
      { side: 'buy', price: '2.5' },
      { side: 'sell', price: '2.75' },
    ]);
    expect((await findSourceFormat(pool, 'METALS')).answers).toEqual({
      timeZone: 'Europe/Warsaw',
      columns: { quantity: 'Share count', price: 'Cena' },
      values: { side: { 'Sprz.': 'sell' } },
    });

    const quiet = Buffer.from(FILE.slice(0, FILE.indexOf('K-1')));
    await page
      .getByLabel('Statement (')
      .setInputFiles({ name: 'b.csv', mimeType: 'text/csv', buffer: quiet });
    await click('Read');
    await page.getByLabel('Which account').fill('west');
    await click('Apply answers');
    await page.getByLabel('To (UTC)').fill('2026-08-04T22:00');
    await click('Compare');
    await see('0 trades and 0 positions compared');
    expect(await listStatements(pool, { limit: 1 })).toMatchObject([
      { coversTo: '2026-08-04T22:00:00.000000Z' },
    ]);

    await page
      .getByLabel('Statement (')
      .setInputFiles({ name: 'c.csv', mimeType: 'text/csv', buffer: Buffer.from(WITH_FEES) });
    await click('Read');
    await see('30 × 2.5 is 75, but "Net amount" is -90');
    expect(await page.getByRole('button', { name: /compare/i }).count()).toBe(0);
    await page.getByLabel('Column Kulut').selectOption('Fee');
    await page.getByLabel('Which sign do fees have').fill('positive');
    await page.getByLabel('with fees of 4').fill('true');
    await click('Apply answers');
    await see('Is this how the file should be read?');
    expect(await rowsOf('First trades')).toEqual([expect.stringMatching(/ZINC 2.50* 75 .4.00 EUR$/)]);
    expect(await rowsOf('First cash movements and balances')).toEqual([
      expect.stringMatching(/^deposit .* 500.00 EUR$/),
    ]);
  },
);

testWithBrowser("a venue's own file is compared with all clients after one answer", async () => {
  desk ??= await openConsole(system);
  const { page, open, see } = desk;
  const click = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const order = await anAcceptedOrder(system.database.pool, { accountId: 'east' });
  const name = anIdentifiedCommand(order.request).id;
  const file = `ExecID,ClOrdID,Account,Symbol,Side,LastQty,LastPx,TransactTime
e0fb71-52,${name},FIRM1,EURUSD,Buy,10,1.1,${new Date().toISOString()}

Account,Symbol,Position
FIRM1,EURUSD,10
`;
  await open('/reconciliation?source=FIX');
  await page.getByLabel('Source', { exact: true }).first().fill('FIX');
  await page
    .getByLabel('Statement (')
    .setInputFiles({ name: 'v.csv', mimeType: 'text/csv', buffer: Buffer.from(file) });
  await click('Read');
  await page.getByLabel('No client has the account FIRM1').fill('FIRM1');
  await click('Apply answers');
  await click('Confirm and compare');
  await see('FIX has 2 open breaks');
  const rowWith = (text: string) => page.getByRole('row').filter({ hasText: text });
  await rowWith('FIX e0fb71-52').filter({ hasText: 'east' }).getByRole('button', { name: 'Adopt' }).waitFor();
  const position = rowWith('all clients');
  await position.getByRole('button', { name: 'Accept' }).waitFor();
  expect(await position.getByRole('button', { name: 'Adopt' }).count()).toBe(0);
});

const DAY = '2026-03-13';
const executedAt = `${DAY}T09:26:53Z`;

/** The account has the orders e1 to e3. A statement has these trades of e1, and `booked` is a fill of e2. */
async function setup(accountId: string, executionIds: readonly string[]) {
  const { pool } = system.database;
  const source = accountId.toUpperCase();
  for (const clientOrderId of ['e1', 'e2', 'e3']) {
    const order = await anAcceptedOrder(pool, { accountId, clientOrderId, quantity: '50' });
    await dateBack(pool, order, `${DAY}T09:00:00Z`);
    const fill = { source, executionId: 'booked', quantity: '5', price: '1.1', executedAt };
    if (clientOrderId === 'e2' && executionIds.includes('booked'))
      await applyTo(pool, order, anExecutionOf(order, 'FILL', fill));
  }
  const trade = {
    accountId,
    clientOrderId: 'e1',
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '5',
    price: '1.1',
  };
  const lines = executionIds.map((executionId) => ({
    trade: { ...trade, executionId, executedAt, busted: false },
    place: executionId,
  }));
  await importStatement(pool, {
    source,
    name: 'friday.csv',
    importedBy: 'ann',
    lines: () => Readable.from(lines),
  });
  const list = () => listDifferences(pool, { source, closed: true, limit: 10 });
  const ids = (await list()).map(({ id }) => id);
  const propose = (decision: 'adopt' | 'accept', clientOrderId: string, id = ids[0]!) =>
    decideDifference(pool, {
      id,
      decision,
      order: { accountId, clientOrderId },
      by: 'ann',
      reason: `it is ${clientOrderId}`,
    });
  desk ??= await openConsole(system);
  const visit = () => desk!.open(`/reconciliation?source=${source}`);
  return { ...desk, ids, list, propose, visit };
}

testWithBrowser('the second operator approves the proposal that the dialog shows, and no other', async () => {
  const { dialog, begin, submit, finish, see, list, propose, visit } = await setup('moved', ['T-1']);
  await propose('adopt', 'e2');
  await visit();
  await begin('Adopt');
  await see('You confirm what ann has proposed (“it is e2”): this books the trade on the order e2, now.');
  expect(await dialog.getByRole('region').innerText()).toMatch(
    /moved\s.*EURUSD\s.*MOVED T-1.*buy 5 at 1.10000\s.*e2, although the statement names e1\s.*ann, /s,
  );
  await dialog.getByLabel('Client order id').fill('e3');
  await see('This is a new proposal, which replaces that of ann');
  await dialog.getByLabel('Client order id').fill('');
  await propose('adopt', 'e3');
  await see('Somebody has made a new proposal meanwhile');
  await submit();
  await see('here is another proposal');
  expect(await list()).toMatchObject([{ decision: null }]);
  await dialog.getByRole('button', { name: 'Show it' }).click();
  await see('this books the trade on the order e3, now');
  await finish();
  expect(await list()).toMatchObject([{ clientOrderId: 'e3', decision: { by: 'ann' } }]);
});

testWithBrowser('a group shows the proposal of each of its breaks', async () => {
  const { dialog, begin, finish, ids, list, propose, visit } = await setup('group', ['T-2', 'T-3']);
  for (const [index, id] of ids.entries()) await propose('adopt', `e${index + 2}`, id);
  await visit();
  await begin('Adopt all 2');
  for (const order of ['e2', 'e3'])
    await dialog.getByText(`${order}, although the statement names e1`).waitFor();
  await finish();
  expect(await list()).toMatchObject([{ decision: { by: 'ann' } }, { decision: { by: 'ann' } }]);
});

testWithBrowser(
  'a break in the order alone is accepted, and its closed day names both operators',
  async () => {
    const { page, open, begin, finish, see, propose, visit } = await setup('cut', ['booked']);
    await propose('accept', 'e2');
    await visit();
    for (const text of ['at 1.10000, order e1', 'at 1.10000, order e2']) await see(text);
    expect(await page.getByRole('button', { name: 'Adopt' }).count()).toBe(0);
    await begin('Accept');
    await finish();
    await open(`/days/cut/${DAY}`);
    await begin('Close the day');
    // An earlier test has left a break without an account, which may concern any.
    await finish('Close it?');
    for (const text of ['Closed by ops', 'friday.csv', 'accepted by ann and ops']) await see(text);
    await open('/audit');
    await see(/^break \d+ \(cut EURUSD at CUT booked\)$/);
    await open('/days/cut/2099-01-05');
    await see('It can be closed once it has ended');
  },
);

testWithBrowser('a withdrawal leaves its break open, and the client is told nothing of it', async () => {
  const { page, open, begin, finish, see, list, visit } = await setup('withdrawn', ['T-4']);
  await visit();
  await begin('Withdraw');
  await finish();
  await see('ops has withdrawn or replaced its statement');
  expect(await list()).toMatchObject([{ settledAt: null }]);
  await open(`/accounts/withdrawn/statement?day=${DAY}`);
  await see('Not closed yet');
  expect(await page.getByRole('region', { name: 'Statement' }).innerText()).not.toMatch(
    /break|WITHDRAWN|T-4/,
  );
});

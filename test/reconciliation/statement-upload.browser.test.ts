import { findSourceFormat } from '../../src/db/reconciliation/statement-sources';
import { listStatements } from '../../src/db/reconciliation/statements';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem } from '../support/system';
import { openConsole } from '../operators/open-console';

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

testWithBrowser(
  'the columns of a statement are assigned on its first rows, confirmed once, and kept with the source',
  async () => {
    const system = await startSystem({ services: [], env: { CONSOLE_PORT: String(await freeTestPort()) } });
    let close: (() => Promise<void>) | undefined;
    try {
      await system.start('console');
      const { page, open, see, ...browser } = await openConsole(system);
      close = browser.close;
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
      await see('2 trades and 0 positions compared');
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
    } finally {
      await close?.();
      await system.stop();
    }
  },
);

import type { Command } from 'commander';
import { refuseMisspeltNames } from '../db/known-names';
import { listMargins } from '../db/margin/accounts';
import { jsonOption, printCsv, tableOption, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, printNotes, withPool } from './shared';

const COLUMNS = [
  'accountId',
  'level',
  'currency',
  'equity',
  'initialMargin',
  'maintenanceMargin',
  'usedMargin',
  'available',
  'closeOut',
  'missing',
  'obstacle',
];

interface MarginOptions extends ReadOptions {
  readonly account?: string;
  readonly negative?: boolean;
}

/** `tekil margin` */
export function registerMargin(program: Command): void {
  program
    .command('margin')
    .description('list the equity, margin and level of margin accounts, worst first, as CSV')
    .addOption(accountOption('only this account, even if it has no margin'))
    .option('--negative', 'only accounts with negative equity')
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, account: accountId, negative, ...output }: MarginOptions) =>
      withPool('margin', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        const accounts = await listMargins(pool, {
          accountId,
          equity: negative === true ? 'negative' : undefined,
        });
        await printCsv(output, accounts, {
          columns: COLUMNS,
          flatten: (row) => ({ ...row, closeOut: row.closeOut ? 'on' : 'off' }),
          alwaysHasHeader: true,
        });
      }),
    );
}

import type { Command } from 'commander';
import { refuseMisspeltNames } from '../db/known-names';
import { listMargins } from '../db/margin/accounts';
import { listMarginHistory } from '../db/margin/history';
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

const HISTORY_COLUMNS = [
  'recordedAt',
  'type',
  'level',
  'currency',
  'equity',
  'initialMargin',
  'maintenanceMargin',
  'clientOrderId',
  'side',
  'quantity',
];

interface MarginOptions extends ReadOptions {
  readonly account?: string;
  readonly negative?: boolean;
}

/** `tekil margin` */
export function registerMargin(program: Command): void {
  const margin = program
    .command('margin')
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
  // The parent takes the options that both have, wherever they stand.
  margin
    .command('history')
    .description(
      'list the changes of level and the closing orders of an account, newest first, as CSV; --json has all evidence',
    )
    .addOption(accountOption('the account (required)'))
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption().makeOptionMandatory(false))
    .action(() => printHistory(margin.opts()));
}

function printHistory({
  databaseUrl,
  account: accountId,
  negative,
  ...output
}: MarginOptions): Promise<void> {
  if (accountId === undefined) throw new Error('--account is required, such as --account acme');
  if (negative === true) throw new Error('--negative only applies to "tekil margin"');
  return withPool('margin', databaseUrl, async (pool) => {
    printNotes(await refuseMisspeltNames(pool, { accountId }));
    await printCsv(output, await listMarginHistory(pool, accountId), {
      columns: HISTORY_COLUMNS,
      flatten: ({ detail, ...entry }) => ({ ...detail, ...entry }),
      alwaysHasHeader: true,
    });
  });
}

import type { Command } from 'commander';
import { listAccounts } from '../db/orders/open-orders';
import { jsonOption, printCsv, tableOption, type ReadOptions } from './output';
import { databaseUrlOption, withPool } from './shared';

/** `tekil accounts list` */
export function registerAccounts(program: Command): void {
  program
    .command('accounts')
    .description('list accounts')
    .command('list')
    .description('list the accounts that may trade or have traded, with their open orders; CSV in a pipe')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action((options: ReadOptions) =>
      withPool('accounts', options.databaseUrl, async (pool) => {
        const layout = { columns: ['accountId', 'openOrders'], alwaysHasHeader: true };
        await printCsv({ table: process.stdout.isTTY, ...options }, await listAccounts(pool), layout);
      }),
    );
}

import type { Command } from 'commander';
import { accountNameBody } from '../contracts/accounts';
import type { Once } from '../db/once';
import { listAccounts, nameAccount } from '../db/operators/accounts';
import { registerAccountState } from './account-state';
import { jsonOption, printCsv, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  parseField,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';

/** Printed up to the last one that has a value, so that no column moves. */
const OPTIONAL_COLUMNS = ['displayName', 'openedAt', 'closedAt'];

/** `tekil accounts list|set|open|close|reopen` */
export function registerAccounts(program: Command): void {
  const group = program.command('accounts');
  registerAccountState(group);
  group
    .command('list')
    .description('list the accounts that may trade or have traded, with their open orders; CSV in a pipe')
    .option('--text <text>', 'only those with this in their id or display name')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ text, ...options }: ReadOptions & { readonly text?: string }) =>
      withPool('accounts', options.databaseUrl, async (pool) => {
        const accounts = await listAccounts(pool, { text });
        const last = OPTIONAL_COLUMNS.findLastIndex((name) => accounts.some((account) => name in account));
        const columns = ['accountId', 'openOrders', ...OPTIONAL_COLUMNS.slice(0, last + 1)];
        await printCsv({ table: process.stdout.isTTY, ...options }, accounts, {
          columns,
          alwaysHasHeader: true,
        });
      }),
    );
  group
    .command('set')
    .description('give an account the name that the console shows and finds')
    .addOption(accountOption('the account').makeOptionMandatory())
    .requiredOption(
      '--display-name <name>',
      'such as "Acme Trading Ltd"; "none" removes it',
      parseField(accountNameBody.shape.displayName),
    )
    .addOption(reasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(
      keyed(
        (
          {
            account,
            displayName,
            by,
            reason,
            ...options
          }: ActionOptions & Record<'account' | 'displayName', string>,
          once: Once,
        ) =>
          withPool('accounts', options.databaseUrl, async (pool) => {
            const name = { accountId: account, displayName: displayName === 'none' ? null : displayName };
            await once.run(pool, (connection) => nameAccount(connection, name, { by, reason }));
            printOne(options, name, () => `${account}  ${name.displayName ?? 'has no display name'}`);
          }),
      ),
    );
}

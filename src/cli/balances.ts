import { Option, type Command } from 'commander';
import type { BalanceBody, EntryBody } from '../contracts/balances';
import { currencyField } from '../contracts/fields';
import { refuseMisspeltNames } from '../db/known-names';
import { listBalances } from '../db/money/balances';
import { listEntries } from '../db/money/entries';
import { allPages, jsonOption, printCsv, tableOption, type OutputOptions, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, parseField, printNotes, withPool } from './shared';

const PAGE_ROWS = 1_000;

/** `tekil balances list|entries` */
export function registerBalances(program: Command): void {
  const group = program.command('balances');
  group
    .command('list')
    .description('list balances with gross and net P&L as CSV')
    .addOption(accountOption('only this account'))
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, account: accountId, ...output }: ReadOptions & { readonly account?: string }) =>
      withPool('balances', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        await printPages<BalanceBody>(
          output,
          [
            'accountId',
            'currency',
            'balance',
            'reserved',
            'available',
            'realisedProfit',
            'fees',
            'income',
            'netProfit',
          ],
          (after) => listBalances(pool, { accountId, after, limit: PAGE_ROWS }),
        );
      }),
    );
  group
    .command('entries')
    .description('list the entries of a balance, newest first, as CSV')
    .addOption(accountOption('the account').makeOptionMandatory())
    .addOption(
      new Option('--currency <currency>', 'currency of the balance')
        .argParser(parseField(currencyField))
        .makeOptionMandatory(),
    )
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(
      ({
        databaseUrl,
        account: accountId,
        currency,
        ...output
      }: ReadOptions & Record<'account' | 'currency', string>) =>
        withPool('balances', databaseUrl, async (pool) => {
          printNotes(await refuseMisspeltNames(pool, { accountId }));
          await printPages<EntryBody>(
            output,
            ['sequence', 'occurredAt', 'kind', 'amount', 'balance', 'symbol', 'source', 'reference'],
            (last) =>
              listEntries(pool, { accountId, currency }, { before: last?.sequence, limit: PAGE_ROWS }),
          );
        }),
    );
}

function printPages<T extends object>(
  options: OutputOptions,
  columns: readonly (keyof T & string)[],
  readAfter: (last?: T) => Promise<readonly T[]>,
): Promise<void> {
  return printCsv(options, allPages(readAfter), { columns, alwaysHasHeader: true });
}

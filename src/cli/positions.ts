import type { Command } from 'commander';
import { refuseMisspeltNames } from '../db/known-names';
import type { Pool } from '../db/pool';
import { listAllPositions, type PositionRow } from '../db/positions/positions';
import { verifyPositions } from '../db/positions/verify-positions';
import { addAdjustmentCommands } from './adjustments';
import {
  allPages,
  cellsIn,
  jsonOption,
  printList,
  printOne,
  printProgress,
  tableOption,
  type ReadOptions,
} from './output';
import { accountOption, databaseUrlOption, printNotes, withPool } from './shared';

/** Applies to one page of fills; there is no limit for the whole command. */
const STATEMENT_TIMEOUT_MS = 60_000;
const PAGE_ROWS = 1_000;
const COLUMNS = ['accountId', 'symbol', 'quantity', 'averagePrice', 'realisedProfit'];

interface AccountOptions extends ReadOptions {
  readonly account?: string;
}

/** `tekil positions` */
export function registerPositions(program: Command): void {
  const group = program.command('positions');
  group
    .command('list')
    .description('list positions with their realised P&L, by account and symbol')
    .addOption(accountOption('only this account'))
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(list);
  addAdjustmentCommands(group);
  group
    .command('verify')
    .description(
      'recompute all positions and balances, and print every difference; exits with 1 if there are any',
    )
    .addOption(accountOption('check only the positions of this account'))
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(verify);
}

function list({ databaseUrl, account: accountId, json, table }: AccountOptions): Promise<void> {
  return withPool('positions', databaseUrl, async (pool) => {
    printNotes(await refuseMisspeltNames(pool, { accountId }));
    const rows = allPages((last?: PositionRow) =>
      listAllPositions(pool, {
        accountId,
        afterAccount: last?.accountId,
        afterSymbol: last?.symbol,
        limit: PAGE_ROWS,
      }),
    );
    await printList({ json, table }, rows, describePosition, cellsIn(COLUMNS));
  });
}

function describePosition({
  accountId,
  symbol,
  quantity,
  averagePrice,
  realisedProfit,
}: PositionRow): string {
  const held = averagePrice === null ? 'flat' : `${quantity} at ${averagePrice}`;
  return `${accountId}  ${symbol}  ${held}  realised P&L ${realisedProfit}`;
}

async function verify({ databaseUrl, account, json }: AccountOptions): Promise<void> {
  const differences: unknown[] = [];
  const printDifferences = async (pool: Pool): Promise<void> => {
    printNotes(await refuseMisspeltNames(pool, { accountId: account }));
    const count = await verifyPositions(pool, account, (difference) => {
      differences.push(difference);
      const { accountId, symbol, where, stored, recomputed } = difference;
      printProgress({ json }, `${accountId} ${symbol} ${where}: stored ${stored}; recomputed ${recomputed}`);
    });
    printOne(
      { json },
      { positions: count, differences },
      () => `positions: ${count}, differences: ${differences.length}`,
    );
  };
  await withPool('positions', databaseUrl, printDifferences, { statementTimeoutMs: STATEMENT_TIMEOUT_MS });
  if (differences.length > 0) process.exitCode = 1;
}

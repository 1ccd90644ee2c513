import type { Command } from 'commander';
import { refuseMisspeltNames } from '../db/known-names';
import type { Pool } from '../db/pool';
import { verifyPositions } from '../db/positions/verify-positions';
import { addAdjustmentCommands } from './adjustments';
import { accountOption, databaseUrlOption, printNotes, withPool } from './shared';

/** Applies to one page of fills; there is no limit for the whole command. */
const STATEMENT_TIMEOUT_MS = 60_000;

interface VerifyOptions {
  readonly databaseUrl: string;
  readonly account?: string;
}

/** `tekil positions` */
export function registerPositions(program: Command): void {
  const group = program.command('positions').description('check and adjust positions');
  addAdjustmentCommands(group);
  group
    .command('verify')
    .description(
      'recompute all positions and balances, and print every difference; exits with 1 if there are any',
    )
    .addOption(accountOption('check only the positions of this account'))
    .addOption(databaseUrlOption())
    .action(verify);
}

async function verify({ databaseUrl, account }: VerifyOptions): Promise<void> {
  let differences = 0;
  const printDifferences = async (pool: Pool): Promise<void> => {
    printNotes(await refuseMisspeltNames(pool, { accountId: account }));
    const count = await verifyPositions(pool, account, (difference) => {
      differences += 1;
      const { accountId, symbol, where, stored, recomputed } = difference;
      console.log(`${accountId} ${symbol} ${where}: stored ${stored}; recomputed ${recomputed}`);
    });
    console.log(`positions: ${count}, differences: ${differences}`);
  };
  await withPool('positions', databaseUrl, printDifferences, STATEMENT_TIMEOUT_MS);
  if (differences > 0) process.exitCode = 1;
}

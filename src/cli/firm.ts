import type { Command } from 'commander';
import { dayIncomeBody, incomeQuery } from '../contracts/firm';
import { findExposure, listIncome } from '../db/money/firm-reports';
import { readDayEnd } from './day-end';
import { jsonOption, printCsv, printOne, tableOption, wantsTable, type ReadOptions } from './output';
import { databaseUrlOption, parseFlags, printNotes, withPool } from './shared';
import { tableLines } from './table';

/** `tekil firm income|exposure` */
export function registerFirm(program: Command): void {
  const firm = program.command('firm');
  const add = (name: string, description: string): Command =>
    firm.command(name).description(description).addOption(jsonOption()).addOption(databaseUrlOption());
  add('income', 'add up commissions, swaps, conversion fees and charges by trading day, as CSV')
    .requiredOption('--from <date>', 'first trading day, e.g. 2026-03-01')
    .requiredOption('--to <date>', 'last trading day')
    .addOption(tableOption())
    .action(income);
  add('exposure', 'add up the positions and the money of all accounts').action(exposure);
}

function income({ databaseUrl, json, table, ...options }: ReadOptions): Promise<void> {
  const period = parseFlags(incomeQuery, options);
  return withPool('firm', databaseUrl, async (pool) => {
    const rows = await listIncome(pool, period, await readDayEnd(pool));
    const hasWriteOffs = rows.some(({ writeOffs }) => writeOffs !== undefined);
    // Programs read the CSV, so it keeps its columns.
    const isCsv = json !== true && !wantsTable({ table });
    await printCsv({ json, table }, rows, {
      columns: Object.keys(dayIncomeBody.shape).filter(
        (name) => (hasWriteOffs && !isCsv) || name !== 'writeOffs',
      ),
      alwaysHasHeader: true,
    });
    if (hasWriteOffs && isCsv) printNotes(['this period has write-offs; --table and --json show them']);
  });
}

function exposure({ databaseUrl, json }: ReadOptions): Promise<void> {
  return withPool('firm', databaseUrl, async (pool) => {
    const found = await findExposure(pool);
    printOne({ json }, found, ({ symbols, currencies }) => [
      ...(symbols.length === 0 ? ['no positions'] : tableLines(symbols)),
      '',
      ...(currencies.length === 0 ? ['no balances'] : tableLines(currencies)),
    ]);
    if (found.unvaluedAccounts > 0)
      printNotes([
        `accounts that are missing from the negative equities: ${found.unvaluedAccounts}; see "debtors" with --json`,
      ]);
  });
}

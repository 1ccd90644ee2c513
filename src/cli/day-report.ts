import { Option, type Command } from 'commander';
import { loadConfig } from '../config/config';
import type { DayReport } from '../contracts/day-report';
import { dayField } from '../contracts/fields';
import { refuseMisspeltNames } from '../db/known-names';
import { closeDay, findDayReport } from '../db/reconciliation/day-reports';
import { listOpenAccounts } from '../db/reconciliation/open-days';
import { dayReportCsv, dayReportPage } from '../http/reconciliation/day-report-formats';
import { jsonOption, printFile, printOne, printProgress, type ReadOptions } from './output';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  parseField,
  printNotes,
  reasonOption,
  withPool,
} from './shared';

const FORMATS: Readonly<Record<string, (report: DayReport) => string>> = {
  csv: dayReportCsv,
  json: (report) => `${JSON.stringify(report, undefined, 2)}\n`,
  page: dayReportPage,
};

interface DayOptions extends ReadOptions {
  readonly account: string;
  readonly day: string;
  readonly format: string;
}

interface CloseOptions extends Omit<DayOptions, 'account'> {
  readonly account?: string;
  readonly allAccounts?: true;
  readonly by: string;
  readonly reason: string;
}

/** `tekil statement day|close-day` */
export function addDayCommands(statement: Command): void {
  const add = (name: string, description: string): Command =>
    statement
      .command(name)
      .description(description)
      .addOption(
        new Option('--day <date>', 'trading day, e.g. 2026-03-14')
          .argParser(parseField(dayField))
          .makeOptionMandatory(),
      )
      .addOption(new Option('--format <format>').choices(Object.keys(FORMATS)).default('csv'))
      .addOption(jsonOption().implies({ format: 'json' }))
      .addOption(databaseUrlOption());
  add('day', 'print the end-of-day report; "page" is an HTML page to print')
    .addOption(accountOption('account of the report').makeOptionMandatory())
    .action(({ databaseUrl, account: accountId, day, format }: DayOptions) =>
      withPool('statement', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        print(await findDayReport(pool, { accountId, day }, loadConfig().TRADING_DAY_END), format);
      }),
    );
  add('close-day', 'store the report of a trading day, which then never changes, and print it')
    .addOption(accountOption('account of the report'))
    .addOption(
      new Option(
        '--all-accounts',
        'close it for all accounts, and print a line for each; safe to repeat',
      ).conflicts('account'),
    )
    .addOption(reasonOption())
    .addOption(operatorOption())
    .action(close);
}

function close(
  { databaseUrl, account, allAccounts, day, format, json, by, reason }: CloseOptions,
  command: Command,
): Promise<void> {
  if ((account ?? allAccounts) === undefined) command.error('error: --account or --all-accounts is required');
  if (allAccounts === true && command.getOptionValueSource('format') === 'cli')
    command.error('error: --all-accounts cannot be used with --format');
  const end = loadConfig().TRADING_DAY_END;
  return withPool('statement', databaseUrl, async (pool) => {
    const closeFor = async (accountId: string): Promise<DayReport> => {
      const { notes, ...report } = await closeDay(pool, { accountId, day }, end, { by, reason });
      printNotes(notes);
      return report;
    };
    if (account !== undefined) {
      print(await closeFor(account), format);
      return;
    }
    const closed = await listOpenAccounts(pool, day);
    for (const accountId of closed) {
      await closeFor(accountId);
      printProgress({ json }, `closed ${day} of ${accountId}`);
    }
    printOne({ json }, { day, closed }, () =>
      closed.length === 0 ? `${day} is not open for any account` : [],
    );
  });
}

function print(report: DayReport, format: string): void {
  printFile(FORMATS[format]?.(report) ?? '');
}

import { Option, type Command } from 'commander';
import { loadConfig } from '../config/config';
import type { DayReport } from '../contracts/day-report';
import { dayField } from '../contracts/fields';
import { refuseMisspeltNames } from '../db/known-names';
import { closeDay, findDayReport } from '../db/reconciliation/day-reports';
import { listOpenAccounts } from '../db/reconciliation/open-days';
import { dayReportCsv, dayReportPage } from '../http/reconciliation/day-report-formats';
import { jsonOption } from './output';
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

interface DayOptions {
  readonly databaseUrl: string;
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
      ).conflicts(['account', 'format']),
    )
    .addOption(reasonOption())
    .addOption(operatorOption())
    .action(close);
}

function close(
  { databaseUrl, account, allAccounts, day, format, by, reason }: CloseOptions,
  command: Command,
): Promise<void> {
  if ((account ?? allAccounts) === undefined) command.error('error: --account or --all-accounts is required');
  const end = loadConfig().TRADING_DAY_END;
  return withPool('statement', databaseUrl, async (pool) => {
    const accounts = account === undefined ? await listOpenAccounts(pool, day) : [account];
    if (accounts.length === 0) console.log(`${day} is not open for any account`);
    for (const accountId of accounts) {
      const { notes, ...report } = await closeDay(pool, { accountId, day }, end, { by, reason });
      printNotes(notes);
      if (account === undefined) console.log(`closed ${day} of ${accountId}`);
      else print(report, format);
    }
  });
}

function print(report: DayReport, format: string): void {
  process.stdout.write(FORMATS[format]?.(report) ?? '');
}

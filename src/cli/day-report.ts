import { Option, type Command } from 'commander';
import { loadConfig } from '../config/config';
import type { DayReport } from '../contracts/day-report';
import { dayField } from '../contracts/fields';
import { refuseMisspeltNames } from '../db/known-names';
import { closeDay, findDayReport } from '../db/reconciliation/day-reports';
import { dayReportCsv, dayReportPage } from '../http/reconciliation/day-report-formats';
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

interface CloseOptions extends DayOptions {
  readonly by: string;
  readonly reason: string;
}

/** `tekil statement day|close-day` */
export function addDayCommands(statement: Command): void {
  const add = (name: string, description: string): Command =>
    statement
      .command(name)
      .description(description)
      .addOption(accountOption('account of the report').makeOptionMandatory())
      .addOption(
        new Option('--day <date>', 'trading day, e.g. 2026-03-14')
          .argParser(parseField(dayField))
          .makeOptionMandatory(),
      )
      .addOption(new Option('--format <format>').choices(Object.keys(FORMATS)).default('csv'))
      .addOption(databaseUrlOption());
  add('day', 'print the end of a trading day; "page" is an HTML page to print').action(
    ({ databaseUrl, account: accountId, day, format }: DayOptions) =>
      withPool('statement', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        print(await findDayReport(pool, { accountId, day }, loadConfig().TRADING_DAY_END), format);
      }),
  );
  add('close-day', 'store the report of a trading day, which then never changes, and print it')
    .addOption(reasonOption())
    .addOption(operatorOption())
    .action(({ databaseUrl, account: accountId, day, format, by, reason }: CloseOptions) =>
      withPool('statement', databaseUrl, async (pool) => {
        const end = loadConfig().TRADING_DAY_END;
        const { notes, ...report } = await closeDay(pool, { accountId, day }, end, { by, reason });
        printNotes(notes);
        print(report, format);
      }),
    );
}

function print(report: DayReport, format: string): void {
  process.stdout.write(FORMATS[format]?.(report) ?? '');
}

import { Option, type Command } from 'commander';
import { loadSettings } from '../config/config';
import type { Report } from '../contracts/day-report';
import { dayField, monthField } from '../contracts/fields';
import type { Author } from '../db/audit-log';
import { refuseMisspeltNames } from '../db/known-names';
import type { Pool } from '../db/pool';
import { closeAccounts, PAGE_ACCOUNTS } from '../db/reconciliation/close-accounts';
import { closeDay, findDayReport } from '../db/reconciliation/day-reports';
import { findMonthReport } from '../db/reconciliation/month-report';
import { listOpenAccounts } from '../db/reconciliation/open-days';
import { listUnresolved } from '../db/reconciliation/unresolved';
import { findTradingDays } from '../db/trading-days';
import type { TradingDayEnd } from '../domain/deadlines';
import { nextDay } from '../domain/trading-day';
import { unresolvedAccount, unresolvedOf, unresolvedText } from '../domain/unresolved';
import { formatReport, type ReportFormat } from '../http/reconciliation/day-report-formats';
import { readDayEnd } from './day-end';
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

const FORMATS: readonly ReportFormat[] = ['csv', 'json', 'page'];
const PREVIOUS = 'previous';

interface DayOptions extends ReadOptions {
  readonly account: string;
  readonly day: string;
  readonly format: ReportFormat;
}

interface MonthOptions extends Omit<DayOptions, 'day'> {
  readonly month: string;
}

interface CloseOptions extends Omit<DayOptions, 'account'> {
  readonly account?: string;
  readonly allAccounts?: true;
  readonly by: string;
  readonly reason: string;
}

/** `tekil statement day|month|close-day` */
export function addDayCommands(statement: Command): void {
  const add = (name: string, description: string, period = dayOption()): Command =>
    statement
      .command(name)
      .description(description)
      .addOption(period.makeOptionMandatory())
      .addOption(new Option('--format <format>').choices(FORMATS).default('csv'))
      .addOption(jsonOption().implies({ format: 'json' }))
      .addOption(databaseUrlOption());
  add('day', 'print the end-of-day report; "page" is an HTML page to print')
    .addOption(accountOption('account of the report').makeOptionMandatory())
    .action(({ databaseUrl, account: accountId, day, format }: DayOptions) =>
      withPool('statement', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        const end = await readDayEnd(pool);
        const key = { accountId, day: await resolveDay(pool, day, end) };
        await printReport(pool, format, () => findDayReport(pool, key, end));
      }),
    );
  add('month', 'print the reports of a month, added up', monthOption())
    .addOption(accountOption('account of the report').makeOptionMandatory())
    .action(({ databaseUrl, account: accountId, month, format }: MonthOptions) =>
      withPool('statement', databaseUrl, async (pool) => {
        printNotes(await refuseMisspeltNames(pool, { accountId }));
        const end = await readDayEnd(pool);
        await printReport(pool, format, () => findMonthReport(pool, { accountId, month }, end));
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

/** Checks the firm's name before `produce` is called, which may close a day for good. */
async function printReport(pool: Pool, format: ReportFormat, produce: () => Promise<Report>): Promise<void> {
  const { FIRM_NAME } = loadSettings('FIRM_NAME');
  printFile(await formatReport(pool, await produce(), format, FIRM_NAME));
}

function dayOption(): Option {
  return new Option(
    '--day <date>',
    `trading day, e.g. 2026-03-14, or "${PREVIOUS}" for the last one that has ended`,
  ).argParser((text) => (text === PREVIOUS ? text : parseField(dayField)(text)));
}

/** A timer can't take the day from its calendar, because a trading day has its own end and time zone. */
async function resolveDay(pool: Pool, given: string, end: TradingDayEnd): Promise<string> {
  if (given !== PREVIOUS) return given;
  const days = await findTradingDays(pool, end);
  const day = nextDay(days.dayOf(Date.now()), -1);
  printNotes([`the previous trading day is ${day}`]);
  return day;
}

function monthOption(): Option {
  return new Option('--month <month>', 'e.g. 2026-03').argParser(parseField(monthField));
}

function close(
  { databaseUrl, account, allAccounts, day: given, format, json, by, reason }: CloseOptions,
  command: Command,
): Promise<void> {
  if ((account ?? allAccounts) === undefined) command.error('error: --account or --all-accounts is required');
  if (allAccounts === true && command.getOptionValueSource('format') === 'cli')
    command.error('error: --all-accounts cannot be used with --format');
  return withPool('statement', databaseUrl, async (pool) => {
    printNotes(
      unresolvedOf(await listUnresolved(pool), account).map(
        (each) =>
          `unresolved for ${unresolvedAccount(each)}: ${unresolvedText(each)}; what it changes will be in a later report`,
      ),
    );
    const end = await readDayEnd(pool);
    const day = await resolveDay(pool, given, end);
    if (account === undefined) {
      await closeAll(pool, { day, end, json }, { by, reason });
      return;
    }
    await printReport(pool, format, async () => {
      const { notes, ...report } = await closeDay(pool, { accountId: account, day }, end, { by, reason });
      printNotes(notes);
      return report;
    });
  });
}

/** Names each account that stays open. @throws if the cause concerns all accounts */
async function closeAll(
  pool: Pool,
  {
    day,
    end,
    json,
  }: { readonly day: string; readonly end: TradingDayEnd; readonly json: ReadOptions['json'] },
  author: Author,
): Promise<void> {
  const all: string[] = [];
  let staysOpen = false;
  for (let after: string | undefined = ''; after !== undefined;) {
    const accountIds: string[] = await listOpenAccounts(pool, day, { after, limit: PAGE_ACCOUNTS });
    const { closed, waiting, failed } = await closeAccounts(pool, { accountIds, day }, end, author);
    for (const { accountId, notes } of closed) {
      printNotes(notes);
      printProgress({ json }, `closed ${day} of ${accountId}`);
      all.push(accountId);
    }
    const open = [
      ...waiting,
      ...failed.map(({ accountId, error }) => ({ accountId, reason: (error as Error).message })),
    ];
    printNotes(open.map(({ accountId, reason }) => `${accountId} is not closed: ${reason}`));
    staysOpen ||= open.length > 0;
    after = accountIds[PAGE_ACCOUNTS - 1];
  }
  if (staysOpen) process.exitCode = 1;
  printOne({ json }, { day, closed: all }, () =>
    all.length === 0 && !staysOpen ? `${day} is not open for any account` : [],
  );
}

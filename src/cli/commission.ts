import { InvalidArgumentError, type Command } from 'commander';
import type { z } from 'zod';
import {
  commissionReportQuery,
  dayCommissionsBody,
  scheduleRemovalBody,
  scheduleRequestBody,
  type CommissionSchedule,
  type DayCommissions,
  type SchedulePrices,
} from '../contracts/commissions';
import { refuseMisspeltNames } from '../db/known-names';
import { listCommissions } from '../db/money/commission-report';
import { listSchedules, removeSchedule, setSchedule } from '../db/money/commission-schedules';
import type { Once } from '../db/once';
import { readDayEnd } from './day-end';
import { allPages, jsonOption, printCsv, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  accountOption,
  databaseUrlOption,
  flagOf,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { withoutPercentSign } from './typed-values';

const PAGE_ROWS = 1_000;

/** `tekil commission set|remove|list|report` */
export function registerCommission(program: Command): void {
  const group = program.command('commission');
  const addChange = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .addOption(accountOption('only this account'))
      .option('--plan <plan>', 'only the accounts of this plan; "tekil plan list" shows its schedules')
      .option('--symbol <symbol>', 'only this symbol')
      .addOption(reasonOption())
      .addOption(operatorOption())
      .addOption(jsonOption())
      .addOption(databaseUrlOption());
  const addList = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .addOption(tableOption())
      .addOption(jsonOption())
      .addOption(databaseUrlOption());
  addChange('set', 'replace the schedule for everything, an account or a symbol; it applies to new orders')
    .option('--per-unit <amount>', 'for each unit of the quantity')
    .option('--percent <number>', 'percent of the notional', withoutPercentSign)
    .option('--minimum <amount>', 'for each order that has a fill')
    .option('--currency <currency>', "only without --percent. Default: each symbol's quote currency")
    .option('--decimals <number>', 'decimal places of --currency. Default: 2', wholeNumber)
    .addOption(keyOption())
    .action(keyed(set));
  addChange('remove', 'remove a schedule; a more general one then applies')
    .addOption(keyOption())
    .action(keyed(remove));
  addList('list', 'list the schedules; the last one that matches an order applies').action(
    ({ databaseUrl, ...output }: ReadOptions) =>
      withPool('commission', databaseUrl, async (pool) =>
        printList(output, await listSchedules(pool), describeSchedule, cellsOfSchedule),
      ),
  );
  addList('report', 'add up commissions by account and trading day, as CSV')
    .requiredOption('--from <date>', 'first trading day, e.g. 2026-03-01')
    .requiredOption('--to <date>', 'last trading day')
    .addOption(accountOption('only this account'))
    .action(report);
}

function set({ databaseUrl, json, by, ...options }: ActionOptions, once: Once): Promise<void> {
  const request = parseOptions(scheduleRequestBody, options);
  return withPool('commission', databaseUrl, async (pool) => {
    const { notes, ...schedule } = await once.run(pool, (connection) => setSchedule(connection, request, by));
    printOne({ json }, schedule, describeSchedule);
    printNotes(notes);
  });
}

function remove({ databaseUrl, json, by, ...options }: ActionOptions, once: Once): Promise<void> {
  const request = parseOptions(scheduleRemovalBody, options);
  return withPool('commission', databaseUrl, async (pool) => {
    const { notes, removed } = await once.run(pool, (connection) => removeSchedule(connection, request, by));
    const scope = Object.values(cellsOfScope(request)).join(', ');
    printOne({ json }, { removed }, () => `${removed ? 'removed the' : 'there is no'} schedule for ${scope}`);
    printNotes(notes);
  });
}

function report({ databaseUrl, json, table, ...options }: ReadOptions): Promise<void> {
  const period = parseOptions(commissionReportQuery, options);
  return withPool('commission', databaseUrl, async (pool) => {
    printNotes(await refuseMisspeltNames(pool, period));
    const end = await readDayEnd(pool);
    const rows = allPages<DayCommissions>((after) =>
      listCommissions(pool, period, end, { after, limit: PAGE_ROWS }),
    );
    await printCsv({ json, table }, rows, {
      columns: Object.keys(dayCommissionsBody.shape),
      alwaysHasHeader: true,
    });
  });
}

/** Another text stays as it is, for the schema to refuse. */
export function wholeNumber(text: string): number | string {
  return /^\d+$/.test(text) ? Number(text) : text;
}

/** The options have the names of the API's members, except for the account, so the API's schema checks them. */
function parseOptions<T>(
  schema: z.ZodType<T>,
  { account, ...options }: object & { readonly account?: string },
): T {
  const parsed = schema.safeParse({ ...options, accountId: account });
  if (parsed.success) return parsed.data;
  const messages = parsed.error.issues.map(({ path, message }) => `${flagOf(String(path[0]))} ${message}`);
  throw new InvalidArgumentError(messages.join('; '));
}

function describeSchedule(schedule: CommissionSchedule): string {
  const { account, symbol, reason, changedBy, changedAt } = cellsOfSchedule(schedule);
  return `${account}, ${symbol}:  ${describePrices(schedule)}  (${reason}; ${changedBy}, ${changedAt})`;
}

export function describePrices({ perUnit, percent, minimum, currency, decimals }: SchedulePrices): string {
  const prices = [
    ...(perUnit === '0' ? [] : [`${perUnit} per unit`]),
    ...(percent === '0' ? [] : [`${percent} %`]),
    ...(minimum === '0' ? [] : [`at least ${minimum}`]),
  ];
  const unit = currency === null ? [] : [`in ${currency} with ${decimals} decimals`];
  return prices.length === 0 ? 'free' : [...prices, ...unit].join(', ');
}

function cellsOfSchedule({ plan, accountId, symbol, ...schedule }: CommissionSchedule) {
  return { ...cellsOfScope({ plan, accountId, symbol }), ...schedule };
}

function cellsOfScope({
  plan,
  accountId,
  symbol,
}: Partial<Record<'plan' | 'accountId' | 'symbol', string | null | undefined>>) {
  return {
    account: plan == null ? (accountId ?? 'all accounts') : `plan ${plan}`,
    symbol: symbol ?? 'all symbols',
  };
}

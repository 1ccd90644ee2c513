import { Option, type Command } from 'commander';
import type { z } from 'zod';
import { dayField, fieldFaults, planNameField } from '../contracts/fields';
import { closingPricesBody, swapImportBody, type NightBody, type NightState } from '../contracts/nights';
import { findAutoClose } from '../db/closing-days/waits';
import { FieldRefusedError } from '../db/known-names';
import { importJudgedSwaps, setJudgedPrices } from '../db/nights/judge-revision';
import { findNight, findNightState } from '../db/nights/night-state';
import { todayOf, type Calendar } from '../db/nights/nights';
import { runNight } from '../db/nights/run-night';
import { listSwapRates, textOf } from '../db/nights/swap-rates';
import type { Once } from '../db/once';
import type { Queryable } from '../db/pool';
import { listInstruments } from '../db/trading/instruments';
import { choiceText, waitText } from '../domain/closing-days';
import { TRIPLE_DAYS, type SwapRate } from '../domain/nights/swap';
import { SWAP_UNITS } from '../domain/nights/swap-units';
import {
  CLOSING_PRICE_COLUMNS,
  closingPriceList,
  SWAP_COLUMNS,
  swapList,
  type SwapFileOptions,
} from '../files/night-lists';
import { readDayEnd } from './day-end';
import { dryRunOption } from './dry-runs';
import { printDoubts, printImported, readListFile, type ListFileOptions } from './list-file';
import { cellsIn, jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  accountOption,
  allowCloseOutOption,
  answerOption,
  databaseUrlOption,
  operatorOption,
  parseField,
  printNotes,
  reasonOption,
  withPool,
} from './shared';

const calendar = async (queryable: Queryable): Promise<Calendar> => ({
  tradingDayEnd: await readDayEnd(queryable),
});

const dayOption = (flags: string, description: string): Option =>
  new Option(flags, description).argParser(parseField(dayField));

const add = (group: Command, name: string, description: string): Command =>
  group.command(name).description(description).addOption(jsonOption()).addOption(databaseUrlOption());

const withFile = (command: Command, columns: readonly string[]): Command =>
  command
    .argument('<file>', `CSV or .xlsx with the columns ${columns.join(', ')}`)
    .addOption(answerOption())
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption())
    .addOption(reasonOption())
    .addOption(operatorOption());

/** `tekil swaps import|list` */
export function registerSwaps(program: Command): void {
  const group = program.command('swaps');
  withFile(add(group, 'import', 'set the rates of the symbols in a file; a cost is negative'), SWAP_COLUMNS)
    .option('--plan <name>', 'only for this plan', parseField(planNameField))
    .addOption(dayOption('--from <date>', 'first trading day (default: the present one)'))
    .option('--allow-high', 'accept rates that seem to be in another unit')
    .addOption(new Option('--unit <unit>', 'of the rates, if the file does not say it').choices(SWAP_UNITS))
    .addOption(new Option('--triple-day <day>', 'for a file without that column').choices(TRIPLE_DAYS))
    .option('--skip-unknown', 'leave out the rows whose symbol has no instrument')
    .addOption(keyOption())
    .action(keyed(importSwapFile));
  add(group, 'list', 'list the rates of today, and of later days')
    .addOption(tableOption())
    .action(({ databaseUrl, ...output }: ReadOptions) =>
      withPool('swaps', databaseUrl, async (pool) => {
        const rates = await listSwapRates(pool, { from: todayOf(await calendar(pool)) });
        await printList(output, rates, describeRate, cellsIn(['plan', ...SWAP_COLUMNS, 'from']));
      }),
    );
}

function importSwapFile(
  file: string,
  {
    databaseUrl,
    json,
    answer,
    by,
    unit,
    tripleDay,
    skipUnknown,
    ...options
  }: ListFileOptions & Partial<SwapFileOptions>,
  once: Once,
): Promise<void> {
  return withPool('swaps', databaseUrl, async (pool) => {
    const days = await calendar(pool);
    const { plan, from = todayOf(days) } = options;
    const kind = swapList({ plan, from, unit, tripleDay, skipUnknown }, await listInstruments(pool));
    const read = await readListFile(file, kind, answer);
    if (once.isDryRun) printDoubts(read);
    const { notes } = await fromFile(swapImportBody, { ...options, from, rates: read.items }, (request) =>
      once.run(pool, (connection) => importJudgedSwaps(connection, request, by, days)),
    );
    printImported({ json }, read, 'rates');
    printNotes(notes);
  });
}

/** `tekil night show|prices|run` */
export function registerNight(program: Command): void {
  const group = program.command('night');
  add(group, 'show', 'show the prices, rates and totals of a night, and why a night or a day waits')
    .addOption(dayOption('--day <date>', 'trading day (default: the last one with a night)'))
    .action(({ databaseUrl, json, day }: ReadOptions & { readonly day?: string }) =>
      withPool('night', databaseUrl, async (pool) => {
        const days = await calendar(pool);
        const state = await findNightState(pool, days);
        const autoClose = await findAutoClose(pool, days);
        const shown = day ?? state.lastDay;
        const night = shown === null ? undefined : await findNight(pool, shown);
        printOne({ json }, { ...night, ...state, autoClose }, () => [
          ...(night ? describeNight(night) : []),
          ...describeState(state),
          ...(autoClose ? [choiceText(autoClose), ...autoClose.waits.map(waitText)] : []),
        ]);
      }),
    );
  withFile(add(group, 'prices', 'supply or correct closing prices'), CLOSING_PRICE_COLUMNS)
    .addOption(dayOption('--day <date>', 'trading day, e.g. 2026-03-14').makeOptionMandatory())
    .option('--allow-far', 'accept prices that are far from the known ones')
    .addOption(keyOption())
    .action(keyed(importPriceFile));
  add(group, 'run', 'book what is due now; safe to repeat. Exits with 1 if something waits')
    .addOption(accountOption('only this account'))
    .action(({ databaseUrl, json, account }: ReadOptions & { readonly account?: string }) =>
      withPool('night', databaseUrl, async (pool) => {
        const run = await runNight(pool, { accountId: account }, await calendar(pool));
        printOne({ json }, run, () => [`entries posted: ${run.entries}`, ...describeState(run)]);
        if ((run.waitingSince ?? run.obstacle) !== null) process.exitCode = 1;
      }),
    );
}

function importPriceFile(
  file: string,
  { databaseUrl, json, answer, by, day, ...options }: ListFileOptions & { day: string },
  once: Once,
): Promise<void> {
  return withPool('night', databaseUrl, async (pool) => {
    const read = await readListFile(file, closingPriceList(day), answer);
    if (once.isDryRun) printDoubts(read);
    const prices = read.items.map(({ symbol, price }) => ({ symbol, price }));
    const notes = await fromFile(closingPricesBody, { ...options, prices }, (request) =>
      once.run(pool, async (connection) =>
        setJudgedPrices(connection, { ...request, day, prices: read.items }, by, await calendar(connection)),
      ),
    );
    printImported({ json }, read, 'prices');
    printNotes([...notes, 'the schedule books them within five minutes, and "tekil night run" at once']);
  });
}

/** Applies a request whose rows are from a file, and so have no flag that a refusal could name. */
async function fromFile<T, R>(
  schema: z.ZodType<T>,
  given: object,
  apply: (request: T) => Promise<R>,
): Promise<R> {
  const parsed = schema.safeParse(given);
  if (!parsed.success)
    throw new Error(`nothing was changed: the file ${fieldFaults(parsed.error)[0]?.message}`);
  return apply(parsed.data).catch((error: unknown) => {
    if (!(error instanceof FieldRefusedError && ['rates', 'prices'].includes(error.field))) throw error;
    throw new Error(`nothing was changed: the file ${error.message}`, { cause: error });
  });
}

function describeRate(rate: SwapRate): string {
  return `${rate.plan ?? 'all plans'}  ${rate.symbol ?? 'all symbols'}  ${textOf(rate)}  from ${rate.from}`;
}

function describeNight({
  day,
  endsAt,
  prices,
  rates,
  totals,
  withoutRate,
  financedTwice,
  unrevised,
  unconverted = [],
  doubtfulPrices = [],
}: NightBody): string[] {
  const parts = {
    'closing prices': prices.map(
      ({ symbol, price, source }) => `${symbol}  ${price === null ? 'none' : `${price} (${source})`}`,
    ),
    'doubtful after a halt, a "price set" or a far move': doubtfulPrices.map(
      ({ symbol, price }) => `${symbol}  ${price}`,
    ),
    'swap rates, long/short': rates.map(describeRate),
    'held without a swap rate': withoutRate,
    'the firm has received': totals.map(
      (each) =>
        `${each.currency}  swaps ${each.swaps}  conversion fees ${each.conversionFees}  converted ${each.converted}`,
    ),
    "got both a swap and a venue's financing": financedTwice.map(
      ({ accountId, symbol }) => `${accountId}  ${symbol}`,
    ),
    'not converted, because the plan has too few decimals': unconverted.map(
      ({ plan, neededDecimals }) => `${plan}  needs --decimals ${neededDecimals}`,
    ),
    'changed too late for a revision; use "tekil charge"': unrevised.map(
      ({ accountId, from }) => `${accountId}  from ${from}`,
    ),
  };
  return [
    `night of ${day}, which ended at ${endsAt}`,
    ...Object.entries(parts).flatMap(([title, lines]) =>
      lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`)],
    ),
  ];
}

function describeState({ lastDay, waitingSince, obstacle, missingPrices }: NightState): string[] {
  const waits = missingPrices.map(
    ({ day, symbol, accounts }) =>
      `waits for "tekil night prices --day ${day}": ${symbol} (accounts: ${accounts})`,
  );
  if (obstacle !== null) waits.push(`the night waits: ${obstacle}`);
  if (waits.length > 0) return waits;
  if (waitingSince !== null)
    return [`waits for the schedule, or for "tekil night run", since ${waitingSince}`];
  return [
    lastDay === null
      ? 'no night yet: the first one ends the day of the first plan or swap rate'
      : `booked up to ${lastDay}`,
  ];
}

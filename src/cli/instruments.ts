import type { Command } from 'commander';
import { z } from 'zod';
import { RATE_COLUMNS, TERM_COLUMNS, type Instrument } from '../contracts/instruments';
import { didYouMean } from '../db/known-names';
import type { Once } from '../db/once';
import { findRates, NEEDS_PROFIT, takesRates } from '../db/trading/rates';
import { findTerms } from '../db/money/terms';
import type { ListKind } from '../files/tables/read-list';
import { INSTRUMENT_LIST } from '../files/reference-data';
import { columnKey } from '../files/tables/table-columns';
import { noteUnusedCalendars } from '../db/trading/holidays';
import {
  importInstruments,
  listInstruments,
  listInstrumentsWithTerms,
  listUnlistedSymbols,
  removeInstruments,
} from '../db/trading/instruments';
import type { Pool, Queryable } from '../db/pool';
import { dryRunOption } from './dry-runs';
import { registerInstrumentNames } from './instrument-names';
import { printDoubts, printImported, printListFile, readListFile, type ListFileOptions } from './list-file';
import { jsonOption, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  allowCloseOutOption,
  answerOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printNotes,
  withPool,
  type ActionOptions,
} from './shared';

const NO_STOP_ORDERS =
  'these instruments refuse stop orders and stop losses, because the file has no column stopOrders. Write "stop" there if the venue takes them';

interface Allowances {
  readonly restate?: boolean;
  readonly allowCloseOut?: boolean;
}

/** `tekil instruments import|remove|list|names` */
export function registerInstruments(program: Command): void {
  const group = program.command('instruments');
  group
    .command('import')
    .description('add or replace instruments. As soon as there is one, orders for other symbols are refused')
    .argument(
      '<file>',
      `CSV or .xlsx, or - for standard input, with the columns ${INSTRUMENT_LIST.fields.join(', ')}`,
    )
    .addOption(answerOption())
    .option(
      '--restate',
      'allow other terms for symbols that were traded, and post the difference to the balances',
    )
    .addOption(allowCloseOutOption())
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .addOption(dryRunOption())
    .action(keyed(importFile));
  group
    .command('remove')
    .description('remove instruments. Without any, every symbol can be traded')
    .argument('<symbols...>')
    .addOption(allowCloseOutOption())
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .addOption(dryRunOption())
    .action(keyed(remove));
  group
    .command('list')
    .description('list all instruments as CSV')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('instruments', databaseUrl, async (pool) => {
        const instruments = await listInstrumentsWithTerms(pool);
        const hasTerms = instruments.some(({ multiplier }) => multiplier !== undefined);
        const hasRates = instruments.some(({ marginRate }) => marginRate !== undefined);
        const unused = new Set([...(hasTerms ? [] : TERM_COLUMNS), ...(hasRates ? [] : RATE_COLUMNS)]);
        if (instruments.every(({ minMargin }) => minMargin === undefined)) unused.add('minMargin');
        const columns = INSTRUMENT_LIST.fields.filter((name) => !unused.has(name));
        await printListFile({ json, table }, instruments, columns);
      }),
    );
  registerInstrumentNames(group);
}

function remove(
  symbols: readonly string[],
  { databaseUrl, json, allowCloseOut, ...author }: ActionOptions & Allowances,
  once: Once,
): Promise<void> {
  const print = (removed: string[]): void => {
    printOne({ json }, { removed }, () => (removed.length > 0 ? `removed ${removed.join(', ')}` : []));
  };
  return withPool('instruments', databaseUrl, async (pool) => {
    const { removed, notes } = await once.run(pool, async (connection) => {
      const result = await removeInstruments(connection, symbols, author, { allowCloseOut });
      if (result.removed.length > 0) return result;
      print([]);
      throw await notFound(connection, symbols);
    });
    print(removed.sort());
    await warnOfUnlistedSymbols(pool);
    printNotes(notes);
    const missing = symbols.filter((symbol) => !removed.includes(symbol));
    if (missing.length > 0) throw await notFound(pool, missing);
  });
}

async function notFound(queryable: Queryable, missing: readonly string[]): Promise<Error> {
  const known = (await listInstruments(queryable)).map(({ symbol }) => symbol);
  const hints = missing.map((symbol) => didYouMean(symbol, known));
  return new Error(`there is no instrument ${missing.join(', ')}${hints.join('')}`);
}

async function importFile(
  path: string,
  { databaseUrl, json, answer, restate, allowCloseOut, ...author }: ListFileOptions & Allowances,
  once: Once,
): Promise<void> {
  await withPool('instruments', databaseUrl, async (pool) => {
    const kind = restate === true ? { ...INSTRUMENT_LIST, onlyBeside: {} } : INSTRUMENT_LIST;
    const read = await readListFile(path, await withMarginChecks(pool, kind), answer);
    if (once.isDryRun) printDoubts(read);
    const known = new Set((await listInstruments(pool)).map(({ symbol }) => symbol));
    const { losing, notes } = await once.run(pool, async (connection) => ({
      losing: await listLosingStopOrders(connection, read.items),
      notes: await importInstruments(connection, read.items, author, { restate, allowCloseOut }),
    }));
    printImported({ json }, read, 'instruments');
    if (losing.length > 0)
      console.error(
        `warning: stop orders are now off for ${losing.join(', ')}, because the file has no column stopOrders. ` +
          'To turn them on, add the column and import the file again',
      );
    else if (read.items.some((row) => !('stopOrders' in row) && !known.has(row.symbol)))
      printNotes([NO_STOP_ORDERS]);
    if (read.unusedColumns.some((name) => TERM_COLUMNS.includes(columnKey(name))))
      console.error(
        'warning: multiplier and settlement are only read with --restate, or beside a column moneyDecimals',
      );
    printNotes(await noteUnusedCalendars(pool));
    await warnOfUnlistedSymbols(pool);
    printNotes(notes);
  });
}

/** Adds the checks of the margin columns that depend on what is stored. */
async function withMarginChecks(pool: Pool, kind: ListKind<Instrument>): Promise<ListKind<Instrument>> {
  const terms = await findTerms(pool);
  const hasMinMargins = [...(await findRates(pool)).values()].some((rates) => 'minMargin' in rates);
  const line = z
    .looseObject({ minMarginHeading: z.string().default('minMargin') })
    .superRefine(({ minMarginHeading: name }, context) => {
      const refuse = (reason: string): void => {
        context.addIssue({
          code: 'custom',
          path: ['minMargin'],
          message: `has the column "${name}": ${reason}`,
        });
      };
      if (/%|percent|pct/i.test(name)) refuse('minMargin is an amount, not a percentage');
      // In a broker's list, it may be the margin of a whole lot.
      else if (!hasMinMargins && name !== 'minMargin')
        refuse('name it minMargin if it is the least margin of one unit');
    })
    .transform(({ minMarginHeading, ...cells }): unknown => cells)
    .pipe(kind.line)
    .refine((each) => each.marginRate === undefined || takesRates(each, terms), {
      path: ['marginRate'],
      error: `${NEEDS_PROFIT}. A column settlement is only read beside moneyDecimals, such as 2`,
    });
  return { ...kind, line, headings: ['minMargin'] };
}

/** Lists the symbols that have stop orders and whose row lacks the column. An empty cell is a member without a value. */
async function listLosingStopOrders(queryable: Queryable, rows: readonly Instrument[]): Promise<string[]> {
  const lacking = new Set(rows.filter((row) => !('stopOrders' in row)).map(({ symbol }) => symbol));
  return (await listInstruments(queryable))
    .filter(({ symbol, stopOrders }) => stopOrders != null && lacking.has(symbol))
    .map(({ symbol }) => symbol);
}

async function warnOfUnlistedSymbols(pool: Pool): Promise<void> {
  const symbols = await listUnlistedSymbols(pool);
  if (symbols.length === 0) return;
  console.error(
    `warning: there are positions or open orders in ${symbols.join(', ')}, which have no instrument. ` +
      'Only orders that reduce a position are accepted there',
  );
}

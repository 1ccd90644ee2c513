import type { Command } from 'commander';
import { MAX_NAMES } from '../contracts/instrument-names';
import type { Once } from '../db/once';
import { changeInstrumentNames, listInstrumentNames } from '../db/trading/instrument-names';
import { NAME_LIST } from '../files/reference-data';
import { printImported, printListFile, readListFile, type ListFileOptions } from './list-file';
import { jsonOption, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  answerOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printNotes,
  withPool,
  type ActionOptions,
} from './shared';

const COLUMNS = NAME_LIST.fields;

interface RemoveOptions extends ActionOptions {
  readonly source?: string;
}

/** `tekil instruments names import|remove|list` */
export function registerInstrumentNames(instruments: Command): void {
  const group = instruments
    .command('names')
    .description('symbol mapping: the symbols and units of venues and brokers');
  group
    .command('import')
    .description('add or replace symbol mappings')
    .argument(
      '<file>',
      `CSV or .xlsx with the columns ${COLUMNS.join(', ')}; without a source, a mapping applies to all sources`,
    )
    .addOption(answerOption())
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(importFile));
  group
    .command('remove')
    .description('remove symbol mappings')
    .argument('<names...>')
    .option('--source <source>', 'source of the mappings. Default: those that apply to all sources')
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(
      keyed((names: readonly string[], { databaseUrl, json, source, ...author }: RemoveOptions, once: Once) =>
        withPool('instruments', databaseUrl, async (pool) => {
          await once.run(pool, async (connection) => {
            const known = await listInstrumentNames(connection);
            const missing = names.filter((name) =>
              known.every((each) => each.name !== name || each.source !== source),
            );
            if (missing.length > 0)
              throw new Error(`${source ?? 'every source'} has no name ${missing.join(', ')}`);
            await changeInstrumentNames(
              connection,
              { removed: names.map((name) => ({ source, name })) },
              author,
            );
          });
          printOne({ json }, { removed: names }, () => `removed ${names.join(', ')}`);
        }),
      ),
    );
  group
    .command('list')
    .description('list all symbol mappings as CSV')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('instruments', databaseUrl, async (pool) => {
        await printListFile({ json, table }, await listInstrumentNames(pool), COLUMNS);
      }),
    );
}

async function importFile(
  file: string,
  { databaseUrl, json, answer, ...author }: ListFileOptions,
  once: Once,
): Promise<void> {
  const read = await readListFile(file, NAME_LIST, answer);
  if (read.items.length > MAX_NAMES)
    throw new Error(`nothing was imported from ${file}\nit has more than ${MAX_NAMES} names`);
  await withPool('instruments', databaseUrl, async (pool) => {
    printNotes(
      await once.run(pool, (connection) => changeInstrumentNames(connection, { names: read.items }, author)),
    );
    printImported({ json }, read, 'names');
  });
}

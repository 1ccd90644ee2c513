import type { Command } from 'commander';
import type { Once } from '../db/once';
import { HOLIDAY_LIST } from '../files/reference-data';
import { importHolidays, listHolidays, noteUnusedCalendars } from '../db/trading/holidays';
import { printImported, printListFile, readListFile, type ListFileOptions } from './list-file';
import { jsonOption, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  answerOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printNotes,
  withPool,
} from './shared';

const COLUMNS = HOLIDAY_LIST.fields;

/** `tekil holidays import|list` */
export function registerHolidays(program: Command): void {
  const group = program.command('holidays');
  group
    .command('import')
    .description(
      'replace the days of the calendars in a file. Instruments name the calendar that they follow',
    )
    .argument(
      '<file>',
      `CSV or .xlsx with the columns ${COLUMNS.join(', ')}; without hours, the day is closed`,
    )
    .addOption(answerOption())
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(
      keyed((file: string, { databaseUrl, json, answer, ...author }: ListFileOptions, once: Once) =>
        withPool('holidays', databaseUrl, async (pool) => {
          const read = await readListFile(file, HOLIDAY_LIST, answer);
          await once.run(pool, (connection) => importHolidays(connection, read.items, author));
          printImported({ json }, read, 'days');
          printNotes(await noteUnusedCalendars(pool));
        }),
      ),
    );
  group
    .command('list')
    .description('list all days as CSV')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('holidays', databaseUrl, async (pool) => {
        await printListFile({ json, table }, await listHolidays(pool), COLUMNS);
      }),
    );
}

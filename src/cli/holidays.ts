import type { Command } from 'commander';
import { stringify } from 'csv-stringify/sync';
import { holidayLine } from '../contracts/instruments';
import { importHolidays, listHolidays } from '../db/trading/holidays';
import { readCsvFile } from './csv-file';
import {
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  withPool,
  type ActionOptions,
} from './shared';

const COLUMNS = Object.keys(holidayLine.shape);

interface Options {
  readonly databaseUrl: string;
}

/** `tekil holidays import|list` */
export function registerHolidays(program: Command): void {
  const group = program.command('holidays').description('define days with other trading hours');
  group
    .command('import')
    .description(
      'replace the days of the calendars in a file. Instruments name the calendar that they follow',
    )
    .argument('<file>', `CSV file with the columns ${COLUMNS.join(', ')}; without hours, the day is closed`)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .action((file: string, { databaseUrl, ...author }: ActionOptions) =>
      withPool('holidays', databaseUrl, async (pool) => {
        const holidays = readCsvFile(file, holidayLine, ({ calendar, date }) => `${calendar} ${date}`);
        await importHolidays(pool, holidays, author);
        console.log(`imported ${holidays.length} days`);
      }),
    );
  group
    .command('list')
    .description('print all days as CSV')
    .addOption(databaseUrlOption())
    .action(({ databaseUrl }: Options) =>
      withPool('holidays', databaseUrl, async (pool) => {
        console.log(stringify(await listHolidays(pool), { header: true, columns: COLUMNS }).trimEnd());
      }),
    );
}

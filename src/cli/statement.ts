import { type Command } from 'commander';
import { fillBody, type FillBody } from '../contracts/fill-api';
import { dailyProfitBody, positionBody } from '../contracts/position-api';
import { refuseMisspeltNames } from '../db/known-names';
import { listFills } from '../db/positions/fill-list';
import { listPositions, listPositionsAt } from '../db/positions/positions';
import { listDailyProfits, UTC_DAYS } from '../db/positions/profits';
import type { Pool } from '../db/pool';
import { addAutoClose } from './auto-close';
import { addDayCommands } from './day-report';
import { allPages, jsonOption, printCsv, tableOption, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, printNotes, withPool } from './shared';
import { timeOption } from './typed-values';

interface StatementOptions extends ReadOptions {
  readonly account: string;
  readonly from?: string;
  readonly to?: string;
  readonly at?: string;
}

const PAGE_ROWS = 1_000;

/** The columns of each kind, in the order of the API's fields. */
export const STATEMENT_COLUMNS = {
  fills: Object.keys(fillBody.omit({ commission: true, displayProfit: true }).shape),
  positions: Object.keys(positionBody.omit({ multiplier: true }).shape),
  profits: Object.keys(dailyProfitBody.shape),
} as const;

/** `tekil statement fills|positions|profits|day|month|close-day|auto-close` */
export function registerStatement(program: Command): void {
  const group = program.command('statement');
  const add = <T extends object>(
    name: keyof typeof STATEMENT_COLUMNS,
    description: string,
    read: (pool: Pool, options: StatementOptions) => AsyncIterable<T>,
    flatten: (row: T) => object = (row) => row,
  ): Command =>
    group
      .command(name)
      .description(description)
      .addOption(accountOption('account to print').makeOptionMandatory())
      .addOption(databaseUrlOption())
      .addOption(tableOption())
      .addOption(jsonOption())
      .action((options: StatementOptions) =>
        withPool('statement', options.databaseUrl, async (pool) => {
          printNotes(await refuseMisspeltNames(pool, { accountId: options.account }));
          await printCsv(options, read(pool, options), {
            columns: STATEMENT_COLUMNS[name],
            flatten,
            alwaysHasHeader: false,
          });
        }),
      );
  addDayCommands(group);
  addAutoClose(group);
  add('fills', 'fills, the latest execution first', fills, withFeesInOneCell)
    .addOption(timeOption('--from <time>', 'only fills executed at this time or later'))
    .addOption(timeOption('--to <time>', 'only fills executed before this time'));
  add('positions', 'positions by symbol', positions).addOption(
    timeOption('--at <time>', 'as they were known at this time'),
  );
  add('profits', 'realised P&L by day and symbol', profits);
}

function fills(pool: Pool, { account, from, to }: StatementOptions): AsyncIterable<FillBody> {
  return allPages((before?: FillBody) =>
    listFills(pool, { accountId: account, from, to, before, limit: PAGE_ROWS }),
  );
}

/** The currency comes first, because a spreadsheet takes a text that begins with a minus for a formula. */
function withFeesInOneCell({ fees = [], ...fill }: FillBody): object {
  return { ...fill, fees: fees.map(({ currency, amount }) => `${currency} ${amount}`).join('; ') };
}

function positions(pool: Pool, { account, at }: StatementOptions): AsyncIterable<object> {
  return allPages<{ readonly symbol: string }>((last) => {
    const filter = { accountId: account, afterSymbol: last?.symbol, limit: PAGE_ROWS };
    return at === undefined ? listPositions(pool, filter) : listPositionsAt(pool, at, filter);
  });
}

function profits(pool: Pool, { account }: StatementOptions): AsyncIterable<object> {
  return allPages<Awaited<ReturnType<typeof listDailyProfits>>[number]>((after) =>
    listDailyProfits(pool, { accountId: account, dayEnd: UTC_DAYS, after, limit: PAGE_ROWS }),
  );
}

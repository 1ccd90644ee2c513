import { type Command } from 'commander';
import { fillBody, type FillBody } from '../contracts/fill-api';
import { dailyProfitBody, positionBody } from '../contracts/position-api';
import { refuseMisspeltNames } from '../db/known-names';
import { listFills } from '../db/positions/fill-list';
import { listPositions, listPositionsAt } from '../db/positions/positions';
import { listDailyProfits, UTC_DAYS } from '../db/positions/profits';
import type { Pool } from '../db/pool';
import { csvOf } from '../platform/csv';
import { addDayCommands } from './day-report';
import { jsonOption, printJsonList, type ReadOptions } from './output';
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
  fills: Object.keys(fillBody.shape),
  positions: Object.keys(positionBody.omit({ multiplier: true }).shape),
  profits: Object.keys(dailyProfitBody.shape),
} as const;

/** `tekil statement fills|positions|profits|day|close-day` */
export function registerStatement(program: Command): void {
  const group = program.command('statement').description("print an account's books as CSV");
  const add = (name: keyof typeof STATEMENT_COLUMNS, description: string, pages: typeof fills): Command =>
    group
      .command(name)
      .description(description)
      .addOption(accountOption('account to print').makeOptionMandatory())
      .addOption(databaseUrlOption())
      .addOption(jsonOption())
      .action((options: StatementOptions) =>
        withPool('statement', options.databaseUrl, async (pool) => {
          printNotes(await refuseMisspeltNames(pool, { accountId: options.account }));
          const read = pages(pool, options);
          await (options.json === true ? printJsonList(rowsOf(read)) : print(read, STATEMENT_COLUMNS[name]));
        }),
      );
  addDayCommands(group);
  add('fills', 'fills, the latest execution first', fills)
    .addOption(timeOption('--from <time>', 'only fills executed at this time or later'))
    .addOption(timeOption('--to <time>', 'only fills executed before this time'));
  add('positions', 'positions by symbol', positions).addOption(
    timeOption('--at <time>', 'as they were known at this time'),
  );
  add('profits', 'realised P&L by day and symbol', profits);
}

type Rows = AsyncGenerator<readonly object[]>;

async function* fills(pool: Pool, { account, from, to, json }: StatementOptions): Rows {
  const filter = { accountId: account, from, to, limit: PAGE_ROWS };
  let page = await listFills(pool, filter);
  for (; page.length > 0; page = await listFills(pool, { ...filter, before: page.at(-1) }))
    yield json === true ? page : page.map(withFeesInOneCell);
}

/** The currency comes first, because a spreadsheet takes a text that begins with a minus for a formula. */
function withFeesInOneCell({ fees = [], ...fill }: FillBody): object {
  return { ...fill, fees: fees.map(({ currency, amount }) => `${currency} ${amount}`).join('; ') };
}

async function* positions(pool: Pool, { account, at }: StatementOptions): Rows {
  const list = (afterSymbol?: string) => {
    const filter = { accountId: account, afterSymbol, limit: PAGE_ROWS };
    return at === undefined ? listPositions(pool, filter) : listPositionsAt(pool, at, filter);
  };
  for (let page = await list(); page.length > 0; page = await list(page.at(-1)?.symbol)) yield page;
}

async function* profits(pool: Pool, { account }: StatementOptions): Rows {
  const filter = { accountId: account, dayEnd: UTC_DAYS, limit: PAGE_ROWS };
  let page = await listDailyProfits(pool, filter);
  for (; page.length > 0; page = await listDailyProfits(pool, { ...filter, after: page.at(-1) })) yield page;
}

async function* rowsOf(pages: Rows): AsyncGenerator<object> {
  for await (const page of pages) yield* page;
}

/** Prints the names of the columns before the first row; nothing if there are no rows. */
async function print(pages: Rows, columns: readonly string[]): Promise<void> {
  let header = true;
  for await (const page of pages) {
    process.stdout.write(csvOf(page, { header, columns }));
    header = false;
  }
}

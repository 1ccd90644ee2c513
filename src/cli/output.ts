import { Option } from 'commander';
import { csvOf } from '../platform/csv';
import { printable } from './shared';
import { tableLines, type Cells } from './table';

/**
 * All that commands write to standard output. A result has three forms: one JSON document with `--json`, a table if it is a
 * list and a person asks for it, and otherwise plain text. Scripts read the plain text, also through a terminal, so it never changes.
 */

/** Long lists are printed in parts of this size. */
const BATCH_ROWS = 1_000;

export interface OutputOptions {
  readonly json?: boolean | undefined;
  readonly table?: boolean | undefined;
}

/** The options of a command that lists or shows something from the database. */
export interface ReadOptions extends OutputOptions {
  readonly databaseUrl: string;
}

type Rows<T> = Iterable<T> | AsyncIterable<T>;

/** `--json`, for every command that has a result. */
export function jsonOption(): Option {
  return new Option('--json', 'print JSON');
}

/** `--table`, for every command that prints a list. */
export function tableOption(): Option {
  return new Option('--table', 'print a table; TEKIL_TABLES=on does so on every terminal');
}

/** Prints a result. Its description is one text, or any number of lines. */
export function printOne<T>(
  { json }: OutputOptions,
  value: T,
  describe: (value: T) => string | readonly string[],
): void {
  const lines = json === true ? [JSON.stringify(value, null, 2)] : [describe(value)].flat();
  for (const line of lines) console.log(printable(line));
}

/** Prints a line before the result is known. With `--json`, it goes to standard error. */
export function printProgress({ json }: OutputOptions, line: string): void {
  if (json === true) console.error(printable(line));
  else console.log(printable(line));
}

/** Prints a file, such as an HTML page, exactly as it is. */
export function printFile(content: string): void {
  process.stdout.write(content);
}

/** Prints rows as they are read, with a line for each. After a failure, the JSON array is not valid. */
export function printList<T>(
  options: OutputOptions,
  rows: Rows<T>,
  describe: (row: T) => string,
  cellsOf: (row: T) => Cells,
): Promise<void> {
  return printStream(options, rows, cellsOf, async () => {
    for await (const row of rows) console.log(printable(describe(row)));
  });
}

/** Prints up to `limit` rows. Read one more, so that it can say if the list goes on. */
export async function printNewest<T>(
  options: OutputOptions & { readonly limit: number },
  rows: readonly T[],
  describe: (row: T) => string,
  cellsOf: (row: T) => Cells,
): Promise<void> {
  await printList(options, rows.slice(0, options.limit), describe, cellsOf);
  if (rows.length > options.limit) console.error('there are more: add a filter or raise --limit');
}

/** Prints a short list whose plain text isn't a line for each row. */
export async function printRows<T>(
  options: OutputOptions,
  rows: readonly T[],
  describe: (rows: readonly T[]) => string | readonly string[],
  cellsOf: (row: T) => Cells,
): Promise<void> {
  if (wantsTable(options)) await printTable(rows, cellsOf);
  else printOne(options, rows, describe);
}

interface CsvLayout<T> {
  readonly columns: readonly string[];
  /** For rows with members that don't fit into a cell. */
  readonly flatten?: (row: T) => object;
  /** False if an empty list prints nothing, not even the names of the columns. */
  readonly alwaysHasHeader: boolean;
}

/** Like `printList`, with CSV as the plain text. */
export function printCsv<T extends object>(
  options: OutputOptions,
  rows: Rows<T>,
  { columns, flatten = (row) => row, alwaysHasHeader }: CsvLayout<T>,
): Promise<void> {
  const cellsOf = (row: T): Cells => cellsIn(columns)(flatten(row));
  return printStream(options, rows, cellsOf, async () => {
    if (alwaysHasHeader) console.log(columns.join());
    let header = !alwaysHasHeader;
    for await (const batch of batchesOf(rows)) {
      console.log(csvOf(batch.map(flatten), { columns, header }).slice(0, -1));
      header = false;
    }
  });
}

/** The cells of a table whose columns are members of its rows. */
export function cellsIn(columns: readonly string[]): (row: object) => Cells {
  return (row) => Object.fromEntries(columns.map((name) => [name, Reflect.get(row, name)]));
}

/** The variable leaves pipes and files as they are, so that it can stay set. */
export function wantsTable({ json, table }: OutputOptions): boolean {
  return json !== true && (table === true || (process.env['TEKIL_TABLES'] === 'on' && process.stdout.isTTY));
}

function printStream<T>(
  options: OutputOptions,
  rows: Rows<T>,
  cellsOf: (row: T) => Cells,
  printPlain: () => Promise<void>,
): Promise<void> {
  if (wantsTable(options)) return printTable(rows, cellsOf);
  return options.json === true ? printJsonList(rows) : printPlain();
}

/** Each batch is a table of its own, because later rows may need wider or other columns. */
async function printTable<T>(rows: Rows<T>, cellsOf: (row: T) => Cells): Promise<void> {
  let isEmpty = true;
  for await (const batch of batchesOf(rows)) {
    console.log([...(isEmpty ? [] : ['']), ...tableLines(batch.map(cellsOf))].join('\n'));
    isEmpty = false;
  }
  if (isEmpty) console.log('none');
}

async function printJsonList(rows: Rows<unknown>): Promise<void> {
  let previous: string | undefined;
  for await (const row of rows) {
    console.log(previous === undefined ? '[' : `${previous},`);
    previous = `  ${printable(JSON.stringify(row))}`;
  }
  console.log(previous === undefined ? '[]' : `${previous}\n]`);
}

async function* batchesOf<T>(rows: Rows<T>): AsyncGenerator<readonly T[]> {
  const batch: T[] = [];
  for await (const row of rows) if (batch.push(row) === BATCH_ROWS) yield batch.splice(0);
  if (batch.length > 0) yield batch;
}

/** Yields the rows of all pages. `readAfter` gets the last row of the page before. */
export async function* allPages<T>(readAfter: (last?: T) => Promise<readonly T[]>): AsyncGenerator<T> {
  for (let page = await readAfter(); page.length > 0; page = await readAfter(page.at(-1))) yield* page;
}

import { Option } from 'commander';
import { printable } from './shared';

export interface OutputOptions {
  readonly json?: boolean | undefined;
}

/** The options of a command that lists or shows something from the database. */
export interface ReadOptions extends OutputOptions {
  readonly databaseUrl: string;
}

/** `--json`, for every command that lists or shows something. Standard output is then one JSON document. */
export function jsonOption(): Option {
  return new Option('--json', 'print JSON');
}

/** Prints a value as JSON, or else its description. */
export function printOne<T>({ json }: OutputOptions, value: T, describe: (value: T) => string): void {
  console.log(printable(json === true ? JSON.stringify(value, null, 2) : describe(value)));
}

/** Prints rows as they are read: a JSON array, or else a line for each. After a failure, the array is not valid JSON. */
export async function printList<T>(
  { json }: OutputOptions,
  rows: Iterable<T> | AsyncIterable<T>,
  describe: (row: T) => string,
): Promise<void> {
  if (json === true) return printJsonList(rows);
  for await (const row of rows) console.log(printable(describe(row)));
}

/** Prints up to `limit` rows. Read one more, so that it can say if the list goes on. */
export async function printNewest<T>(
  options: OutputOptions & { readonly limit: number },
  rows: readonly T[],
  describe: (row: T) => string,
): Promise<void> {
  await printList(options, rows.slice(0, options.limit), describe);
  if (rows.length > options.limit) console.error('there are more: add a filter or raise --limit');
}

export async function printJsonList(rows: Iterable<unknown> | AsyncIterable<unknown>): Promise<void> {
  let previous: string | undefined;
  for await (const row of rows) {
    console.log(previous === undefined ? '[' : `${previous},`);
    previous = `  ${printable(JSON.stringify(row))}`;
  }
  console.log(previous === undefined ? '[]' : `${previous}\n]`);
}

/** Yields the rows of all pages. `readAfter` gets the last row of the page before. */
export async function* allPages<T>(readAfter: (last?: T) => Promise<readonly T[]>): AsyncGenerator<T> {
  for (let page = await readAfter(); page.length > 0; page = await readAfter(page.at(-1))) yield* page;
}

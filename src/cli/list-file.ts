import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { stringify } from 'csv-stringify/sync';
import { formatOfAnswers } from '../files/statements/statement-answers';
import { readList, type ListKind, type ReadList } from '../files/tables/read-list';
import { cellsIn, printOne, printRows, type OutputOptions } from './output';
import { printable, printNotes, type ActionOptions } from './shared';

const MAX_SHOWN_ROWS = 10;

export interface ListFileOptions extends ActionOptions {
  readonly answer?: readonly string[];
}

/** Reads a file of instruments, names or holidays; `-` is standard input. @throws with the line and column of each mistake */
export async function readListFile<T>(
  path: string,
  kind: ListKind<T>,
  answers: readonly string[] = [],
): Promise<ReadList<T>> {
  try {
    const typed = path === '-' ? [await buffer(process.stdin)] : undefined;
    const read = await readList(() => typed ?? createReadStream(path), kind, formatOfAnswers(answers));
    if (read.items.length === 0) throw new Error('it has no rows to import');
    return read;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`nothing was imported from ${path}\n${reason}`, { cause });
  }
}

export function printImported(
  options: OutputOptions,
  { items, unusedColumns, unusedRows, warnings }: ReadList<unknown>,
  noun: string,
): void {
  printOne(options, { imported: items.length, unusedColumns, unusedRows }, () => [
    `imported ${items.length} ${noun}`,
    ...(unusedColumns.length > 0 ? [`columns not used: ${unusedColumns.join(', ')}`] : []),
  ]);
  printDoubts({ warnings, unusedRows });
}

export function printDoubts({
  warnings,
  unusedRows,
}: Pick<ReadList<unknown>, 'warnings' | 'unusedRows'>): void {
  for (const warning of warnings) console.error(printable(`warning: ${warning}`));
  if (unusedRows.length > 0)
    printNotes([`lines not used (${unusedRows.length}): ${unusedRows.slice(0, MAX_SHOWN_ROWS).join('; ')}`]);
}

/** The plain text is a file that can be imported again. */
export function printListFile(
  options: OutputOptions,
  rows: readonly object[],
  columns: readonly string[],
): Promise<void> {
  const toCsv = (): string => stringify([...rows], { header: true, columns: [...columns] }).trimEnd();
  return printRows(options, rows, toCsv, cellsIn(columns));
}

import { pipeline, Readable } from 'node:stream';
import { CsvError, parse } from 'csv-parse';
import { TableError } from './decode-text';
import { readNumber } from './written-numbers';

/** The bytes of a file, from the beginning at each call, because a table is read twice. */
export type FileBytes = () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface TableRow {
  /** Counts from 1. */
  readonly line: number;
  /** The name of the sheet, if the file is a workbook. */
  readonly sheet?: string;
  /** True if the file ends here without a line end. The rest of the row may be lost. */
  readonly isLastBytes?: boolean;
  readonly cells: readonly string[];
  /** What the cells with a percent format show, such as `3.33%`, at their indexes. `cells` has the stored numbers. */
  readonly percentages?: readonly (string | undefined)[];
}

export type TableRows = AsyncIterable<TableRow> | Iterable<TableRow>;

/** Where a row is, for messages. */
export function placeOf({ line, sheet }: Omit<TableRow, 'cells'>): string {
  return sheet === undefined ? `line ${line}` : `${sheet}, line ${line}`;
}

/** Warns of a cell that shows 99.5% where a plain number is needed, because that is 0.995. */
export function percentageWarning(row: TableRow, index: number, field: string): string | undefined {
  const shown = row.percentages?.[index];
  if (shown === undefined) return undefined;
  const number = readNumber(row.cells[index] ?? '', '.');
  if (number === '0' || shown === `${number}%`) return undefined;
  return `${placeOf(row)}: ${field} is shown as ${shown} and read as ${number}. If that is wrong, enter the number without a percent format`;
}

export const MAX_ROW_CHARACTERS = 1_000_000;

/**
 * Reads rows of CSV, whatever their length.
 * @throws {TableError}
 */
export async function* csvRows(text: AsyncIterable<string>, separator: string): AsyncGenerator<TableRow> {
  const options = {
    delimiter: separator,
    max_record_size: MAX_ROW_CHARACTERS,
    record_delimiter: '\n',
    relax_column_count: true,
    relax_quotes: true,
    trim: true,
  };
  let lastCharacter = '\n';
  const watched = async function* (): AsyncGenerator<string> {
    for await (const part of text) {
      lastCharacter = part.at(-1) ?? lastCharacter;
      yield part;
    }
  };
  // An error of the text ends the loop below.
  const rows = pipeline(Readable.from(watched()), parse(options), () => undefined);
  let line = 1;
  let row: TableRow | undefined;
  try {
    for await (const cells of rows as AsyncIterable<string[]>) {
      if (row !== undefined) yield row;
      row = { line, cells };
      line += 1 + cells.reduce((breaks, cell) => breaks + lineBreaksIn(cell), 0);
    }
  } catch (cause) {
    if (!(cause instanceof CsvError)) throw cause;
    // The parser is at the end of the file now, and has dropped the rows that were not fetched yet.
    const at = Number(cause['records'] ?? 0) + 1;
    const length =
      cause.code === 'CSV_MAX_RECORD_SIZE' ? `is longer than ${MAX_ROW_CHARACTERS} characters, or ` : '';
    throw new TableError(`line ${at}: ${length}has a quotation mark that is never closed`, { cause });
  }
  if (row !== undefined) yield lastCharacter === '\n' ? row : { ...row, isLastBytes: true };
}

function lineBreaksIn(cell: string): number {
  return cell.includes('\n') ? cell.split('\n').length - 1 : 0;
}

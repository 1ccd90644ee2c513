import type { TableRow, TableRows } from './table-rows';

/** Rows that a table's columns are recognised by. */
export const ROWS_BELOW = 20;
/** Fewer words in a row are a title or a note. */
const MIN_HEADER_CELLS = 3;

export interface Table {
  readonly header: TableRow;
  /** True if a row has what a record can't be without. Others are totals and notes. */
  readonly isRecord: (cells: readonly string[]) => boolean;
  /** True if the row can be read without a mistake in its main values. */
  readonly isReadable: (cells: readonly string[]) => boolean;
}

/** Recognises the header of a table. */
export type FindTable<T extends Table> = (header: TableRow, below: readonly TableRow[]) => T | undefined;

/** A row with the table that it belongs to; undefined for titles, totals, notes and the rows of unknown tables. */
export interface TableRecord<T extends Table> {
  readonly row: TableRow;
  readonly table: T | undefined;
}

/** Finds the tables of a file and returns each row with its table. Empty rows and headers are left out. */
export async function* recordsOf<T extends Table>(
  rows: TableRows,
  findTable: FindTable<T>,
): AsyncGenerator<TableRecord<T>> {
  let table: T | undefined;
  for await (const { row, below } of withRowsBelow(rows)) {
    const isHeader = isOnlyWords(row.cells);
    const next = table === undefined || isHeader ? findTable(row, below()) : undefined;
    // A header that isn't known begins a table that isn't, either. A row of units doesn't.
    const isOtherTable = isHeader && !isReadable(table, below()[0]);
    table = next ?? (isOtherTable ? undefined : table);
    if (next === undefined) yield { row, table: isRecordOf(table, row) ? table : undefined };
  }
}

function isReadable(table: Table | undefined, row: TableRow | undefined): boolean {
  return table !== undefined && row !== undefined && table.isReadable(row.cells);
}

function isRecordOf(table: Table | undefined, row: TableRow): boolean {
  return table !== undefined && isInSection(row, table.header) && table.isRecord(row.cells);
}

/** Each row that isn't empty, with the next ones. */
async function* withRowsBelow(
  rows: TableRows,
): AsyncGenerator<{ readonly row: TableRow; readonly below: () => readonly TableRow[] }> {
  const window: TableRow[] = [];
  const below = (): readonly TableRow[] => [...window];
  for await (const row of rows) {
    if (row.cells.every((cell) => cell === '')) continue;
    const first = window.push(row) > ROWS_BELOW ? window.shift() : undefined;
    if (first !== undefined) yield { row: first, below };
  }
  for (let row = window.shift(); row !== undefined; row = window.shift()) yield { row, below };
}

function isOnlyWords(cells: readonly string[]): boolean {
  return (
    cells.filter((cell) => cell !== '').length >= MIN_HEADER_CELLS && !cells.some((cell) => /\d/.test(cell))
  );
}

/**
 * Files with several sections mark each row as a header or as data, beside the name of its section. Other files have no such
 * marks.
 */
function isInSection({ cells }: TableRow, { cells: header }: TableRow): boolean {
  const mark = header.slice(0, 2).findIndex((cell) => cell.toLowerCase() === 'header');
  if (mark === -1) return true;
  return cells[mark]?.toLowerCase() === 'data' && cells[1 - mark] === header[1 - mark];
}

import { setImmediate } from 'node:timers/promises';
import type { StatementField } from '../../contracts/statements';
import { TableError } from '../tables/decode-text';
import { columnKey } from '../tables/table-columns';
import { placeOf, type TableRow, type TableRows } from '../tables/table-rows';
import { readTime } from '../tables/written-times';
import { isPaymentOf } from './row-arithmetic';
import { columnsOf } from './column-layout';
import { isNumber, KNOWN_NAMES } from './column-rules';
import type { Knowledge } from './statement-answers';
import { accountInTitle, Headings, type HeadedRow } from './statement-headings';
import { isUsable, NEEDED, shapeOf, type StatementTable } from './statement-tables';

/** The rows that a table's columns are proved by. */
const SAMPLE_ROWS = 200;
const FIRST_ROWS = 5;
/** Fewer words in a row are a title or a note. */
const MIN_HEADER_CELLS = 3;
const MAX_HEADER_CELLS = 500;
const MAX_HEADERS = 500;
/** After this many, rows without a known name are no longer examined. A table may have nothing but words. */
const MAX_UNKNOWN_HEADERS = 100;
/** Other work gets its turn after this many rows, and after each header. */
const ROWS_PER_TURN = 200;

/** A row that isn't empty: the header of a table that is read, one of its rows, or neither. */
export type PlacedRow = { readonly row: HeadedRow } & (
  | { readonly table: StatementTable; readonly isHeader: boolean }
  | { readonly unused: string; readonly table?: StatementTable }
);

interface Section {
  readonly table: StatementTable;
  /** The table that goes on after an indented one, such as the fills below an order. */
  readonly outer?: Section;
  /** Adds what an indented row leaves out: the cells of the outer row above it. */
  readonly complete?: (row: TableRow) => TableRow;
}

/** The rows around one. `above` is the last one that is not in an indented table. */
interface Surroundings {
  readonly above: TableRow | undefined;
  readonly below: readonly TableRow[];
}

export const TITLE_OR_TOTAL = 'title, note or total';

/** Divides a file into its tables. Each header is examined once, however often the file is read. */
export class Sections {
  readonly headings = new Headings();
  private readonly known: Knowledge;
  private readonly answeredNames: ReadonlySet<string>;
  private readonly byHeader = new Map<string, StatementTable>();
  private readonly excluded = new Set<StatementTable>();

  constructor(known: Knowledge) {
    this.known = known;
    this.answeredNames = new Set(
      Object.values(known.format.columns ?? {}).map((name = '') => columnKey(name)),
    );
  }

  /** How well rows were separated: by the known names in a row, or else by the width of a header that fits the next row. */
  rate(rows: readonly TableRow[]): number {
    const ratings = rows.map((row, index) => {
      const names = row.cells.length > 1 ? this.countNames(row) : 0;
      const fits = this.isHeader(row) && row.cells.length === rows[index + 1]?.cells.length;
      return names * MAX_HEADER_CELLS + (fits ? row.cells.length : 0);
    });
    return Math.max(0, ...ratings);
  }

  /** The tables that the user could assign columns to. */
  get assignable(): StatementTable[] {
    return this.all.filter(({ header }) => !header.cells.some(isValue));
  }

  /** All tables so far, also those that aren't read. */
  private get all(): StatementTable[] {
    return [...this.byHeader.values()];
  }

  get used(): StatementTable[] {
    return this.all.filter((table) => this.isUsed(table));
  }

  exclude(tables: readonly StatementTable[]): void {
    for (const table of tables) this.excluded.add(table);
  }

  async *place(rows: TableRows): AsyncGenerator<PlacedRow> {
    let section: Section | undefined;
    let above: TableRow | undefined;
    this.headings.restart();
    for await (const { row, below } of withRowsBelow(rows)) {
      const current = sectionOf(row, section);
      const next = this.sectionFrom(row, { above, below }, current);
      section = next ?? current;
      if (next?.table.isInner === false) this.headings.seeHeader(next.table, titleOf(row, above));
      const placed = this.inContext(this.placed(row, section, next !== undefined), { above, below });
      if (section?.outer === undefined) above = placed.row;
      if (next !== undefined || row.line % ROWS_PER_TURN === 0) await setImmediate();
      yield placed;
    }
  }

  /** Adds what headings and neighbours say about a row. */
  private inContext(placed: PlacedRow, { above, below }: Surroundings): PlacedRow {
    const { row } = placed;
    if ('unused' in placed || isNote(row, placed.table)) {
      this.headings.seeNote(row);
      return placed;
    }
    if (placed.isHeader) return placed;
    const { table } = placed;
    const neighbours = [above, below[0]].filter((other) => other !== undefined);
    if (neighbours.some((other) => isPaymentOf(other, row, table.layout)))
      return { row, table, unused: 'payment for the trade beside it' };
    const payment = neighbours.find((other) => isPaymentOf(row, other, table.layout));
    const headed = this.headings.headed(asFurtherFill(asLeg(row, above, table), above, table), table);
    return { ...placed, row: payment === undefined ? headed : { ...headed, payment } };
  }

  private isUsed(table: StatementTable): boolean {
    return isUsable(table) && !this.excluded.has(table);
  }

  private placed(row: TableRow, section: Section | undefined, isHeader: boolean): PlacedRow {
    if (section === undefined || (!isHeader && !isInSection(row, section.table.header))) {
      return { row, unused: TITLE_OR_TOTAL };
    }
    const { table, complete = () => row } = section;
    if (this.isUsed(table)) return { row: complete(row), table, isHeader: isHeader && !isDated(table, row) };
    if (filled(row).length === 1) return { row, unused: TITLE_OR_TOTAL };
    return { row, table, unused: `table "${table.title || filled(table.header).slice(0, 3).join(', ')}"` };
  }

  /** The section that begins with a row, if it is a header. */
  private sectionFrom(
    row: TableRow,
    around: Surroundings,
    current: Section | undefined,
  ): Section | undefined {
    if (isMarkedAsData(row, current)) return undefined;
    const outer = current?.outer ?? current;
    if (outer !== undefined && isUsable(outer.table)) {
      return this.isHeader(row) ? this.sectionAfter(outer, row, around) : undefined;
    }
    return this.mayBeHeader(row, current) ? { table: this.plainTable(row, around) } : undefined;
  }

  private sectionAfter(outer: Section, row: TableRow, around: Surroundings): Section | undefined {
    const table = this.plainTable(row, around);
    const isInner = isIndented(row, outer.table.header) && row.sheet === outer.table.header.sheet;
    if (isUsable(table) && (!isInner || (table.unnamed.length === 0 && table.kind !== 'cash')))
      return { table };
    if (isUsable(table)) this.excluded.add(table);
    // A row of units doesn't end its table.
    if (this.countNames(row) < MIN_HEADER_CELLS && isRecordOf(outer.table, around.below[0])) return undefined;
    return isInner ? this.innerSection(outer, row, around) : { table };
  }

  private innerSection(outer: Section, header: TableRow, { above, below }: Surroundings): Section {
    const { layout, header: outerHeader } = outer.table;
    const shared = (['accountId', 'clientOrderId', 'symbol', 'side'] as const).flatMap((field) =>
      layout.all(field),
    );
    const extend = (row: TableRow, from: TableRow | undefined): TableRow => ({
      ...row,
      cells: [...shared.map(({ index }) => from?.cells[index] ?? ''), ...row.cells],
      percentages: [...shared.map(() => undefined), ...(row.percentages ?? [])],
    });
    const complete = (row: TableRow): TableRow => extend(row, above);
    const sample = (): TableRow[] =>
      below.filter((row) => isIndented(row, outerHeader) && !this.isHeader(row)).map(complete);
    const table = this.tableOf(
      { header: extend(header, outerHeader), title: filled(header).join(', '), isInner: true },
      sample,
    );
    if (table.unnamed.length > 0) this.excluded.add(table);
    return { table, outer, complete };
  }

  private plainTable(header: TableRow, { above, below }: Surroundings): StatementTable {
    return this.tableOf({ header, title: titleOf(header, above), isInner: false }, () =>
      this.sampleOf(header, below),
    );
  }

  /** A name can have digits, as in `Time (UTC+2)`, but doesn't begin with one. */
  private isHeader(row: TableRow): boolean {
    if (row.cells.some(isValue) || filled(row).length < MIN_HEADER_CELLS) return false;
    return !row.cells.some((cell) => /\d/.test(cell)) || this.countNames(row) >= 2;
  }

  /** Outside a table that is read, less is enough. */
  private mayBeHeader(row: TableRow, current: Section | undefined): boolean {
    if (this.byHeader.size >= MAX_UNKNOWN_HEADERS && this.countNames(row) < 2) return false;
    if (this.isHeader(row)) return true;
    const { length } = filled(row);
    if (current === undefined && length > MIN_HEADER_CELLS) return true;
    return length >= 2 && this.countNames(row) >= Math.min(length, MIN_HEADER_CELLS + 1);
  }

  private countNames({ cells }: TableRow): number {
    return cells.map(columnKey).filter((key) => KNOWN_NAMES.has(key) || this.answeredNames.has(key)).length;
  }

  /** @throws {TableError} */
  private tableOf(
    head: Pick<StatementTable, 'header' | 'title' | 'isInner'>,
    rows: () => TableRow[],
  ): StatementTable {
    const { header, title } = head;
    const names = JSON.stringify(header.cells);
    const seen = this.byHeader.get(names);
    if (seen !== undefined) return seen;
    const sample = rows();
    // The same header may come again with rows that prove more.
    const key = sample.length === 0 ? `${names} without rows` : names;

    const columns = (): ReturnType<typeof columnsOf> =>
      columnsOf({ ...header, cells: header.cells.slice(0, MAX_HEADER_CELLS) }, sample);
    const table = this.byHeader.get(key) ?? {
      ...head,
      firstRows: sample.slice(0, FIRST_ROWS),
      ...shapeOf(columns(), title, this.known),
    };
    if (this.byHeader.set(key, table).size <= MAX_HEADERS) return table;
    throw new TableError(`${placeOf(header)}: has more than ${MAX_HEADERS} different tables. Split the file`);
  }

  /** The rows up to the next table, without those of indented ones. */
  private sampleOf(header: TableRow, below: readonly TableRow[]): TableRow[] {
    const isOther = (row: TableRow, index: number): boolean =>
      this.isHeader(row) &&
      (index > 0 || this.countNames(row) >= MIN_HEADER_CELLS) &&
      row.cells.join() !== header.cells.join();
    const end = below.findIndex((row, index) => isOther(row, index) && !isIndented(row, header));
    const rows = end === -1 ? below : below.slice(0, end);
    const hasInner = rows.some(isOther);
    return rows.filter(
      (row) =>
        filled(row).length > 1 &&
        !this.isHeader(row) &&
        isInSection(row, header) &&
        !(hasInner && isIndented(row, header)),
    );
  }
}

const filled = ({ cells }: TableRow): string[] => cells.filter((cell) => cell !== '');
const isValue = (cell: string): boolean => /^[^\p{L}\d]*\d/u.test(cell);

function isNote(row: TableRow, table: StatementTable): boolean {
  return (
    filled(row).length < MIN_HEADER_CELLS && (!isRecordOf(table, row) || accountInTitle(row) !== undefined)
  );
}

/** Only the first leg of a spread has its name and its time. Other rows stay as they are. */
function asLeg(row: TableRow, above: TableRow | undefined, table: StatementTable): TableRow {
  const { layout } = table;
  if (layout.spread === undefined || above?.line !== row.line - 1 || !isDated(table, above)) return row;
  const shared = [layout.spread, ...layout.all('executedAt'), ...layout.all('timeOfDay')].map(
    ({ index }) => index,
  );
  if (!shared.every((index) => row.cells[index] === '' && above.cells[index] !== '')) return row;
  const leg = {
    ...row,
    cells: row.cells.map((cell, index) => (shared.includes(index) ? (above.cells[index] ?? '') : cell)),
  };
  const hasSide = layout.all('side').some(({ index }) => row.cells[index] !== '');
  return hasSide && isRecordOf(table, leg) ? leg : row;
}

/** Only the first fill of an order may have its symbol and its side. Other rows stay as they are. */
function asFurtherFill(row: TableRow, above: TableRow | undefined, table: StatementTable): TableRow {
  const indexesOf = (...fields: readonly StatementField[]): number[] =>
    fields.flatMap((field) => table.layout.all(field)).map(({ index }) => index);
  const isLeftOut = (field: StatementField): boolean =>
    indexesOf(field).some((index) => row.cells[index] === '' && above?.cells[index] !== '');
  if (table.kind !== 'trades' || above === undefined || !isLeftOut('symbol') || !isLeftOut('side'))
    return row;
  const shared = indexesOf('accountId', 'clientOrderId', 'symbol', 'side', 'kind', 'busted', 'currency');
  const fill = {
    ...row,
    cells: row.cells.map((cell, index) =>
      cell === '' && shared.includes(index) ? (above.cells[index] ?? '') : cell,
    ),
  };
  const hasOwnKind = indexesOf('kind').some((index) => row.cells[index] !== '');
  return !hasOwnKind && isDated(table, row) && isRecordOf(table, above) && isRecordOf(table, fill)
    ? fill
    : row;
}

/** An indented table ends with the first row that isn't. */
function sectionOf(row: TableRow, section: Section | undefined): Section | undefined {
  return section?.outer !== undefined && !isIndented(row, section.outer.table.header)
    ? section.outer
    : section;
}

function isIndented({ cells }: TableRow, header: TableRow): boolean {
  return cells[header.cells.findIndex((cell) => cell !== '')] === '';
}

/** A file whose columns are named by their numbers may have no header. */
function isDated({ layout }: StatementTable, { cells }: TableRow): boolean {
  return layout.all('executedAt').some(({ index }) => readTime(cells[index] ?? '') !== undefined);
}

function isRecordOf({ kind, layout }: StatementTable, row: TableRow | undefined): boolean {
  const cells = NEEDED[kind]
    .flatMap((field) => layout.all(field))
    .map(({ index }) => row?.cells[index] ?? '');
  return kind !== 'cash' && !cells.includes('') && isNumber(cells.at(-1) ?? '');
}

/** Some files mark each row as a header or as data, beside the name of its section. Returns -1 for others. */
function markOf({ cells }: TableRow): number {
  return cells.slice(0, 2).findIndex((cell) => cell.toLowerCase() === 'header');
}

function isMarkedAsData(row: TableRow, section: Section | undefined): boolean {
  return (
    section !== undefined && markOf(section.table.header) !== -1 && isInSection(row, section.table.header)
  );
}

function isInSection({ cells }: TableRow, header: TableRow): boolean {
  const mark = markOf(header);
  return mark === -1 || (cells[mark]?.toLowerCase() === 'data' && cells[1 - mark] === header.cells[1 - mark]);
}

function titleOf(header: TableRow, above: TableRow | undefined): string {
  const mark = markOf(header);
  const line = above !== undefined && filled(above).length === 1 ? above.cells.join('') : header.sheet;
  return (mark === -1 ? line : header.cells[1 - mark]) ?? '';
}

/** Each row that isn't empty, with the next ones. `below` changes with the next row. */
async function* withRowsBelow(
  rows: TableRows,
): AsyncGenerator<{ readonly row: TableRow; readonly below: readonly TableRow[] }> {
  const below: TableRow[] = [];
  for await (const row of rows) {
    if (row.cells.every((cell) => cell === '')) continue;
    const first = below.push(row) > SAMPLE_ROWS ? below.shift() : undefined;
    if (first !== undefined) yield { row: first, below };
  }
  for (let row = below.shift(); row !== undefined; row = below.shift()) yield { row, below };
}

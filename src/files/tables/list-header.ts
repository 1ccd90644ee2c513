import { columnKey } from './table-columns';
import { placeOf, type TableRow } from './table-rows';

/** The columns of a kind of list. */
export interface ListColumns {
  readonly fields: readonly string[];
  readonly needed: readonly string[];
  /** Fields that are only read if the file also has the column of another one. */
  readonly onlyBeside?: Readonly<Record<string, string>>;
  /** Other names of the columns, as `columnKey` writes them. The best ones come first. */
  readonly otherNames?: Readonly<Record<string, readonly string[]>>;
  /** Recognises unused columns that may be meant for a field. The first one that fits counts. */
  readonly lookalikes?: readonly Lookalike[];
}

interface Lookalike {
  readonly field: string;
  /** Tested against the lower-case letters of a column's name, with those in brackets. */
  readonly names: RegExp;
  /** What applies if the file has no column for the field. */
  readonly otherwise: string;
}

export interface Header extends TableRow {
  readonly columns: ReadonlyMap<string, number>;
}

function columnsOf(
  row: TableRow,
  { fields, otherNames = {}, onlyBeside = {} }: ListColumns,
): Map<string, number> {
  const keys = row.cells.map(columnKey);
  const columns = new Map<string, number>();
  for (const field of fields) {
    const name = [field.toLowerCase(), ...(otherNames[field] ?? [])].find((each) => keys.includes(each));
    if (name !== undefined) columns.set(field, keys.indexOf(name));
  }
  for (const [field, other] of Object.entries(onlyBeside)) if (!columns.has(other)) columns.delete(field);
  return columns;
}

export function headerOf(row: TableRow, kind: ListColumns): Header | undefined {
  const columns = columnsOf(row, kind);
  return kind.needed.every((field) => columns.has(field)) ? { ...row, columns } : undefined;
}

/** The number of needed columns that a row names; 0 if it names less than half of them. */
export function likenessOf(row: TableRow, kind: ListColumns): number {
  const columns = columnsOf(row, kind);
  const { length } = kind.needed.filter((field) => columns.has(field));
  return length * 2 < kind.needed.length ? 0 : length;
}

/** The row that names more of the needed columns; the earlier one if they are alike. */
export function closerToHeader(
  earlier: TableRow | undefined,
  row: TableRow,
  kind: ListColumns,
): TableRow | undefined {
  return likenessOf(row, kind) > (earlier === undefined ? 0 : likenessOf(earlier, kind)) ? row : earlier;
}

export function missingColumns(closest: TableRow | undefined, kind: ListColumns): string {
  if (closest === undefined) return `no line names the columns ${kind.needed.join(', ')}`;
  const columns = columnsOf(closest, kind);
  const missing = kind.needed.filter((field) => !columns.has(field));
  return `${placeOf(closest)}: no column is called ${missing.join(' or ')}. Add what is missing, or rename the column that has it`;
}

/** Names each unused column that may be meant for a field, and what is used instead. */
export function columnWarnings({ cells, columns }: Header, { lookalikes = [] }: ListColumns): string[] {
  const used = [...columns].map(([field, index]) => ({ field, index, name: cells[index] ?? '' }));
  return cells.flatMap((name, index) => {
    if (used.some((column) => column.index === index)) return [];
    const [key, letters] = [columnKey(name), name.replaceAll(/\P{L}/gu, '').toLowerCase()];
    const like = lookalikes.find(({ names }) => names.test(letters));
    const rival =
      used.find((column) => columnKey(column.name) === key) ??
      used.find(({ field }) => field === like?.field);
    const unused = `the column "${name}" is not used`;
    if (rival !== undefined)
      return `${unused}: ${rival.field} is read from "${rival.name}". If that is wrong, keep only the right column, and name it ${rival.field}`;
    // A column with the field's own name was left out on purpose, and the caller says why.
    if (like === undefined || key === like.field.toLowerCase()) return [];
    return `${unused}: ${like.otherwise}. To change that, fill a column ${like.field}`;
  });
}

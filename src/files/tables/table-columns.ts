import type { TableRow } from './table-rows';

/** How a column is recognised. */
export interface ColumnRule<Field extends string> {
  readonly field: Field;
  /** Names that the column can have, as `columnKey` writes them. The best ones come first. */
  readonly names: readonly string[];
  /** Decides between columns with such names, by their values. */
  readonly fits: (values: readonly string[]) => boolean;
  /** True if no other column will do. Otherwise the one with the best name is used, and its values are reported. */
  readonly mustFit?: true;
}

/** The number of a column for each field that was found. */
export type Columns<Field extends string> = ReadonlyMap<Field, number>;

/** The letters and digits of a name, without case, accents, units in brackets and a time zone at its end. */
export function columnKey(name: string): string {
  return name
    .normalize('NFKD')
    .replaceAll(/\([^)]*\)/g, '')
    .replace(/\W(?:UTC|GMT)\W*$/i, '')
    .replaceAll(/[^\p{L}\p{N}]/gu, '')
    .toLowerCase();
}

/** Finds columns by exact names, or by their numbers as in `#3`. If a name occurs twice, the last column counts. */
export function findNamedColumns<Field extends string>(
  header: readonly string[],
  fields: readonly Field[],
  names: Readonly<Partial<Record<Field, string>>>,
): Columns<Field> {
  const keys = header.map(columnKey);
  return new Map(
    fields.flatMap((field): [Field, number][] => {
      const name = names[field] ?? field;
      const [, number] = /^#(\d{1,4})$/.exec(name) ?? [];
      const exact = header.lastIndexOf(name);
      const named = exact === -1 ? keys.lastIndexOf(columnKey(name)) : exact;
      const index = number === undefined ? named : Number(number) - 1;
      return header[index] === undefined ? [] : [[field, index]];
    }),
  );
}

interface FoundColumns<Field extends string> {
  readonly columns: Columns<Field>;
  /** Fields for which several columns have the same name. */
  readonly unclear: readonly Field[];
}

/**
 * Finds columns by the words that others use for them. Each column is used once, by the first rule that wants it.
 * @param following some rows below the header
 * @param given columns that are known already
 */
export function findColumns<Field extends string>(
  header: readonly string[],
  following: readonly TableRow[],
  rules: readonly ColumnRule<Field>[],
  given: Columns<Field>,
): FoundColumns<Field> {
  const keys = header.map(columnKey);
  const columns = new Map(given);
  const unclear: Field[] = [];
  for (const { field, names, fits, mustFit } of rules.filter((rule) => !given.has(rule.field))) {
    const taken = new Set(columns.values());
    const candidates = names.flatMap((name) =>
      keys.flatMap((key, index) => (key === name && !taken.has(index) ? [index] : [])),
    );
    const fitting = candidates.filter((index) => fits(valuesOf(index, following)));
    const column = fitting[0] ?? (mustFit ? undefined : candidates[0]);
    if (column === undefined) continue;
    columns.set(field, column);
    if (fitting.filter((index) => keys[index] === keys[column]).length > 1) unclear.push(field);
  }
  return { columns, unclear };
}

function valuesOf(column: number, rows: readonly TableRow[]): string[] {
  return rows.map(({ cells }) => cells[column] ?? '').filter((value) => value !== '');
}

/** True if at least half of the values are what a column should have; a few rows may be totals or titles. */
export function most(values: readonly string[], isRight: (value: string) => boolean): boolean {
  return values.length > 0 && values.filter(isRight).length * 2 >= values.length;
}

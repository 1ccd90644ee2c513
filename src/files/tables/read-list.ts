import type { z } from 'zod';
import { fieldFaults } from '../../contracts/fields';
import {
  DATE_ORDERS,
  DECIMAL_SIGNS,
  type DateOrder,
  type DecimalSign,
  type StatementFormat,
} from '../../contracts/statements';
import { decimal } from '../../domain/decimal';
import { TableError } from './decode-text';
import {
  closerToHeader,
  columnWarnings,
  headerOf,
  likenessOf,
  missingColumns,
  type Header,
  type ListColumns,
} from './list-header';
import { openTable } from './open-table';
import { percentageWarning, placeOf, type FileBytes, type TableRow, type TableRows } from './table-rows';
import { overruledAnswers, WritingChoice } from './writing-choice';
import { readingsOfNumber, readNumber } from './written-numbers';
import { hasTimeOfDay, readTime } from './written-times';

/** A kind of reference data, with one item in each row of a table. */
export interface ListKind<T> extends ListColumns {
  /** Gets the text of each column that the file has, with numbers and dates in their plain form. */
  readonly line: z.ZodType<T>;
  /** A row that has none of these fields is a note or a total. */
  readonly identifying: readonly string[];
  readonly numbers?: readonly string[];
  /** Fields with a fraction of at most 1, or a percentage. */
  readonly rates?: readonly string[];
  /** Those of the numbers that may have a percent sign, which they keep. */
  readonly percentages?: readonly string[];
  readonly dates?: readonly string[];
  /** Dates that `line` only checks. They follow an answer, but are never asked about. */
  readonly checkedDates?: readonly string[];
  /** Fields with times of day, whose hours may have one digit. */
  readonly hours?: readonly string[];
  /** Fields whose heading can name a unit. `line` gets it under the field's name with `Heading`. */
  readonly headings?: readonly string[];
  /** Returns true for a row that is left out, like a note. */
  readonly skips?: (values: Record<string, string>) => boolean;
  /** One message for each part of an item that must be unique. Two items with the same message are a mistake. */
  readonly repeatsOf: (item: T) => readonly string[];
  /** A warning about an item that is imported all the same. */
  readonly doubtOf?: (item: T, cells: Record<string, string>) => string | undefined;
}

export interface ReadList<T> {
  readonly items: readonly T[];
  readonly unusedColumns: readonly string[];
  /** The places of titles, notes and totals. */
  readonly unusedRows: readonly string[];
  /** Doubts about a reading that may be right. */
  readonly warnings: readonly string[];
}

type Shape = Omit<ListKind<unknown>, 'line' | 'repeatsOf' | 'doubtOf'>;

interface ListRow extends TableRow {
  readonly header: Header;
  /** The cells by their fields. */
  readonly values: Record<string, string>;
  /** True if the row stands apart from the table, so that it is a note unless it can be read. */
  readonly isApart: boolean;
}

const MAX_ROWS = 1_000_000;
const MAX_MISTAKES = 100;
const LIST_SETTINGS = ['encoding', 'delimiter', 'decimalSign', 'dateOrder'];

/**
 * Reads a list from CSV or a workbook, however a spreadsheet has saved it.
 * @throws {TableError} with the mistakes, or with a question if a number or date can be read in two ways
 */
export async function readList<T>(
  file: FileBytes,
  kind: ListKind<T>,
  format: StatementFormat = {},
): Promise<ReadList<T>> {
  const table = await openTable(file, { encoding: format.encoding, separator: format.delimiter }, (sample) =>
    Math.max(0, ...sample.map((row) => likenessOf(row, kind))),
  );
  const { rows, headers, unusedColumns, unusedRows } = await findRows(table.rows(), kind);
  const signed = (kind.percentages ?? []).flatMap((field) => takePercentSigns(rows, field));
  const decimalSign = normalise(rows, kind.numbers, {
    ...{ setting: 'decimalSign', ways: DECIMAL_SIGNS, readingsOf: readingsOfNumber },
    answerFor: (text) =>
      format.decimalSign ?? (table.separator === ',' && !text.includes(',') ? '.' : undefined),
  });
  for (const putBack of signed) putBack();
  const dateOrder = normalise(rows, kind.dates, {
    ...{ setting: 'dateOrder', ways: DATE_ORDERS, readingsOf: readingsOfDate },
    answerFor: () => format.dateOrder,
  });
  applyDateOrder(rows, kind.checkedDates ?? [], format.dateOrder);
  const warnings = new Set([
    ...unusedAnswers(format, decimalSign, dateOrder),
    ...headers.flatMap((header) => columnWarnings(header, kind)),
    ...(kind.numbers ?? [])
      .filter((field) => kind.percentages?.includes(field) !== true)
      .flatMap((field) => firstPercentage(rows, field) ?? []),
  ]);
  for (const field of kind.rates ?? [])
    for (const warning of normaliseRates(rows, field)) warnings.add(warning);
  const { items, doubts, notes } = readItems(rows, kind);
  return { items, unusedColumns, unusedRows: [...unusedRows, ...notes], warnings: [...warnings, ...doubts] };
}

function unusedAnswers(format: StatementFormat, decimalSign?: DecimalSign, dateOrder?: DateOrder): string[] {
  return [
    ...Object.keys(format)
      .filter((setting) => !LIST_SETTINGS.includes(setting))
      .map((setting) => `${setting} is not used, because a list only takes ${LIST_SETTINGS.join(', ')}`),
    ...overruledAnswers(format, { ...(decimalSign && { decimalSign }), ...(dateOrder && { dateOrder }) }),
  ];
}

/** @throws {TableError} with the mistakes */
function readItems<T>(rows: readonly ListRow[], kind: ListKind<T>) {
  const doubts: string[] = [];
  const notes: string[] = [];
  const items: T[] = [];
  const mistakes: string[] = [];
  const keys = new Set<string>();
  for (const row of rows) {
    const read = readItem(row, kind, keys);
    if ('item' in read) items.push(read.item);
    else if ('faults' in read) mistakes.push(...read.faults.map((fault) => `${placeOf(row)}: ${fault}`));
    else notes.push(placeOf(row));
    const doubt =
      'item' in read
        ? kind.doubtOf?.(read.item, { ...row.values, ...headingsOf(row.header, kind) })
        : undefined;
    if (doubt !== undefined) doubts.push(`${placeOf(row)}: ${doubt}`);
  }
  if (mistakes.length > 0) throw new TableError(mistakes.slice(0, MAX_MISTAKES).join('\n'));
  return { items, doubts: doubts.slice(0, MAX_MISTAKES), notes };
}

async function findRows(all: TableRows, kind: Shape) {
  const rows: ListRow[] = [];
  const unusedRows: string[] = [];
  const headers: Header[] = [];
  let closest: TableRow | undefined;
  for await (const row of all) {
    if (row.cells.every((cell) => cell === '')) continue;
    if (rows.length + unusedRows.length + headers.length === MAX_ROWS)
      throw new TableError(`has more than ${MAX_ROWS} lines`);
    const header = headerOf(row, kind);
    const listed = listRowOf(row, headers.at(-1), rows.at(-1), kind);
    if (header !== undefined) headers.push(header);
    else if (listed !== undefined && isItem(listed, kind)) rows.push(listed);
    else unusedRows.push(placeOf(row));
    if (headers.length === 0) closest = closerToHeader(closest, row, kind);
  }
  if (headers.length === 0 && unusedRows.length > 0) throw new TableError(missingColumns(closest, kind));
  const unused = headers.flatMap(({ cells, columns }) =>
    cells.filter((name, index) => name !== '' && ![...columns.values()].includes(index)),
  );
  return { rows, headers, unusedRows, unusedColumns: [...new Set(unused)] };
}

function isItem({ values }: ListRow, { identifying, skips }: Shape): boolean {
  return identifying.some((field) => values[field] !== '') && skips?.(values) !== true;
}

/** Leaves bare numbers, and returns what puts each sign back. A workbook's cell counts as it is shown. */
function takePercentSigns(rows: readonly ListRow[], field: string): (() => void)[] {
  return rows.flatMap(({ values, percentages, header }) => {
    const shown = percentages?.[header.columns.get(field) ?? -1];
    if (shown === undefined && values[field]?.includes('%') !== true) return [];
    values[field] = values[field]?.replace(/\s?%/, '') ?? '';
    return () => {
      values[field] = shown ?? `${values[field]}%`;
    };
  });
}

function firstPercentage(rows: readonly ListRow[], field: string): string | undefined {
  return rows
    .map((row) => percentageWarning(row, row.header.columns.get(field) ?? -1, field))
    .find((warning) => warning !== undefined);
}

function listRowOf(
  row: TableRow,
  header: Header | undefined,
  previous: ListRow | undefined,
  { hours = [] }: Shape,
): ListRow | undefined {
  if (header === undefined) return undefined;
  const values = Object.fromEntries(
    [...header.columns].map(([field, index]) => {
      const text = (row.cells[index] ?? '').replaceAll(/\p{Zs}/gu, ' ').trim();
      return [field, hours.includes(field) ? text.replaceAll(/(?<![\d:])\d:/g, '0$&') : text];
    }),
  );
  const [first = '', ...others] = row.cells.filter((cell) => cell !== '');
  const isBelowTable = previous !== undefined && (previous.isApart || row.line > previous.line + 1);
  const isFootnote = isBelowTable && others.length === 0 && /\p{L}\S* \p{L}/u.test(first);
  return {
    ...row,
    header,
    values,
    isApart: [isFootnote, isTotal(first, others), first.startsWith('#'), row.sheet !== header.sheet].includes(
      true,
    ),
  };
}

/** An instrument called TOTAL has other words in its row. */
function isTotal(first: string, others: readonly string[]): boolean {
  return (
    /^(?:(?:sub|grand)?\s?totals?|sum|summe|gesamt)(?:$|[\s:])/i.test(first) &&
    !others.some((cell) => /^\p{L}/u.test(cell))
  );
}

interface Writing<Way extends string> {
  readonly setting: string;
  readonly ways: readonly Way[];
  readonly readingsOf: (text: string) => ReadonlyMap<Way, string>;
  readonly answerFor: (doubtful: string) => Way | undefined;
}

/**
 * Rewrites numbers or dates in their plain form, and returns the way in which they were written.
 * @throws {TableError} if neither the file nor an answer says how
 */
function normalise<Way extends string>(
  rows: readonly ListRow[],
  fields: readonly string[] | undefined,
  { setting, ways, readingsOf, answerFor }: Writing<Way>,
): Way | undefined {
  const cells = rows.flatMap((row) =>
    Object.entries(row.values)
      .filter(([field]) => fields?.includes(field) === true)
      .map(([field, text]) => ({ row, field, text, place: placeOf(row), readings: readingsOf(text) })),
  );
  const choice = new WritingChoice(ways);
  for (const cell of cells) choice.see(() => cell);
  const { found, doubt } = choice;
  const way = doubt === undefined ? found : answerFor(doubt.text);
  if (doubt !== undefined && way === undefined) {
    const meanings = [...doubt.readings.values()].join(' or ');
    const answers = [...doubt.readings.keys()].map((each) => `${setting}=${each}`).join(' or ');
    throw new TableError(`${doubt.place}: is ${doubt.text} ${meanings}? Answer with ${answers}`);
  }
  for (const { row, field, text, readings } of cells)
    row.values[field] = (way === undefined ? [...readings.values()][0] : readings.get(way)) ?? text;
  return way;
}

function applyDateOrder(
  rows: readonly ListRow[],
  fields: readonly string[],
  answer: DateOrder | undefined,
): void {
  if (answer === undefined) return;
  for (const { values } of rows) {
    for (const field of fields) {
      const date = readTime(values[field] ?? '')?.dates.find(({ order }) => order === answer)?.date;
      if (date !== undefined) values[field] = date;
    }
  }
}

/**
 * Rewrites rates as `0.045` or `4.5%`. No rate has thousands, so a comma is a decimal sign. In a column whose name has a percent sign,
 * 0.5 can be a percentage or a spreadsheet's 50 %; a number above 1 in the column decides.
 * @returns a warning if another number has decided
 * @throws {TableError} if nothing decides
 */
function normaliseRates(rows: readonly ListRow[], field: string): string[] {
  const cells = rows.flatMap((row) => rateIn(row, field) ?? []);
  const doubtful = cells.filter(({ isDoubtful }) => isDoubtful);
  const [first] = doubtful;
  // A format that only appends its sign shows how the numbers of its column are stored.
  const deciding = cells.filter(({ isDoubtful, isAppended }) => isDoubtful || isAppended);
  if (first !== undefined && deciding.every(({ number }) => decimal(number).lte('1')))
    throw new TableError(
      `${placeOf(first.row)}: is ${field} ${first.number} a percentage? Write ${first.number}%, or name the column ${field}`,
    );
  for (const { row, number, isBare, isDoubtful } of cells)
    row.values[field] = isBare && !isDoubtful ? number : `${number}%`;
  return doubtful
    .filter(({ number }) => decimal(number).lt('1'))
    .slice(0, 1)
    .map(
      ({ row, number }) =>
        `${placeOf(row)}: ${field} ${number} is read as ${number}%, because its column has numbers above 1. Write each rate with its percent sign`,
    );
}

function rateIn(row: ListRow, field: string) {
  const index = row.header.columns.get(field) ?? -1;
  const written = (row.values[field] ?? '').normalize('NFKC');
  const text = row.percentages?.[index] ?? written;
  const digits = text.replace(/^%|%$/, '');
  const number = readNumber(digits, digits.includes(',') ? ',' : '.');
  if (number === undefined) return undefined;
  const isBare = digits === text;
  const isDoubtful = isBare && /%|percent|pct/i.test(row.header.cells[index] ?? '');
  return { row, number, isBare, isDoubtful, isAppended: text === `${readNumber(written, '.')}%` };
}

/** A spreadsheet may add midnight to a date. */
function readingsOfDate(text: string): ReadonlyMap<DateOrder, string> {
  const written = readTime(text);
  if (written === undefined || hasTimeOfDay(written)) return new Map();
  return new Map(
    written.dates.flatMap(({ date, order }) =>
      (order === undefined ? DATE_ORDERS : [order]).map((way) => [way, date] as const),
    ),
  );
}

function headingsOf({ cells, columns }: Header, { headings = [] }: Shape): object {
  return Object.fromEntries(headings.map((field) => [`${field}Heading`, cells[columns.get(field) ?? -1]]));
}

function readItem<T>(
  { cells, header, values, isApart }: ListRow,
  kind: ListKind<T>,
  seen: Set<string>,
): { readonly item: T } | { readonly faults: readonly string[] } | { readonly isNote: true } {
  const parsed = kind.line.safeParse({ ...values, ...headingsOf(header, kind) });
  if (isApart && !parsed.success) return { isNote: true };
  if (header.sheet === undefined && cells.slice(header.cells.length).some((cell) => cell !== '')) {
    const advice = 'Put quotation marks around a value that contains the separator';
    return { faults: [`has more values than ${placeOf(header)} has names. ${advice}`] };
  }
  if (!parsed.success)
    return { faults: fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`) };
  const keys = kind.repeatsOf(parsed.data);
  const repeated = keys.find((key) => seen.has(key));
  for (const key of keys) seen.add(key);
  return repeated === undefined ? { item: parsed.data } : { faults: [repeated] };
}

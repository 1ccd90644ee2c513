import type { z } from 'zod';
import { fieldFaults } from '../../contracts/fields';
import { accountOf, CURRENCY_SIGN, sideOf, type StatementTable } from './statement-columns';
import { writtenTimeOf } from './statement-survey';
import { statementPosition, statementTrade, type StatementEntry } from '../../contracts/statement-lines';
import { STATEMENT_FIELDS, type StatementField, type StatementFormat } from '../../contracts/statements';
import { placeOf, type TableRow } from '../tables/table-rows';
import { isShortenedId, readNumber } from '../tables/written-numbers';
import { instantOf, readTime } from '../tables/written-times';

/** What a line of a statement says, or what is wrong with it. */
export type StatementLine = StatementEntry | { readonly mistake: string };

const MAX_SHOWN_CHARACTERS = 40;
const SHORTENED = 'A spreadsheet has shortened it: export the file again, with this column as text';
/** What a field should have had, if its text can't be read at all. */
const EXPECTED: Readonly<Partial<Record<string, string>>> = {
  quantity: 'must be a number such as 1500.25',
  price: 'must be a number such as 1.0845',
  position: 'must be a number such as -1500.25',
  executedAt: 'must be a date and a time such as 2026-03-14 09:26:53',
};
/** A spreadsheet counts dates in days. */
const DAY_NUMBER = /^\d{5}(?:[.,]\d+)?$|^\d(?:\.\d+)?e\+4$/;

const BUSTED_WORDS = new Set(
  'true yes y cancelled canceled cancel busted bust broken void voided reversed deleted tradecancel ca h'.split(
    ' ',
  ),
);
const VALID_WORDS = new Set(
  'false no n ok filled fill executed done complete completed confirmed settled matched valid exchtrade f'.split(
    ' ',
  ),
);

/** The text of a cell, without what protects it from being calculated: `="007"` and `'=A1`. */
function plainText(cell: string): string {
  return (/^="(.*)"$/.exec(cell)?.[1] ?? cell).replace(/^'(?=[=+@-])/, '');
}

/** Reads the text of a field. Returns undefined if it has another form than it should. */
const READERS: Readonly<
  Record<StatementField, (text: string, format: StatementFormat) => string | undefined>
> = {
  executionId: (text) => text,
  clientOrderId: (text) => text,
  symbol: (text) => text,
  accountId: accountOf,
  side: sideOf,
  quantity: (text, { decimalSign = '.' }) => readNumber(text, decimalSign),
  price: (text, { decimalSign = '.' }) => readNumber(text.replaceAll(CURRENCY_SIGN, ''), decimalSign),
  position: (text, { decimalSign = '.' }) => readNumber(text, decimalSign),
  executedAt: readInstant,
  busted: readBusted,
};

function readInstant(text: string, { dateOrder, timeZone = 'UTC' }: StatementFormat): string | undefined {
  const written = readTime(text);
  const date = written?.dates.find(({ order }) => order === undefined || order === dateOrder)?.date;
  return written === undefined || date === undefined ? undefined : instantOf(date, written, timeZone);
}

function readBusted(text: string): string | undefined {
  const word = text.toLowerCase().replaceAll(/[^\p{L}]/gu, '');
  if (BUSTED_WORDS.has(word)) return 'true';
  return VALID_WORDS.has(word) ? 'false' : undefined;
}

/** Reads a row of a statement. The format is complete: nothing about the file is open any more. */
export function readStatementRow(
  row: TableRow,
  table: StatementTable,
  format: StatementFormat,
): StatementLine {
  const { cells: names } = table.header;
  if (row.isLastBytes && row.cells.length < names.length)
    return { mistake: 'is cut off: the file ends in it' };
  const line = readValues(row, table, format);
  const hasSurplus = row.cells.slice(names.length).some((cell) => cell !== '');
  if (!hasSurplus && (row.cells.length <= names.length || !('mistake' in line))) return line;
  const cause = `has more values than ${placeOf(table.header)} has names`;
  return { mistake: `${cause}. Put quotation marks around a value that contains the separator` };
}

function readValues(row: TableRow, table: StatementTable, format: StatementFormat): StatementLine {
  const written = writtenValues(row, table, format);
  for (const field of ['executionId', 'clientOrderId'] as const) {
    const id = written.get(field) ?? '';
    if (isShortenedId(id)) return { mistake: `${field} is "${id}". ${SHORTENED}` };
  }
  const read = Object.fromEntries(
    [...written].map(([field, text]) => [field, READERS[field](text, format) ?? text]),
  );
  const isPosition = table.kind === 'positions' || (table.isDocumented && written.has('position'));
  if (isPosition) {
    const { accountId, symbol, position } = read;
    const parsed = statementPosition.safeParse({ accountId, symbol, position });
    return parsed.success ? { position: parsed.data } : { mistake: mistakesOf(parsed.error, written, table) };
  }
  const { position, ...trade } = read;
  const parsed = statementTrade.safeParse(withSide(trade, format));
  return parsed.success ? { trade: parsed.data } : { mistake: mistakesOf(parsed.error, written, table) };
}

/** The text of each field that has one. */
function writtenValues(
  row: TableRow,
  table: StatementTable,
  { constants = {}, values = {} }: StatementFormat,
): Map<StatementField, string> {
  const written = new Map<StatementField, string>();
  for (const field of STATEMENT_FIELDS) {
    const index = table.columns.get(field);
    const cell = index === undefined ? (otherwise(field, row, table) ?? constants[field]) : row.cells[index];
    const text = plainText(cell ?? '');
    const value = values[field]?.[text] ?? text;
    if (value !== '') written.set(field, value);
  }
  return written;
}

/** The value of a field that has no column of its own. */
function otherwise(field: StatementField, row: TableRow, table: StatementTable): string | undefined {
  if (field === 'executedAt' && table.columns.has('date')) return writtenTimeOf(row, table);
  if (field !== 'busted' || !table.columns.has('codes')) return undefined;
  const codes = row.cells[table.columns.get('codes') ?? -1] ?? '';
  return String(codes.split(/[^A-Za-z]+/).includes('Ca'));
}

/** A minus sign says that a trade was sold. Beside a purchase it is a mistake, and stays. */
function withSide(trade: Readonly<Record<string, string>>, { signedQuantities }: StatementFormat) {
  const { side, quantity = '' } = trade;
  const isNegative = quantity.startsWith('-');
  const sideOfSign = isNegative ? 'sell' : signedQuantities === true ? 'buy' : undefined;
  const known = side ?? sideOfSign;
  return {
    ...trade,
    ...(known === undefined ? {} : { side: known }),
    ...(isNegative && known === 'sell' ? { quantity: quantity.slice(1) } : {}),
  };
}

function mistakesOf(error: z.ZodError, written: ReadonlyMap<string, string>, table: StatementTable): string {
  return fieldFaults(error)
    .map(({ field, message }) => {
      const text = written.get(field);
      const found = text === undefined ? 'but is empty' : `not "${shown(text)}"${hintFor(field, text)}`;
      return `${field}${columnOf(field, table)} ${expectedOf(field, text, message)}, ${found}`;
    })
    .join('; ');
}

/** The name of a field's column, if it is another one. */
function columnOf(field: string, { header, columns }: StatementTable): string {
  const column = field === 'executedAt' && columns.has('date') ? 'date' : (field as StatementField);
  const name = header.cells[columns.get(column) ?? -1] ?? field;
  return name === field ? '' : ` (column "${name}")`;
}

/** What the field should have had. A number that can be read may be too large, or zero. */
function expectedOf(field: string, text: string | undefined, message: string): string {
  const isReadable = field !== 'executedAt' && /^-?\d+(?:\.\d+)?$/.test(text ?? '');
  return isReadable ? message : (EXPECTED[field] ?? message);
}

function shown(text: string): string {
  return text.length > MAX_SHOWN_CHARACTERS ? `${text.slice(0, MAX_SHOWN_CHARACTERS)}…` : text;
}

function hintFor(field: string, text: string): string {
  if (isShortenedId(text)) return `. ${SHORTENED}`;
  if (field === 'executedAt' && DAY_NUMBER.test(text))
    return '. Give the column a date format in the spreadsheet';
  return ['side', 'busted', 'accountId'].includes(field)
    ? `. Say what it means: values.${field}.${shown(text)}=…`
    : '';
}

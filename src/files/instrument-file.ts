import { fieldFaults } from '../contracts/fields';
import { instrumentLine, type Instrument } from '../contracts/instruments';
import { DECIMAL_SIGNS, type DecimalSign, type StatementFormat } from '../contracts/statements';
import { TableError } from './tables/decode-text';
import { openTable } from './tables/open-table';
import { findColumns, type ColumnRule, type Columns } from './tables/table-columns';
import { recordsOf, type Table } from './tables/table-records';
import { placeOf, type FileBytes, type TableRow } from './tables/table-rows';
import { WritingChoice } from './tables/writing-choice';
import { readingsOfNumber, readNumber } from './tables/written-numbers';

type InstrumentField = keyof typeof instrumentLine.shape;

export const INSTRUMENT_FIELDS = Object.keys(instrumentLine.shape) as InstrumentField[];

const NUMBERS: readonly InstrumentField[] = ['lotSize', 'tickSize', 'minQuantity', 'maxQuantity'];
const NEEDED: readonly InstrumentField[] = ['symbol', 'baseCurrency', 'quoteCurrency', ...NUMBERS];

/** Other names of the columns, as `columnKey` writes them. */
const OTHER_NAMES: Readonly<Partial<Record<InstrumentField, readonly string[]>>> = {
  symbol: ['instrument', 'ticker', 'pair'],
  baseCurrency: ['base', 'baseasset'],
  quoteCurrency: ['quote', 'quoteasset', 'termcurrency', 'currency'],
  lotSize: ['lot', 'lotstep', 'quantitystep', 'quantityincrement', 'stepsize'],
  tickSize: ['tick', 'pricestep', 'priceincrement', 'minpriceincrement'],
  minQuantity: ['minqty', 'minimumquantity', 'minlot', 'minvolume', 'minsize'],
  maxQuantity: ['maxqty', 'maximumquantity', 'maxlot', 'maxvolume', 'maxsize'],
  tradingHours: ['hours', 'sessions'],
  timeZone: ['timezone', 'tz'],
  venueSymbol: ['brokersymbol', 'externalsymbol'],
};

const RULES: readonly ColumnRule<InstrumentField>[] = INSTRUMENT_FIELDS.map((field) => ({
  field,
  names: [field.toLowerCase(), ...(OTHER_NAMES[field] ?? [])],
  fits: () => true,
}));

interface InstrumentTable extends Table {
  readonly columns: Columns<InstrumentField>;
}

export interface ReadInstruments {
  readonly instruments: readonly Instrument[];
  /** The names of columns that were not read. */
  readonly unusedColumns: readonly string[];
}

/**
 * Reads a file of instruments.
 * @throws {TableError} with all mistakes, or if a number can be read in two ways
 */
export async function readInstruments(
  file: FileBytes,
  format: StatementFormat = {},
): Promise<ReadInstruments> {
  const { encoding, delimiter } = format;
  const { rows, separator } = await openTable(file, { encoding, separator: delimiter }, rateRows);
  const records: { readonly row: TableRow; readonly table: InstrumentTable }[] = [];
  for await (const { row, table } of recordsOf(rows(), findTable)) {
    if (table !== undefined) records.push({ row, table });
  }
  if (records.length === 0) throw new TableError(`no line names the columns ${NEEDED.join(', ')}`);
  const decimalSign = decimalSignOf(records, format, separator);
  const mistakes: string[] = [];
  const instruments = new Map<string, Instrument>();
  for (const { row, table } of records) {
    const read = readInstrument(row, table, decimalSign);
    if (Array.isArray(read)) mistakes.push(...read.map((fault) => `${placeOf(row)}: ${fault}`));
    else if (instruments.has(read.symbol)) mistakes.push(`${placeOf(row)}: ${read.symbol} occurs twice`);
    else instruments.set(read.symbol, read);
  }
  if (mistakes.length > 0) throw new TableError(mistakes.join('\n'));
  return { instruments: [...instruments.values()], unusedColumns: unusedColumns(records) };
}

function findTable(header: TableRow): InstrumentTable | undefined {
  const { columns } = findColumns(header.cells, [], RULES, new Map());
  if (NEEDED.some((field) => !columns.has(field))) return undefined;
  const hasSymbol = (cells: readonly string[]): boolean => cells[columns.get('symbol') ?? -1] !== '';
  return { header, columns, isRecord: hasSymbol, isReadable: hasSymbol };
}

function rateRows(rows: readonly TableRow[]): number {
  return rows.some((row) => findTable(row) !== undefined) ? 1 : 0;
}

/** @throws {TableError} */
function decimalSignOf(
  records: readonly { readonly row: TableRow; readonly table: InstrumentTable }[],
  format: StatementFormat,
  separator: string | undefined,
): DecimalSign {
  const choice = new WritingChoice(DECIMAL_SIGNS);
  for (const { row, table } of records) {
    for (const field of NUMBERS) {
      const text = row.cells[table.columns.get(field) ?? -1] ?? '';
      choice.see(() => ({ text, place: placeOf(row), readings: readingsOfNumber(text) }));
    }
  }
  const { found = format.decimalSign, doubt } = choice;
  if (found !== undefined) return found;
  if (doubt === undefined || (separator === ',' && !doubt.text.includes(','))) return '.';
  const meanings = [...doubt.readings.values()].join(' or ');
  throw new TableError(
    `${doubt.place}: is ${doubt.text} ${meanings}? Answer with decimalSign=. or decimalSign=,`,
  );
}

/** Returns the mistakes of the row, if there are any. */
function readInstrument(
  { cells }: TableRow,
  { columns }: InstrumentTable,
  decimalSign: DecimalSign,
): Instrument | string[] {
  const line = Object.fromEntries(
    [...columns].map(([field, index]) => {
      const text = cells[index] ?? '';
      return [field, NUMBERS.includes(field) ? (readNumber(text, decimalSign) ?? text) : text];
    }),
  );
  const parsed = instrumentLine.safeParse(line);
  if (parsed.success) return parsed.data;
  return fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
}

function unusedColumns(records: readonly { readonly table: InstrumentTable }[]): string[] {
  const names = records.flatMap(({ table: { header, columns } }) => {
    const used = new Set(columns.values());
    return header.cells.filter((name, index) => name !== '' && !used.has(index));
  });
  return [...new Set(names)];
}

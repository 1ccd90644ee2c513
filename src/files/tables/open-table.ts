import { legacyHookDecode } from '@exodus/bytes/encoding.js';
import { decodeText, TableError } from './decode-text';
import { csvRows, type FileBytes, type TableRow, type TableRows } from './table-rows';
import { workbookRows } from './workbook-rows';

const SAMPLE_BYTES = 65_536;
const MAX_SAMPLE_ROWS = 200;
const SEPARATORS = [',', ';', '\t', '|'];

/** Kinds of files that people take for tables, by their first bytes. */
const OTHER_KINDS: readonly (readonly [bytes: string, message: string])[] = [
  ['\u00D0\u00CF\u0011\u00E0', 'is a workbook of an old format. Save it as .xlsx or CSV'],
  ['%PDF', 'is a PDF, which has no tables to read. Get it as CSV or .xlsx'],
  ['\u001F\u008B', 'is compressed. Unpack it first'],
  ['<', 'is a web page or XML. Open it in a spreadsheet and save it as .xlsx or CSV'],
];

export interface OpenTable {
  /** The rows, from the beginning at each call. */
  readonly rows: () => TableRows;
  /** Undefined for a workbook. */
  readonly separator?: string;
}

/** The first bytes of a file. */
export async function readSample(file: FileBytes): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const part of file()) {
    parts.push(part);
    length += part.length;
    if (length >= SAMPLE_BYTES) break;
  }
  return Buffer.concat(parts).subarray(0, SAMPLE_BYTES);
}

/**
 * Finds out how to read the rows of a file.
 * @param rate how much the rows look like a table, if they were separated correctly
 * @throws {TableError}
 */
export async function openTable(
  file: FileBytes,
  {
    encoding,
    separator,
  }: { readonly encoding?: string | undefined; readonly separator?: string | undefined },
  rate: (rows: readonly TableRow[]) => number,
): Promise<OpenTable> {
  const sample = await readSample(file);
  const start = Buffer.from(sample.subarray(0, 4)).toString('latin1');
  if (start.startsWith('PK')) return { rows: await workbookRows(file) };
  const otherKind = OTHER_KINDS.find(([bytes]) => start.startsWith(bytes));
  if (otherKind !== undefined) throw new TableError(otherKind[1]);
  const best = separator ?? (await findSeparator(sample, encoding, rate));
  return { separator: best, rows: () => csvRows(decodeText(file(), encoding), best) };
}

async function findSeparator(
  sample: Uint8Array,
  encoding: string | undefined,
  rate: (rows: readonly TableRow[]) => number,
): Promise<string> {
  let best = { separator: ',', rating: 0 };
  for (const separator of SEPARATORS) {
    const rating = rate(await sampleRows(sample, encoding, separator));
    if (rating > best.rating) best = { separator, rating };
  }
  return best.separator;
}

async function sampleRows(
  sample: Uint8Array,
  encoding: string | undefined,
  separator: string,
): Promise<TableRow[]> {
  const rows: TableRow[] = [];
  // The sample may end within a character.
  const text = legacyHookDecode(sample, encoding);
  try {
    for await (const row of csvRows(decodeText([Buffer.from(text)]), separator)) {
      if (rows.push(row) === MAX_SAMPLE_ROWS) break;
    }
  } catch (error) {
    // The sample may end within quotation marks. A real mistake is found again when the whole file is read.
    if (!(error instanceof TableError)) throw error;
  }
  return rows;
}

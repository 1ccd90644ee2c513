import { posix } from 'node:path';
import { TableError } from './decode-text';
import { MAX_ROW_CHARACTERS, type FileBytes, type TableRow } from './table-rows';
import {
  cellText,
  isDateFormat,
  percentSectionsOf,
  shownPercentage,
  stringText,
  type CellContext,
} from './workbook-cells';
import { xmlElements, type XmlElement } from './xml-elements';
import { zipParts, type ZipPart } from './zip-parts';

/** Maximum unpacked size. A small file can hold a huge one. */
const MAX_WORKBOOK_MIB = 200;
/** Maximum number of sheets or styles. Excel allows 65,490 styles. */
const MAX_DEFINITIONS = 100_000;
const MAX_COLUMNS = 16_384;

interface Workbook extends CellContext {
  /** The sheets with their names, in the order of their tabs. */
  readonly sheets: ReadonlyMap<ZipPart, string>;
}

/**
 * Opens an .xlsx file. Only the packed file and its shared strings stay in memory; the sheets are unpacked again at each call of the result.
 * @returns the rows of all sheets, without the empty ones
 * @throws {TableError} also while the rows are read
 */
export async function workbookRows(file: FileBytes): Promise<() => AsyncGenerator<TableRow>> {
  const workbook = await openWorkbook(file).catch(refuse);
  return async function* () {
    for (const [part, sheet] of workbook.sheets) yield* sheetRows(part, sheet, workbook);
  };
}

async function* sheetRows(part: ZipPart, sheet: string, context: CellContext): AsyncGenerator<TableRow> {
  let line = 0;
  try {
    for await (const rows of xmlElements(part.bytes(), 'sheetData/row')) {
      for (const row of rows) {
        line = Number(row.attributes['r'] ?? line + 1);
        const content = cellsOf(row, context);
        if (content.cells.length > 0) yield { line, sheet, ...content };
      }
    }
  } catch (error) {
    refuse(error);
  }
}

function refuse(cause: unknown): never {
  const reason = cause instanceof Error ? cause.message : String(cause);
  throw new TableError(`is not a workbook that can be read (${reason}). Save it as .xlsx or CSV`, { cause });
}

function requireSmall(bytes: number): void {
  if (bytes > MAX_WORKBOOK_MIB * 1_048_576)
    throw new Error(`it is too large: only CSV may have more than ${MAX_WORKBOOK_MIB} MiB unpacked`);
}

async function readArchive(file: FileBytes): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  let length = 0;
  for await (const bytes of file()) {
    length += bytes.length;
    requireSmall(length);
    pieces.push(bytes);
  }
  return Buffer.concat(pieces);
}

async function openWorkbook(file: FileBytes): Promise<Workbook> {
  const parts = await zipParts(await readArchive(file));
  requireSmall([...parts.values()].reduce((sum, { size }) => sum + size, 0));
  const links = await readDefinitions(parts.get('xl/_rels/workbook.xml.rels'), 'Relationships/Relationship');
  const linked = (isWanted: (link: XmlElement['attributes']) => boolean): ZipPart | undefined =>
    parts.get(
      posix
        .resolve('/xl', links.find(isWanted)?.['Target'] ?? '')
        .slice(1)
        .toLowerCase(),
    );
  const ofType = (type: string): ZipPart | undefined =>
    linked(({ Type = '' }) => Type.endsWith(`/${type}`)) ?? parts.get(`xl/${type.toLowerCase()}.xml`);
  const main = parts.get('xl/workbook.xml');
  const sheets = new Map<ZipPart, string>();
  for (const { id, name = '' } of await readDefinitions(main, 'sheets/sheet')) {
    const part = linked(({ Id }) => Id === id);
    if (part === undefined) throw new Error(`its sheet ${name} is missing`);
    sheets.set(part, name);
  }
  if (sheets.size === 0) throw new Error('it has no sheet');
  const [properties] = await readDefinitions(main, 'workbook/workbookPr');
  return {
    sheets,
    countsFrom1904: ['1', 'true'].includes(properties?.['date1904'] ?? ''),
    ...(await readStyles(ofType('styles'))),
    sharedText: await readSharedStrings(ofType('sharedStrings')),
  };
}

/** The attributes of all elements of one kind. */
async function readDefinitions(part: ZipPart | undefined, path: string): Promise<XmlElement['attributes'][]> {
  if (part === undefined) return [];
  const found: XmlElement['attributes'][] = [];
  for await (const elements of xmlElements(part.bytes(), path)) {
    for (const { attributes } of elements) found.push(attributes);
    if (found.length > MAX_DEFINITIONS) throw new Error('it has too many sheets or styles');
  }
  return found;
}

async function readStyles(
  part: ZipPart | undefined,
): Promise<Pick<CellContext, 'dateStyles' | 'percentSections'>> {
  const formats = await readDefinitions(part, 'numFmts/numFmt');
  const codes = new Map(formats.map(({ numFmtId, formatCode }) => [numFmtId, formatCode]));
  const styles = await readDefinitions(part, 'cellXfs/xf');
  return {
    dateStyles: styles.map(({ numFmtId }) => isDateFormat(Number(numFmtId), codes.get(numFmtId))),
    percentSections: styles.map(({ numFmtId }) => percentSectionsOf(Number(numFmtId), codes.get(numFmtId))),
  };
}

/** Keeps the strings in one buffer, because millions of small ones would take several times their size. */
async function readSharedStrings(part: ZipPart | undefined): Promise<CellContext['sharedText']> {
  const size = part?.size ?? 0;
  // UTF-8 can be longer than UTF-16. Pages that are never written take no memory.
  const texts = Buffer.allocUnsafe(Math.ceil(size * 1.5));
  const starts = new Uint32Array(Math.ceil(size / '<si/>'.length) + 1);
  let [count, end] = [0, 0];
  for await (const strings of part === undefined ? [] : xmlElements(part.bytes(), 'sst/si')) {
    for (const string of strings) {
      end += texts.write(stringText(string), end);
      count += 1;
      starts[count] = end;
    }
  }
  return (index) => {
    if (starts[index] === undefined || index >= count) throw new Error('the text of a cell is missing');
    return texts.toString('utf8', starts[index], starts[index + 1]);
  };
}

/** The cells of a row, up to the last one that isn't empty. */
function cellsOf(row: XmlElement, context: CellContext): Pick<TableRow, 'cells' | 'percentages'> {
  const cells: string[] = [];
  const percentages: string[] = [];
  let [column, characters] = [0, 0];
  for (const cell of row.children) {
    column = columnOf(cell.attributes['r'] ?? '') || column + 1;
    const text = cellText(cell, context).trim();
    characters += text.length;
    if (column > MAX_COLUMNS || characters > MAX_ROW_CHARACTERS) throw new Error('a row is too long');
    if (text === '') continue;
    while (cells.length < column) cells.push('');
    cells[column - 1] = text;
    const percentage = shownPercentage(text, cell.attributes, context);
    if (percentage !== undefined) percentages[column - 1] = percentage;
  }
  return percentages.length === 0 ? { cells } : { cells, percentages };
}

/** The column of an address such as `AB12`, counted from 1; zero if there is no address. */
function columnOf(address: string): number {
  let column = 0;
  for (let at = 0; address.charAt(at) >= 'A'; at += 1) column = column * 26 + (address.charCodeAt(at) % 32);
  return column;
}

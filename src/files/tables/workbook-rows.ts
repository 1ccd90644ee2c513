import { unzipSync } from 'fflate';
import readWorkbook, { type CellValue } from 'read-excel-file/universal';
import { TableError } from './decode-text';
import type { TableRow } from './table-rows';

const MAX_WORKBOOK_BYTES = 200 * 1_048_576;
/** Dates before this year are times of day without a date. */
const FIRST_YEAR = 1901;

/**
 * Reads the rows of all sheets of an .xlsx file.
 * @throws {TableError}
 */
export async function workbookRows(file: Uint8Array): Promise<TableRow[]> {
  try {
    refuseHugeContent(file);
    const sheets = await readWorkbook(new Blob([Uint8Array.from(file)]), { parseNumber: shownNumber });
    return sheets.flatMap(({ sheet, data }) =>
      data.map((cells, index) => ({ line: index + 1, sheet, cells: cells.map(cellText) })),
    );
  } catch (cause) {
    if (cause instanceof TableError) throw cause;
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new TableError(`is not a workbook that can be read (${reason}). Save it as .xlsx or CSV`, {
      cause,
    });
  }
}

/** A small file can hold a huge one. */
function refuseHugeContent(file: Uint8Array): void {
  let bytes = 0;
  unzipSync(file, {
    filter: ({ originalSize }) => {
      bytes += originalSize;
      return false;
    },
  });
  if (bytes > MAX_WORKBOOK_BYTES) throw new TableError('is too large for a workbook. Save it as CSV');
}

/**
 * A number as the spreadsheet shows it: it stores doubles and shows up to 15 digits. The exponent says that the point is the
 * decimal sign, whatever other cells are like.
 */
function shownNumber(text: string): string {
  const stored = Number(text);
  return Number.isSafeInteger(stored) ? String(stored) : stored.toExponential(14).replace(/\.?0*e/, 'e');
}

function cellText(cell: CellValue<string> | null): string {
  if (cell === null) return '';
  if (!(cell instanceof Date)) return String(cell);
  // A spreadsheet stores fractions of a day, so a full second can be a hair too early.
  const seconds = Math.round(cell.getTime() / 1_000) * 1_000;
  const shown = Math.abs(seconds - cell.getTime()) <= 1 ? new Date(seconds) : cell;
  const [date = '', time = ''] = shown.toISOString().replace('Z', '').split('T');
  if (shown.getUTCFullYear() < FIRST_YEAR) return time;
  return time === '00:00:00.000' ? date : `${date}T${time}`;
}

import type { StatementEntry } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { kindOf, type RowKind, type TradeKind } from './row-kinds';
import { faultOf, RowMistake } from './row-mistakes';
import { cashOf, feesOfTrade, withCashDate } from './row-money';
import { positionOf, tradesOf } from './row-trades';
import { Cancellations, resultOf, type CancellingRow } from './statement-cancellations';
import { StatementRow } from './statement-row';
import { TITLE_OR_TOTAL, type PlacedRow } from './statement-sections';
import type { RowTally } from './statement-usage';

/** What a line of a statement says, or what is wrong with it. `line` is its number for `skipLines`. */
export type StatementLine = StatementEntry | { readonly mistake: string; readonly line?: number };

export type PlacedLine = StatementLine & { readonly place: string };

const COUNTED_AS = {
  trade: 'trades',
  cancellation: 'cancellations',
  position: 'positions',
  cash: 'cash',
} as const;

/** Reads the rows of a file, and counts each one once. Trades that other rows cancel come last. */
export async function* readRows(
  rows: AsyncIterable<PlacedRow>,
  format: StatementFormat,
  cancelling: readonly CancellingRow[],
  tally: RowTally,
): AsyncGenerator<PlacedLine> {
  const cancellations = new Cancellations(
    cancelling.map(({ row, kind }) => ({ row: new StatementRow(row.source, row.table, format), kind })),
  );
  for await (const placed of rows) {
    if ('unused' in placed) tally.leaveOut(placed.row, placed.unused);
    else if (placed.isHeader) tally.count('headers');
    else {
      const row = new StatementRow(placed.row, placed.table, format);
      const kind = kindOf(row);
      if (kind.is === 'cancellation') continue;
      for (const line of accounted(row, kind, tally, () => entriesOf(row, kind, cancellations))) yield line;
    }
  }
  for (const each of cancellations.all) yield* accounted(each.row, each.kind, tally, () => resultOf(each));
}

function accounted(
  row: StatementRow,
  kind: RowKind,
  tally: RowTally,
  read: () => StatementEntry[],
): PlacedLine[] {
  const { source, format } = row;
  const place = placeOf(source);
  try {
    refuseDamage(row, kind);
    const entries = read();
    if (kind.is === 'unused') tally.leaveOut(source, kind.reason);
    else if (kind.is === 'unclear') tally.leaveOut(source, 'open question');
    else tally.count(COUNTED_AS[kind.is]);
    return entries.map((entry) => ({ place, ...entry }));
  } catch (error) {
    if (!(error instanceof RowMistake)) throw error;
    const isSkipped = format.skipLines?.includes(source.line) === true;
    tally.leaveOut(source, isSkipped ? 'skipLines' : 'mistake');
    const mistake = surplusOf(row).length > 0 ? tooManyValues(row) : error.message;
    return isSkipped ? [] : [{ place, mistake, line: source.line }];
  }
}

function refuseDamage(row: StatementRow, kind: RowKind): void {
  if (kind.is === 'unused' && kind.reason === TITLE_OR_TOTAL) return;
  if (isCutOff(row)) throw new RowMistake('is cut off: the file ends in it');
  if (surplusOf(row).some((cell) => cell !== '')) throw new RowMistake(tooManyValues(row));
}

/** A header may end with a separator that its rows lack. */
function isCutOff({ source: { cells, isLastBytes }, table }: StatementRow): boolean {
  if (isLastBytes !== true) return false;
  return table.header.cells.slice(cells.length).some((name) => name !== '' || cells.at(-1) !== '');
}

/** A workbook has no separators that could shift its cells. */
function surplusOf({ source, table }: StatementRow): readonly string[] {
  return source.sheet === undefined ? source.cells.slice(table.header.cells.length) : [];
}

function tooManyValues({ table }: StatementRow): string {
  return `has more values than ${placeOf(table.header)} has names. Put quotation marks around a value that contains the separator`;
}

function entriesOf(row: StatementRow, kind: RowKind, cancellations: Cancellations): StatementEntry[] {
  if (kind.is === 'trade') return tradeEntries(row, kind, cancellations);
  if (kind.is === 'position') return [{ position: positionOf(row, kind.side) }];
  if (kind.is === 'cash' && row.format.compareMoney === true) return cashOf(withCashDate(row), kind.kind);
  // The documented form has fixed words. In other files, the word is a question.
  if (kind.is === 'unclear' && row.table.isDocumented) {
    const { field, text } = kind.word;
    throw new RowMistake(
      faultOf(row, field, field === 'busted' ? 'must be true or false' : 'must be "buy" or "sell"', text),
    );
  }
  return [];
}

function tradeEntries(row: StatementRow, kind: TradeKind, cancellations: Cancellations): StatementEntry[] {
  const hasMoney = row.format.compareMoney === true;
  const fees = hasMoney ? feesOfTrade(row) : [];
  const cash = hasMoney ? cashOf(row) : [];
  const trades = tradesOf(row, kind).map((entry) => (fees.length === 0 ? entry : { ...entry, fees }));
  return [...trades.filter((entry) => !cancellations.take(row, entry)), ...cash];
}

import type { StatementEntry, TradeEntry } from '../../contracts/statement-lines';
import type { StatementFormat } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { hasFixedWords, kindOf, referenceOf, type RowKind, type TradeKind } from './row-kinds';
import { faultOf, RowMistake } from './row-mistakes';
import { cashOf, feesOfTrade, withCashDate } from './row-money';
import { positionOf, tradesOf } from './row-trades';
import { Cancellations, namesExecution, resultOf, type CancellingRow } from './statement-cancellations';
import type { References, Verdict } from './statement-references';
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
  references: References,
  tally: RowTally,
): AsyncGenerator<PlacedLine> {
  const cancellations = new Cancellations(references.cancellingRows());
  for await (const placed of rows) {
    if ('unused' in placed) tally.leaveOut(placed.row, placed.unused);
    else if (placed.isHeader) tally.count('headers');
    else {
      const row = new StatementRow(placed.row, placed.table, format);
      for (const line of linesOfRow(row, references.verdictOf(row), cancellations, tally)) yield line;
    }
  }
  for (const each of cancellations.all) yield* accounted(each.row, each.kind, tally, () => resultOf(each));
}

function linesOfRow(
  row: StatementRow,
  verdict: Verdict | undefined,
  cancellations: Cancellations,
  tally: RowTally,
): PlacedLine[] {
  const kind = kindOf(row);
  if (!('busted' in kind)) return accounted(row, kind, tally, () => entriesOf(row, kind));
  if ((verdict?.role ?? kind.is) === 'cancellation') return [];
  // A correction is counted among the cancellations, as in a drop copy.
  if (verdict?.role === 'correction')
    return accounted(row, { ...kind, is: 'cancellation' }, tally, () =>
      correctionEntries(row, kind, verdict),
    );
  return accounted(row, { ...kind, is: 'trade' }, tally, () => {
    const cash = cashBeside(row);
    const trades = tradeEntries(row, kind).map((entry) => corrected(entry, verdict?.correctedBy));
    return [...trades.filter((entry) => !cancellations.take(row, entry)), ...cash];
  });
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

function entriesOf(row: StatementRow, kind: RowKind): StatementEntry[] {
  if (kind.is === 'position') return [{ position: positionOf(row, kind.side) }];
  if (kind.is === 'cash' && row.format.compareMoney === true) return cashOf(withCashDate(row), kind.kind);
  if (kind.is === 'unclear' && hasFixedWords(row, kind.word)) {
    const { field, text } = kind.word;
    throw new RowMistake(
      faultOf(row, field, field === 'busted' ? 'must be true or false' : 'must be "buy" or "sell"', text),
    );
  }
  return [];
}

const cashBeside = (row: StatementRow): StatementEntry[] =>
  row.format.compareMoney === true ? cashOf(row) : [];

function tradeEntries(row: StatementRow, kind: TradeKind): TradeEntry[] {
  if (kind.says === 'correction' && referenceOf(row) === '')
    throw new RowMistake('corrects a trade, but names none. Name the column with its id: columns.cancels=…');
  const fees = row.format.compareMoney === true ? feesOfTrade(row) : [];
  return tradesOf(row, { ...kind, is: 'trade' }).map((entry) =>
    fees.length === 0 ? entry : { ...entry, fees },
  );
}

/** The trade keeps its id and time. Its fees are those of the correction, and unknown if that states none. */
function corrected(entry: TradeEntry, correction: CancellingRow | undefined): TradeEntry {
  if (correction === undefined) return entry;
  try {
    const [{ trade, fees } = entry] = tradeEntries(correction.row, correction.kind);
    const { executionId, executedAt, ...terms } = trade;
    const { fees: replaced, ...kept } = entry;
    return { ...kept, trade: { ...entry.trade, ...terms }, ...(fees && { fees }) };
  } catch (error) {
    // The correction's own line reports it.
    if (error instanceof RowMistake) return entry;
    throw error;
  }
}

function correctionEntries(
  row: StatementRow,
  kind: TradeKind,
  { earlierId, mistake }: Verdict,
): StatementEntry[] {
  if (mistake !== undefined) throw new RowMistake(mistake);
  const [entry] = tradeEntries(row, kind);
  if (entry === undefined || earlierId === undefined) return cashBeside(row);
  if (!namesExecution(row)) {
    throw new RowMistake(
      `corrects ${earlierId}, which is not in the file and may be no execution id. Export both rows in one file`,
    );
  }
  const trade = { ...entry.trade, executionId: earlierId };
  return [{ ...entry, trade, isCancellation: true }, ...cashBeside(row)];
}

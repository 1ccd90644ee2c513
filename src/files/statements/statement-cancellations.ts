import type { StatementTrade, TradeEntry } from '../../contracts/statement-lines';
import { placeOf } from '../tables/table-rows';
import { isExact } from './column-rules';
import { referenceOf, type TradeKind } from './row-kinds';
import { RowMistake } from './row-mistakes';
import { tradesOf } from './row-trades';
import type { StatementRow } from './statement-row';

export interface CancellingRow {
  readonly row: StatementRow;
  readonly kind: TradeKind;
}

interface Cancellation extends CancellingRow {
  /** The trade as the row repeats it; undefined if it only has an id. */
  readonly repeated: StatementTrade | undefined;
  cancelled?: TradeEntry;
  /** True if a later row has the cancelled id again. */
  isRebooked?: boolean;
  /** The place of a trade that it may mean, but doesn't fit. */
  similar?: string;
}

/** Pairs the cancelling rows of a file with its trades, each once, whichever comes first. */
export class Cancellations {
  readonly all: readonly Cancellation[];
  private readonly byKey = new Map<string, Cancellation[]>();
  private readonly byCancelledId = new Map<string, Cancellation>();

  constructor(rows: readonly CancellingRow[]) {
    this.all = rows.map((cancelling) => ({ ...cancelling, repeated: repeatedBy(cancelling) }));
    for (const cancellation of this.all) {
      for (const key of keysOf(cancellation)) {
        const others = this.byKey.get(key) ?? [];
        others.push(cancellation);
        this.byKey.set(key, others);
      }
    }
  }

  /** Returns true if a trade is cancelled. `resultOf` then gives it back. */
  take(row: StatementRow, entry: TradeEntry): boolean {
    if (this.all.length === 0) return false;
    const { trade } = entry;
    const earlier = this.byCancelledId.get(trade.executionId ?? '');
    if (earlier !== undefined) earlier.isRebooked = true;
    const open = (key: string): Cancellation[] =>
      (this.byKey.get(key) ?? []).filter(({ cancelled }) => cancelled === undefined);
    const [byId, byTerms] = [idsOf(row).flatMap(open), open(termsOf(trade))];
    const match =
      byId.find(({ repeated = trade }) => termsOf(repeated) === termsOf(trade)) ??
      byTerms.find((each) => isRepetition(each, trade));
    if (match === undefined) {
      for (const each of [...byId, ...byTerms]) each.similar ??= placeOf(row.source);
      return false;
    }
    match.cancelled = entry;
    if (trade.executionId !== undefined) this.byCancelledId.set(trade.executionId, match);
    return true;
  }
}

/**
 * The busted trade of a cancellation, after all rows were read. If it isn't in this file, it was in an earlier one.
 * @throws {RowMistake}
 */
export function resultOf({ row, kind, cancelled, isRebooked, similar }: Cancellation): TradeEntry[] {
  if (cancelled !== undefined) {
    // The file doesn't say if the fees stay.
    const { fees, ...entry } = cancelled;
    return isRebooked === true ? [] : [{ ...entry, trade: { ...entry.trade, busted: true } }];
  }
  if (similar !== undefined) {
    throw new RowMistake(
      `cancels a trade, but differs from the one in ${similar}. Name the column with the cancelled id: columns.cancels=…`,
    );
  }
  const reference = referenceOf(row);
  return tradesOf(row, kind).map((entry) => {
    if (reference === '') return { ...entry, isCancellation: true };
    // With several columns of ids, the reference may not be an execution id.
    const { executionId, ...trade } = entry.trade;
    const isExecutionId =
      idColumnsOf(row).length === 1 ||
      row.table.layout.all('cancels').some(({ key }) => key.includes('exec'));
    return {
      ...entry,
      trade: isExecutionId ? { executionId: reference, ...trade } : trade,
      isCancellation: true,
    };
  });
}

function repeatedBy({ row, kind }: CancellingRow): StatementTrade | undefined {
  try {
    return tradesOf(row, kind)[0]?.trade;
  } catch (error) {
    // `resultOf` reports it if the id finds no trade.
    if (error instanceof RowMistake) return undefined;
    throw error;
  }
}

function keysOf({ row, repeated }: Cancellation): string[] {
  const reference = referenceOf(row);
  if (reference !== '') return [reference];
  return [row.text('executionId'), repeated === undefined ? '' : termsOf(repeated)].filter(
    (key) => key !== '',
  );
}

/** Only a row without an id is paired by its content. */
function isRepetition({ repeated }: Cancellation, { side, executedAt }: StatementTrade): boolean {
  return repeated?.side === side && repeated.executedAt === executedAt && repeated.executionId === undefined;
}

function termsOf({ accountId, symbol, quantity, price }: StatementTrade): string {
  return [accountId, symbol, quantity, price].join('\n');
}

function idColumnsOf({ table: { layout } }: StatementRow) {
  return layout.columns.filter(
    (column) => isExact('executionId', column) || column === layout.column('executionId'),
  );
}

function idsOf(row: StatementRow): string[] {
  return idColumnsOf(row).map((column) => row.cell(column));
}

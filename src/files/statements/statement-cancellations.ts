import type { StatementTrade, TradeEntry } from '../../contracts/statement-lines';
import { placeOf } from '../tables/table-rows';
import { termsOf } from './reference-roles';
import { idColumnsOf, idsOf, referenceOf, type TradeKind } from './row-kinds';
import { RowMistake } from './row-mistakes';
import { tradesOf } from './row-trades';
import type { StatementRow } from './statement-row';

export interface CancellingRow {
  readonly row: StatementRow;
  readonly kind: TradeKind;
  /** The trade that it cancels, whatever id and terms it has itself. */
  readonly target?: { readonly id: string; readonly trade: StatementTrade | undefined } | undefined;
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
    this.all = rows.map((cancelling) => ({
      ...cancelling,
      repeated: cancelling.target?.trade ?? repeatedBy(cancelling),
    }));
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
      byTerms.find((each) => isRepetition(each.repeated, trade));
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
export function resultOf({ row, kind, target, cancelled, isRebooked, similar }: Cancellation): TradeEntry[] {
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
  const reference = target?.id ?? referenceOf(row);
  return tradesOf(row, kind).map((entry) => {
    if (reference === '') return { ...entry, isCancellation: true };
    const { executionId, ...trade } = entry.trade;
    return {
      ...entry,
      trade: namesExecution(row) ? { executionId: reference, ...trade } : trade,
      isCancellation: true,
    };
  });
}

/** With several columns of ids, the reference may not be an execution id. */
export function namesExecution(row: StatementRow): boolean {
  const { layout } = row.table;
  return idColumnsOf(row).length === 1 || layout.all('cancels').some(({ key }) => key.includes('exec'));
}

export function repeatedBy({ row, kind }: CancellingRow): StatementTrade | undefined {
  try {
    return tradesOf(row, kind)[0]?.trade;
  } catch (error) {
    // `resultOf` reports it if the id finds no trade.
    if (error instanceof RowMistake) return undefined;
    throw error;
  }
}

function keysOf({ row, target, repeated }: Cancellation): string[] {
  const reference = target?.id ?? referenceOf(row);
  if (reference !== '') return [reference];
  return [row.text('executionId'), repeated === undefined ? '' : termsOf(repeated)].filter(
    (key) => key !== '',
  );
}

/** Only a row without an id is paired by its content. */
export function isRepetition(
  repeated: StatementTrade | undefined,
  { side, executedAt }: StatementTrade,
): boolean {
  return repeated?.side === side && repeated.executedAt === executedAt && repeated.executionId === undefined;
}

import { placeOf } from '../tables/table-rows';
import { readTime } from '../tables/written-times';
import { isContractTerm, type Column } from './column-rules';
import type { StatementRow } from './statement-row';

/** A cell that may say that its trade is cancelled. Its column is the last one, after those that are known to. */
export interface PossibleStatus {
  readonly text: string;
  readonly place: string;
  readonly columns: readonly Column[];
}

/** Finds an unused column that has a later date in only some trades. Something has happened to them, perhaps a cancellation. */
export class LaterDates {
  private readonly firstRows = new Map<Column, StatementRow>();
  private readonly sparse = new Set<Column>();

  see(row: StatementRow, unused: readonly Column[]): void {
    for (const column of unused) {
      if (row.cell(column) === '') this.sparse.add(column);
      else if (!this.firstRows.has(column)) this.firstRows.set(column, row);
    }
  }

  find(): PossibleStatus | undefined {
    for (const [column, row] of this.firstRows) {
      const { layout } = row.table;
      if (!this.sparse.has(column) || layout.fieldsOf(column).length > 0 || isContractTerm(column)) continue;
      const text = row.cell(column);
      if (mayFollow(text, row))
        return { text, place: placeOf(row.source), columns: [...layout.all('busted'), column] };
    }
    return undefined;
  }
}

function mayFollow(text: string, row: StatementRow): boolean {
  const [event, trade] = [readTime(text), row.time('executedAt')];
  if (event === undefined || trade === undefined) return false;
  return event.dates.some(({ date }) =>
    trade.dates.some((traded) => `${date} ${event.time ?? '24'}` > `${traded.date} ${trade.time ?? ''}`),
  );
}

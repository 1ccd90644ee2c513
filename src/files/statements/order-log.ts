import type { StatementQuestion } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import type { RowKind } from './row-kinds';
import { shown } from './row-mistakes';
import type { StatementRow } from './statement-row';

const MAX_ORDERS = 10_000;

/** Where orders and their fills share a column, the quantity of a partial fill may be the order's remainder or its total so far. */
export class OrderLog {
  question: StatementQuestion | undefined;
  /** The last quantities of each order, by the kind of their rows. */
  private readonly orders = new Map<string, Partial<Record<RowKind['is'], string>>>();

  see(row: StatementRow, { is }: RowKind): void {
    const column = doubtfulColumn(row);
    if (column === undefined) return;
    const [order, quantity] = [row.text('clientOrderId'), row.text('quantity').replace(/^[+-]/, '')];
    if (order === '' || !/[1-9]/.test(quantity)) return;
    if (this.orders.size >= MAX_ORDERS) this.orders.clear();
    const seen = this.orders.get(order) ?? {};
    seen[is] = quantity;
    this.orders.set(order, seen);
    const { trade, unused } = seen;
    if (trade === undefined || unused === undefined || trade === unused) return;
    this.ask(
      column,
      `Order ${shown(order)} is for ${shown(unused)}, and a fill of it has ${shown(trade)} (${placeOf(row.source)}).`,
    );
  }

  private ask(column: string, finding: string): void {
    const question = `${finding} Which column has the quantity of each fill? If "${column}" is the order's remainder or running total, export the fills instead.`;
    this.question ??= { setting: 'columns.quantity', question, answers: [column] };
  }
}

/** The column of quantities, unless its name or an answer says that they are those of fills. */
function doubtfulColumn({ table: { layout, isTrusted } }: StatementRow): string | undefined {
  const column = layout.column('quantity');
  if (column === undefined || isTrusted || layout.proofOf('quantity') === 'answer') return undefined;
  return /^(?:last|trade|deal)/.test(column.key) ? undefined : column.reference;
}

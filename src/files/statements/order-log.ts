import type { StatementQuestion } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { sizeOf } from './column-arithmetic';
import { isExact, type Column } from './column-rules';
import type { RowKind } from './row-kinds';
import { shown } from './row-mistakes';
import type { StatementRow } from './statement-row';

const MAX_ORDERS = 10_000;
const ORDER_ID = /ord(?:er)?(?:id|no|num|number|ref)$|^order$/;

/** Where orders and their fills share a column, the quantity of a partial fill may be the order's remainder or its total so far. */
export class OrderLog {
  question: StatementQuestion | undefined;
  /** The question about quantities without an order id, which may add up by chance. */
  warnings: StatementQuestion[] = [];
  /** The last quantities of each order, by the kind of their rows. */
  private readonly orders = new Map<string, Partial<Record<RowKind['is'], string>>>();
  /** Each order's quantities of first fills (true), and those that a further fill was added to (false). */
  private readonly starts = new Set<string>();

  see(row: StatementRow, { is }: RowKind): void {
    const column = doubtfulColumn(row);
    if (column === undefined) return;
    const [order, quantity] = [row.text('clientOrderId'), row.text('quantity').replace(/^[+-]/, '')];
    if (order === '' || !/[1-9]/.test(quantity)) return;
    if (this.orders.size >= MAX_ORDERS) this.orders.clear();
    const seen = { ...this.orders.get(order), [is]: quantity };
    this.orders.set(order, seen);
    const { trade, unused } = seen;
    if (trade === undefined || unused === undefined || trade === unused) return;
    const finding = `Order ${shown(order)} is for ${shown(unused)}, and a fill of it has ${shown(trade)} (${placeOf(row.source)}).`;
    const question = `${finding} Which column has the quantity of each fill? If "${column}" is the order's remainder or running total, export the fills instead.`;
    this.question ??= { setting: 'columns.quantity', question, answers: [column] };
  }

  /** A filled quantity is a running total if it is a first fill plus the quantity beside it. Rows can be in either order. */
  seeFill(row: StatementRow, free: readonly Column[]): void {
    const isNamed = row.table.layout.proofOf('quantity') === 'name';
    const filled = row.table.layout.all('quantity').find(({ key }) => isNamed && /fill|exec/.test(key));
    if (filled === undefined) return;
    const other = free.find((each) => isExact('quantity', each) && !/lots|contracts/.test(each.key));
    const [own, total] = [row.cell(other), row.cell(filled)].map((n) => sizeOf(n, '.') ?? sizeOf(n, ','));
    if (other === undefined || total === undefined || own === undefined || total.lt(own)) return;
    const isFirst = total.eq(own);
    const ids = row.table.layout.columns.filter(({ key }) => ORDER_ID.test(key)).map((id) => row.cell(id));
    const start = `${[row.account(), row.text('symbol'), row.text('side'), ...ids].join()} ${(isFirst ? own : total.minus(own)).toFixed()}`;
    if (this.starts.size >= MAX_ORDERS) this.starts.clear();
    this.starts.add(`${isFirst} ${start}`);
    if (!this.starts.has(`${!isFirst} ${start}`)) return;
    const question = `Which column has the quantity of each fill? "${filled.reference}" adds up "${other.reference}", like an order's running total (${placeOf(row.source)}).`;
    const doubt = { setting: 'columns.quantity', question, answers: [other.reference, filled.reference] };
    if (ids.some((id) => id !== '')) this.question = doubt;
    else this.warnings = [doubt];
  }
}

/** The column of quantities, unless its name or an answer says that they are those of fills. */
function doubtfulColumn({ table: { layout, isTrusted } }: StatementRow): string | undefined {
  const column = layout.column('quantity');
  if (column === undefined || isTrusted || layout.proofOf('quantity') === 'answer') return undefined;
  return /^(?:last|trade|deal)/.test(column.key) ? undefined : column.reference;
}

import { DECIMAL_SIGNS, type StatementField } from '../../contracts/statements';
import type { Decimal } from '../../domain/decimal';
import type { TableRow } from '../tables/table-rows';
import { isValue, sizeOf } from './column-arithmetic';
import type { Layout } from './column-layout';
import { isSimilar } from './column-rules';
import type { StatementRow } from './statement-row';

/** A ledger has a row for each currency of a pair. The quantity in the quote currency is the value of the trade. */
export function isPaymentOf(trade: TableRow, row: TableRow, layout: Layout): boolean {
  const cell = ({ cells }: TableRow, field: StatementField): string =>
    cells[layout.column(field)?.index ?? -1] ?? '';
  const [base, quote, symbol] = [cell(trade, 'currency'), cell(row, 'currency'), cell(row, 'symbol')];
  if (base === quote || symbol.replace(/[-/_]/, '') !== base + quote) return false;
  if ((['symbol', 'executedAt', 'price'] as const).some((field) => cell(trade, field) !== cell(row, field)))
    return false;
  return DECIMAL_SIGNS.some((sign) => {
    const [quantity, price, value] = [
      cell(trade, 'quantity'),
      cell(trade, 'price'),
      cell(row, 'quantity'),
    ].map((text) => sizeOf(text, sign));
    return (
      quantity !== undefined &&
      price !== undefined &&
      value !== undefined &&
      isValue(quantity.times(price), value, [])
    );
  });
}

/** True if quantity times price gives the value of a row without its multiplier, which the price may then include. */
export function omitsMultiplier(row: StatementRow): boolean {
  const written = row.multiplier();
  if (written === '' || written === '1') return false;
  if (row.table.layout.derivesPrice) return true;
  const values = row.table.layout.columns.filter((column) => isSimilar('amount', column));
  return DECIMAL_SIGNS.some((sign) => {
    const [quantity, price, multiplier] = [row.text('quantity'), row.text('price'), written].map((text) =>
      sizeOf(text, sign),
    );
    if (quantity === undefined || price === undefined || multiplier === undefined) return false;
    // Fees may be part of a value, so it only has to be nearer to one product than to the other.
    const product = quantity.times(price);
    const gaps = (to: Decimal): Decimal[] =>
      values.flatMap((column) => sizeOf(row.cell(column), sign)?.minus(to).abs() ?? []);
    const multiplied = gaps(product.times(multiplier));
    return gaps(product).some(
      (gap) => gap.times('2').lt(product) && multiplied.every((other) => gap.lt(other)),
    );
  });
}

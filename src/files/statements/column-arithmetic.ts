import { DECIMAL_SIGNS, type DecimalSign, type StatementField } from '../../contracts/statements';
import { decimal, type Decimal } from '../../domain/decimal';
import type { TableRow } from '../tables/table-rows';
import { readNumber } from '../tables/written-numbers';
import type { Layout } from './column-layout';
import { areNumbers, FX_RATE, isSimilar, MULTIPLIER, type Column } from './column-rules';
import type { StatementRow } from './statement-row';
import { splitUnit } from './statement-words';

/** Three columns of which the first two, multiplied, give the third. */
export interface Product {
  readonly quantity: Column;
  readonly price: Column;
  readonly value: Column;
}

/** A lead of this many rows decides. */
const DECISIVE_ROWS = 4;
const MAX_COLUMNS = 20;
const MAX_FACTORS = 2;
const MAX_NUMBER_CHARACTERS = 60;
/** Prices and rates are rounded, too. */
const RELATIVE_TOLERANCE = '0.0005';
/** A value may be rounded to cents, unless that changes it by more than the same fraction. */
const CENT = '0.01';

type Numbers = readonly (Decimal | undefined)[];

/** Finds the columns whose product is another column, also after a multiplier, a rate of exchange or a fee. */
export function findProducts(
  columns: readonly Column[],
  candidates: Readonly<Record<keyof Product, readonly Column[]>>,
  isPlausible: (product: Product) => boolean,
): Product[] {
  const isFactor = ({ key }: Column): boolean => FX_RATE.test(key) || MULTIPLIER.test(key);
  const usable = (list: readonly Column[]): Column[] =>
    list.filter((column) => !isFactor(column) && areNumbers(column.values)).slice(0, MAX_COLUMNS);
  const [prices, values] = [usable(candidates.price), usable(candidates.value)];
  const factors = columns.filter(isFactor).slice(0, MAX_FACTORS);
  const fees = usable(columns.filter((column) => isSimilar('fee', column))).slice(0, MAX_FACTORS);
  const readers = DECIMAL_SIGNS.map(numbersWith);
  return usable(candidates.quantity)
    .flatMap((quantity) => prices.flatMap((price) => values.map((value) => ({ quantity, price, value }))))
    .filter(isPlausible)
    .filter(
      ({ quantity, price, value }) =>
        new Set([quantity, price, value]).size === 3 &&
        readers.some((read) =>
          holds(
            [read(quantity), read(price), read(value)],
            factors.map(read),
            fees.filter((fee) => fee !== value).map(read),
          ),
        ),
    );
}

function sizeOf(cell: string, sign: DecimalSign): Decimal | undefined {
  const number = cell.length > MAX_NUMBER_CHARACTERS ? undefined : readNumber(splitUnit(cell).number, sign);
  return number === undefined || number === '0' ? undefined : decimal(number).abs();
}

/** Reads each column once, without signs and zeros. */
function numbersWith(sign: DecimalSign): (column: Column) => Numbers {
  const known = new Map<Column, Numbers>();
  return (column) => {
    const numbers = known.get(column) ?? column.cells.map((cell) => sizeOf(cell, sign));
    known.set(column, numbers);
    return numbers;
  };
}

/** Most rows must fit; others may be dividends or conversions. A quantity or a price of one proves nothing. */
function holds(
  [quantities, prices, values]: readonly [Numbers, Numbers, Numbers],
  factors: readonly Numbers[],
  fees: readonly Numbers[],
): boolean {
  let [right, wrong] = [0, 0];
  for (const [row, value] of values.entries()) {
    const [quantity, price] = [quantities[row], prices[row]];
    if (value === undefined || !isTelling(quantity) || !isTelling(price)) continue;
    const inRow = (columns: readonly Numbers[]): Decimal[] =>
      columns.flatMap((numbers) => numbers[row] ?? []);
    const gross = [value, ...inRow(fees).flatMap((fee) => [value.plus(fee), value.minus(fee)])];
    if (gross.some((each) => isValue(quantity.times(price), each, inRow(factors)))) right += 1;
    else wrong += 1;
    if (Math.abs(right - wrong) >= DECISIVE_ROWS) break;
  }
  return right > wrong;
}

function isTelling(number: Decimal | undefined): number is Decimal {
  return number !== undefined && !number.eq('1');
}

function isValue(product: Decimal, value: Decimal, factors: readonly Decimal[]): boolean {
  const isNear = (a: Decimal, b: Decimal): boolean => {
    const gap = a.minus(b).abs();
    return gap.lte(b.times(RELATIVE_TOLERANCE)) || (gap.lte(CENT) && gap.lte(b.times(CENT)));
  };
  return (
    isNear(product, value) ||
    factors.some((factor) => isNear(product.times(factor), value) || isNear(product, value.times(factor)))
  );
}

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

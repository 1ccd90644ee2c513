import { DECIMAL_SIGNS, type DecimalSign } from '../../contracts/statements';
import { decimal, type Decimal } from '../../domain/decimal';
import { readNumber } from '../tables/written-numbers';
import { areNumbers, FX_RATE, isSimilar, MULTIPLIER, type Column } from './column-rules';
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

export function sizeOf(cell: string, sign: DecimalSign): Decimal | undefined {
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

export function isValue(product: Decimal, value: Decimal, factors: readonly Decimal[]): boolean {
  const isNear = (a: Decimal, b: Decimal): boolean => {
    const gap = a.minus(b).abs();
    return gap.lte(b.times(RELATIVE_TOLERANCE)) || (gap.lte(CENT) && gap.lte(b.times(CENT)));
  };
  return (
    isNear(product, value) ||
    factors.some((factor) => isNear(product.times(factor), value) || isNear(product, value.times(factor)))
  );
}

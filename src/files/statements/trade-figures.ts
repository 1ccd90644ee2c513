import type { DecimalSign } from '../../contracts/statements';
import { decimal, ZERO, type Decimal } from '../../domain/decimal';
import { sizeOf } from './column-arithmetic';
import { FX_RATE, type Column } from './column-rules';
import type { StatementRow } from './statement-row';
import { isNegative, splitUnit } from './statement-words';

const ONE = decimal('1');
const MAX_RATES = 2;
/** Each subset of them is tried. */
const MAX_FEE_CANDIDATES = 8;
/** A column of another name is a total if it is this close to quantity × price. */
const NEAR = '0.25';
/** Prices and rates are rounded to about four digits or more. */
const ROUNDING = '0.0005';
/** Further places are the noise of a double. */
const MAX_PLACES = 8;

/** The numbers of one trade, and whether they give its total: quantity × price × multiplier ± fees, at its rate of exchange. */
export class TradeFigures {
  readonly row: StatementRow;
  readonly quantity: Decimal;
  private readonly price: Decimal;
  /** Quantity × price × multiplier. */
  readonly value: Decimal;
  private readonly sign: DecimalSign;
  /** With and without the multiplier, which a price may include. */
  private readonly values: readonly Decimal[];
  private readonly rates: readonly Decimal[];
  private readonly sizes = new Map<Column, Decimal | undefined>();

  /**
   * Returns undefined if the row lacks a quantity or a price with this decimal sign.
   * @param scales further multipliers to try
   */
  static of(row: StatementRow, sign: DecimalSign, scales: readonly string[] = []): TradeFigures | undefined {
    const [quantity, price] = [sizeOf(row.text('quantity'), sign), sizeOf(row.text('price'), sign)];
    if (quantity === undefined || price === undefined) return undefined;
    return new TradeFigures(row, sign, [quantity, price], scales);
  }

  private constructor(
    row: StatementRow,
    sign: DecimalSign,
    [quantity, price]: readonly [Decimal, Decimal],
    scales: readonly string[],
  ) {
    this.row = row;
    this.sign = sign;
    this.quantity = quantity;
    this.price = price;
    const [product, multiplier] = [quantity.times(price), sizeOf(row.multiplier(), sign)];
    this.value = product.times(multiplier ?? ONE);
    this.values = [
      ...(multiplier === undefined ? [] : [this.value]),
      product,
      ...scales.map((scale) => product.times(scale)),
    ];
    this.rates = row.table.layout.columns
      .filter(({ key }) => FX_RATE.test(key) && !/fee|comm/.test(key))
      .flatMap((column) => this.size(column) ?? [])
      .slice(0, MAX_RATES)
      .flatMap((rate) => [rate, ONE.div(rate)]);
  }

  /** The number in a column without its sign; undefined if there is none, or 0. */
  size(column: Column): Decimal | undefined {
    if (!this.sizes.has(column)) this.sizes.set(column, sizeOf(this.row.cell(column), this.sign));
    return this.sizes.get(column);
  }

  /** True if the total is the value, with all these fees or with none, up to its own rounding. */
  fits(total: Column, fees: readonly Column[]): boolean {
    return this.isWithin(total, fees, this.lastPlace(this.row.cell(total)));
  }

  /** Also allows for a rounded fee, price, quantity or rate. */
  fitsRoughly(total: Column, fees: readonly Column[]): boolean {
    const most = (this.size(total) ?? ZERO).times(ROUNDING);
    // If money is compared, a small difference may be a fee.
    const isStrict = this.row.format.compareMoney === true && this.rates.length === 0;
    const error = isStrict ? this.roundingError() : most;
    const ofAmounts = this.lastPlace(this.row.cell(total)).times(String(1 + fees.length));
    return this.isWithin(total, fees, ofAmounts.plus(error.lt(most) ? error : most));
  }

  isNear(total: Column, fees: readonly Column[]): boolean {
    return this.isWithin(total, fees, (this.size(total) ?? ZERO).times(NEAR));
  }

  /** The fewest of the candidates that make the total fit as further fees. */
  missingFees(
    total: Column,
    fees: readonly Column[],
    candidates: readonly Column[],
  ): readonly Column[] | undefined {
    const small = candidates.filter((column) => this.size(column)?.lt(this.value) === true);
    if (!this.isNear(total, fees) && small.every((column) => !this.isNear(total, [...fees, column])))
      return undefined;
    return subsetsOf(small.slice(0, MAX_FEE_CANDIDATES)).find((more) => this.fits(total, [...fees, ...more]));
  }

  private isWithin(total: Column, fees: readonly Column[], tolerance: Decimal): boolean {
    const written = this.size(total);
    if (written === undefined) return false;
    const isTotal = (amount: Decimal): boolean => amount.abs().minus(written).abs().lt(tolerance);
    // A fee may be in the currency of the price, or in that of the total.
    const givesTotal = (value: Decimal, fee: Decimal): boolean =>
      isTotal(value.plus(fee)) ||
      this.rates.some((rate) => isTotal(value.times(rate).plus(fee)) || isTotal(value.plus(fee).times(rate)));
    const sums = this.sumsOf(fees);
    return this.values.some((value) => sums.some((fee) => givesTotal(value, fee)));
  }

  /** A minus sign may mark a rebate, or only some columns may have signs. */
  private sumsOf(fees: readonly Column[]): Decimal[] {
    let [unsigned, signed] = [ZERO, ZERO];
    for (const column of fees) {
      const size = this.size(column) ?? ZERO;
      unsigned = unsigned.plus(size);
      signed = isNegative(this.row.cell(column)) ? signed.minus(size) : signed.plus(size);
    }
    const sums = unsigned.eq(signed.abs()) ? [unsigned] : [unsigned, signed];
    return [ZERO, ...sums.flatMap((sum) => (sum.eq(ZERO) ? [] : [sum, sum.neg()]))];
  }

  /** How much the value may differ if the price, and a quantity with a fraction, were rounded to their last place. */
  private roundingError(): Decimal {
    const ofPrice = this.lastPlace(this.row.text('price')).div(this.price);
    const isWhole = this.quantity.eq(this.quantity.round());
    const ofQuantity = isWhole ? ZERO : this.lastPlace(this.row.text('quantity')).div(this.quantity);
    return this.value.times(ofPrice.plus(ofQuantity)).div('2');
  }

  /** A spreadsheet drops the zeros of `75.00`, so only a fraction shows more places than cents. */
  private lastPlace(text: string): Decimal {
    const fraction = splitUnit(text).number.split(this.sign)[1] ?? '';
    const places = Math.min(Math.max(fraction.replaceAll(/\D/g, '').length, 2), MAX_PLACES);
    return decimal(`0.${'1'.padStart(places, '0')}`);
  }
}

/** All subsets that aren't empty, the smallest first. */
function subsetsOf<T>(items: readonly T[]): T[][] {
  return items
    .reduce<T[][]>((subsets, item) => [...subsets, ...subsets.map((subset) => [...subset, item])], [[]])
    .slice(1)
    .toSorted((a, b) => a.length - b.length);
}

import { Big } from 'big.js';
import { assert } from './assert';

/**
 * An exact decimal. Quantities, prices and amounts are decimal **strings** in JSON, Kafka messages, Temporal payloads
 * and PostgreSQL `numeric` columns, and `Decimal` values in calculations. They are never stored in a double.
 */
export type Decimal = Big;

/** Maximum digits before the decimal point in input. */
export const MAX_INTEGER_DIGITS = 20;
/** Maximum digits after the decimal point in input. Average prices are rounded to the same number of places. */
export const MAX_FRACTION_DIGITS = 18;

// A separate constructor, so that other users of the library can't change the rounding configured here.
const ExactBig = Big();
ExactBig.DP = MAX_FRACTION_DIGITS;
ExactBig.RM = Big.roundHalfEven;
ExactBig.strict = true;

const DECIMAL_TEXT = new RegExp(
  `^-?(?:0|[1-9]\\d{0,${MAX_INTEGER_DIGITS - 1}})(?:\\.\\d{1,${MAX_FRACTION_DIGITS}})?$`,
);

export const ZERO: Decimal = ExactBig('0');

/** Returns true for plain decimal notation within the digit limits: no exponent, plus sign or leading zeros. */
export function isDecimalText(text: string): boolean {
  return DECIMAL_TEXT.test(text);
}

/**
 * Parses a decimal that was validated before or comes from PostgreSQL.
 * @throws {AssertionError} if the text isn't plain decimal notation
 */
export function decimal(text: string): Decimal {
  assertPlainDecimal(text);
  return ExactBig(text);
}

/** The decimal that a double is printed as. Only prices of quotes are doubles. */
export function decimalOfDouble(value: number): Decimal {
  return ExactBig(String(value));
}

/** Formats a value canonically: no exponent, trailing zeros or negative zero. `1.50` and `1.5` both become `1.5`. */
export function decimalText(value: Decimal): string {
  const text = value.toFixed();
  const trimmed = text.includes('.') ? text.replace(/\.?0+$/, '') : text;
  return trimmed === '-0' ? '0' : trimmed;
}

/** Converts a decimal text to its canonical form. */
export function canonicalDecimal(text: string): string {
  // This runs for every event, and most texts are canonical already, so parsing is skipped for them.
  if (isDecimalText(text) && (text.includes('.') ? !text.endsWith('0') : text !== '-0')) return text;
  return decimalText(decimal(text));
}

export function largest(...values: readonly Decimal[]): Decimal {
  return values.reduce((a, b) => (b.gt(a) ? b : a));
}

export function smallest(...values: readonly Decimal[]): Decimal {
  return values.reduce((a, b) => (b.lt(a) ? b : a));
}

/** The largest multiple of an increment that isn't above the value. */
export function roundDownTo(value: Decimal, increment: string): Decimal {
  const rest = value.mod(increment);
  return value.minus(rest.lt(ZERO) ? rest.plus(increment) : rest);
}

/** The smallest multiple of an increment that isn't below the value. */
export function roundUpTo(value: Decimal, increment: string): Decimal {
  return roundDownTo(value.neg(), increment).neg();
}

/**
 * Divides an order's cost by its quantity, rounded to 18 places, ties to even.
 * @throws {AssertionError} if the quantity is zero
 */
export function averagePrice(cost: Decimal, quantity: Decimal): Decimal {
  assert(!quantity.eq(ZERO), 'an average needs a quantity');
  return cost.div(quantity);
}

const Rounding = Big();
Rounding.RM = Big.roundHalfEven;

/** Divides and rounds once, ties to even. `div` and `round` would round twice. */
export function roundedQuotient(dividend: Decimal, divisor: string, places: number): string {
  Rounding.DP = places;
  return decimalText(Rounding(dividend).div(divisor));
}

/**
 * An exact decimal, stored as an integer multiple of its last decimal place: `1.5` is 1_500_000_000_000_000_000n.
 * Positions use it instead of `Decimal` because the bust of an old fill can recompute 100,000 trades, and integer
 * arithmetic is several times faster.
 */
export type FixedPoint = bigint;

/** Decimal places of quantity times price. */
export const PRODUCT_PLACES = 2 * MAX_FRACTION_DIGITS;

const POWERS_OF_TEN = Array.from({ length: PRODUCT_PLACES + 1 }, (_, exponent) => 10n ** BigInt(exponent));

/**
 * Parses a decimal that was validated before or comes from PostgreSQL.
 * @throws {AssertionError} if the text isn't plain decimal notation or has too many decimal places
 */
export function fixedPoint(text: string, places = MAX_FRACTION_DIGITS): FixedPoint {
  assertPlainDecimal(text);
  const point = text.indexOf('.');
  const digits = point === -1 ? text : text.slice(0, point) + text.slice(point + 1);
  const factor = POWERS_OF_TEN[point === -1 ? places : places - (text.length - point - 1)];
  assert(factor !== undefined, () => `more than ${places} places: ${JSON.stringify(text)}`);
  return BigInt(digits) * factor;
}

export function fixedPointOf(value: Decimal): FixedPoint {
  return fixedPoint(value.toFixed());
}

/** Formats a value canonically: no trailing zeros or negative zero. */
export function fixedPointText(value: FixedPoint, places = MAX_FRACTION_DIGITS): string {
  const sign = value < 0n ? '-' : '';
  const digits = (value < 0n ? -value : value).toString().padStart(places + 1, '0');
  const fraction = digits.slice(-places).replace(/0+$/, '');
  return `${sign}${digits.slice(0, -places)}${fraction === '' ? '' : `.${fraction}`}`;
}

/** Divides and rounds to the nearest integer, ties to even. The divisor must not be zero. */
export function divideHalfEven(dividend: bigint, divisor: bigint): bigint {
  const quotient = dividend / divisor;
  const remainder = dividend % divisor;
  const twice = 2n * (remainder < 0n ? -remainder : remainder);
  const size = divisor < 0n ? -divisor : divisor;
  if (twice < size || (twice === size && quotient % 2n === 0n)) return quotient;
  return dividend < 0n === divisor < 0n ? quotient + 1n : quotient - 1n;
}

function assertPlainDecimal(text: string): void {
  assert(/^-?\d+(?:\.\d+)?$/.test(text), () => `not a decimal: ${JSON.stringify(text)}`);
}

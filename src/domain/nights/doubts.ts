import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';
import type { SwapTerms } from './swap';

/** Recognises rates and prices that are probably in another unit. */

const USUAL_PERCENT_A_YEAR = ['0.25', '100'] as const;
const USUAL_TICKS_A_NIGHT = ['0.25', '500'] as const;
const MAX_RATE_FACTOR = '50';
const MAX_PRICE_FACTOR = '5';
/** A market rarely moves by more than this factor in a day. */
const USUAL_DAY_FACTOR = '1.2';

export interface KnownOfSymbol {
  readonly price: string | null;
  readonly tickSize: string | null;
}

/** Returns what is unusual about a row, to follow its symbol. One side can be near zero, so the larger one is judged. */
export function doubtOfRate(
  terms: SwapTerms,
  present: SwapTerms | undefined,
  known: KnownOfSymbol,
): string | undefined {
  const size = sizeOf(terms);
  if (size.eq(ZERO)) return undefined;
  const measured = measure(terms, known);
  if (measured !== undefined) {
    const { value, unit, usual } = measured;
    if (value.lt(usual[0]) || value.gt(usual[1]))
      return `comes to ${decimalText(value.prec(3))} ${unit}, and ${usual.join(' to ')} is usual`;
  }
  if (decimal(terms.long).plus(terms.short).gt(ZERO))
    return 'pays a client who is both long and short; a cost is negative';
  if (present === undefined || (present.pointSize === undefined) !== (terms.pointSize === undefined))
    return undefined;
  const [sides, before] = [sidesOf(terms), sidesOf(present)];
  return sides.some((side, index) => side.gt(ZERO) && differsBy(MAX_RATE_FACTOR, side, before[index] ?? ZERO))
    ? `differs from the present ${present.long}/${present.short} by a factor of over ${MAX_RATE_FACTOR}`
    : undefined;
}

export function isFarPrice(price: string, known: string): boolean {
  return differsBy(MAX_PRICE_FACTOR, decimal(price).abs(), decimal(known).abs());
}

/** An operator's price, and the one that it replaces. */
export interface PriceCorrection {
  readonly price: string;
  readonly replaced: string | null;
}

/** Returns true if a closing price is far from an operator's price, or within half of the correction from the replaced one. */
export function contradicts({ price, replaced }: PriceCorrection, closing: string): boolean {
  if (differsBy(USUAL_DAY_FACTOR, decimal(closing).abs(), decimal(price).abs())) return true;
  if (replaced === null) return false;
  const correction = decimal(price).minus(replaced).abs();
  return decimal(closing).minus(replaced).abs().times('2').lt(correction);
}

function sidesOf({ long, short, pointSize = '1' }: SwapTerms): Decimal[] {
  return [long, short].map((rate) => decimal(rate).abs().times(pointSize));
}

const sizeOf = (terms: SwapTerms): Decimal => largest(...sidesOf(terms));

function measure(terms: SwapTerms, { price, tickSize }: KnownOfSymbol) {
  const size = sizeOf(terms);
  const yearly = { unit: '% a year', usual: USUAL_PERCENT_A_YEAR };
  if (terms.pointSize === undefined) return { ...yearly, value: size };
  if (price !== null && price !== '0') return { ...yearly, value: size.times('36500').div(price).abs() };
  if (tickSize === null) return undefined;
  return { value: size.div(tickSize), unit: 'ticks a night', usual: USUAL_TICKS_A_NIGHT };
}

function differsBy(factor: string, value: Decimal, known: Decimal): boolean {
  return known.gt(ZERO) && largest(value, known).gt(smallest(value, known).times(factor));
}

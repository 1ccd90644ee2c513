import * as fc from 'fast-check';
import {
  decimal,
  fixedPointOf,
  fixedPointText,
  MAX_FRACTION_DIGITS,
  PRODUCT_PLACES,
  type Decimal,
} from '../../src/domain/decimal';
import type { Side } from '../../src/domain/order';
import type { Position, Trade } from '../../src/domain/position';

/** The number of random inputs for each law of positions. */
export const LAW_RUNS = 2_000;

/** A trade as a venue reports it. */
export interface ReportedTrade {
  readonly side: Side;
  readonly quantity: Decimal;
  readonly price: Decimal;
}

/** Digits without a decimal point, and the number of decimal places. */
const digitsAndPlaces = (min: bigint, max: bigint) =>
  fc.tuple(fc.bigInt({ min, max }), fc.integer({ min: 0, max: MAX_FRACTION_DIGITS }));

/** Decimals with up to 18 places. The limits apply to the digits without the decimal point. */
export const aDecimal = (min: bigint, max: bigint): fc.Arbitrary<Decimal> =>
  digitsAndPlaces(min, max).map(([digits, places]) => {
    const text = (digits < 0n ? -digits : digits).toString().padStart(places + 1, '0');
    const point = text.length - places;
    const unsigned = places === 0 ? text : `${text.slice(0, point)}.${text.slice(point)}`;
    return decimal(digits < 0n ? `-${unsigned}` : unsigned);
  });

const POWERS_OF_TEN = Array.from(
  { length: MAX_FRACTION_DIGITS + 1 },
  (_, exponent) => 10n ** BigInt(exponent),
);
const aFixedPoint = (min: bigint, max: bigint): fc.Arbitrary<bigint> =>
  digitsAndPlaces(min, max).map(([digits, places]) => digits * POWERS_OF_TEN[MAX_FRACTION_DIGITS - places]!);

const QUANTITIES = [1n, 10n ** 12n] as const;
const PRICES = [-(10n ** 9n), 10n ** 12n] as const;

export const aReportedTrade: fc.Arbitrary<ReportedTrade> = fc
  .tuple(fc.constantFrom('buy' as const, 'sell' as const), aDecimal(...QUANTITIES), aDecimal(...PRICES))
  .map(([side, quantity, price]) => ({ side, quantity, price }));

export const aTrade: fc.Arbitrary<Trade> = fc
  .tuple(fc.boolean(), aFixedPoint(...QUANTITIES), aFixedPoint(...PRICES))
  .map(([isBuy, quantity, price]) => ({ quantity: isBuy ? quantity : -quantity, price }));

export function tradeOf({ side, quantity, price }: ReportedTrade): Trade {
  const unsigned = fixedPointOf(quantity);
  return { quantity: side === 'buy' ? unsigned : -unsigned, price: fixedPointOf(price) };
}

export interface ShownPosition {
  readonly quantity: string;
  readonly averagePrice: string | null;
  readonly realisedProfit: string;
}

/** Converts a position to text, because Jest can't report a difference between BigInts from a worker. */
export const shown = (position: Position): ShownPosition => ({
  quantity: fixedPointText(position.quantity),
  averagePrice: position.averagePrice === null ? null : fixedPointText(position.averagePrice),
  realisedProfit: fixedPointText(position.realisedProfit, PRODUCT_PLACES),
});

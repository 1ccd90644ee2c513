import { divideHalfEven, type FixedPoint } from './decimal';
import { applyTrade, type Position } from './position';

/** Why a position changes without a trade. */
export const ADJUSTMENT_KINDS = ['OPENING_BALANCE', 'TRANSFER', 'FEE', 'SPLIT', 'RENAMING', 'OTHER'] as const;

export type AdjustmentKind = (typeof ADJUSTMENT_KINDS)[number];

/** One step of an adjustment. A null price means the average price at that moment. */
export type Adjustment =
  | {
      /** What is added to the position. */
      readonly quantity: FixedPoint;
      readonly price: FixedPoint | null;
      /** If it closes a part of the position, this realises profit as a trade does. */
      readonly isTrade: boolean;
    }
  /** A split: `oldUnits` become `newUnits`. */
  | { readonly newUnits: bigint; readonly oldUnits: bigint }
  /** Rounds the position towards zero to whole lots. The rest is paid out at the price. */
  | { readonly lotSize: FixedPoint; readonly price: FixedPoint | null };

export function applyAdjustment(position: Position, adjustment: Adjustment): Position {
  if ('newUnits' in adjustment) return split(position, adjustment);
  const quantity = 'lotSize' in adjustment ? -(position.quantity % adjustment.lotSize) : adjustment.quantity;
  if (quantity === 0n) return position;
  const price = adjustment.price ?? position.averagePrice ?? 0n;
  const after = applyTrade(position, { quantity, price });
  const isTrade = 'lotSize' in adjustment || adjustment.isTrade;
  return isTrade ? after : { ...after, realisedProfit: position.realisedProfit };
}

/** The cost stays the same. The quantity is cut off after 18 places, the average price is rounded to them, ties to even. */
function split(
  { quantity: held, averagePrice, realisedProfit }: Position,
  { newUnits, oldUnits }: { readonly newUnits: bigint; readonly oldUnits: bigint },
): Position {
  const quantity = (held * newUnits) / oldUnits;
  if (quantity === 0n || averagePrice === null) return { quantity: 0n, averagePrice: null, realisedProfit };
  return { quantity, averagePrice: divideHalfEven(averagePrice * oldUnits, newUnits), realisedProfit };
}

/** Tells an operator how to book a trade that has no order in Tekil. */
export const BROKERS_TRADE_ADVICE =
  'If the broker made this trade itself, book it with "tekil positions adjust --kind OTHER" and its --price. ' +
  'Then discard its parked fill, and accept its break';

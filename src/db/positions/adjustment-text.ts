import type { Adjustment } from '../../domain/adjustment';
import { fixedPoint } from '../../domain/decimal';

/** The columns that describe a step of an adjustment. */
export interface AdjustmentText {
  readonly quantity: string | null;
  readonly price: string | null;
  readonly isTrade: boolean;
  readonly newUnits: string | null;
  readonly oldUnits: string | null;
  readonly lotSize: string | null;
}

export function adjustmentOf(text: AdjustmentText): Adjustment {
  const { quantity, isTrade, newUnits, oldUnits, lotSize } = text;
  const price = text.price === null ? null : fixedPoint(text.price);
  if (newUnits !== null) return { newUnits: BigInt(newUnits), oldUnits: BigInt(oldUnits ?? '') };
  return lotSize === null
    ? { quantity: fixedPoint(quantity ?? ''), price, isTrade }
    : { lotSize: fixedPoint(lotSize), price };
}

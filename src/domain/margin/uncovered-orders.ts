import { largest, ZERO, type Decimal } from '../decimal';
import type { Side } from '../order';

/** A row of `adding_orders`. */
export interface AddingOrder {
  /** Null for fills on their way, which nothing can cancel. */
  readonly id: string | null;
  readonly symbol: string;
  readonly side: Side;
  /** In the account's currency. */
  readonly maintenance: string;
  /** True if only a part of it adds margin. */
  readonly isPart: boolean;
}

/**
 * Chooses the ids of the orders to cancel, so that `room` covers the others. Of a symbol, the buys or the sells count, whichever need more.
 * @param adding the youngest first
 * @param room the equity less the maintenance margin of the positions
 */
export function findUncoveredOrders(adding: readonly AddingOrder[], room: Decimal): Set<string> {
  const margins = new Map<string, Decimal>();
  const ofSide = (symbol: string, side: Side): Decimal => margins.get(side + symbol) ?? ZERO;
  const ofSymbol = (symbol: string): Decimal => largest(ofSide(symbol, 'buy'), ofSide(symbol, 'sell'));
  let needed = ZERO;
  const set = (symbol: string, side: Side, margin: Decimal): void => {
    needed = needed.minus(ofSymbol(symbol));
    margins.set(side + symbol, margin);
    needed = needed.plus(ofSymbol(symbol));
  };
  for (const { symbol, side, maintenance } of adding)
    set(symbol, side, ofSide(symbol, side).plus(maintenance));
  const uncovered = new Set<string>();
  for (const { id, symbol, side, maintenance, isPart } of adding) {
    if (needed.lte(room)) break;
    if (id === null || ofSide(symbol, side).eq(ZERO)) continue;
    uncovered.add(id);
    // The orders that count after a partly adding one may add nothing without it, so a later round decides about them.
    set(symbol, side, isPart ? ZERO : ofSide(symbol, side).minus(maintenance));
  }
  return uncovered;
}

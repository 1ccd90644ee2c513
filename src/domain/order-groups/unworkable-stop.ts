import { decimal, ZERO } from '../decimal';
import { isOpen } from './children';
import type { Situation } from './situation';

/** True if a bracket's stop loss can't protect its position at the present prices of its orders. */
export function hasUnworkableStop(situation: Situation): boolean {
  const { request, children, firstQuote } = situation;
  const stop = children.findLast(({ role }) => role === 'stopLoss') ?? request.stopLoss;
  if (stop?.stopPrice == null) return false;
  const { stopPrice, limitPrice } = stop;
  const cannotTrade = limitPrice != null && isBetter(situation, limitPrice, stopPrice);
  const hasWrongSign = decimal(stopPrice).lte(ZERO) && decimal(firstQuote ?? '0').gt(ZERO);
  return cannotTrade || hasWrongSign || isPassedByEntry(situation, stopPrice);
}

/** A stop that has trailed past the price of its entry locks in a profit, so the requested price counts as well. */
function isPassedByEntry(situation: Situation, stopPrice: string): boolean {
  const entry = situation.children.find((child) => child.role === 'entry' && isOpen(child));
  const price = entry?.stopPrice ?? entry?.limitPrice ?? null;
  const stops = [stopPrice, situation.request.stopLoss?.stopPrice ?? stopPrice];
  return price !== null && !stops.some((stop) => isBetter(situation, price, stop));
}

/** True if the position is worth more at the first price. */
function isBetter({ request }: Situation, price: string, than: string): boolean {
  return decimal(price).cmp(than) === (request.side === 'buy' ? 1 : -1);
}

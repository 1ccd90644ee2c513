import { decimal, ZERO } from '../decimal';
import { filledBy, isOpen, type Child } from './children';
import { isEarlier } from './exit-changes';
import type { ExitRole } from './group';
import type { Situation } from './situation';

/** True if an exit of a bracket can't do its job at the present prices of its orders. */
export function hasUnworkableExit(situation: Situation): boolean {
  const [stops, targets] = [pricesOf(situation, 'stopLoss'), pricesOf(situation, 'takeProfit')];
  const start = unexpectedStart(situation);
  const tradesAtOnce =
    start !== null &&
    ((stops.length > 0 && !stops.some((stop) => isBetter(situation, start, stop))) ||
      (targets.length > 0 && !targets.some((target) => isBetter(situation, target, start))));
  return tradesAtOnce || hasUnworkableStop(situation);
}

/**
 * The prices of which one must enclose the entry. An exit may be moved past that on purpose, so the requested price counts as well. A
 * changed one has none from the first fill on, when changes are checked against the market.
 */
function pricesOf(situation: Situation, role: ExitRole): string[] {
  const { request, children, before } = situation;
  const hasBegun = filledBy(children.filter((child) => child.role === 'entry')).gt(ZERO);
  if (hasBegun && before.state.changes?.[role] !== undefined) return [];
  const last = lastOrderOf(situation, role);
  const prices =
    role === 'stopLoss'
      ? [request.stopLoss?.stopPrice, last?.stopPrice]
      : [request.takeProfit?.limitPrice, last?.limitPrice];
  return prices.filter((price) => price != null);
}

/** An order that has ended doesn't count once its exit is changed. */
function lastOrderOf({ children, before }: Situation, role: ExitRole): Child | undefined {
  const last = children.findLast((child) => child.role === role);
  return last === undefined || (!isOpen(last) && isEarlier(last, before.state.changes?.[role]))
    ? undefined
    : last;
}

function hasUnworkableStop(situation: Situation): boolean {
  const { request, firstQuote } = situation;
  const stop = lastOrderOf(situation, 'stopLoss') ?? request.stopLoss;
  if (stop?.stopPrice == null) return false;
  const { stopPrice, limitPrice } = stop;
  const cannotTrade = limitPrice != null && isBetter(situation, limitPrice, stopPrice);
  const hasWrongSign = decimal(stopPrice).lte(ZERO) && decimal(firstQuote ?? '0').gt(ZERO);
  return cannotTrade || hasWrongSign;
}

/** The price of an entry that was moved or is a stop. Only then can it differ from the one that the exits were checked against. */
function unexpectedStart(situation: Situation): string | null {
  const { request, children } = situation;
  const entry = children.find(({ role }) => role === 'entry');
  if (entry === undefined) return null;
  const { stopPrice, limitPrice } = entry;
  const price = stopPrice ?? limitPrice;
  if (price !== (request.entry?.stopPrice ?? request.entry?.limitPrice)) return isOpen(entry) ? price : null;
  return stopPrice === null ? null : triggeredPrice(situation, stopPrice, limitPrice);
}

/** A stop entry that the market has passed trades at the market, as far as its limit allows. */
function triggeredPrice(situation: Situation, stopPrice: string, limitPrice: string | null): string {
  const { firstQuote } = situation;
  const market = firstQuote !== null && isBetter(situation, firstQuote, stopPrice) ? firstQuote : stopPrice;
  return limitPrice !== null && isBetter(situation, market, limitPrice) ? limitPrice : market;
}

/** True if the position is worth more at the first price. */
function isBetter({ request }: Situation, price: string, than: string): boolean {
  return decimal(price).cmp(than) === (request.side === 'buy' ? 1 : -1);
}

import { decimal, decimalText, smallest, ZERO, type Decimal } from '../decimal';
import { isTerminal } from '../order';
import {
  countedAsClosed,
  isOn,
  type Closed,
  type Holding,
  type Holdings,
  type WatchedOrder,
} from './holdings';

/** While a holding waits for a cancel, another one is only sold if that would be needed even with the first one closed. */

export interface Wait {
  /** What counts as closed once the waiting holdings are. */
  readonly closed: readonly Closed[];
  /** The account's holdings if that is enough: all others have an obstacle. */
  readonly holdings: readonly Holding[];
}

/**
 * Returns undefined unless a holding other than `next` waits for a cancel.
 * @param patienceMs how long it may wait, from its claim
 */
export function findWait(situation: Holdings, next: Holding, patienceMs: number): Wait | undefined {
  const { holdings, claims, orders, nowMs } = situation;
  const waiting = holdings.filter((holding) => {
    const ageMs = nowMs - (claims.find(isOn(holding))?.claimedAtMs ?? Infinity);
    // An order at another venue can hold it up through the net position.
    const isInTheWay = ({ venue }: WatchedOrder): boolean =>
      venue === holding.venue || holding.symbol !== next.symbol;
    const hasCancel = orders.filter(isOn(holding)).filter(isInTheWay).some(isBeingCancelled);
    return holding !== next && hasCancel && ageMs >= 0 && ageMs < patienceMs;
  });
  if (waiting.length === 0) return undefined;
  const symbols = [...new Set(waiting.map(({ symbol }) => symbol))].join(' and ');
  const obstacle = `closing ${symbols} would be enough, and waits for a cancel`;
  return {
    closed: closedWith(situation, waiting),
    holdings: holdings.map((each) =>
      waiting.includes(each) ? each : { ...each, obstacle: each.obstacle ?? obstacle },
    ),
  };
}

/** A claim is committed before its cancels, so an order that has yet to get its first one counts, too. */
function isBeingCancelled(order: WatchedOrder): boolean {
  const { kind, status, isCancelPending, cancelRejections, unansweredCancels } = order;
  if (kind === 'closing' || isTerminal(status)) return false;
  return isCancelPending || (kind !== 'immediate' && cancelRejections + unansweredCancels === 0);
}

function closedWith(situation: Holdings, waiting: readonly Holding[]): Closed[] {
  const closed = countedAsClosed(situation);
  for (const { symbol, venue, quantity, netQuantity } of waiting) {
    const less = (held: string, parts: readonly Closed[]): Decimal =>
      parts
        .filter((part) => part.symbol === symbol)
        .reduce((left, part) => left.minus(part.quantity), decimal(held));
    const orders = situation.orders.filter((order) => order.venue === venue);
    const rest = smallest(
      less(quantity, countedAsClosed({ ...situation, orders })),
      less(netQuantity, closed),
    );
    if (rest.gt(ZERO)) closed.push({ symbol, quantity: decimalText(rest), price: null });
  }
  return closed;
}

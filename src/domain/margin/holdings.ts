import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';
import { isTerminal, type Side } from '../order';
import { isFinal, type Child } from '../order-groups/children';
import { retryTime } from '../order-groups/pauses';

/** Which holding a close-out takes next, and how much of it can be closed. Decimals are canonical text. */

/** A symbol, and the side of the orders that close its position. */
export interface ClosingSide {
  readonly symbol: string;
  readonly side: Side;
}

/** What an account holds of a symbol with margin at one venue, if that is on the side of its net position. Quantities are positive. */
export interface Holding extends ClosingSide {
  readonly venue: string;
  readonly quantity: string;
  readonly netQuantity: string;
  readonly maxQuantity: string | null;
  /** The symbol's unrealised P&L in the best case, in the account's currency. */
  readonly profit: string;
  /** Why no order can be sent for it now, as a sentence for operators. */
  readonly obstacle: string | null;
}

export interface Claim extends ClosingSide {
  readonly claimedAtMs: number;
  /** The `clientOrderId` of each order that was cancelled since. */
  readonly cancelled: readonly string[];
}

export interface WatchedOrder extends Pick<
  Child,
  | 'clientOrderId'
  | 'status'
  | 'missingQuantity'
  | 'unconfirmedQuantity'
  | 'placedAtMs'
  | 'changedAtMs'
  | 'cancelRejections'
  | 'unansweredCancels'
  | 'isCancelPending'
> {
  readonly id: string;
  /** The symbol in which its fills count. */
  readonly symbol: string;
  readonly side: Side;
  readonly venue: string;
  /** `immediate` orders don't rest. */
  readonly kind: 'closing' | 'stop' | 'immediate' | 'resting';
  /** True for the order of a close. It counts as closed, but is `immediate`: a client must not be able to make a close-out wait. */
  readonly isOfClose?: boolean;
  /** Includes the announced fills, and an unanswered replacement. */
  readonly unfilledQuantity: string;
  readonly hasFills: boolean;
  /** Its limit or stop price, or else its quote. */
  readonly price: string | null;
}

export interface Holdings {
  readonly nowMs: number;
  readonly holdings: readonly Holding[];
  readonly claims: readonly Claim[];
  /** The orders that may still get fills, and the last closing orders of each holding. The oldest is first. */
  readonly orders: readonly WatchedOrder[];
}

export type PassedOver = Readonly<Record<'symbol' | 'venue' | 'obstacle', string>>;

/** How long a close-out waits for one of its steps before it goes on without it. */
export const STEP_MS = 5_000;

export function isRecent(atMs: number, nowMs: number): boolean {
  return atMs <= nowMs && nowMs < atMs + STEP_MS;
}

export function isOn({ symbol, side }: ClosingSide): (other: ClosingSide) => boolean {
  return (other) => other.symbol === symbol && other.side === side;
}

/** A claimed symbol comes first, because it has lost its stops. There is no next holding while a closing order is recent. */
export function chooseHolding(situation: Holdings): { next?: Holding; passedOver: PassedOver[] } {
  const { holdings, claims, orders, nowMs } = situation;
  const passedOver: PassedOver[] = [];
  if (orders.some((order) => isClosing(order) && isRecent(order.placedAtMs, nowMs))) return { passedOver };
  const claimedAtMs = (holding: Holding): number => claims.find(isOn(holding))?.claimedAtMs ?? 0;
  const ranked = holdings.toSorted(
    (a, b) =>
      claimedAtMs(b) - claimedAtMs(a) ||
      decimal(a.profit).cmp(b.profit) ||
      decimal(b.quantity).cmp(a.quantity) ||
      (`${a.symbol} ${a.venue}` < `${b.symbol} ${b.venue}` ? -1 : 1),
  );
  for (const next of ranked) {
    const obstacle = next.obstacle ?? obstacleOfOrders(next, situation);
    if (obstacle === undefined) return { next, passedOver };
    passedOver.push({ symbol: next.symbol, venue: next.venue, obstacle });
  }
  return { passedOver };
}

function obstacleOfOrders(holding: Holding, { orders, claims, nowMs }: Holdings): string | undefined {
  const own = orders.filter(
    ({ kind, symbol, venue }) => kind === 'closing' && symbol === holding.symbol && venue === holding.venue,
  );
  if (own.some(isUnfinished)) return waitingFor(own.filter(isUnfinished));
  const last = own.at(-1);
  const failures = own.length - 1 - own.findLastIndex(({ hasFills }) => hasFills);
  if (last !== undefined && nowMs < retryTime(last.changedAtMs, failures))
    return `${last.clientOrderId} has filled nothing; it is ${last.status}`;
  const claim = claims.find(isOn(holding));
  if (claim === undefined || isRecent(claim.claimedAtMs, nowMs)) return undefined;
  const others = orders.filter(isOn(holding)).filter(isUnfinished);
  return closableOf(holding, orders).gt(ZERO) ? undefined : waitingFor(others);
}

/** What one order can close without reversing the holding or the net position, even if all other orders fill. */
export function closableOf(holding: Holding, orders: readonly WatchedOrder[]): Decimal {
  const others = orders.filter(isOn(holding));
  const less = (quantity: string, taking: readonly WatchedOrder[]): Decimal =>
    taking.reduce((left, order) => left.minus(fillableOf(order)), decimal(quantity));
  const atVenue = others.filter(({ venue }) => venue === holding.venue);
  return smallest(
    less(holding.quantity, atVenue),
    less(holding.netQuantity, others),
    decimal(holding.maxQuantity ?? holding.quantity),
  );
}

export type Closed = Pick<WatchedOrder, 'symbol' | 'price'> & { readonly quantity: string };

/** The parts of positions that count as closed: announced fills, and the rest of the unfinished orders of close-outs and closes. */
export function countedAsClosed({ holdings, orders }: Holdings): Closed[] {
  const left = new Map(holdings.map(({ symbol, netQuantity }) => [symbol, decimal(netQuantity)]));
  return orders.flatMap((order) => {
    if (!isUnfinished(order) || !holdings.some(isOn(order))) return [];
    const { symbol, price, missingQuantity } = order;
    const held = left.get(symbol) ?? ZERO;
    const quantity = smallest(held, countsWhole(order) ? fillableOf(order) : decimal(missingQuantity));
    left.set(symbol, held.minus(quantity));
    return quantity.gt(ZERO) ? [{ symbol, quantity: decimalText(quantity), price }] : [];
  });
}

export function countsWhole({ kind, isOfClose }: WatchedOrder): boolean {
  return kind === 'closing' || isOfClose === true;
}

function fillableOf({
  status,
  missingQuantity,
  unconfirmedQuantity,
  unfilledQuantity,
}: WatchedOrder): Decimal {
  return largest(
    decimal(missingQuantity),
    decimal(isTerminal(status) ? unconfirmedQuantity : unfilledQuantity),
  );
}

/** True if the order can still change the position. */
export function isUnfinished(
  order: Pick<Child, 'status' | 'missingQuantity' | 'unconfirmedQuantity'>,
): boolean {
  return !isFinal(order) || order.missingQuantity !== '0';
}

export function isClosing(order: WatchedOrder): boolean {
  return order.kind === 'closing' && isUnfinished(order);
}

export function waitingFor(orders: readonly { readonly clientOrderId: string }[]): string | undefined {
  const others = orders.length > 1 ? ` and ${orders.length - 1} more` : '';
  return orders[0] && `the venue has not finished ${orders[0].clientOrderId}${others}`;
}

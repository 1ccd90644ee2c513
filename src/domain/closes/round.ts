import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';
import { isRecent, isUnfinished } from '../margin/holdings';
import { isTerminal } from '../order';
import { type Child } from '../order-groups/children';
import { hasFailedCancels } from '../order-progress';
import type { ClosedHolding, CloseStatus } from './close';
import type { LargeExit } from './large-exits';
import {
  closingQuantity,
  findSellsInTheWay,
  namesOf,
  totalOf,
  type ClosingPosition,
  type VenuePosition,
} from './position';

/** One round of an open close. It follows from the position and the orders, so the next round makes up for one that was lost. */

export interface SeenOrder extends Pick<
  Child,
  | 'clientOrderId'
  | 'status'
  | 'quantity'
  | 'cumulativeQuantity'
  | 'missingQuantity'
  | 'unconfirmedQuantity'
  | 'placedAtMs'
> {
  readonly id: string;
  readonly venue: string;
}

interface Holding extends ClosedHolding {
  /** What no order has closed yet of `quantity`. */
  readonly unsold: string;
}

export interface CloseSituation extends ClosingPosition {
  /** The venues at which it has left the stops alone so far. */
  readonly waitsAt: readonly string[];
  readonly largeExits: readonly LargeExit[];
  /** True if too little time is left to cancel a stop and then sell. */
  readonly isLateForStops: boolean;
  readonly holdings: readonly Holding[];
  /** Its closing orders, oldest first. */
  readonly orders: readonly SeenOrder[];
  /** The other orders on that side that have lately ended without a total. */
  readonly ended: readonly SeenOrder[];
  /** Why an earlier round has stopped selling. */
  readonly reason: string | null;
  readonly nowMs: number;
  readonly isLate: boolean;
  /** True once it waits no longer for the total of a closing order that has ended. */
  readonly hasLapsed: boolean;
  /** True after a split or a symbol change. */
  readonly isOutdated: boolean;
  /** True if the database may have forgotten that the close has ended. */
  readonly isRestarted: boolean;
}

type NewOrder = Readonly<Record<'venue' | 'quantity', string>>;

export interface ClosePlan {
  readonly status: CloseStatus;
  /** Why it sells no more. */
  readonly reason: string | null;
  readonly newOrders: readonly NewOrder[];
  /** The venues at which the stops still stay. */
  readonly waitsAt: readonly string[];
  /** The closing orders that are unfinished after the deadline. */
  readonly overdue: readonly SeenOrder[];
  /** It needs the totals of these orders. */
  readonly awaited: readonly SeenOrder[];
}

/**
 * A close doesn't end while one of its closing orders may still fill. A client can then take its end for final.
 * @param isGateOpen is only called before a stop goes
 */
export function planClose(situation: CloseSituation, isGateOpen: () => boolean): ClosePlan {
  const { holdings, orders, ended, hasLapsed } = situation;
  const awaited = orders
    .filter(isUnfinished)
    .filter((order) => !(hasLapsed && isTerminal(order.status) && order.missingQuantity === '0'));
  const left = holdings.filter((holding) => !isClosed(holding, situation));
  const unsent = left.filter((holding) => !awaited.some(isAt(holding)));
  const reason =
    situation.reason ??
    findInterruption(situation) ??
    findFailure(left, situation) ??
    findObstacle(unsent, situation);
  const waitsAt = left
    .filter(({ venue }) => situation.waitsAt.includes(venue))
    .filter((holding) => reason !== null || !(mayTakeStops(holding, situation) && isGateOpen()))
    .map(({ venue }) => venue);
  const ready = unsent.filter(({ venue }) => !waitsAt.includes(venue));
  const idle = { waitsAt, newOrders: [], awaited: [], overdue: findOverdue(situation) };
  if (awaited.length === 0 && left.length === 0) return { ...idle, status: 'DONE', reason: null };
  if (awaited.length === 0 && reason !== null) return { ...idle, status: 'INCOMPLETE', reason };
  return {
    ...idle,
    status: 'OPEN',
    reason,
    newOrders: reason === null ? ready.flatMap((holding) => nextOrder(holding, situation) ?? []) : [],
    awaited: [...awaited, ...ended.filter(isUnfinished)].filter(({ status }) => isTerminal(status)),
  };
}

/** A close that has ended goes on asking about its orders until their totals are known. */
export function planSettling(
  close: Pick<ClosePlan, 'status' | 'reason'>,
  { orders, waitsAt }: CloseSituation,
): ClosePlan {
  const overdue = orders.filter(isUnfinished);
  return { status: close.status, reason: close.reason, waitsAt, newOrders: [], overdue, awaited: overdue };
}

function isAt({ venue }: Pick<NewOrder, 'venue'>): (other: Pick<NewOrder, 'venue'>) => boolean {
  return (other) => other.venue === venue;
}

/** After a symbol change, nothing is held although nothing was sold. */
function isClosed(holding: Holding, { orders, isOutdated, maxQuantity }: CloseSituation): boolean {
  if (holding.unsold === '0' && !isOutdated) return true;
  const own = orders.filter(isAt(holding));
  const filled = totalOf(own, (order) => order.cumulativeQuantity);
  // A closing order below the maximum was for all that was left.
  return filled.gte(holding.quantity) || own.some((each) => isFilled(each) && each.quantity !== maxQuantity);
}

function isFilled({ quantity, cumulativeQuantity }: SeenOrder): boolean {
  return decimal(cumulativeQuantity).gte(quantity);
}

function findInterruption({ isOutdated, isClaimed }: CloseSituation): string | null {
  if (isOutdated) return 'the position was split, or its symbol has changed';
  return isClaimed ? 'a close-out has taken over the position' : null;
}

function findFailure(
  left: readonly Holding[],
  { orders, isLate, isRestarted }: CloseSituation,
): string | null {
  const short = orders.find((order) => !isUnfinished(order) && !isFilled(order) && left.some(isAt(order)));
  if (short !== undefined)
    return `${short.clientOrderId} is ${short.status}, and has filled ${short.cumulativeQuantity} of ${short.quantity}`;
  if (isRestarted) return 'the database was restarted or restored';
  if (!isLate) return null;
  const slow = orders.find(isUnfinished);
  return slow === undefined
    ? 'the time was over before other orders had made room and the closing order could be sent'
    : `the venue has not finished ${slow.clientOrderId} in time`;
}

/** A position lacks exits while its close is open, so that only waits for what can end in time. */
function findObstacle(unsent: readonly Holding[], situation: CloseSituation): string | null {
  const { largeExits, waitsAt, isLateForStops } = situation;
  const stuck = largeExits.find(
    (exit) => exit.needsCancel && hasFailedCancels(exit) && unsent.some(isAt(exit)),
  );
  if (stuck !== undefined) return `the venue does not cancel ${stuck.clientOrderId}`;
  for (const position of situation.venues) {
    const holding = unsent.find(isAt(position));
    if (holding === undefined) continue;
    if (!position.isTrading) return 'trading is halted, the market is closed, or the venue is down';
    const stays = decimalText(decimal(position.held).minus(holding.unsold));
    const sells = findSellsInTheWay([{ ...holding, stays }], situation);
    if (sells.length > 0) return `other orders are in the way: ${namesOf(sells).join(', ')}`;
  }
  const isWaiting = unsent.length > 0 && unsent.every(({ venue }) => waitsAt.includes(venue));
  return isWaiting && isLateForStops
    ? 'the time was over before other orders had made room, reports were booked and a quote was there, so the stop has stayed'
    : null;
}

/** A closing order from just before the deadline gets a moment, too. */
function findOverdue({ orders, isLate, hasLapsed, nowMs }: CloseSituation): SeenOrder[] {
  return hasLapsed || (isLate && !orders.some(({ placedAtMs }) => isRecent(placedAtMs, nowMs)))
    ? orders.filter(isUnfinished)
    : [];
}

/** The stops go last: once they are all that keeps the closing order back, and the venue's answer would be booked in time. */
function mayTakeStops(holding: Holding, situation: CloseSituation): boolean {
  const { venues, largeExits, isLateForStops } = situation;
  if (isLateForStops || venues.find(isAt(holding))?.areReportsBooked !== true) return false;
  if (largeExits.filter(isAt(holding)).some(({ role }) => role === 'takeProfit')) return false;
  const withoutStops = venues.map((position) => {
    const { held, committed, exits, plainStops } = position;
    const stays = decimal(held).minus(isAt(holding)(position) ? holding.unsold : ZERO);
    const surplus = largest(decimal(exits).minus(stays), ZERO);
    return { ...position, committed: decimalText(decimal(committed).minus(surplus).minus(plainStops)) };
  });
  return nextOrder(holding, { ...situation, venues: withoutStops }) !== undefined;
}

/** A holding is sold once all of it fits, at its venue and in sum, even if every other order fills. */
function nextOrder(holding: Holding, situation: CloseSituation): NewOrder | undefined {
  const { venues, ended, orders } = situation;
  const roomAt = (position: VenuePosition): Decimal =>
    decimal(position.held)
      .minus(position.committed)
      .minus(totalOf([...ended, ...orders].filter(isAt(position)), (order) => order.unconfirmedQuantity));
  const own = venues.find(isAt(holding));
  if (own === undefined || own.isPlanning) return undefined;
  const spare = smallest(roomAt(own), totalOf(venues, roomAt)).minus(holding.unsold);
  if (spare.lt(ZERO)) return undefined;
  return { venue: own.venue, quantity: closingQuantity(holding.unsold, situation) };
}

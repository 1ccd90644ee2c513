import { decimal, largest, ZERO, type Decimal } from '../decimal';
import { isAcknowledged, isTerminal, type OrderStatus, type ReplacementStatus } from '../order';
import { type VenueReports } from '../order-state';
import { childNumber, ROLES, type GroupRequest, type Role } from './group';

/** An order of a group, as planners see it. Decimals are canonical text. */
export interface Child {
  readonly clientOrderId: string;
  readonly role: Role;
  readonly status: OrderStatus;
  /** The total quantity and the prices, as last confirmed by the venue. */
  readonly quantity: string;
  readonly limitPrice: string | null;
  readonly stopPrice: string | null;
  /** The largest quantity among the replacements that the venue may still carry out; null if there are none. */
  readonly requestedQuantity: string | null;
  readonly cumulativeQuantity: string;
  /** Fills that the venue has announced and not reported yet. */
  readonly missingQuantity: string;
  /** What it may have filled beyond its fills, if it has ended without a total: see unconfirmed_quantity.sql. */
  readonly unconfirmedQuantity: string;
  readonly reports: VenueReports;
  readonly placedAtMs: number;
  readonly changedAtMs: number;
  readonly cancelRejections: number;
  readonly unansweredCancels: number;
  readonly isCancelPending: boolean;
  /** Since when a cancel has had no answer, also one that Tekil has given up. Null if there is none. */
  readonly cancellingSinceMs: number | null;
  /** True if it has ended because a client or an operator has asked for that. */
  readonly isCancelledOnRequest: boolean;
  /** The latest replacement that was sent. */
  readonly replacement: Replacement | null;
  /** The latest one of the quantity. A trailing stop can have moved since. */
  readonly resizing: Replacement | null;
  /** When the group first tried to move the stop since the venue last did so. Null if it hasn't. */
  readonly unmovedSinceMs: number | null;
  /** What the venue has done with replacements of its prices since its exit was changed. Null unless that change concerns it. */
  readonly sinceChange?: { readonly isMoved: boolean; readonly rejections: number } | null;
}

/** A replacement with all terms of its command. */
export interface Replacement {
  readonly replaceId: string;
  readonly attempt: number;
  readonly status: ReplacementStatus;
  readonly quantity: string;
  readonly stopPrice: string | null;
  readonly changedAtMs: number;
  /** How many replacements in a row were rejected or not sent. Those of the quantity and those of prices count separately. */
  readonly failures: number;
}

/** The `replaceId` of a group's own replacements begins like this. */
export const OWN_REPLACEMENT = 'group-';

/**
 * Sorts by role and number. The first one is the order with which the group was accepted.
 * @param accepted the group's first request. A stop loss that was added later follows the take profit
 */
export function inSequence<C extends Pick<Child, 'clientOrderId' | 'role'>>(
  children: readonly C[],
  accepted?: Pick<GroupRequest, 'stopLoss'>,
): C[] {
  const isStopAdded = accepted !== undefined && accepted.stopLoss === undefined;
  const placeOf = ({ role }: C): number =>
    role === 'stopLoss' && isStopAdded ? ROLES.length : ROLES.indexOf(role);
  return children.toSorted(
    (a, b) => placeOf(a) - placeOf(b) || childNumber(a.clientOrderId) - childNumber(b.clientOrderId),
  );
}

export function isOpen({ status }: Child): boolean {
  return !isTerminal(status);
}

/** True if the venue has acknowledged the order, and it hasn't ended. */
export function isWorking(child: Child): boolean {
  return isOpen(child) && isAcknowledged(child.status);
}

/** True if the order has ended and its total is known. */
export function isFinal({
  status,
  unconfirmedQuantity,
}: Pick<Child, 'status' | 'unconfirmedQuantity'>): boolean {
  return isTerminal(status) && unconfirmedQuantity === '0';
}

/** True if an order has ended because it didn't reach the venue in time. */
export function hasMissedVenue({ status, reports }: Child): boolean {
  if (reports.isKnown === true) return false;
  return status === 'EXPIRED' || (status === 'REJECTED' && reports.ends?.REJECTED === undefined);
}

/** True if the venue got an order and didn't take it. */
export function wasRejected({ status, reports }: Child): boolean {
  return status === 'REJECTED' && reports.isKnown !== true && reports.ends?.REJECTED !== undefined;
}

/** True if the order is only open because its fills are late. The venue would refuse any command for it. */
export function awaitsOnlyFills(child: Child): boolean {
  return child.missingQuantity !== '0' && child.requestedQuantity === null && unfilledOf(child).lte(ZERO);
}

/** What the orders have traded, including fills that are only announced. */
export function tradedBy(children: readonly Child[]): Decimal {
  return sum(children, (child) => decimal(child.cumulativeQuantity).plus(child.missingQuantity));
}

export function filledBy(children: readonly Child[]): Decimal {
  return sum(children, ({ cumulativeQuantity }) => decimal(cumulativeQuantity));
}

/** The most that the orders can have traded in the end. One counts with its whole quantity until it is final. */
export function countedFor(children: readonly Child[]): Decimal {
  return sum(children, (child) => {
    const traded = tradedBy([child]);
    if (isFinal(child)) return traded;
    return largest(traded, decimal(child.quantity), decimal(child.requestedQuantity ?? '0'));
  });
}

export function unfilledOf(child: Child): Decimal {
  return decimal(child.quantity).minus(tradedBy([child]));
}

export function unfilledBy(children: readonly Child[]): Decimal {
  return sum(children, unfilledOf);
}

function sum(children: readonly Child[], valueOf: (child: Child) => Decimal): Decimal {
  return children.reduce((total, child) => total.plus(valueOf(child)), ZERO);
}

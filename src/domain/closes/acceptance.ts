import { decimal, decimalText, roundDownTo, ZERO } from '../decimal';
import type { Side } from '../order';
import type { ClosedHolding, CloseRequest, CloseTerms } from './close';
import { findSellsInTheWay, namesOf, totalOf, type ClosingPosition, type VenuePosition } from './position';

/** Decides what a new close takes at each venue, and which orders are in its way. */

export interface CloseFacts extends ClosingPosition {
  readonly side: Side;
  /** True while a booking that a restore has lost waits for a decision. */
  readonly isInDoubt: boolean;
  readonly openCloseId: string | null;
}

export interface CloseRefusal {
  readonly code: 'REDUCE_ONLY' | 'VENUE_REQUIRED' | 'DECISION_IMPOSSIBLE';
  readonly detail: string;
  readonly facts?: Record<string, unknown>;
}

export interface AcceptedClose extends CloseTerms {
  readonly cancelledGroups: readonly string[];
}

export function judgeClose(request: CloseRequest, facts: CloseFacts): AcceptedClose | CloseRefusal {
  const holdings = findConflict(facts) ?? chooseHoldings(request, facts);
  if ('code' in holdings) return holdings;
  const sells = findSellsInTheWay(holdings, facts);
  if (sells.length > 0 && request.cancelOrders !== true) {
    const inTheWay = namesOf(sells);
    return {
      code: 'REDUCE_ONLY',
      detail: `open orders already reduce the position: ${inTheWay.join(', ')}; to cancel them, send cancelOrders with a new closeId`,
      facts: { inTheWay },
    };
  }
  return {
    side: facts.side,
    holdings,
    cancelled: sells.flatMap(({ clientOrderIds }) => clientOrderIds),
    cancelledGroups: sells.flatMap(({ groupId }) => groupId ?? []),
  };
}

function findConflict({ openCloseId, isClaimed, isInDoubt, venues }: CloseFacts): CloseRefusal | undefined {
  if (openCloseId !== null) {
    const detail = `the close ${openCloseId} of this position is still open`;
    return { code: 'DECISION_IMPOSSIBLE', detail, facts: { closeId: openCloseId } };
  }
  if (venues.some(({ held }) => decimal(held).lt(ZERO))) {
    const detail = 'the position is long at one venue and short at another; send an order to each venue';
    return { code: 'DECISION_IMPOSSIBLE', detail };
  }
  if (isInDoubt) {
    const detail =
      'the position is in doubt until an operator has decided about a booking that a restore has lost';
    return { code: 'DECISION_IMPOSSIBLE', detail };
  }
  return isClaimed ? tooLarge('the position is being closed out', '0') : undefined;
}

function chooseHoldings(
  { quantity, venue }: CloseRequest,
  facts: CloseFacts,
): ClosedHolding[] | CloseRefusal {
  const wholes = facts.venues
    .filter((each) => venue === undefined || each.venue === venue)
    .map((each) => wholeOf(each, facts))
    .filter((whole) => decimal(whole.quantity).gt(ZERO));
  const [first, second] = wholes;
  const place = venue === undefined ? '' : ` at ${venue}`;
  const doubt = describeWithheld(facts);
  if (first === undefined) return tooLarge(`the account has no position to close${place}${doubt}`, '0');
  const most = totalOf(wholes, (whole) => whole.quantity);
  if (quantity === undefined || most.eq(quantity)) return wholes;
  if (most.lt(quantity))
    return tooLarge(
      `quantity must be at most ${decimalText(most)}, the position${place}${doubt}`,
      decimalText(most),
    );
  if (second === undefined)
    return [{ venue: first.venue, quantity, stays: decimalText(most.plus(first.stays).minus(quantity)) }];
  return {
    code: 'VENUE_REQUIRED',
    detail: 'the position is at several venues, so closing a part of it needs a venue',
    facts: { venues: wholes.map(({ stays, ...whole }) => whole) },
  };
}

function describeWithheld({ venues }: ClosingPosition): string {
  const withheld = totalOf(venues, (each) => each.withheld);
  return withheld.eq(ZERO)
    ? ''
    : `, apart from ${decimalText(withheld)} that an earlier close may have closed; the venue has not said how much its order has filled`;
}

/** An order may only have an odd lot if it closes all that is held. */
function wholeOf(
  { venue, held, withheld, sellable }: VenuePosition,
  { lotSize }: ClosingPosition,
): ClosedHolding {
  const most = decimal(sellable);
  const quantity =
    (most.eq(held) && withheld === '0') || lotSize === null ? most : roundDownTo(most, lotSize);
  return { venue, quantity: decimalText(quantity), stays: decimalText(most.minus(quantity)) };
}

function tooLarge(detail: string, allowedQuantity: string): CloseRefusal {
  return { code: 'REDUCE_ONLY', detail, facts: { allowedQuantity } };
}

import { decimal, smallest, ZERO, type Decimal } from '../decimal';
import type { ClosedHolding } from './close';

/** What an account holds at a venue, against the side of the closing orders. It is negative at a venue that holds the opposite. */
export interface VenuePosition {
  readonly venue: string;
  /** It leaves out `withheld`. */
  readonly held: string;
  /** The quantity that earlier closes may have sold, by orders that have ended without a total. */
  readonly withheld: string;
  /** Less than `held` if the balance of a spot position lacks some. */
  readonly sellable: string;
  /** What orders on the side of the closing orders may still fill. The two exits of a bracket count once. */
  readonly committed: string;
  /** The part of `committed` that the exits of brackets have, or will get. */
  readonly exits: string;
  /** The part of `committed` that is in plain stops which the close cancels. */
  readonly plainStops: string;
  /** True while a group there has yet to plan. */
  readonly isPlanning: boolean;
  /** False during a halt, outside the trading hours, and while the venue is down. */
  readonly isTrading: boolean;
  readonly areReportsBooked: boolean;
}

/** An order or a group on the side of the closing orders that is no exit, and so doesn't shrink with the position. */
export interface OtherSell {
  readonly groupId: string | null;
  /** Its open orders. A TWAP has none between its slices. */
  readonly clientOrderIds: readonly string[];
  readonly venue: string;
  readonly quantity: string;
}

/** A position, as a close sees it. */
export interface ClosingPosition {
  /** All venues, also those that hold nothing. */
  readonly venues: readonly VenuePosition[];
  readonly sells: readonly OtherSell[];
  readonly lotSize: string | null;
  /** The largest order, in whole lots. */
  readonly maxQuantity: string | null;
  /** True while a close-out has the position. */
  readonly isClaimed: boolean;
  /** How often it was split or renamed. */
  readonly redefinitions: number;
}

export function totalOf<T>(items: readonly T[], quantityOf: (item: T) => Decimal | string): Decimal {
  return items.reduce((total, item) => total.plus(quantityOf(item)), ZERO);
}

/** The quantity of the next closing order. */
export function closingQuantity(unsold: string, { maxQuantity }: ClosingPosition): string {
  return maxQuantity !== null && decimal(unsold).gt(maxQuantity) ? maxQuantity : unsold;
}

/** Sells are in the way if they don't fit into what stays, beside the exits. Those at other venues can reverse the net position. */
export function findSellsInTheWay(
  holdings: readonly ClosedHolding[],
  { venues, sells }: ClosingPosition,
): OtherSell[] {
  const holdingAt = (venue: string): ClosedHolding | undefined =>
    holdings.find((each) => each.venue === venue);
  const sellsAt = (venue: string): OtherSell[] => sells.filter((each) => each.venue === venue);
  const roomAt = ({ venue, held, exits }: VenuePosition): Decimal => {
    const stays = decimal(holdingAt(venue)?.stays ?? held);
    return stays
      .minus(smallest(stays, decimal(exits)))
      .minus(totalOf(sellsAt(venue), (sell) => sell.quantity));
  };
  const isNetOversold = totalOf(venues, roomAt).lt(ZERO);
  return venues
    .filter((each) => roomAt(each).lt(ZERO) && (isNetOversold || holdingAt(each.venue) !== undefined))
    .flatMap(({ venue }) => sellsAt(venue));
}

const MAX_NAMED = 20;

export function namesOf(sells: readonly OtherSell[]): string[] {
  return sells.flatMap((sell) => sell.groupId ?? sell.clientOrderIds).slice(0, MAX_NAMED);
}

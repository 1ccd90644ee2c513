import { decimal } from '../decimal';
import type { Child } from '../order-groups/children';
import { exitRooms, type BracketInClose, type PositionInClose } from '../order-groups/exit-room';

type Exit = Pick<Child, 'clientOrderId' | 'role' | 'cancelRejections' | 'unansweredCancels'>;

interface OpenExit extends Exit, BracketInClose {
  readonly liveQuantity: string;
  /** True if a cancel or an announced fill is on its way. */
  readonly isLeaving: boolean;
  readonly isResizing: boolean;
}

export interface VenueExits extends PositionInClose {
  readonly venue: string;
  readonly exits: readonly OpenExit[];
}

/** An open exit of a bracket that has yet to make room. */
export interface LargeExit extends Exit {
  readonly venue: string;
  /** True if nothing of it may stay, and no cancel is on its way. */
  readonly needsCancel: boolean;
  /** True if a purchase may have made its room smaller. That wakes no bracket. */
  readonly needsPlan: boolean;
}

export function findLargeExits({ venue, exits, ...position }: VenueExits): LargeExit[] {
  const roomOf = exitRooms(position);
  const hasGrown = position.awaited !== null && position.history !== null;
  return exits
    .filter((exit) => decimal(exit.liveQuantity).gt(roomOf(exit)))
    .map((exit) => ({
      ...exit,
      venue,
      needsCancel: roomOf(exit) === '0' && !exit.isLeaving,
      needsPlan: hasGrown && exit.role === 'takeProfit' && !exit.isLeaving && !exit.isResizing,
    }));
}

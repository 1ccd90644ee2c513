import { decimal, decimalText, largest, ZERO } from '../decimal';
import { heldDuringClose } from './open-quantity';
import { sharePosition, type PositionHistory, type Share } from './shares';

/** A position at one venue during a close. */
export interface PositionInClose {
  /** The quantity that the close will reserve once the stops may go. Null if it doesn't wait. */
  readonly awaited: { readonly quantity: string; readonly closeAcceptedAtMs: number } | null;
  /** Null unless the position has grown since the close was accepted. */
  readonly history: PositionHistory | null;
}

export interface BracketInClose {
  readonly groupId: string;
  /** The part of the position that older brackets leave. Null while the position is in doubt. */
  readonly unclaimed: string | null;
}

/**
 * Returns a function that gives the largest quantity a bracket's exits may keep during a close.
 * It counts `awaited` as reserved already, so the take profit reaches its final size before the stop changes.
 */
export function exitRooms(position: PositionInClose): (bracket: BracketInClose) => string {
  const shares = sharesAfterClose(position);
  return ({ groupId, unclaimed }) => {
    const left = decimal(unclaimed ?? '0').minus(position.awaited?.quantity ?? ZERO);
    return decimalText(largest(decimal(heldDuringClose(decimalText(left), shares.get(groupId))), ZERO));
  };
}

function sharesAfterClose({ history, awaited }: PositionInClose): Map<string, Share> {
  if (history === null) return new Map();
  if (awaited === null) return sharePosition(history);
  const { quantity, closeAcceptedAtMs } = awaited;
  return sharePosition({
    groupIds: history.groupIds,
    moves: [...history.moves, { change: decimalText(ZERO.minus(quantity)), closeAcceptedAtMs }],
    held: decimalText(decimal(history.held).minus(quantity)),
  });
}

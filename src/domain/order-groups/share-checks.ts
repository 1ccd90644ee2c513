import { decimal, decimalText, largest, roundDownTo, smallest, ZERO, type Decimal } from '../decimal';
import { heldDuringClose } from './open-quantity';
import { sharePosition, type PositionHistory } from './shares';

/** Compares the shares of a position with what its brackets have planned, and with their stops. */

export interface PlannedBracket {
  readonly groupId: string;
  readonly open: string;
  readonly claimed: string;
  /** True if its orders have changed since its plan. Its own fill may have made the position smaller, so it claims nothing. */
  readonly isChanged: boolean;
}

/**
 * Finds the brackets that have more open than the older ones leave. A changed one plans anyway, and only has to be told about older ones.
 * After a purchase during a close, `heldDuringClose` decides what they leave.
 * @param brackets oldest first
 * @param history `PositionInClose.history`
 */
export function findTooLarge(
  brackets: readonly PlannedBracket[],
  held: string,
  history: PositionHistory | null,
): PlannedBracket[] {
  const duringClose = history === null ? undefined : sharePosition(history);
  const shares = sharePosition({
    groupIds: brackets.map(({ groupId }) => groupId),
    moves: brackets.flatMap(({ groupId, claimed, isChanged }) =>
      isChanged ? [] : { change: '0', groupId, claim: claimed },
    ),
    held,
  });
  return brackets.filter(({ groupId, open, isChanged }) => {
    const older = decimal(shares.get(groupId)?.keptByOlder ?? '0');
    const left = heldDuringClose(decimalText(decimal(held).minus(older)), duringClose?.get(groupId));
    return decimal(open).gt(left) && (older.gt(ZERO) || !isChanged);
  });
}

export interface ShrunkBracket {
  readonly groupId: string;
  readonly open: string;
  readonly released: string;
  readonly lot: string;
}

/** Finds the brackets that get back all they have released, or whole lots of it. */
export function findTooSmall<B extends ShrunkBracket>(
  brackets: readonly B[],
  history: PositionHistory,
): (B & { readonly growth: Decimal })[] {
  const shares = sharePosition(history);
  return brackets.flatMap((bracket) => {
    const { groupId, open, released, lot } = bracket;
    const spare = decimal(shares.get(groupId)?.kept ?? open).minus(open);
    const growth = spare.gte(released) ? decimal(released) : roundDownTo(spare, lot);
    return growth.gt(ZERO) ? [{ ...bracket, growth }] : [];
  });
}

export interface ClaimingBracket extends ShrunkBracket {
  readonly claimed: string;
}

/**
 * Finds the brackets that claim a part of a younger one's share, and the most that each may keep. That happens if the younger one
 * has bought before they have shrunk for a sale. They yield only what the younger ones will take, and never go below their own shares.
 * @param brackets oldest first
 */
export function findDisplacing(
  brackets: readonly ClaimingBracket[],
  history: PositionHistory,
): Map<string, string> {
  const shares = sharePosition(history);
  // One that doesn't claim what it has open has lost its exits.
  const working = brackets.filter(({ open, claimed }) => decimal(claimed).eq(open));
  const growths = new Map(findTooSmall(working, history).map(({ groupId, growth }) => [groupId, growth]));
  const unclaimed = brackets.reduce((rest, { claimed }) => rest.minus(claimed), decimal(history.held));
  let needed = ZERO.minus(largest(unclaimed, ZERO));
  const limits = new Map<string, string>();
  for (const { groupId, claimed } of brackets.toReversed()) {
    const kept = largest(decimal(shares.get(groupId)?.kept ?? claimed), ZERO);
    const excess = largest(smallest(decimal(claimed).minus(kept), needed), ZERO);
    if (excess.gt(ZERO)) limits.set(groupId, decimalText(decimal(claimed).minus(excess)));
    needed = needed.minus(excess).plus(growths.get(groupId) ?? ZERO);
  }
  return needed.gt(ZERO) ? new Map<string, string>() : limits;
}

/** A bracket that wants a stop, by its orders alone. */
export interface UncoveredBracket {
  readonly groupId: string;
  readonly entered: string;
  /** What its confirmed stops cover. */
  readonly stops: string;
  /** What it has entered, and neither closed nor covered. */
  readonly lacking: string;
  readonly lot: string;
  /** The minimum quantity while its entry works, and otherwise 0. */
  readonly leastStop: string;
}

export interface UncoveredPosition {
  readonly brackets: readonly UncoveredBracket[];
  /** The part of the position that the brackets don't cover, in which each claims what it lacks. */
  readonly history: PositionHistory;
  /** What no stop of the account covers. */
  readonly uncovered: string;
}

export interface Gap extends Pick<UncoveredBracket, 'groupId' | 'stops'> {
  readonly quantity: string;
}

/** No stop is expected below `leastStop`, nor for a part of a lot, unless that is most of what was entered. */
export function findGaps({ brackets, history, uncovered }: UncoveredPosition): Gap[] {
  const shares = sharePosition(history);
  return brackets.flatMap(({ groupId, entered, stops, lacking, lot, leastStop }) => {
    const gap = smallest(decimal(shares.get(groupId)?.kept ?? '0'), decimal(uncovered));
    const isDust = gap.lt(lot) && gap.lt(lacking) && gap.times('2').lte(entered);
    return isDust || gap.plus(stops).lt(leastStop) ? [] : { groupId, stops, quantity: decimalText(gap) };
  });
}

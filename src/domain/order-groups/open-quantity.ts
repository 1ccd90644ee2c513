import { decimal, decimalText, largest, roundDownTo, smallest, ZERO, type Decimal } from '../decimal';
import { filledBy, tradedBy, type Child } from './children';
import { isExit } from './group';
import type { Share } from './shares';
import type { Situation } from './situation';

/** What a bracket has to close: what it has entered, less what its exits and anything else have closed. */
export interface Quantities {
  readonly entered: Decimal;
  readonly exited: Decimal;
  /** What other orders, fees or adjustments have taken. */
  readonly released: Decimal;
  /** Negative if the exits have closed more than there was. */
  readonly open: Decimal;
}

/**
 * A bracket releases what isn't held. It gets that back only if the books show that it was held all the time, as after a bust, and not
 * if the account has bought it again.
 */
export function quantitiesOf(situation: Situation): Quantities {
  const { before, held, kept, room } = situation;
  const entered = enteredBy(situation);
  const exited = tradedBy(exitOrdersOf(situation));
  const less = (released: Decimal): Quantities => ({
    ...{ entered, exited, released },
    open: entered.minus(exited).minus(released),
  });
  const earlier = decimal(before.state.released);
  if (held === null) return less(earlier);
  const least = lackingNow(situation, held);
  const unchanged = less(largest(least, earlier));
  if (kept === undefined) return unchanged;
  const corrected = less(largest(least, smallest(earlier, lacking(situation, decimal(kept)))));
  return room !== undefined && corrected.open.gt(room) ? unchanged : corrected;
}

/** True if a bracket has released more than is missing now. Only then does its plan depend on `kept`. */
export function needsKept(situation: Situation): boolean {
  const { before, held } = situation;
  return (
    held !== null && before.state.released !== '0' && lackingNow(situation, held).lt(before.state.released)
  );
}

/** Corrects `Situation.held` after a purchase during a close, when the size of the position doesn't tell whose part is being sold. */
export function heldDuringClose(held: string, share: Share | undefined): string {
  if (share === undefined) return held;
  if (share.isTakenByClose) return share.kept;
  // The younger brackets don't shrink below their shares, so those are not available.
  return decimalText(largest(decimal(held).minus(share.keptByYounger), decimal(share.kept)));
}

function lackingNow(situation: Situation, held: string): Decimal {
  const own = enteredBy(situation).minus(tradedBy(exitOrdersOf(situation)));
  return smallest(lacking(situation, largest(decimal(held), ZERO)), largest(own, ZERO));
}

/**
 * How much of its own position a bracket lacks if this is left of it. Venues reject a part of a lot, so the exits' total is rounded down,
 * including their fills. A fill of an odd lot then costs no further one.
 */
function lacking(situation: Situation, left: Decimal): Decimal {
  const entered = enteredBy(situation);
  const total = left.plus(tradedBy(exitOrdersOf(situation)));
  return entered.lte(total) ? ZERO : entered.minus(roundDownTo(total, situation.increments.lotSize));
}

function enteredBy({ request, children }: Situation): Decimal {
  const quantity = decimal(request.quantity);
  if (request.entry === undefined) return quantity;
  return smallest(filledBy(children.filter(({ role }) => role === 'entry')), quantity);
}

function exitOrdersOf({ children }: Situation): Child[] {
  return children.filter(({ role }) => isExit(role));
}

import {
  decimal,
  decimalText,
  largest,
  roundDownTo,
  roundUpTo,
  smallest,
  ZERO,
  type Decimal,
} from '../decimal';
import { countedFor, filledBy, isOpen, tradedBy } from './children';
import { isLive, type GroupRequest, type GroupStatus, type Twap } from './group';
import { cancelling, type Increments, type Placement, type Plan, type Situation } from './situation';

/** A TWAP divides the time from its acceptance into slots, and places at most one slice in each. */

export function planTwap(situation: Situation, twap: Twap): Plan {
  const { request, children, before, acceptedAtMs, nowMs } = situation;
  const endMs = acceptedAtMs + twap.slices * twap.intervalSeconds * 1_000;
  const isComplete = tradedBy(children).gte(request.quantity);
  // A TWAP that has ended can't be cancelled, so a bust must not start it again.
  const isOver = isComplete || nowMs >= endMs || !isLive(before.status);
  const filled = filledBy(children);
  const progress = {
    filledQuantity: decimalText(filled),
    openQuantity: decimalText(largest(decimal(request.quantity).minus(filled), ZERO)),
    protectedQuantity: '0',
    attention: [],
    state: before.state,
  };
  const last = children.at(-1);
  if (children.some(isOpen)) {
    // A venue may let a slice rest although it is `ioc`.
    const isLate = nowMs >= endMs;
    const steps = cancelling(children.filter((child) => isLate || child !== last));
    const status = isLive(before.status) ? 'OPEN' : before.status;
    const wakeAtMs = isLate ? undefined : endMs;
    return { ...progress, status, steps, wakeAtMs, nextStep: 'wait for the end of a slice' };
  }
  if (isOver) return { ...progress, status: endStatus(before.status, isComplete), steps: [] };
  return { ...progress, status: 'OPEN', ...planSlice(situation, twap, endMs) };
}

function endStatus(before: GroupStatus, isComplete: boolean): GroupStatus {
  return isComplete || before === 'DONE' ? 'DONE' : 'EXPIRED';
}

function planSlice(
  { request, children, increments, acceptedAtMs, nowMs, lacksSliceTurn }: Situation,
  twap: Twap,
  endMs: number,
): Pick<Plan, 'steps' | 'nextStep' | 'wakeAtMs' | 'awaitsSlice'> {
  const intervalMs = twap.intervalSeconds * 1_000;
  const slotAt = (ms: number): number => Math.floor(Math.max(ms - acceptedAtMs, 0) / intervalMs) + 1;
  const endOfSlot = (ms: number): number => acceptedAtMs + slotAt(ms) * intervalMs;
  const waitUntil = (ms: number): ReturnType<typeof planSlice> => ({
    steps: [],
    wakeAtMs: Math.min(ms, endMs),
    awaitsSlice: ms < endMs,
    nextStep:
      ms < endMs ? `wait for slot ${slotAt(ms)} of ${twap.slices}` : 'wait for the end of the last slot',
  });
  const lastMs = children.at(-1)?.placedAtMs;
  const dueMs = lastMs === undefined ? nowMs : Math.max(endOfSlot(lastMs), lastMs + intervalMs / 2);
  if (nowMs < dueMs) return waitUntil(dueMs);
  const lacking = shareOf(request, twap, increments, slotAt(nowMs)).minus(countedFor(children));
  const quantity = roundDownTo(
    smallest(lacking, largestSlice(request, twap, increments)),
    increments.lotSize,
  );
  if (quantity.lt(increments.minQuantity)) return waitUntil(endOfSlot(nowMs));
  if (lacksSliceTurn === true)
    return { steps: [], wakeAtMs: dueMs, awaitsSlice: true, nextStep: 'wait for the turn of a slice' };
  return { steps: [sliceOf(request, twap, quantity)], awaitsSlice: true, nextStep: 'place a slice' };
}

export function firstSlice(request: GroupRequest, twap: Twap, increments: Increments): Placement {
  return sliceOf(request, twap, shareOf(request, twap, increments, 1));
}

/** The quantity of each slice, if all of them fill in their slots. */
export function plannedSlices(quantity: string, twap: Twap, lotSize: string): string[] {
  const shareAfter = (slots: number): Decimal => shareOf({ quantity }, twap, { lotSize }, slots);
  return Array.from({ length: twap.slices }, (_, slot) =>
    decimalText(shareAfter(slot + 1).minus(shareAfter(slot))),
  );
}

function sliceOf({ side }: GroupRequest, { limitPrice, reduceOnly }: Twap, quantity: Decimal): Placement {
  const price =
    limitPrice === undefined ? { type: 'market' as const } : { type: 'limit' as const, limitPrice };
  const terms = { side, quantity: decimalText(quantity), ...price, timeInForce: 'ioc' as const };
  return { do: 'place', role: 'slice', terms: reduceOnly === true ? { ...terms, reduceOnly } : terms };
}

/** The quantity of this many slots, rounded up to the lot size. */
function shareOf(
  { quantity }: Pick<GroupRequest, 'quantity'>,
  { slices }: Twap,
  { lotSize }: Pick<Increments, 'lotSize'>,
  slots: number,
): Decimal {
  const count = String(slices);
  const step = decimalText(decimal(lotSize).times(count));
  // It divides last, where the result is exact.
  return roundUpTo(decimal(quantity).times(String(slots)), step).div(count);
}

/** A TWAP that is behind catches up with slices of twice the size, and never all at once. */
function largestSlice(request: GroupRequest, twap: Twap, increments: Increments): Decimal {
  const double = shareOf(request, twap, increments, 2);
  return increments.maxQuantity === null ? double : smallest(double, decimal(increments.maxQuantity));
}

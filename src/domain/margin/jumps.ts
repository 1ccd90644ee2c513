import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';
import { quoteText, type Quote } from '../price';
import { midOf, nearestIn, type Certainties, type Sides } from './certainty';

/**
 * A price that jumps may be wrong or a real gap. It is doubtful until it returns, a fill at the venue confirms it, or the feed outlasts
 * the doubt.
 */

export const DOUBT_MS = 300_000;
/** The bounds of a largest jump that follows from a margin rate, as shares of the price. A symbol without a rate has the upper one. */
const SHARES = { least: '0.02', most: '0.2' };
/** A step of this many ticks is no jump, however low the price. */
const FREE_TICKS = '2';
/** Once a doubt has run out, close-outs get as long again, but at most this, before the next one can begin. */
const MAX_TRUSTED_MS = 60_000;
/** This many readings must follow the time of a doubt. */
const FRESH_READINGS = 3;
/** How long the feed may still show the old price after a fill at the new one. */
const FEED_LAG_MS = 10_000;
const MAX_FILL_AGE_MS = 300_000;

export interface JumpSettings {
  /** Replaces the largest jump that follows from each symbol's margin. */
  readonly percent?: string | undefined;
  readonly doubtMs: number;
}

/** The terms of a symbol that decide its largest jump. */
export interface JumpTerms {
  /** The rate of an account without terms of its own, so that no account's terms change the price of the others. */
  readonly marginRate?: string | undefined;
  /** The least margin of a unit, as a step of the price. */
  readonly minMargin?: string | undefined;
  readonly tickSize?: string | undefined;
}

/** A fill that stands, at a possible price. */
export interface VenuePrice {
  readonly price: string;
  readonly executedMs: number;
}

export interface Jumps {
  /** The sampler's setting, for the processes that don't have it. */
  readonly jumpPercent?: string | undefined;
  /** The last price that no jump has put in doubt, and the time of its reading. */
  readonly steadyPrice?: string | undefined;
  readonly steadyMs?: number | undefined;
  /** The largest step from the steady price that is no jump. `steady_cost` reads both. */
  readonly largestJump?: string | undefined;
  /** When the price has last changed its level for certain. Earlier fills are at the level before. */
  readonly settledMs?: number | undefined;
  /** True while the price is doubtful because of a jump. */
  readonly hasJumped?: true | undefined;
  /** The last jump from a steady price. */
  readonly jumpedMs?: number | undefined;
  /** Only in a doubt: readings from this time on can end it. No further jump extends it. */
  readonly doubtEndsMs?: number | undefined;
  readonly trustEndsMs?: number | undefined;
}

type Known = Jumps & Certainties;
type Doubted = Known & { readonly steadyPrice: string };
type TimedSides = Sides & { readonly takenMs: number };

/** What a sample knows besides the price. */
export interface JumpEvidence {
  readonly nowMs: number;
  readonly terms: JumpTerms;
  readonly doubtMs: number;
  /** The times of the feed's readings since the last halt. */
  readonly readMs: readonly number[];
  /** In a doubt, the fills since `fillsCountFrom`. Before a symbol's first price, the fill to compare that with. */
  readonly fills: readonly VenuePrice[];
}

/** The largest step from a price that is no jump: the initial margin of a unit, within bounds. */
export function largestJumpFrom(price: string, { jumpPercent, recent }: Known, terms: JumpTerms): Decimal {
  const { marginRate = SHARES.most, minMargin = '0', tickSize = '0' } = terms;
  // A share of a price near zero says nothing about a market that trades on both sides of zero.
  const scales = recent !== undefined && ZERO.gte(recent.low) ? [price, recent.low, recent.high] : [price];
  const scale = largest(...scales.map((each) => decimal(each).abs()));
  const share = smallest(largest(decimal(marginRate), decimal(SHARES.least)), decimal(SHARES.most));
  const step =
    jumpPercent === undefined
      ? largest(scale.times(share), decimal(minMargin))
      : scale.times(jumpPercent).times('0.01');
  return largest(step, decimal(tickSize).times(FREE_TICKS));
}

/** Returns the members that change with a price that needs no confirmation, such as an operator's. */
export function settleAt(reading: TimedSides, settledMs = reading.takenMs): Jumps {
  return { ...steadyAt(reading), settledMs, trustEndsMs: undefined };
}

/** Returns the members that change with a price of the feed. */
export function followJumps(known: Known, reading: TimedSides, evidence: JumpEvidence): Jumps {
  const { nowMs, terms, doubtMs, fills } = evidence;
  const { trustEndsMs = 0 } = known;
  const price = midOf(reading);
  const isFirst = known.steadyPrice === undefined;
  const steadyPrice = known.steadyPrice ?? firstSteadyPrice(known, price, fills);
  if (distance(price, steadyPrice).lte(largestJumpFrom(steadyPrice, known, terms)))
    return isFirst ? settleAt(reading) : steadyAt(reading);
  if (known.hasJumped === true) return followDoubt({ ...known, steadyPrice }, reading, evidence);
  if (nowMs < trustEndsMs) return { ...settleAt(reading), trustEndsMs, jumpedMs: nowMs };
  const first = isFirst && { steadyPrice, settledMs: reading.takenMs };
  return { ...first, hasJumped: true, doubtEndsMs: nowMs + doubtMs, jumpedMs: nowMs };
}

function followDoubt(known: Doubted, reading: TimedSides, evidence: JumpEvidence): Jumps {
  const { nowMs, doubtMs, readMs } = evidence;
  const { doubtEndsMs = 0 } = known;
  const confirmedMs = findConfirmation(known, reading, evidence);
  if (confirmedMs !== undefined) return settleAt(reading, Math.min(confirmedMs, nowMs));
  const latestMs = nowMs + doubtMs;
  if (readMs.filter((ms) => ms >= doubtEndsMs).length >= FRESH_READINGS)
    return { ...settleAt(reading), trustEndsMs: Math.min(latestMs, nowMs + MAX_TRUSTED_MS) };
  // A later end is from a longer setting, or from before the clock has gone back.
  return { hasJumped: true, doubtEndsMs: Math.min(doubtEndsMs, latestMs) };
}

/** The time after which a fill says something about a doubt. An older one may be from where the market has been before. */
export function fillsCountFrom({ steadyMs = 0, settledMs = 0 }: Jumps, nowMs: number): number {
  return Math.max(steadyMs - FEED_LAG_MS, settledMs, nowMs - MAX_FILL_AGE_MS);
}

/** Returns true if a doubt waits for fresh readings, and a quote of this age was made too early to be one. */
export function isTooOld({ hasJumped, doubtEndsMs = 0 }: Jumps, ageMs: number, nowMs: number): boolean {
  return hasJumped === true && nowMs >= doubtEndsMs && nowMs - ageMs < doubtEndsMs;
}

/** Returns false for a quote that would be a jump, or that has no steady price to be compared with yet. */
export function isSteadyQuote({ largestJump, steadyPrice }: Jumps, quote: Quote): boolean {
  if (steadyPrice === undefined || largestJump === undefined) return false;
  return distance(midOf(quoteText(quote)), steadyPrice).lte(largestJump);
}

function steadyAt(reading: TimedSides): Jumps {
  const steadyPrice = decimalText(midOf(reading));
  return { steadyPrice, steadyMs: reading.takenMs, hasJumped: undefined, doubtEndsMs: undefined };
}

/** A first price is compared with the prices from before a split or renaming, or else with a fill. */
function firstSteadyPrice({ recent }: Known, price: Decimal, [fill]: readonly VenuePrice[]): string {
  if (recent === undefined) return fill?.price ?? decimalText(price);
  return decimalText(nearestIn({ bid: recent.low, ask: recent.high }, decimalText(price)));
}

/** The time of the last fill that is nearer to the new price than to the old one, and from which the new quote is no jump. */
function findConfirmation(
  known: Doubted,
  reading: Sides,
  { fills, nowMs, terms }: JumpEvidence,
): number | undefined {
  const times = fills
    .filter(({ executedMs }) => executedMs > fillsCountFrom(known, nowMs))
    .filter(({ price }) => distance(midOf(reading), price).lt(distance(decimal(price), known.steadyPrice)))
    .filter(({ price }) =>
      distance(nearestIn(reading, price), price).lte(largestJumpFrom(price, known, terms)),
    )
    .map(({ executedMs }) => executedMs);
  return times.length === 0 ? undefined : Math.max(...times);
}

function distance(price: Decimal, other: string): Decimal {
  return price.minus(other).abs();
}

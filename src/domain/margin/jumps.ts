import { decimal, type Decimal } from '../decimal';
import { quoteText, type Quote } from '../price';
import { midOf } from './certainty';

/** A price that jumps may be wrong or a real gap. It is doubtful until it returns, or until the feed outlasts the doubt. */

/** Once a doubt has run out, close-outs get as long again, but at most this, before the next one can begin. */
const MAX_TRUSTED_MS = 60_000;
/** This many readings must follow the time of a doubt. */
const FRESH_READINGS = 3;

export interface JumpLimit {
  /** The largest step from one price to the next that is no jump. */
  readonly percent: string;
  readonly doubtMs: number;
}

export interface Jumps {
  /** The sampler's limit, for the processes that move trailing stops. */
  readonly jumpPercent?: string | undefined;
  /** The last price that no jump has put in doubt. */
  readonly steadyPrice?: string | undefined;
  /** True while the price is doubtful because of a jump. */
  readonly hasJumped?: true | undefined;
  /** The last jump from a steady price. */
  readonly jumpedMs?: number | undefined;
  /** Only in a doubt: readings from this time on can end it. No further jump extends it. */
  readonly doubtEndsMs?: number | undefined;
  readonly trustEndsMs?: number | undefined;
}

/**
 * Returns the members that change with a price. Without a limit, the price is steady, and ends any doubt.
 * @param readMs the times of the feed's readings since the last halt
 */
export function followJumps(
  known: Jumps,
  { price, readMs }: { readonly price: string; readonly readMs: readonly number[] },
  nowMs: number,
  limit?: JumpLimit,
): Jumps {
  const steady = { steadyPrice: price, hasJumped: undefined, doubtEndsMs: undefined };
  if (limit === undefined) return { ...steady, trustEndsMs: undefined };
  const { steadyPrice = price, doubtEndsMs = 0, trustEndsMs = 0 } = known;
  if (isNear(decimal(price), steadyPrice, limit.percent)) return steady;
  const latestMs = nowMs + limit.doubtMs;
  if (known.hasJumped === undefined)
    return {
      ...(nowMs < trustEndsMs ? steady : { hasJumped: true, doubtEndsMs: latestMs }),
      jumpedMs: nowMs,
    };
  if (readMs.filter((ms) => ms >= doubtEndsMs).length >= FRESH_READINGS)
    return { ...steady, trustEndsMs: Math.min(latestMs, nowMs + MAX_TRUSTED_MS) };
  // A later end is from a longer setting, or from before the clock has gone back.
  return { hasJumped: true, doubtEndsMs: Math.min(doubtEndsMs, latestMs) };
}

/** Returns true if a doubt waits for fresh readings, and a quote of this age was made too early to be one. */
export function isTooOld({ hasJumped, doubtEndsMs = 0 }: Jumps, ageMs: number, nowMs: number): boolean {
  return hasJumped === true && nowMs >= doubtEndsMs && nowMs - ageMs < doubtEndsMs;
}

/** Returns false for a quote that would be a jump, or that has no steady price to be compared with yet. */
export function isSteadyQuote({ jumpPercent, steadyPrice }: Jumps, quote: Quote): boolean {
  if (jumpPercent === undefined) return true;
  return steadyPrice !== undefined && isNear(midOf(quoteText(quote)), steadyPrice, jumpPercent);
}

function isNear(price: Decimal, steadyPrice: string, percent: string): boolean {
  return price.minus(steadyPrice).abs().times('100').lte(decimal(steadyPrice).abs().times(percent));
}

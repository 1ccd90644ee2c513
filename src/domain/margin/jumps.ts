import { decimal } from '../decimal';

/** A price that jumps may be wrong or a real gap. It is doubtful until it returns, or for a limited time from the first jump. */

/** Once a doubt has run out, close-outs get as long again, but at most this, before the next one can begin. */
const MAX_TRUSTED_MS = 60_000;

export interface JumpLimit {
  /** The largest step from one price to the next that is no jump. */
  readonly percent: string;
  readonly doubtMs: number;
}

export interface Jumps {
  /** The last price that no jump has put in doubt. */
  readonly steadyPrice?: string | undefined;
  /** True while the price is doubtful because of a jump. */
  readonly hasJumped?: true | undefined;
  /** The last jump from a steady price. */
  readonly jumpedMs?: number | undefined;
  /** It stays if the price returns, so a feed that goes back and forth gains no time. */
  readonly doubtEndsMs?: number | undefined;
  readonly trustEndsMs?: number | undefined;
}

/** Returns the members that change with a price. Without a limit, the price is steady, and ends any doubt. */
export function followJumps(known: Jumps, price: string, nowMs: number, limit?: JumpLimit): Jumps {
  const steady = { steadyPrice: price, hasJumped: undefined };
  if (limit === undefined) return { ...steady, doubtEndsMs: undefined, trustEndsMs: undefined };
  const { steadyPrice = price, doubtEndsMs = 0, trustEndsMs = 0 } = known;
  const step = decimal(price).minus(steadyPrice).abs();
  if (step.times('100').lte(decimal(steadyPrice).abs().times(limit.percent))) return steady;
  // A later end is from a longer setting, or from before the clock has gone back.
  const latestMs = nowMs + limit.doubtMs;
  const isRunning = nowMs < doubtEndsMs;
  const doubt = {
    hasJumped: true,
    doubtEndsMs: isRunning ? Math.min(doubtEndsMs, latestMs) : latestMs,
  } as const;
  if (known.hasJumped === true)
    return isRunning ? doubt : { ...steady, trustEndsMs: Math.min(latestMs, nowMs + MAX_TRUSTED_MS) };
  return { ...(nowMs < trustEndsMs ? steady : doubt), jumpedMs: nowMs };
}

export function isJumpInDoubt({ hasJumped, doubtEndsMs = 0 }: Jumps, atMs: number): boolean {
  return hasJumped === true && atMs < doubtEndsMs;
}

import type { Turn } from '../../db/turns';
import { settleWithin } from '../../platform/deadline';
import type { Logger } from '../../platform/logger';

const CLAIM_TIMEOUT_MS = 250;
/** A timer may fire a little early. */
const TIMER_MARGIN_MS = 5;
/** The share of a task's pause in which the process in charge has to finish. The rest is the interval, so a takeover is still in time. */
const GRACE_SHARE = 0.1;

export type ClaimTurn = (task: string, intervalMs: number) => Promise<Turn>;

/** Makes a claim that fails or is slow count as won: a check may run twice, but must not be left out. */
export function claimOrAssume(claim: ClaimTurn, logger: Logger): ClaimTurn {
  return (task, intervalMs) => {
    const assumed = { isOurs: true, remainingMs: intervalMs };
    const answer = claim(task, intervalMs).catch((error: unknown) => {
      logger.debug({ err: error, sample: task }, 'could not ask whose turn it is');
      return assumed;
    });
    return settleWithin(answer, CLAIM_TIMEOUT_MS, () => assumed);
  };
}

/**
 * Returns one turn of a shared task, which resolves with the pause after it. The process in charge runs the task first, and only then
 * claims the interval. If it freezes, fails or finds work for all, one other process gets that interval, and is in charge from then on.
 */
export function shareTurns(
  claim: (intervalMs: number) => Promise<Turn>,
  run: (stopping: AbortSignal) => Promise<unknown>,
  pauseMs: number,
): (stopping: AbortSignal) => Promise<number> {
  const graceMs = Math.round(pauseMs * GRACE_SHARE);
  const intervalMs = pauseMs - graceMs;
  let isInCharge = true;
  /** Returns the time of the next turn. */
  const claimInterval = async (): Promise<number> => {
    const { isOurs, remainingMs } = await claim(intervalMs);
    isInCharge = isOurs;
    return performance.now() + remainingMs + (isOurs ? TIMER_MARGIN_MS : graceMs);
  };
  return async (stopping) => {
    let nextAtMs: number | undefined;
    if (!isInCharge) nextAtMs = await claimInterval();
    const startedAtMs = performance.now();
    if (isInCharge && (await run(stopping)) === true) return pauseMs;
    const workedMs = performance.now() - startedAtMs;
    if (workedMs > intervalMs) {
      // The result is too old to count for the present interval.
      isInCharge = false;
      return pauseMs;
    }
    nextAtMs ??= await claimInterval();
    // Slow work is followed by a pause of its own length.
    return Math.max(nextAtMs - performance.now(), workedMs);
  };
}

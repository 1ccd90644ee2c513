import type { Turn } from '../../db/turns';
import { settleWithin } from '../../platform/deadline';
import type { Logger } from '../../platform/logger';
import type { TaskName } from './task-list';

const CLAIM_TIMEOUT_MS = 250;
/** A timer may fire a little early. */
const TIMER_MARGIN_MS = 5;
/** The process with the last turn asks first, because it has the connection and the plans. */
const HEAD_START_MS = 50;

export type ClaimTurn = (task: TaskName, intervalMs: number) => Promise<Turn>;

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

/** Returns the pause until the next claim. Slow work is followed by a pause of its own length, up to a whole interval. */
export function pauseAfter({ isOurs, remainingMs }: Turn, workedMs: number, intervalMs: number): number {
  if (!isOurs) return remainingMs + HEAD_START_MS;
  return Math.max(remainingMs + TIMER_MARGIN_MS - workedMs, Math.min(workedMs, intervalMs));
}

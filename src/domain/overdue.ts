import type { DeadlineRules } from './deadlines';

/** When an order is overdue, and what Tekil does about it. The rules know no causes: only what waits, and the state of the run. */

/** How long something may wait. */
export interface OverdueLimits {
  /** An order that waits for its acknowledgement or its immediate end without any change, or for the answer to a cancel. */
  readonly orderMs: number;
  readonly replacementMs: number;
  /** An execution that a workflow has got. */
  readonly executionMs: number;
}

/** Temporal gives the task of a killed worker to another one after this time. */
export const STICKY_TIMEOUT_MS = 10_000;

export function overdueLimits(
  rules: Pick<DeadlineRules, 'acceptWindowMs' | 'sendWindowMs' | 'answerTimeoutMs'> & {
    readonly workflowTaskTimeoutMs: number;
  },
): OverdueLimits {
  const replacementMs = rules.sendWindowMs + rules.answerTimeoutMs;
  return {
    orderMs: rules.acceptWindowMs + replacementMs,
    replacementMs,
    executionMs: STICKY_TIMEOUT_MS + rules.workflowTaskTimeoutMs,
  };
}

/** The pause before each look doubles. The fourth look comes 75 s after the order was found. */
export const LOOKS = { firstPauseMs: 5_000, maxPauseMs: 600_000, untilStuck: 4, maxRemedies: 5 } as const;

/** While Tekil is behind, an overdue order probably only waits for its turn. After this time it is looked at nevertheless. */
export const PATIENCE_WHILE_BEHIND_MS = 600_000;

export interface Looked {
  /** False if the order only waits for the venue, which its workflow keeps asking. */
  readonly needsStep: boolean;
  /** Including the present one. */
  readonly looks: number;
  readonly remedies: number;
}

/**
 * - `ended`: it has ended, or Temporal has none.
 * - `unserved`: no worker has completed the first attempt of its task, although that is due.
 * - `busy`: Temporal is at work on a task or an activity, or repeats one. A signal would cut the growing time limit of a task.
 * - `idle`: it waits for nothing but timers and messages.
 */
export type RunState = 'ended' | 'unserved' | 'busy' | 'idle';

export type Remedy = 'start again' | 'wake' | 'deliver again' | 'replace run' | 'give up replacement';

export interface Look extends Looked {
  readonly run: RunState;
  readonly hasExecutions: boolean;
  readonly hasReplacement: boolean;
  readonly hasCancel: boolean;
  readonly isBehind: boolean;
}

export function judgeLook(look: Look): { readonly remedy: Remedy | undefined; readonly isStuck: boolean } {
  const { needsStep, looks, remedies, run } = look;
  const keepsEnding = run === 'ended' && remedies > 0;
  return {
    remedy: remedies < LOOKS.maxRemedies ? remedyFor(look) : undefined,
    isStuck: looks >= LOOKS.untilStuck && (needsStep || keepsEnding),
  };
}

function remedyFor(look: Look): Remedy | undefined {
  const { run, needsStep, isBehind } = look;
  if (run === 'ended') return 'start again';
  if (run === 'unserved') return needsStep && !isBehind ? 'wake' : undefined;
  return run === 'idle' ? remedyForIdleRun(look) : undefined;
}

function remedyForIdleRun({
  looks,
  remedies,
  hasExecutions,
  hasReplacement,
  hasCancel,
}: Look): Remedy | undefined {
  if (hasExecutions) return remedies === 0 ? 'deliver again' : 'replace run';
  if (hasReplacement) return 'give up replacement';
  // A run that has got the cancel is idle too, until the venue's time for an answer is over.
  return hasCancel && looks >= LOOKS.untilStuck ? 'replace run' : undefined;
}

import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { repeat, type HurriedRepetition } from '../../platform/repeat';
import { shareTurns, type ClaimTurn } from './shared-turns';
import { TASKS, type TaskDeclaration, type TaskName } from './task-list';
import type { WorkWatch } from './work-watch';

export interface TaskParts {
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** Without it, no task rests. */
  readonly watch?: WorkWatch;
  /** Without it, the process takes every turn of a shared task. */
  readonly claimTurn?: ClaimTurn;
}

/**
 * Repeats a task until the process stops. Each task has its own loop, so one that hangs holds up no other.
 * @param run one turn. It limits its own time and work, and rejects if some of the work had to be left. That of a shared task
 * resolves with true if it has found work with which the other processes should help.
 */
export function startTask(
  lifecycle: Lifecycle,
  { metrics, logger, watch, claimTurn }: TaskParts,
  name: TaskName,
  run: (stopping: AbortSignal) => Promise<unknown>,
  { work, awaits, isShared, alert, pauseMs, maxPauseMs = pauseMs }: TaskDeclaration = TASKS[name],
): Pick<HurriedRepetition, 'hurry'> {
  const markAlive = (): void => {
    if (alert !== 'none') metrics.sampleTimestampSeconds.setToCurrentTime({ sample: name });
  };
  let nextPauseMs = pauseMs;
  let hasSucceeded = false;
  const runOrLeave =
    isShared === true && claimTurn !== undefined
      ? shareTurns((intervalMs) => claimTurn(name, intervalMs), run, pauseMs)
      : (stopping: AbortSignal) => run(stopping).then(() => pauseMs);
  const turn = async (stopping: AbortSignal): Promise<void> => {
    if (hasSucceeded && awaits !== undefined) await watch?.rest({ awaits, pauseMs }, stopping);
    if (stopping.aborted) return;
    hasSucceeded = false;
    try {
      nextPauseMs = await runOrLeave(stopping);
      hasSucceeded = true;
      markAlive();
      metrics.samplesTaken.inc({ sample: name, outcome: 'taken' });
    } catch (error) {
      nextPauseMs = Math.min(2 * Math.max(nextPauseMs, pauseMs), maxPauseMs);
      metrics.samplesTaken.inc({ sample: name, outcome: 'failed' });
      logger.warn({ err: error, sample: name, pauseMs: nextPauseMs }, `could not ${work}; will retry`);
    }
  };
  markAlive();
  const { stop, hurry } = repeat(turn, () => nextPauseMs);
  lifecycle.started(name, stop);
  return { hurry };
}

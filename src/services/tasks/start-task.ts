import { perLifecycle, type Lifecycle } from '../../platform/lifecycle';
import { repeat, type HurriedRepetition } from '../../platform/repeat';
import { poolOf } from '../shared/process-resources';
import { shareTurns } from './shared-turns';
import type { PartsOf, Task, TaskPace, TaskParts, TaskTurn, Turns } from './task';
import { TASKS, type TaskName } from './task-list';

const runningTasks = perLifecycle(() => new Map<string, Pick<HurriedRepetition, 'hurry'>>());

/** Starts the tasks that are declared for a process. */
export function startTasks<Process extends keyof PartsOf>(process: Process, parts: PartsOf[Process]): void {
  const { lifecycle, config, mainPool } = parts;
  const hurry = (name: string): void => runningTasks(parts).get(name)?.hurry();
  for (const name of Object.keys(TASKS) as TaskName[]) {
    const task = TASKS[name] as unknown as Task<Process>;
    if (task.process !== process || task.isOff?.(config) === true) continue;
    for (const venue of new Set(task.venues?.(config) ?? [''])) {
      const pool = task.pool === undefined ? mainPool : poolOf(parts, task.pool);
      const logger = venue === '' ? parts.logger : parts.logger.child({ venue });
      const own = { ...parts, logger, pool, venue, hurry };
      runningTasks(parts).set(name, startTask(lifecycle, own, name, turnOf(task, own)));
    }
  }
}

function turnOf<Parts>(task: Turns<Parts>, parts: Parts): TaskTurn {
  return 'run' in task ? () => task.run(parts) : task.create(parts);
}

/** The conditions that the tasks of a program await. */
export function awaitedWork(program: 'order-api' | 'order-worker'): string[] {
  const isOwn = (process: string): boolean => process.startsWith('worker') || process.startsWith(program);
  return [
    ...new Set(Object.values(TASKS).flatMap(({ process, awaits = [] }) => (isOwn(process) ? awaits : []))),
  ];
}

/** Repeats a task until the process stops. Each task has its own loop, so one that hangs holds up no other. */
export function startTask(
  lifecycle: Lifecycle,
  { metrics, logger, watch, claimTurn }: TaskParts,
  name: TaskName,
  run: TaskTurn,
  { work, awaits, isShared, alert, pauseMs, maxPauseMs = pauseMs }: TaskPace = TASKS[name],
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

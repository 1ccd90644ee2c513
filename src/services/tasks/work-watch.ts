import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { repeat } from '../../platform/repeat';

/** The shortest pause of a task that rests. The age of the last answer is counted in these steps. */
const AGE_STEP_MS = 100;
/** Leaves the question the rest of that time. */
const WATCH_PAUSE_MS = 85;
/** Work comes in bursts, so a task keeps its own pace for this long after it had some. */
const AWAKE_MS = 1_000;
/** A task without work still takes a turn after this time. That shows that it is alive, and limits the harm of a wrong condition. */
const MAX_REST_MS = 10_000;

interface RestingTask {
  readonly awaits: readonly string[];
  readonly pauseMs: number;
}

export interface WorkWatch {
  /** Waits while the last answer has none of this work, and is younger than the task's pause. */
  readonly rest: (task: RestingTask, stopping: AbortSignal) => Promise<void>;
}

/** Starts to ask one question for all tasks of a process. If it fails or is slow, each task asks by itself. */
export function startWorkWatch(
  lifecycle: Lifecycle,
  logger: Logger,
  findDue: () => Promise<readonly string[]>,
): WorkWatch {
  const awakeUntilMs = new Map<string, number>();
  const resting = new Map<() => void, RestingTask & { readonly untilMs: number }>();
  let answerAgeMs = Infinity;
  const mayRest = ({ awaits, pauseMs }: RestingTask): boolean =>
    answerAgeMs + AGE_STEP_MS <= pauseMs &&
    awaits.every((work) => performance.now() >= (awakeUntilMs.get(work) ?? 0));
  const update = (ageMs: number): void => {
    answerAgeMs = ageMs;
    for (const [wake, task] of resting) if (!mayRest(task)) wake();
  };
  // One task after each answer, so that turns without work need no second connection.
  const endLongestRest = (): void => {
    const [longest] = resting;
    if (longest === undefined) return;
    const [wake, { untilMs }] = longest;
    if (performance.now() >= untilMs) wake();
  };
  const ageing = setInterval(() => {
    update(answerAgeMs + AGE_STEP_MS);
  }, AGE_STEP_MS).unref();
  const ask = async (): Promise<void> => {
    try {
      for (const work of await findDue()) awakeUntilMs.set(work, performance.now() + AWAKE_MS);
      ageing.refresh();
      update(0);
      endLongestRest();
    } catch (error) {
      // The tasks report it.
      logger.debug({ err: error }, 'could not ask which tasks have work');
      update(Infinity);
    }
  };
  const { stop } = repeat(ask, WATCH_PAUSE_MS);
  lifecycle.started('watch for work', async () => {
    await stop();
    clearInterval(ageing);
  });
  return {
    rest: async (task, stopping) => {
      if (!mayRest(task)) return;
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          resting.delete(wake);
          stopping.removeEventListener('abort', wake);
          resolve();
        };
        stopping.addEventListener('abort', wake);
        resting.set(wake, { ...task, untilMs: performance.now() + MAX_REST_MS });
      });
    },
  };
}

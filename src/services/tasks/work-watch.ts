import type { Work } from '../../db/due-work';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { repeat } from '../../platform/repeat';

/** No task rests while the last answer is older than this. It is the shortest pause of a task that rests. */
const ANSWER_GOOD_MS = 100;
/** Leaves the question the rest of that time. */
const WATCH_PAUSE_MS = 85;
/** Work comes in bursts, so a task keeps its own pace for this long after it had some. */
const AWAKE_MS = 1_000;
/** A task without work still takes a turn after this time. That shows that it is alive, and limits the harm of a wrong condition. */
const MAX_REST_MS = 10_000;

export interface WorkWatch {
  /** Waits while there is certainly none of this work. */
  readonly rest: (awaited: readonly Work[], stopping: AbortSignal) => Promise<void>;
}

/** Starts to ask one question for all tasks of a process. If it fails or is slow, each task asks by itself. */
export function startWorkWatch(
  lifecycle: Lifecycle,
  logger: Logger,
  findDue: () => Promise<readonly Work[]>,
): WorkWatch {
  const awakeUntilMs = new Map<Work, number>();
  const resting = new Map<() => void, { readonly awaited: readonly Work[]; readonly untilMs: number }>();
  let isKnown = false;
  const mayRest = (awaited: readonly Work[]): boolean =>
    isKnown && awaited.every((work) => performance.now() >= (awakeUntilMs.get(work) ?? 0));
  const update = (hasAnswer: boolean): void => {
    isKnown = hasAnswer;
    for (const [wake, { awaited }] of resting) if (!mayRest(awaited)) wake();
  };
  // One task after each answer, so that turns without work need no second connection.
  const endLongestRest = (): void => {
    const [longest] = resting;
    if (longest === undefined) return;
    const [wake, { untilMs }] = longest;
    if (performance.now() >= untilMs) wake();
  };
  const expiry = setTimeout(update, ANSWER_GOOD_MS, false).unref();
  const ask = async (): Promise<void> => {
    try {
      for (const work of await findDue()) awakeUntilMs.set(work, performance.now() + AWAKE_MS);
      expiry.refresh();
      update(true);
      endLongestRest();
    } catch (error) {
      // The tasks report it.
      logger.debug({ err: error }, 'could not ask which tasks have work');
      update(false);
    }
  };
  lifecycle.started('watch for work', repeat(ask, WATCH_PAUSE_MS).stop);
  return {
    rest: async (awaited, stopping) => {
      if (!mayRest(awaited)) return;
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          resting.delete(wake);
          stopping.removeEventListener('abort', wake);
          resolve();
        };
        stopping.addEventListener('abort', wake);
        resting.set(wake, { awaited, untilMs: performance.now() + MAX_REST_MS });
      });
    },
  };
}

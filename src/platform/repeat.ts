import { setTimeout } from 'node:timers/promises';

/** Work that is repeated until it is stopped. */
export interface Repetition {
  /** Waits for the work in progress. */
  readonly stop: () => Promise<void>;
}

/** Runs `work` again and again, with a pause after each run. It must not reject. */
export function repeat(
  work: (signal: AbortSignal) => Promise<void>,
  pauseMs: number | (() => number),
): Repetition {
  const stopping = new AbortController();
  const { signal } = stopping;
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      await work(signal);
      await setTimeout(typeof pauseMs === 'number' ? pauseMs : pauseMs(), undefined, { signal }).catch(
        () => undefined,
      );
    }
  };
  const running = run();
  return {
    stop: async () => {
      stopping.abort();
      await running;
    },
  };
}

export interface PollLimits {
  readonly timeoutMs: number;
  /** The pause between two tries. */
  readonly intervalMs: number;
}

/**
 * Calls `attempt` until it returns something other than undefined, and returns that. Returns undefined if it still hasn't after
 * `timeoutMs`.
 */
export async function pollUntil<T>(
  attempt: () => Promise<T | undefined> | T | undefined,
  { timeoutMs, intervalMs }: PollLimits,
): Promise<T | undefined> {
  const giveUpAt = performance.now() + timeoutMs;
  for (;;) {
    const result = await attempt();
    if (result !== undefined || performance.now() > giveUpAt) return result;
    await setTimeout(intervalMs);
  }
}
